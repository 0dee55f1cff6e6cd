package dev.quoin.kv.cluster.controller;

import dev.quoin.kv.cluster.catalog.CatalogState.Stage;
import dev.quoin.kv.spi.consensus.NodeId;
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
   * @param isRemovedDead whether the member to remove is down, and the others are a live majority
   * @param self the group's leader, which is the caller
   * @param members all members of the group, including learners
   */
  static MoveStep next(
      Stage stage,
      @Nullable NodeId added,
      @Nullable NodeId removed,
      boolean isRemovedDead,
      NewReplica newReplica,
      NodeId self,
      Collection<NodeId> members,
      Collection<NodeId> voters) {
    if (stage == Stage.ADDING && added != null) {
      boolean isVacant = removed != null && !members.contains(removed);
      if (voters.contains(added)) {
        return new Report(stage);
      } else if (!members.contains(added)) {
        return newReplica.lost() ? new Abandon() : new AddLearner(added);
      } else if (isVacant && voters.size() % 2 == 0) {
        // One more voter does not raise this majority, so waiting would only cost redundancy.
        return new Promote(added);
      } else if (newReplica.lost()) {
        // Abandoning the move now would leave the catalog with a replica that is no member.
        return isVacant ? new Promote(added) : new RemoveMember(added);
      } else if (!newReplica.ready()) {
        return new Await();
      }
      // Beside a dead voter, a further one would raise the majority, and so be needed for it.
      return removed != null && isRemovedDead && !isVacant
          ? new RemoveMember(removed)
          : new Promote(added);
    }
    if (stage == Stage.REMOVING && removed != null) {
      if (!members.contains(removed)) {
        return new Report(stage);
      } else if (added != null && !isRemovedDead && !newReplica.ready() && !newReplica.lost()) {
        return new Await();
      }
      return removed.equals(self) ? new StepDown() : new RemoveMember(removed);
    }
    return new Await();
  }
}
