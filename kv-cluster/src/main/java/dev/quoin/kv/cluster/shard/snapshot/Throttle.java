package dev.quoin.kv.cluster.shard.snapshot;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.spi.runtime.Clock;
import java.util.concurrent.TimeUnit;

/** A shared rate limit that keeps transfers from saturating the disk and network. Thread-safe. */
public final class Throttle {
  private final Clock clock;
  private final long bytesPerSecond;

  @GuardedBy("this")
  private long freeAtNanos;

  public Throttle(Clock clock, long bytesPerSecond) {
    if (bytesPerSecond < 1) {
      throw new IllegalArgumentException("bytesPerSecond: " + bytesPerSecond + " (expected: > 0)");
    }
    this.clock = clock;
    this.bytesPerSecond = bytesPerSecond;
    this.freeAtNanos = clock.nanos();
  }

  /** Reserves {@code bytes} and returns the nanoseconds to wait before transferring them. */
  public synchronized long take(int bytes) {
    long now = clock.nanos();
    if (freeAtNanos - now < 0) {
      freeAtNanos = now;
    }
    long wait = freeAtNanos - now;
    freeAtNanos += (long) ((double) bytes / bytesPerSecond * TimeUnit.SECONDS.toNanos(1));
    return wait;
  }
}
