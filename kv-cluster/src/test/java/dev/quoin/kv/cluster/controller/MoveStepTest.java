package dev.quoin.kv.cluster.controller;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.cluster.catalog.CatalogState.Stage;
import dev.quoin.kv.cluster.controller.MoveStep.NewReplica;
import dev.quoin.kv.spi.consensus.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class MoveStepTest {
  private static final NodeId A = new NodeId("a#1");
  private static final NodeId B = new NodeId("b#1");
  private static final NodeId C = new NodeId("c#1");
  private static final NodeId NEW = new NodeId("d#1").joined(9);
  private static final NewReplica BEHIND = new NewReplica(false, false);
  private static final NewReplica READY = new NewReplica(true, false);
  private static final NewReplica LOST = new NewReplica(false, true);

  private final List<NodeId> members = new ArrayList<>(List.of(A, B, C));
  private final List<NodeId> voters = new ArrayList<>(List.of(A, B, C));

  private boolean isRemovedDead;

  private MoveStep next(Stage stage, NewReplica newcomer, NodeId removed) {
    return MoveStep.next(stage, NEW, removed, isRemovedDead, newcomer, A, members, voters);
  }

  @Test
  void moveAddsALearnerThenPromotesThenRemovesTheOldVoter() {
    assertThat(next(Stage.ADDING, BEHIND, B)).isEqualTo(new MoveStep.AddLearner(NEW));
    members.add(NEW);
    assertThat(next(Stage.ADDING, BEHIND, B)).isEqualTo(new MoveStep.Await());
    assertThat(next(Stage.ADDING, READY, B)).isEqualTo(new MoveStep.Promote(NEW));
    voters.add(NEW);
    assertThat(next(Stage.ADDING, LOST, B)).isEqualTo(new MoveStep.Report(Stage.ADDING));
    assertThat(next(Stage.REMOVING, LOST, B)).isEqualTo(new MoveStep.RemoveMember(B));
    members.remove(B);
    voters.remove(B);
    assertThat(next(Stage.REMOVING, LOST, B)).isEqualTo(new MoveStep.Report(Stage.REMOVING));
  }

  @Test
  void deadVoterIsRemovedAfterItsSuccessorHasCaughtUpAndBeforeThatVotes() {
    isRemovedDead = true;
    members.add(NEW);
    assertThat(next(Stage.ADDING, BEHIND, B)).isEqualTo(new MoveStep.Await());
    assertThat(next(Stage.ADDING, READY, B)).isEqualTo(new MoveStep.RemoveMember(B));
    members.remove(B);
    voters.remove(B);
    assertThat(next(Stage.ADDING, READY, B)).isEqualTo(new MoveStep.Promote(NEW));
    assertThat(next(Stage.ADDING, LOST, B)).isEqualTo(new MoveStep.Promote(NEW));
  }

  @Test
  void successorThatFallsBehindAfterTheRemovalIsPromotedUnlessThatRaisesTheMajority() {
    members.add(NEW);
    members.remove(B);
    voters.remove(B);
    assertThat(next(Stage.ADDING, BEHIND, B)).isEqualTo(new MoveStep.Promote(NEW));
    members.remove(C);
    voters.remove(C);
    assertThat(next(Stage.ADDING, BEHIND, B)).isEqualTo(new MoveStep.Await());
  }

  @Test
  void liveReplicaIsKeptWhileItsPromotedSuccessorIsBehind() {
    members.add(NEW);
    voters.add(NEW);
    assertThat(next(Stage.REMOVING, BEHIND, B)).isEqualTo(new MoveStep.Await());
    isRemovedDead = true;
    assertThat(next(Stage.REMOVING, BEHIND, B)).isEqualTo(new MoveStep.RemoveMember(B));
  }

  @Test
  void leaderStepsDownBeforeBeingRemoved() {
    assertThat(next(Stage.REMOVING, READY, A)).isEqualTo(new MoveStep.StepDown());
  }

  @Test
  void replicaMoveIsRolledBackWhenItsTargetNodeIsLost() {
    assertThat(next(Stage.ADDING, LOST, B)).isEqualTo(new MoveStep.Abandon());
    members.add(NEW);
    assertThat(next(Stage.ADDING, LOST, B)).isEqualTo(new MoveStep.RemoveMember(NEW));
  }
}
