package dev.quoin.kv.consensus.catalog;

/**
 * What the nodes of a cluster understand. A cluster has the level that all its founders had, until
 * its upgrade is finished; what needs a higher one is refused.
 */
public final class FeatureLevel {
  /** What every release understands. */
  public static final int FIRST = 1;

  /** Entries that expire, and changes of an entry from what it is. */
  public static final int UPDATES = 2;

  /** Transactions over several keys. */
  public static final int TRANSACTIONS = 3;

  /** Pools whose shards need no leader. */
  public static final int EVENTUAL_POOLS = 4;

  /**
   * Restores to a moment: commit times in the order of transactions, and purges without history.
   */
  public static final int POINT_IN_TIME = 5;

  /**
   * Eventual writes stamped by their sender, several moves at once, and leases with an identity.
   */
  public static final int IDENTITIES = 6;

  /** Leases that outlast a forward jump of the cluster's time. */
  public static final int TIME_JUMPS = 7;

  /** The highest level that this software understands. */
  public static final int LATEST = TIME_JUMPS;

  private FeatureLevel() {}
}
