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

  /** Commit times that follow the order of transactions, as a restore to a moment needs. */
  public static final int COMMIT_TIMES = 5;

  /** The highest level that this software understands. */
  public static final int LATEST = COMMIT_TIMES;

  private FeatureLevel() {}
}
