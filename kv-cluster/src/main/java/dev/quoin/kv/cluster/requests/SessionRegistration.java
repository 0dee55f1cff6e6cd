package dev.quoin.kv.cluster.requests;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.cluster.Answer;
import dev.quoin.kv.cluster.Failure;
import dev.quoin.kv.cluster.RoutingContext;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.internal.call.Outcomes;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Registers a session with every data shard.
 *
 * <p>A shard that is unavailable or slow must not block writes to the others, so the session opens
 * without it. If it still lacks the session at the first write, it returns SESSION_EXPIRED, and the
 * client opens a new one.
 *
 * <p>A registration that is in doubt is never resent, because a late copy could revive the session
 * after an eviction. The request fails, and the client retries with another number.
 */
final class SessionRegistration {
  /** How long a registration that has succeeded somewhere waits for the other shards. */
  private static final Duration MAX_WAIT = Duration.ofSeconds(2);

  private final Shards shards;
  private final Scheduler scheduler;

  SessionRegistration(Shards shards, Scheduler scheduler) {
    this.shards = shards;
    this.scheduler = scheduler;
  }

  CompletableFuture<Answer> open(RoutingContext routing, Request.OpenSession open) {
    if (open.session() == RequestContext.NO_SESSION) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT, "session: 0 (expected: a nonzero ID)");
    }
    Command register = new Command.RegisterSession(open.session());
    List<CompletableFuture<Answer>> parts =
        routing.map().pools().values().stream()
            .filter(pool -> !pool.name().equals(CatalogState.CATALOG_POOL))
            .flatMap(pool -> pool.shards().stream())
            .map(shard -> shards.write(routing.withoutSession(), shard, open, register))
            .toList();
    CompletableFuture<Void> ended =
        CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new));
    Scheduler.Cancellable timer =
        scheduler.schedule(
            () ->
                parts.forEach(part -> {
                  var _ = part.thenRun(() -> ended.complete(null));
                }),
            MAX_WAIT);
    return ended.handle((all, failed) -> {
      timer.cancel();
      return result(parts);
    });
  }

  private static Answer result(List<CompletableFuture<Answer>> parts) {
    boolean isOpen = false;
    KvException unavailable = null;
    for (CompletableFuture<Answer> part : parts) {
      try {
        isOpen |= part.getNow(null) != null;
      } catch (CompletionException e) {
        unavailable = Failure.of(e);
        if (!Failure.isUnserved(e)) {
          throw Outcomes.after(Outcome.IN_DOUBT, unavailable);
        }
      }
    }
    if (!isOpen && unavailable != null) {
      throw unavailable;
    }
    return Answer.DONE;
  }
}
