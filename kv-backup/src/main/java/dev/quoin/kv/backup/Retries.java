package dev.quoin.kv.backup;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.concurrent.Backoff;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Cancellable pauses, and retries with exponential backoff. Thread-safe. */
final class Retries {
  /** With doubling pauses this spans about six seconds, enough for a leader election. */
  private static final int ATTEMPTS = 7;

  private static final Duration FIRST_PAUSE = Duration.ofMillis(130);

  private final Scheduler scheduler;
  private final Backoff backoff;
  private final Clock clock;
  private final Consumer<String> warnings;
  private final Queue<CompletableFuture<Boolean>> pauses = new ConcurrentLinkedQueue<>();
  private volatile boolean retriesDisabled;
  private volatile boolean cancelled;

  Retries(Platform platform, Consumer<String> warnings) {
    this.scheduler = platform.scheduler();
    this.backoff = new Backoff(FIRST_PAUSE, Duration.ofMinutes(1), platform.random());
    this.warnings = warnings;
    this.clock = platform.clock();
  }

  /** Runs an idempotent call, retrying transient failures. Any exception is NOT_APPLIED. */
  <T extends @Nullable Object> T call(Supplier<T> call) {
    return call(call, 0);
  }

  /** Like {@link #call(Supplier)}, but stays silent long enough for the nodes to elect a leader. */
  <T> T callNodes(Supplier<T> call) {
    return call(call, ATTEMPTS - 2);
  }

  private <T extends @Nullable Object> T call(Supplier<T> call, int quietAttempts) {
    long startNanos = clock.nanos();
    long longestNanos = 0;
    for (int attempt = 1; ; attempt++) {
      long attemptNanos = clock.nanos();
      checkCancelled();
      try {
        return call.get();
      } catch (KvException e) {
        boolean isTransient =
            e.code().isRetryable()
                || e.code() == ErrorCode.IO_ERROR
                || e.code() == ErrorCode.NO_SPACE;
        // After one timeout a client fails its calls at once, which must not shorten the wait for
        // the nodes.
        longestNanos = Math.max(longestNanos, clock.nanos() - attemptNanos);
        boolean isOver =
            attempt >= ATTEMPTS
                && (quietAttempts == 0 || clock.nanos() - startNanos >= ATTEMPTS * longestNanos);
        if (!isTransient || isOver || retriesDisabled) {
          throw KvException.notApplied(e.code(), String.valueOf(e.getMessage()), e);
        }

        if (attempt == quietAttempts + 1) {
          warnings.accept(e.getMessage() + "; retrying");
        }
      }
      pause(backoff.pause(Math.min(attempt, ATTEMPTS - 1)));
    }
  }

  void run(Runnable call) {
    call(() -> {
      call.run();
      return true;
    });
  }

  void pause(Duration time) {
    CompletableFuture<Boolean> over = new CompletableFuture<>();
    pauses.add(over);
    Scheduler.Cancellable timer = scheduler.schedule(() -> over.complete(true), time);
    try {
      checkCancelled();
      scheduler.await(over);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      timer.cancel();
      over.complete(true);
      pauses.removeIf(CompletableFuture::isDone);
    }
    checkCancelled();
  }

  private void checkCancelled() {
    if (cancelled || Thread.currentThread().isInterrupted()) {
      throw KvException.notApplied(
          ErrorCode.CANCELLED, cancelled ? "the backup location was closed" : "interrupted");
    }
  }

  /** Disables retries, and ends the pauses in progress. */
  void stopRetrying() {
    retriesDisabled = true;
    pauses.forEach(over -> over.complete(true));
  }

  void cancel() {
    cancelled = true;
    pauses.forEach(over -> over.complete(true));
  }
}
