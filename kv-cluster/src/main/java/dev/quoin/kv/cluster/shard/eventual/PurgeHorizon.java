package dev.quoin.kv.cluster.shard.eventual;

import dev.quoin.kv.cluster.shard.state.LateDeletions;
import java.util.function.BooleanSupplier;

/**
 * Decides which tombstones a replica may purge. {@link #advance} must not be called concurrently.
 *
 * <p>Once a tombstone is gone, any older write of its key would bring the key back. So no member
 * may still accept or hold such a write. The tombstone must be older than any stamp that a replica
 * accepts, and every peer must then complete two rounds of anti-entropy with this replica.
 *
 * <p>One round is not enough, because digests omit tombstones. Suppose that A has the tombstone, B
 * has nothing, and C has the old value. B finds its digest equal to A's, and then fetches the value
 * from C, before C fetches the tombstone. Both have now synced with A, but B holds the value until
 * the second round.
 *
 * <p>While the node has room, tombstones stay for longer: for the grace period, and until every
 * replica that has left the group has handed over its writes. Only the tombstones can tell which of
 * those were deleted meanwhile.
 */
final class PurgeHorizon {
  /**
   * Moves candidates for the horizon through two rounds: from {@code unconfirmed} to {@code
   * confirmedOnce} to {@code settled}. A round ends when every peer has synced past {@code mark},
   * the time at which it began.
   */
  private final class Rounds {
    private long mark;
    private long unconfirmed;
    private long confirmedOnce;
    private long settled;

    long advance(long syncedUntil) {
      if (syncedUntil > mark) {
        TombstoneTiming timing = stamps.timing();
        settled = confirmedOnce;
        confirmedOnce = unconfirmed;
        unconfirmed = stamps.ago(timing.maxAge().plus(timing.maxSkew()));
        mark = stamps.now();
      }

      return settled;
    }
  }

  private final Stamps stamps;
  private final Rounds ofMembers = new Rounds();
  private final Rounds ofAllNodes = new Rounds();
  private volatile long syncedUntil;
  private volatile BooleanSupplier mayAwaitHandoff = () -> true;

  PurgeHorizon(Stamps stamps) {
    this.stamps = stamps;
  }

  /** Records the hybrid time up to which all peers have this replica's deletions. */
  void confirm(long hybridTime, BooleanSupplier mayAwaitHandoff) {
    this.syncedUntil = hybridTime;
    this.mayAwaitHandoff = mayAwaitHandoff;
  }

  /**
   * Returns the hybrid time before which tombstones may be purged.
   *
   * @param late the deletions that arrived late, which this call updates with the progress of
   *     repair
   * @param isLow whether the node is short of space, which ends the grace period
   * @param isNearlyFull whether it is about to reject writes, which also ends the wait for former
   *     replicas. Their last writes may then undo deletes, so this comes as late as possible
   */
  long advance(LateDeletions late, boolean isLow, boolean isNearlyFull) {
    long synced = syncedUntil;
    long members = ofMembers.advance(synced);
    long all = ofAllNodes.advance(mayAwaitHandoff.getAsBoolean() ? 0 : synced);
    long settled = isNearlyFull ? members : Math.min(members, all);
    late.advance(Math.max(ofMembers.unconfirmed, ofAllNodes.unconfirmed), settled);
    return isLow ? settled : Math.min(settled, stamps.ago(stamps.timing().grace()));
  }
}
