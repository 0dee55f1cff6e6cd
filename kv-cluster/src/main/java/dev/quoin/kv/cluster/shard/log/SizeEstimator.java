package dev.quoin.kv.cluster.shard.log;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Estimates byte distances in the physical log, whose positions are opaque, by sampling positions
 * together with the number of bytes appended before them. Thread-safe.
 */
final class SizeEstimator {
  /** The assumed per-record overhead of the physical log. */
  private static final int OVERHEAD_BYTES = 32;

  /** The position of a record, and the number of bytes appended before it. */
  record Sample(long position, long before) {}

  private final long spacing;

  @GuardedBy("this")
  private final Deque<Sample> samples = new ArrayDeque<>();

  @GuardedBy("this")
  private long appended;

  SizeEstimator(long spacing) {
    this.spacing = spacing;
  }

  /**
   * Returns the bytes that a record takes in the log. Live records must be measured like the whole
   * log, or the overhead of tiny ones looks like space that copying them would free.
   */
  static long spaceOf(int recordBytes) {
    return (long) recordBytes + OVERHEAD_BYTES;
  }

  synchronized void appended(long position, int bytes) {
    Sample last = samples.peekLast();
    if (last == null || (appended - last.before >= spacing && position > last.position)) {
      samples.add(new Sample(position, appended));
    }
    appended += spaceOf(bytes);
  }

  /** Returns the estimated size of the log in bytes. */
  synchronized long bytes() {
    Sample first = samples.peekFirst();
    return first == null ? 0 : appended - first.before;
  }

  /** Returns the number of bytes before {@code position}, rounded down to the previous sample. */
  synchronized long bytesBefore(long position) {
    long found = 0;
    for (Sample sample : samples) {
      if (sample.position > position) {
        break;
      }
      found = sample.before - samples.getFirst().before;
    }
    return found;
  }

  /** Returns the last sampled position that is followed by at least {@code bytes} bytes, or 0. */
  synchronized long positionFollowedBy(long bytes) {
    long found = 0;
    for (Sample sample : samples) {
      if (appended - sample.before < bytes) {
        break;
      }
      found = sample.position;
    }
    return found;
  }

  /** Discards the samples before {@code position}, except for the nearest one. */
  synchronized void dropBefore(long position) {
    Sample kept = null;
    while (!samples.isEmpty() && samples.getFirst().position <= position) {
      kept = samples.removeFirst();
    }
    if (kept != null) {
      samples.addFirst(kept);
    }
  }
}
