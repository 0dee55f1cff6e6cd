package dev.quoin.kv.consensus.eventual;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** How a replica stands with those of other nodes. What is not volatile is for one thread. */
final class RepairState {
  /** How the replica stands with that of another node. */
  static final class Pair {
    /** Whether that node was there at the last look. */
    volatile boolean wasThere;

    /** Whether everything that differs is to be had, and not only what has done so for a while. */
    boolean isUrgent = true;

    long nextNanos;
    long triedNanos;

    /** How often something differed, and there was nothing to be had. */
    int vain;

    long @Nullable [] own;
    long @Nullable [] its;

    /** When the last complete comparison began. */
    volatile long heardNanos;

    /** Its epoch then, and its hybrid time. */
    volatile long epoch;

    volatile long heard;

    /** A move waits for a complete comparison in this epoch or a later one. */
    volatile long awaitedEpoch;

    /** Up to when it has heard of everything here. */
    volatile long told;
  }

  final Map<String, Pair> pairs = new ConcurrentHashMap<>();

  /** Since when it may lack something; it does not if that is 0. */
  volatile long behindNanos;

  volatile boolean isBusy;
  volatile boolean isAddingUp;
  final AtomicLong entries = new AtomicLong();
  final AtomicLong bytes = new AtomicLong();
  long lastMark;
  long mark;

  RepairState(long now) {
    this.behindNanos = now;
  }
}
