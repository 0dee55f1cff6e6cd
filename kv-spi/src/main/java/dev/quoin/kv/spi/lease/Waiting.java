package dev.quoin.kv.spi.lease;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The deadline of a caller that waits for its turn, and its pauses between retries and polls. For
 * one thread.
 */
final class Waiting {
  private static final long FIRST_PAUSE_NANOS = 4_000_000;

  /** For whoever is next; this much more for each who is before him. */
  private static final long LONGEST_PAUSE_NANOS = 256_000_000;

  private static final int MAX_DOUBLINGS = 10;

  /** More before somebody make no difference. */
  static final int MAX_BEFORE = 8;

  private final Platform platform;
  private final Consumer<Duration> pause;
  private final Duration timeout;
  private final long end;

  Waiting(Platform platform, Consumer<Duration> pause, Duration timeout) {
    this.platform = platform;
    this.pause = pause;
    this.timeout = timeout;
    this.end = platform.clock().nanos() + Arguments.nanos(timeout);
  }

  private long leftNanos() {
    return end - platform.clock().nanos();
  }

  /** Returns the time that is left; throws DEADLINE_EXCEEDED if there is none. */
  Duration left(String what) {
    long left = leftNanos();
    if (left <= 0) {
      throw KvException.notApplied(
          ErrorCode.DEADLINE_EXCEEDED,
          "%s was held by others for %s (expected: free in that time; wait for longer)"
              .formatted(what, timeout));
    }
    return Duration.ofNanos(left);
  }

  /**
   * Waits until it is time to look again: longer each time, and longer the more waiters are ahead.
   *
   * @throws KvException DEADLINE_EXCEEDED, CANCELLED
   */
  void pause(String what, int looks, int before) {
    long left = left(what).toNanos();
    long most =
        Math.min(
            FIRST_PAUSE_NANOS << Math.min(looks, MAX_DOUBLINGS),
            LONGEST_PAUSE_NANOS * (1 + Math.min(before, MAX_BEFORE)));
    long half = most / 2;
    long nanos = half + Math.floorMod(platform.random().nextLong(), half);
    pause.accept(Duration.ofNanos(Math.min(nanos, left)));
    if (Thread.currentThread().isInterrupted()) {
      throw KvException.notApplied(
          ErrorCode.CANCELLED, "the calling thread was interrupted while it waited for " + what);
    }
  }

  /** Does something again that has failed for a reason that may pass, while there is time. */
  <T> T insist(String what, Supplier<T> step) {
    for (int failures = 0; ; failures++) {
      try {
        return step.get();
      } catch (KvException e) {
        if (!e.code().isRetryable() || leftNanos() <= 0) {
          throw e;
        }
        pause(what, failures, 0);
      }
    }
  }
}
