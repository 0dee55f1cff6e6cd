package dev.quoin.kv.cluster.shard.replica;

import dev.quoin.kv.Bytes;

/** Proposes entries to a group's log. */
@FunctionalInterface
public interface Proposer {
  /**
   * Appends an encoded entry to the group's log if this replica is the leader. Called on the Raft
   * loop; must not block or throw.
   *
   * <p>The implementation must eventually do one of the following: call {@link
   * PendingEntry#rejected} if the entry is certain never to be in any log, call {@link
   * PendingEntry#inDoubt} if the outcome is unknown, or pass {@code pending} to {@link
   * Replica#committed} when the entry commits. It never sends {@code pending} to other nodes.
   */
  void propose(Bytes payload, PendingEntry pending);
}
