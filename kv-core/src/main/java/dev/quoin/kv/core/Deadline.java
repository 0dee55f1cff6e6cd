package dev.quoin.kv.core;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;

/** The deadline of a call that takes several steps. */
final class Deadline {
  private final Clock clock;
  private final long startNanos;
  private final long atNanos;

  private Deadline(Clock clock, long startNanos, long atNanos) {
    this.clock = clock;
    this.startNanos = startNanos;
    this.atNanos = atNanos;
  }

  /** Creates a deadline at an absolute time of {@code clock}. */
  Deadline(Clock clock, long atNanos) {
    this(clock, clock.nanos(), atNanos);
  }

  static Deadline after(Clock clock, Duration timeout) {
    return after(clock, Arguments.nanos(timeout));
  }

  static Deadline after(Clock clock, long nanos) {
    long now = clock.nanos();
    return new Deadline(clock, now, now + Math.max(0, nanos));
  }

  /** Returns the remaining time, or 0 or less if the deadline has passed. */
  long remainingNanos() {
    return atNanos - clock.nanos();
  }

  /** Throws DEADLINE_EXCEEDED if the deadline has passed. */
  void check(Outcome outcome) {
    if (remainingNanos() <= 0) {
      // A step may begin with next to nothing left, which says nothing about the call's timeout.
      Duration allowed = Duration.ofNanos(atNanos - startNanos);
      throw new KvException(
          ErrorCode.DEADLINE_EXCEEDED,
          outcome,
          "the call timed out" + (allowed.toMillis() > 0 ? " after " + allowed : ""));
    }
  }
}
