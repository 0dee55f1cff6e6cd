package dev.quoin.kv.consensus.cluster.controller;

import dev.quoin.kv.consensus.catalog.CatalogState.Stage;
import dev.quoin.kv.consensus.raft.codec.NodeId;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * What is to be done next of the move of a replica, told from how things stand: whoever leads the
 * group does it, whatever became of the one who did the step before.
 */
sealed interface MoveStep {
  /** A node is to get all entries, without a vote. */
  record AddLearner(NodeId node) implements MoveStep {}

  /** A node is to have a vote, as it has what the others have. */
  record Promote(NodeId node) implements MoveStep {}

  /** A node is to be a member no longer. */
  record RemoveMember(NodeId node) implements MoveStep {}

  /** Another one is to lead, as this node is to be dismissed. */
  record StepDown() implements MoveStep {}

  /** The catalog is to be told that a stage is done. */
  record Report(Stage stage) implements MoveStep {}

  /** The catalog is to be told that the move is given up. */
  record GiveUp() implements MoveStep {}

  /** There is nothing to do now. */
  record Await() implements MoveStep {}

  /**
   * How a new replica is doing.
   *
   * @param ready whether it has what the others have
   * @param lost whether nothing was heard of its node for long
   */
  record NewReplica(boolean ready, boolean lost) {}

  /**
   * Returns the next step.
   *
   * @param stage what the catalog says is to be done
   * @param added who is to be added, or null
   * @param removed who is to be removed, or null
   * @param self who leads the group, and asks
   * @param members the members of the group, those without a vote included
   * @param voters those that vote
   */
  static MoveStep next(
      Stage stage,
      @Nullable NodeId added,
      @Nullable NodeId removed,
      NewReplica newcomer,
      NodeId self,
      Collection<NodeId> members,
      Collection<NodeId> voters) {
    if (stage == Stage.ADDING && added != null) {
      if (voters.contains(added)) {
        return new Report(stage);
      } else if (newcomer.lost()) {
        return members.contains(added) ? new RemoveMember(added) : new GiveUp();
      } else if (!members.contains(added)) {
        return new AddLearner(added);
      }
      return newcomer.ready() ? new Promote(added) : new Await();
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
