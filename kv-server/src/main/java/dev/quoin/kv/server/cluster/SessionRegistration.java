package dev.quoin.kv.server.cluster;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.catalog.CatalogState;
import dev.quoin.kv.consensus.cluster.Answer;
import dev.quoin.kv.consensus.cluster.RoutingContext;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.spi.internal.Futures;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Registers a session with every data shard. Registration is idempotent, so an attempt at a slow
 * leader times out early and the next attempt goes to the current leader. A node that reaches no
 * leader fails the request, so that the client tries another node.
 */
final class SessionRegistration {
  /** The timeout of the first attempt. It doubles with each retry. */
  private static final long TIMEOUT_NANOS = Duration.ofMillis(250).toNanos();

  /** A shard that is still leaderless after an attempt with this timeout is not retried. */
  private static final long LAST_TIMEOUT_NANOS = 4 * TIMEOUT_NANOS;

  private final Shards shards;
  private final Clock clock;

  SessionRegistration(Shards shards, Clock clock) {
    this.shards = shards;
    this.clock = clock;
  }

  CompletableFuture<Answer> open(RoutingContext routing, Request.OpenSession open) {
    if (open.session() == RequestContext.NO_SESSION) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT, "session: 0 (expected: a nonzero ID)");
    }
    RoutingContext plain = routing.withoutSession();
    List<CompletableFuture<Answer>> parts = new ArrayList<>();
    for (ShardMap.Shard shard : dataShards(routing.map())) {
      parts.add(register(plain, shard, open, TIMEOUT_NANOS));
    }
    return AnswerCollector.writes(parts, answers -> Answer.of(Response.Done.INSTANCE))
        .exceptionallyCompose(
            failure ->
                isOpenOnAvailableShards(parts)
                    ? CompletableFuture.completedFuture(Answer.of(Response.Done.INSTANCE))
                    : CompletableFuture.failedFuture(Futures.unwrap(failure)));
  }

  /**
   * Returns whether registration succeeded on at least one shard, and failed only on unavailable
   * ones. A shard without a majority must not block writes to healthy shards. When it recovers it
   * returns SESSION_EXPIRED, and the client opens a new session.
   */
  private static boolean isOpenOnAvailableShards(List<CompletableFuture<Answer>> parts) {
    boolean isOpen = false;
    for (CompletableFuture<Answer> part : parts) {
      if (!part.isCompletedExceptionally()) {
        isOpen = true;
      } else if (!isUnavailable(part.handle((answer, failure) -> failure).join())) {
        return false;
      }
    }
    return isOpen;
  }

  private static boolean isUnavailable(Throwable failure) {
    return Futures.unwrap(failure) instanceof KvException why
        && why.code() == ErrorCode.UNAVAILABLE;
  }

  private static List<ShardMap.Shard> dataShards(ShardMap map) {
    return map.pools().values().stream()
        .filter(pool -> !pool.name().equals(CatalogState.CATALOG_POOL))
        .flatMap(pool -> pool.shards().stream())
        .toList();
  }

  private CompletableFuture<Answer> register(
      RoutingContext routing, ShardMap.Shard shard, Request.OpenSession open, long timeoutNanos) {
    long began = clock.nanos();
    long end = began + timeoutNanos;
    boolean isLast = end - routing.deadlineNanos() >= 0;
    return shards
        .write(
            isLast ? routing : routing.withDeadline(end),
            shard,
            open,
            new Command.RegisterSession(open.session()))
        .exceptionallyCompose(
            failure -> {
              // An attempt that failed immediately would fail again.
              boolean wasSlow = clock.nanos() - began >= timeoutNanos / 2;
              return isLast
                      || !wasSlow
                      || !isRetryable(failure)
                      || shouldStopRetrying(shard, timeoutNanos)
                  ? CompletableFuture.<Answer>failedFuture(Futures.unwrap(failure))
                  : register(routing, shard, open, 2 * timeoutNanos);
            });
  }

  private static boolean isRetryable(Throwable failure) {
    return Futures.unwrap(failure) instanceof KvException why && why.code().isRetryable();
  }

  /**
   * Returns whether to stop retrying a shard. A partitioned node sees no leader at all and stops at
   * once. Otherwise the shard gets some time to elect a leader.
   */
  private boolean shouldStopRetrying(ShardMap.Shard shard, long timeoutNanos) {
    List<ShardMap.Shard> leaderless =
        dataShards(shards.map()).stream().filter(one -> one.leader() == null).toList();
    boolean isPartitioned = leaderless.size() == dataShards(shards.map()).size();
    return isPartitioned
        || (timeoutNanos >= LAST_TIMEOUT_NANOS
            && leaderless.stream().anyMatch(one -> one.group() == shard.group()));
  }
}
