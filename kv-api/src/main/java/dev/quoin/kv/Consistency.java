package dev.quoin.kv;

/**
 * The consistency level of a read: how up to date its result must be.
 *
 * <p>In a cluster, the available levels depend on the mode of the keyspace's pool. A Raft pool
 * supports {@link #LINEARIZABLE} (the default), {@link #SEQUENTIAL} and {@link #EVENTUAL}. An
 * eventually consistent pool supports {@link #LOCAL} (the default) and {@link #QUORUM}, and treats
 * {@code EVENTUAL} as {@code LOCAL}. Any other combination fails with {@link
 * ErrorCode#UNSUPPORTED}. An embedded store or a standalone node accepts every level, because all
 * its reads are linearizable.
 *
 * <p>The guarantees also hold for a running client if its keyspace is dropped and created again,
 * even in another shard or pool. Its first call to the new keyspace waits for a new shard map.
 */
public enum Consistency {
  /** The read sees every write that was acknowledged before the read began. */
  LINEARIZABLE,
  /** The read may be stale, but never older than what this client has already written or read. */
  SEQUENTIAL,
  /** The read returns the possibly stale state of one replica, chosen by health and load. */
  EVENTUAL,
  /** The read returns the current state of one replica in an eventually consistent pool. */
  LOCAL,
  /**
   * The read returns the newest value among a majority of the replicas in an eventually consistent
   * pool, so it sees every acknowledged {@link Acknowledgement#STRONG} write. Not supported for
   * scans.
   */
  QUORUM
}
