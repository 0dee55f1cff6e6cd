package dev.quoin.kv.spi.message;

import org.jspecify.annotations.Nullable;

/**
 * The status of one replica, as reported by its node.
 *
 * @param group the number of the group; group 0 is the catalog
 * @param pool the name of the group's pool
 * @param role the replica's role in the group
 * @param leader the name of the group's leader, or null if unknown
 * @param term the replica's current term
 * @param lastIndex the index of the last entry in its log
 * @param commitIndex the index of the last entry that it knows to be committed
 * @param appliedIndex the index of the last entry that it has applied
 * @param snapshotIndex the index up to which Raft no longer needs the log
 * @param dataBytes the size of its engine on disk
 * @param catchingUp whether it is installing a snapshot from another replica
 */
public record ReplicaStatus(
    long group,
    String pool,
    Role role,
    @Nullable String leader,
    int term,
    long lastIndex,
    long commitIndex,
    long appliedIndex,
    long snapshotIndex,
    long dataBytes,
    boolean catchingUp) {
  /** The role of a replica in its group. The ordinals are stable. */
  public enum Role {
    /** The leader of the group. */
    LEADER,
    /** A follower that votes. */
    FOLLOWER,
    /** A replica that is running for election. */
    CANDIDATE,
    /** A follower that does not vote. */
    LEARNER
  }
}
