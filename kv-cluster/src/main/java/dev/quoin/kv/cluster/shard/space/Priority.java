package dev.quoin.kv.cluster.shard.space;

/**
 * The order in which work gives way as memory or disk runs short. Reads, other deletes and client
 * sessions have no priority, because they never give way.
 */
public enum Priority {
  /** Splits and moves that only rebalance. They stop before the limit. */
  BACKGROUND(-2),

  /** Writes that add data. They stop at the limit. */
  DATA(0),

  /** Tombstones for keys that an eventual replica lacks, and that another one may have. */
  TOMBSTONES(1),

  /** Small writes that delete as many keys as they create, such as the claim of a job. */
  EXCHANGE(2),

  /** The copies that a quorum read of an eventual pool must store before it answers. */
  READ_REPAIR(2),

  /** Locks, accounts, changes of expiry and the repair of a shard. They use the headroom. */
  ESSENTIAL(3);

  /** How far above the limit such work stops, in quarters of the headroom. */
  final int quarters;

  Priority(int quarters) {
    this.quarters = quarters;
  }
}
