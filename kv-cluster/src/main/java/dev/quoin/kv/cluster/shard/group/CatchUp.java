package dev.quoin.kv.cluster.shard.group;

import java.time.Duration;

/**
 * Decides whether a replica keeps up with its leader. A round lasts until the replica has the
 * entries that were committed when the round began, and a short round shows that it has caught up
 * (Ongaro, 2014, section 4.2.1). A distance in entries would not: a replica without any data is
 * close to a leader whose log is short. Not thread-safe.
 */
public final class CatchUp {
  /** Leaves time for the replica's progress to arrive with the heartbeat of an idle node. */
  static final Duration SHORT_ROUND = Duration.ofSeconds(3);

  /** The index that ends the current round, or 0 before the first. */
  private long target;

  private long beganNanos;
  private long lastRoundNanos = Long.MAX_VALUE;

  /** The number of consecutive long rounds that were no shorter than the one before. */
  private int growingRounds;

  /**
   * Returns whether the replica has just completed a short round.
   *
   * @param reached the index up to which the replica is known to have the entries
   * @param committed the leader's commit index, or 0 if it has committed nothing in its term
   */
  public boolean isDone(long reached, long committed, long nowNanos) {
    if (reached < target || committed == 0) {
      return false;
    }
    boolean wasShort = target != 0 && nowNanos - beganNanos <= SHORT_ROUND.toNanos();
    if (target != 0) {
      growingRounds = !wasShort && nowNanos - beganNanos >= lastRoundNanos ? growingRounds + 1 : 0;
      lastRoundNanos = nowNanos - beganNanos;
    }
    target = committed;
    beganNanos = nowNanos;
    return wasShort || reached >= committed;
  }

  /** Returns whether the rounds keep getting longer, because the writes are faster. */
  public boolean isFallingBehind() {
    return growingRounds >= 2;
  }

  /** Returns whether the current round has already lasted too long to be short. */
  boolean isOverdue(long nowNanos) {
    return target != 0 && nowNanos - beganNanos > SHORT_ROUND.toNanos();
  }
}
