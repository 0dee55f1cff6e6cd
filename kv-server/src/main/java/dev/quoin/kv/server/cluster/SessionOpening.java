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
 * Registers sessions wherever a write of them may go now. As that may be done twice, a leader that
 * does not answer soon is not waited for: the next attempt goes to whoever leads by then. A node
 * that reaches nobody says so, and its caller asks another one.
 */
final class SessionOpening {
  /** How long the first attempt may take; each further one has twice the time of the one before. */
  private static final long TIMEOUT_NANOS = Duration.ofMillis(250).toNanos();

  /** A shard that has no leader after an attempt of this length is not waited for. */
  private static final long LAST_TIMEOUT_NANOS = 4 * TIMEOUT_NANOS;

  private final Shards shards;
  private final Clock clock;

  SessionOpening(Shards shards, Clock clock) {
    this.shards = shards;
    this.clock = clock;
  }

  CompletableFuture<Answer> open(RoutingContext asked, Request.OpenSession open) {
    if (open.session() == RequestContext.NO_SESSION) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT, "session: 0 (expected: another number)");
    }
    RoutingContext plain = asked.withoutSession();
    List<CompletableFuture<Answer>> parts = new ArrayList<>();
    for (ShardMap.Shard shard : ofClients(asked.map())) {
      parts.add(register(plain, shard, open, TIMEOUT_NANOS));
    }
    return AnswerCollector.writes(parts, answers -> Answer.of(Response.Done.INSTANCE))
        .exceptionallyCompose(
            failure ->
                isOpenWhereItCanBe(parts)
                    ? CompletableFuture.completedFuture(Answer.of(Response.Done.INSTANCE))
                    : CompletableFuture.failedFuture(Futures.unwrap(failure)));
  }

  /**
   * Writes to shards that are well do not wait for one without a majority. That one will say
   * SESSION_EXPIRED when it is back, and the client opens another session then.
   */
  private static boolean isOpenWhereItCanBe(List<CompletableFuture<Answer>> parts) {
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

  private static List<ShardMap.Shard> ofClients(ShardMap map) {
    return map.pools().values().stream()
        .filter(pool -> !pool.name().equals(CatalogState.CATALOG_POOL))
        .flatMap(pool -> pool.shards().stream())
        .toList();
  }

  private CompletableFuture<Answer> register(
      RoutingContext asked, ShardMap.Shard shard, Request.OpenSession open, long timeoutNanos) {
    long began = clock.nanos();
    long end = began + timeoutNanos;
    boolean isLast = end - asked.deadlineNanos() >= 0;
    return shards
        .write(
            isLast ? asked : asked.withDeadline(end),
            shard,
            open,
            new Command.RegisterSession(open.session()))
        .exceptionallyCompose(
            failure -> {
              // What fails at once would do so again.
              boolean tookItsTime = clock.nanos() - began >= timeoutNanos / 2;
              return isLast
                      || !tookItsTime
                      || !isRetryable(failure)
                      || isGivenUp(shard, timeoutNanos)
                  ? CompletableFuture.<Answer>failedFuture(Futures.unwrap(failure))
                  : register(asked, shard, open, 2 * timeoutNanos);
            });
  }

  private static boolean isRetryable(Throwable failure) {
    return Futures.unwrap(failure) instanceof KvException why && why.code().isRetryable();
  }

  /**
   * One that is cut off knows of no leader at all; where one node is lost, others lead, and soon
   * this shard too if it can.
   */
  private boolean isGivenUp(ShardMap.Shard shard, long timeoutNanos) {
    List<ShardMap.Shard> leaderless =
        ofClients(shards.map()).stream().filter(one -> one.leader() == null).toList();
    boolean isAlone = leaderless.size() == ofClients(shards.map()).size();
    return isAlone
        || (timeoutNanos >= LAST_TIMEOUT_NANOS
            && leaderless.stream().anyMatch(one -> one.group() == shard.group()));
  }
}
