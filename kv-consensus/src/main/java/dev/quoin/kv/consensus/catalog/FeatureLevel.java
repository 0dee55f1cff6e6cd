package dev.quoin.kv.consensus.catalog;

/**
 * The feature levels, which gate new features during rolling upgrades. A cluster starts at the
 * highest level that all of its founders support, and stays there until an upgrade is finished.
 * Requests that need a higher level are refused.
 */
public final class FeatureLevel {
  /** The level that every release supports. */
  public static final int FIRST = 1;

  /** Adds expiry and read-modify-write updates, such as increment and append. */
  public static final int UPDATES = 2;

  /** Adds multi-key transactions. */
  public static final int TRANSACTIONS = 3;

  /** Adds eventual pools, whose shards have no leader. */
  public static final int EVENTUAL_POOLS = 4;

  /**
   * Adds point-in-time restore: commit times follow transaction order, and purges are not recorded
   * in the change history.
   */
  public static final int POINT_IN_TIME = 5;

  /** Adds sender-stamped eventual writes, concurrent moves, and leases with an identity. */
  public static final int IDENTITIES = 6;

  /** Adds leases that survive a forward jump of the cluster's time. */
  public static final int TIME_JUMPS = 7;

  /** The highest level that this release supports. */
  public static final int LATEST = TIME_JUMPS;

  private FeatureLevel() {}
}
