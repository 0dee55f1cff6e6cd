package dev.quoin.kv.netty.server;

import dev.quoin.kv.spi.internal.Share;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The commands that a text connection has received and not yet started. Not thread-safe: used on
 * the connection's event loop.
 *
 * <p>Jedis and redis-py send a whole pipeline before they read the first reply. If the node stopped
 * reading, both sides would block. It cannot distinguish such a client from one that reads slowly,
 * or never will. These commands therefore leave half of the {@link MemoryBudget} available to other
 * purposes, and shorten no timeout, not even that of their own connection.
 *
 * <p>Clients that never read thus keep their memory until the stall timeout. A further share is
 * left for the pipelines that begin meanwhile.
 */
final class PipelineBuffer {
  /** Pipelines that compete from their start have filled the memory by then. */
  private static final long SETTLED_NANOS = Duration.ofSeconds(2).toNanos();

  /** The commands of all connections of a listener. Thread-safe. */
  static final class Total {
    private final long halfLimitBytes;
    private final AtomicLong bytes = new AtomicLong();

    /** When they last grew beyond half of the limit. */
    private volatile long crowdedNanos;

    Total(long limitBytes) {
      this.halfLimitBytes = limitBytes / 2;
    }

    long bytes() {
      return bytes.get();
    }

    /** Returns the part beyond half of the limit. */
    long excessBytes() {
      return Math.max(0, bytes.get() - halfLimitBytes);
    }

    private void add(long more, Clock clock) {
      long after = bytes.addAndGet(more);
      if (after > halfLimitBytes && after - more <= halfLimitBytes) {
        crowdedNanos = clock.nanos();
      }
    }

    private boolean hasLongBeenCrowded(Clock clock) {
      return excessBytes() > 0 && clock.nanos() - crowdedNanos >= SETTLED_NANOS;
    }
  }

  private final MemoryBudget memory;
  private final Clock clock;
  private long bytes;

  /** Whether others had long held the memory when these commands began to wait. */
  private boolean isLatecomer;

  PipelineBuffer(MemoryBudget memory, Clock clock) {
    this.memory = memory;
    this.clock = clock;
  }

  /** Sets the size of these commands, which the connection also counts as its input. */
  void record(long newBytes) {
    if (newBytes != bytes) {
      isLatecomer = bytes == 0 ? memory.pipelines().hasLongBeenCrowded(clock) : isLatecomer;
      memory.pipelines().add(newBytes - bytes, clock);
      bytes = newBytes;
    }
  }

  long bytes() {
    return bytes;
  }

  /** Returns whether a connection that can run its commands may read more. */
  boolean hasRoom() {
    return bytes <= MemoryBudget.SMALL_BYTES || memory.heldBytes() <= limit(Share.PIPELINES);
  }

  /** Returns whether a connection whose replies are unread may read more. */
  boolean hasRoomWhileStalled() {
    return (bytes < limit(Share.CONNECTION_PIPELINE) && hasRoom())
        || (isLatecomer
            && bytes < limit(Share.CONNECTION_LATE_PIPELINE)
            && memory.heldBytes() <= limit(Share.LATE_PIPELINES));
  }

  private long limit(Share share) {
    return share.of(memory.limitBytes());
  }
}
