package dev.quoin.kv.consensus.cluster.controller;

import dev.quoin.kv.consensus.catalog.CatalogState.Stage;
import dev.quoin.kv.consensus.raft.codec.NodeId;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * The next step in moving a Raft replica. It is derived only from the catalog and the group's
 * current members, so a new leader can continue a move at any point.
 */
sealed interface MoveStep {
  /** Adds the node as a learner, which receives entries but does not vote. */
  record AddLearner(NodeId node) implements MoveStep {}

  /** Promotes a learner that has caught up to a voter. */
  record Promote(NodeId node) implements MoveStep {}

  /** Removes the node from the group. */
  record RemoveMember(NodeId node) implements MoveStep {}

  /** Transfers leadership, because the leader itself is to be removed. */
  record StepDown() implements MoveStep {}

  /** Reports to the catalog that a stage is complete. */
  record Report(Stage stage) implements MoveStep {}

  /** Reports to the catalog that the move is abandoned. */
  record Abandon() implements MoveStep {}

  /** Waits; there is nothing to do yet. */
  record Await() implements MoveStep {}

  /**
   * Whether the new replica has caught up, and whether it is given up: cancelled, or unreachable
   * for too long.
   */
  record NewReplica(boolean ready, boolean lost) {}

  /**
   * Returns the next step.
   *
   * @param added the member to add, or null
   * @param removed the member to remove, or null
   * @param self the group's leader, which is the caller
   * @param members all members of the group, including learners
   */
  static MoveStep next(
      Stage stage,
      @Nullable NodeId added,
      @Nullable NodeId removed,
      NewReplica newReplica,
      NodeId self,
      Collection<NodeId> members,
      Collection<NodeId> voters) {
    if (stage == Stage.ADDING && added != null) {
      if (voters.contains(added)) {
        return new Report(stage);
      } else if (newReplica.lost()) {
        return members.contains(added) ? new RemoveMember(added) : new Abandon();
      } else if (!members.contains(added)) {
        return new AddLearner(added);
      }
      return newReplica.ready() ? new Promote(added) : new Await();
    }
    if (stage == Stage.REMOVING && removed != null) {
      if (!members.contains(removed)) {
        return new Report(stage);
      }
      return removed.equals(self) ? new StepDown() : new RemoveMember(removed);
    }
    return new Await();
  }
}
