package dev.quoin.kv.spi.internal.retry;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Ends a loop of reads and conditional writes once it has met conflicts for a timeout. The first
 * attempt does not count, because it may run a slow function of the application. Not thread-safe.
 */
public final class ConflictDeadline {
  private final Clock clock;
  private final Duration timeout;
  private @Nullable Long firstNanos;

  public ConflictDeadline(Clock clock, Duration timeout) {
    this.clock = clock;
    this.timeout = timeout;
  }

  /** Records a conflict, and throws {@code CONFLICT} if there is no time for another attempt. */
  public void recordConflict() {
    long now = clock.nanos();
    if (firstNanos == null) {
      firstNanos = now;
    } else if (now - firstNanos >= Arguments.nanos(timeout)) {
      throw KvException.notApplied(
          ErrorCode.CONFLICT,
          "concurrent writes of the key conflicted with every attempt for %s; try again"
              .formatted(timeout));
    }
  }
}
