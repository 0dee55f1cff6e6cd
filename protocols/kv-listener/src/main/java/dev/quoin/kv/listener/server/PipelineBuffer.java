package dev.quoin.kv.listener.server;

import dev.quoin.kv.spi.internal.Share;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The commands that a text connection has received and not yet started, and the unread replies that
 * have taken the place of longer commands. Not thread-safe: used on the connection's event loop.
 *
 * <p>Jedis and redis-py send a whole pipeline before they read the first reply. If the node stopped
 * reading, both sides would block. It cannot distinguish such a client from one that reads slowly,
 * or never will. These bytes therefore leave half of the {@link MemoryBudget} available to other
 * purposes, and shorten no timeout, not even that of their own connection.
 *
 * <p>Clients that never read thus keep their memory until the stall timeout. A further share is
 * left for the pipelines that begin meanwhile.
 */
final class PipelineBuffer {
  /** Pipelines that compete from their start have filled the memory by then. */
  private static final long SETTLED_NANOS = Duration.ofSeconds(2).toNanos();

  /** The pipelines of all connections of a listener. Thread-safe. */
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
  private long commandBytes;
  private long replyBytes;

  /** Whether others had long held the memory when this pipeline began to wait. */
  private boolean isLatecomer;

  PipelineBuffer(MemoryBudget memory, Clock clock) {
    this.memory = memory;
    this.clock = clock;
  }

  /** Sets the size of the commands, which the connection also counts as its input. */
  void recordCommands(long bytes) {
    add(bytes - commandBytes);
    commandBytes = bytes;
  }

  /** Sets the size of the replies, which the connection also counts as unread. */
  void recordReplies(long bytes) {
    add(bytes - replyBytes);
    replyBytes = bytes;
  }

  private void add(long more) {
    if (more != 0) {
      isLatecomer = bytes() == 0 ? memory.pipelines().hasLongBeenCrowded(clock) : isLatecomer;
      memory.pipelines().add(more, clock);
    }
  }

  long commandBytes() {
    return commandBytes;
  }

  long replyBytes() {
    return replyBytes;
  }

  private long bytes() {
    return commandBytes + replyBytes;
  }

  /** Returns whether a connection that can run its commands may read more. */
  boolean hasRoom() {
    return bytes() <= MemoryBudget.SMALL_BYTES || memory.heldBytes() <= limit(Share.PIPELINES);
  }

  /** Returns whether a connection whose replies are unread may read more. */
  boolean hasRoomWhileStalled() {
    return (bytes() < limit(Share.CONNECTION_PIPELINE) && hasRoom())
        || (isLatecomer
            && bytes() < limit(Share.CONNECTION_LATE_PIPELINE)
            && memory.heldBytes() <= limit(Share.LATE_PIPELINES));
  }

  /** Describes the limit that has left no room while the replies are unread. */
  String describeLimit() {
    long own = limit(Share.CONNECTION_PIPELINE);
    return bytes() >= own
        ? "one connection may keep " + own + " bytes of commands and unread replies"
        : "all pipelines together may keep " + limit(Share.PIPELINES) + " bytes of held-bytes";
  }

  private long limit(Share share) {
    return share.of(memory.limitBytes());
  }
}
