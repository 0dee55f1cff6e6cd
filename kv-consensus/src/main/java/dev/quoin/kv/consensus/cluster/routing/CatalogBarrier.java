package dev.quoin.kv.consensus.cluster.routing;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.catalog.CatalogCommand;
import dev.quoin.kv.consensus.cluster.membership.CatalogView;
import dev.quoin.kv.spi.internal.Futures;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Brings this node's copy of the catalog up to date: it commits a command that changes nothing, and
 * waits until the copy has reached that command. Callers that arrive during such a round share the
 * next one. Thread-safe.
 */
final class CatalogBarrier {
  /** A round serves callers with any deadline, so it has one of its own. */
  private static final Duration ROUND_TIMEOUT = Duration.ofSeconds(5);

  private final CatalogClient catalog;
  private final CatalogView view;
  private final Platform platform;

  @GuardedBy("this")
  private CompletableFuture<?> inFlight = CompletableFuture.completedFuture(null);

  @GuardedBy("this")
  private @Nullable CompletableFuture<Void> next;

  CatalogBarrier(CatalogClient catalog, CatalogView view, Platform platform) {
    this.catalog = catalog;
    this.view = view;
    this.platform = platform;
  }

  /** Completes once the copy has all changes committed so far, or fails at the deadline. */
  CompletableFuture<Void> pass(long deadlineNanos) {
    CompletableFuture<Void> passed = new CompletableFuture<>();
    Duration left = Duration.ofNanos(Math.max(0, deadlineNanos - platform.clock().nanos()));
    Scheduler.Cancellable timer =
        platform.scheduler().schedule(() -> passed.completeExceptionally(timedOut()), left);
    var unused = passed.whenComplete((done, failure) -> timer.cancel());
    awaitRound(passed);
    return passed;
  }

  private void awaitRound(CompletableFuture<Void> passed) {
    var unused =
        nextRound()
            .whenComplete(
                (done, failure) -> {
                  if (failure == null) {
                    passed.complete(null);
                  } else if (!(failure instanceof KvException why
                      && why.code() == ErrorCode.DEADLINE_EXCEEDED)) {
                    passed.completeExceptionally(failure);
                  } else if (!passed.isDone()) {
                    awaitRound(passed);
                  }
                });
  }

  private CompletableFuture<Void> nextRound() {
    CompletableFuture<Void> created;
    CompletableFuture<?> earlier;
    synchronized (this) {
      if (next != null) {
        return next;
      }
      created = new CompletableFuture<>();
      next = created;
      earlier = inFlight;
    }
    var unused = earlier.whenComplete((done, failure) -> begin(created));
    return created;
  }

  private void begin(CompletableFuture<Void> round) {
    synchronized (this) {
      inFlight = round;
      next = null;
    }
    long deadlineNanos = platform.clock().nanos() + ROUND_TIMEOUT.toNanos();
    var unused =
        CompletableFuture.completedFuture(view.state().featureLevel())
            .thenCompose(
                level -> catalog.change(new CatalogCommand.RaiseFeatureLevel(level), deadlineNanos))
            .whenComplete(
                (accepted, failure) -> {
                  if (failure != null) {
                    round.completeExceptionally(Futures.unwrap(failure));
                  } else if (view.state().epoch() < accepted.epoch()) {
                    round.completeExceptionally(timedOut());
                  } else {
                    round.complete(null);
                  }
                });
  }

  private static KvException timedOut() {
    return KvException.notApplied(
        ErrorCode.DEADLINE_EXCEEDED,
        "the deadline passed while this node was bringing its copy of the catalog up to date");
  }
}
