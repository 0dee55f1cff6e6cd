package dev.quoin.kv.internal.lease;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.concurrent.Backoff;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.internal.store.Store;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The deadline and backoff of a caller that is waiting in a queue. Not thread-safe. */
final class WaitDeadline {
  private static final Duration FIRST_PAUSE = Duration.ofMillis(4);

  private static final Duration MAX_PAUSE = Duration.ofMillis(256);

  /** How long requests may outlast the timeout, so that a short one can still get a free lock. */
  static final Duration GRACE = Duration.ofSeconds(1);

  private final Platform platform;
  private final Store waits;
  private final Duration timeout;
  private final long end;
  private final Duration grace;

  /** Whether the waiting lease itself holds what a description names. */
  private final Predicate<String> isOwn;

  WaitDeadline(
      Platform platform, Store waits, Duration timeout, Duration grace, Predicate<String> isOwn) {
    this.isOwn = isOwn;
    this.grace = grace;
    this.platform = platform;
    this.waits = waits;
    this.timeout = timeout;
    this.end = platform.clock().nanos() + Arguments.nanos(timeout);
  }

  private long leftNanos() {
    return end - platform.clock().nanos();
  }

  /**
   * Returns a view of a keyspace for one request, which then ends within the grace period.
   *
   * @throws KvException {@code DEADLINE_EXCEEDED} if that period is over
   */
  Keyspace limit(Keyspace keyspace) {
    Duration left = grace.plusNanos(leftNanos());
    if (left.compareTo(Duration.ZERO) <= 0) {
      throw KvException.notApplied(
          ErrorCode.DEADLINE_EXCEEDED,
          "timed out after %s waiting for keyspace %s"
              .formatted(timeout.plus(grace), keyspace.name()));
    }
    return left.compareTo(keyspace.timeout()) < 0 ? keyspace.withTimeout(left) : keyspace;
  }

  /** Shortens a wait so that it ends within the grace period. */
  Duration withinGrace(Duration wait) {
    Duration left = grace.plusNanos(leftNanos());
    return left.isNegative() ? Duration.ZERO : left.compareTo(wait) < 0 ? left : wait;
  }

  /** Returns the remaining time, or throws {@code DEADLINE_EXCEEDED} if there is none. */
  Duration left(String description) {
    long left = leftNanos();
    if (left <= 0) {
      throw KvException.notApplied(
          ErrorCode.DEADLINE_EXCEEDED,
          "timed out after %s waiting for %s, which %s"
              .formatted(
                  timeout,
                  description,
                  isOwn.test(description)
                      ? "this lease already holds; it is not reentrant"
                      : "was held by others"));
    }
    return Duration.ofNanos(left);
  }

  /**
   * Sleeps before a retry, with exponential backoff.
   *
   * @throws KvException {@code DEADLINE_EXCEEDED} on timeout, or {@code CANCELLED} on an interrupt
   */
  private void pause(String description, int failures) {
    long left = left(description).toNanos();

    long nanos = new Backoff(FIRST_PAUSE, MAX_PAUSE, platform.random()).pauseNanos(failures + 1);
    waits.pause(Duration.ofNanos(Math.min(nanos, left)));
    checkNotInterrupted(description);
  }

  /** Waits for an event, until the timeout or for {@code atMost}. Throws like {@link #pause}. */
  void await(String description, CompletableFuture<?> event, @Nullable Duration atMost) {
    Duration left = left(description);
    Duration time = atMost != null && atMost.compareTo(left) < 0 ? atMost : left;
    Futures.awaitAtMost(platform.scheduler(), event, time.toNanos());
    checkNotInterrupted(description);
  }

  private static void checkNotInterrupted(String description) {
    if (Thread.currentThread().isInterrupted()) {
      throw KvException.notApplied(
          ErrorCode.CANCELLED,
          "the calling thread was interrupted while waiting for " + description);
    }
  }

  /** Runs a step, retrying transient failures until the deadline. */
  <T> T retry(String description, Supplier<T> step) {
    for (int failures = 0; ; failures++) {
      try {
        return step.get();
      } catch (KvException e) {
        if (!e.code().isRetryable() || leftNanos() <= 0) {
          throw e;
        }
        pause(description, failures);
      }
    }
  }
}
