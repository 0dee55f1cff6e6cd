package dev.quoin.kv.consensus.raft.loop;

import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;

/**
 * The source of Raft time: a monotonic clock that runs {@code scale} times as fast as real time,
 * because MicroRaft's timeouts are whole seconds.
 */
final class RaftClock extends Clock {
  /** The initial time. It exceeds all timeouts, as 0 means "no leader seen" to MicroRaft. */
  private static final long START_MILLIS = 1_000_000_000;

  private static final long NANOS_PER_MILLI = 1_000_000;

  private final dev.quoin.kv.spi.runtime.Clock real;
  private final int scale;
  private final long origin;

  RaftClock(dev.quoin.kv.spi.runtime.Clock real, int scale) {
    if (scale < 1) {
      throw new IllegalArgumentException("scale: " + scale + " (expected: >= 1)");
    }
    this.real = real;
    this.scale = scale;
    this.origin = real.nanos();
  }

  @Override
  public long millis() {
    return START_MILLIS + (real.nanos() - origin) * scale / NANOS_PER_MILLI;
  }

  /** Converts a duration from Raft time to real time. */
  long realNanos(long raftNanos) {
    return raftNanos / scale;
  }

  @Override
  public Instant instant() {
    return Instant.ofEpochMilli(millis());
  }

  @Override
  public ZoneId getZone() {
    return ZoneOffset.UTC;
  }

  @Override
  public Clock withZone(ZoneId zone) {
    throw new UnsupportedOperationException("the Raft clock does not support time zones");
  }
}
