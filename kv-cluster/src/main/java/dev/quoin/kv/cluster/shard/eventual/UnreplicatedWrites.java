package dev.quoin.kv.cluster.shard.eventual;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import java.util.Iterator;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Tracks the oldest fast write that a replica has accepted and no peer is known to have.
 * Thread-safe.
 *
 * <p>A replaced replica may return after its peers have purged their tombstones. Its old writes
 * could then bring back deleted keys, so the peers drop them. They make an exception for its fast
 * writes from {@link #oldest} on, of which it may have the only copy.
 */
final class UnreplicatedWrites {
  /** The result of {@link #oldest} if every write has reached a peer. */
  static final long NONE = Long.MAX_VALUE;

  /**
   * A push that no peer has accepted after this long counts as lost. Its write then stays
   * unreplicated until a peer completes an anti-entropy session.
   */
  private static final long PUSH_TIME = HybridLogicalClock.at(3_000);

  /** A write that is being pushed to the peers. */
  static final class Push {
    private final long stamp;
    private final long beganAt;
    private volatile boolean isSettled;

    private Push(long stamp, long beganAt) {
      this.stamp = stamp;
      this.beganAt = beganAt;
    }

    /** Records that a peer has accepted the write, or that this replica has not. */
    void settle() {
      isSettled = true;
    }
  }

  private final Stamps stamps;
  private final Queue<Push> pushes = new ConcurrentLinkedQueue<>();

  @GuardedBy("this")
  private long oldestLost = NONE;

  /** The hybrid time past which a peer must sync to have all writes whose pushes were lost. */
  @GuardedBy("this")
  private long lastLostAt;

  UnreplicatedWrites(Stamps stamps) {
    this.stamps = stamps;
  }

  /** Begins to track a write, before the replica stores it. */
  Push add(long stamp) {
    Push push = new Push(stamp, stamps.now());
    pushes.add(push);
    return push;
  }

  /** Records that the stored writes from {@code stamp} on may have reached no peer. */
  synchronized void addLost(long stamp) {
    oldestLost = Math.min(oldestLost, stamp);
    lastLostAt = Math.max(lastLostAt, stamps.now());
  }

  /** Records that a peer has fetched all that the replica had at a hybrid time. */
  synchronized void synced(long hybridTime) {
    if (hybridTime > lastLostAt) {
      oldestLost = NONE;
    }
  }

  /** Returns the stamp of the oldest write that may be at no peer, or {@link #NONE}. */
  synchronized long oldest() {
    long oldest = NONE;
    long overdue = stamps.now() - PUSH_TIME;
    for (Iterator<Push> all = pushes.iterator(); all.hasNext(); ) {
      Push push = all.next();
      if (push.isSettled) {
        all.remove();
      } else if (push.beganAt < overdue) {
        addLost(push.stamp);
        all.remove();
      } else {
        oldest = Math.min(oldest, push.stamp);
      }
    }
    return Math.min(oldest, oldestLost);
  }
}
