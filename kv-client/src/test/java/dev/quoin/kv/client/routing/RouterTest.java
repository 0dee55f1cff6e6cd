package dev.quoin.kv.client.routing;

import static dev.quoin.kv.client.ClientFixture.assertAnswered;
import static dev.quoin.kv.client.ClientFixture.assertFailed;
import static dev.quoin.kv.client.ClientFixture.failure;
import static dev.quoin.kv.client.ClusterFixture.VALUE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Consistency;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.client.BatcherOptions;
import dev.quoin.kv.client.ClientFixture;
import dev.quoin.kv.client.ClusterFixture;
import dev.quoin.kv.client.ScriptedCall;
import dev.quoin.kv.spi.internal.retry.SequenceWindow;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ShardMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Where calls go in a cluster. */
class RouterTest {
  private final ClusterFixture world = new ClusterFixture();

  private CompletableFuture<?> put(long group) {
    return world.keyspace().put(world.key(group), VALUE);
  }

  private int mapsAsked() {
    return world.members.stream().mapToInt(name -> world.node(name).mapsAsked).sum();
  }

  @Test
  void writesAndReadsGoToTheLeaderAtOnce() {
    world.started();
    for (long group = 1; group <= ClusterFixture.GROUPS; group++) {
      String leader = "n" + group;
      assertThat(put(group)).isNotDone();
      world.pass(10);
      assertThat(world.only(leader).context.mapEpoch()).isEqualTo(7);
      CompletableFuture<?> read = world.keyspace().get(world.key(group));
      world.pass(10);
      assertAnswered(read);
      assertThat(world.only(leader).context.mapEpoch()).isEqualTo(7);
    }
    assertThat(mapsAsked()).isEqualTo(1);
  }

  @Test
  void theFirstReadDoesNotWaitForTheMap() {
    CompletableFuture<?> read = world.keyspace().get(world.key(3));
    world.pass(4);
    assertAnswered(read);
    assertThat(world.only("n1").context.mapEpoch()).isZero();
  }

  @Test
  void theFirstWriteWaitsForTheMapWhichSaysWhetherToStampIt() {
    CompletableFuture<?> write = put(3);
    world.pass(10);
    assertAnswered(write);
    assertThat(world.only("n3").context.mapEpoch()).isEqualTo(7);
  }

  @Test
  void aNodeThatIsItsOwnStoreIsAskedForAMapOnce() {
    world.node("n1").map = null;
    for (int i = 0; i < 3; i++) {
      CompletableFuture<?> write = put(3);
      world.pass(20);
      assertAnswered(write);
    }
    assertThat(mapsAsked()).isEqualTo(1);
    assertThat(world.node("n1").calls.get(2).context.readToken()).isNull();
  }

  @Test
  void aNodeThatWasItsOwnStoreMayBecomeACluster() {
    ShardMap later = world.node("n1").map;
    world.node("n1").map = null;
    ClientFixture.ignored(put(3));
    world.pass(20);
    world.node("n1").map = later;
    world.pass(ShardMaps.RECHECK.toMillis());
    ClientFixture.ignored(put(3));
    world.pass(20);
    assertThat(world.node("n3").calls).isEmpty();
    CompletableFuture<?> read = world.keyspace().get(world.key(3));
    world.pass(20);
    assertAnswered(read);
    assertThat(world.node("n3").calls).hasSize(1);
  }

  @Test
  void whoeverDoesNotLeadAnyMoreSaysWhoDoes() {
    world.started();
    world.leaders.put(1L, "n2");
    CompletableFuture<?> write = put(1);
    world.pass(5);
    assertAnswered(write);
    ScriptedCall first = world.node("n1").take();
    ScriptedCall second = world.only("n2");
    assertThat(second.context.sequence()).isEqualTo(first.context.sequence());
    CompletableFuture<?> next = put(1);
    world.pass(5);
    assertAnswered(next);
    assertThat(world.only("n2").context.mapEpoch()).isEqualTo(7);
    assertThat(mapsAsked()).isEqualTo(1);
  }

  @Test
  void aLaterMapIsAskedForOnceAndBringsAndTakesNodes() {
    world.started();
    world.members.remove("n1");
    world.members.add("n4");
    world.node("n4").behaviour = call -> world.answer("n4", call);
    world.leaders.putAll(java.util.Map.of(1L, "n4", 2L, "n4"));
    world.epoch = 8;
    world.publish();
    List<CompletableFuture<?>> writes = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      writes.add(put(1 + i % 3));
    }
    world.pass(50);
    writes.forEach(ClientFixture::assertAnswered);
    assertThat(mapsAsked()).isEqualTo(1);
    world.forget();
    ClientFixture.ignored(put(1));
    world.pass(10);
    assertThat(world.only("n4").context.mapEpoch()).isEqualTo(8);
    assertThat(world.client().status().nodes())
        .extracting(node -> node.endpoint().host())
        .as("n1 was named by the user")
        .containsExactlyInAnyOrder("n1", "n2", "n3", "n4");
    world.members.remove("n2");
    world.epoch = 9;
    world.publish();
    world.leaders.put(1L, "n3");
    ClientFixture.ignored(put(1));
    world.pass(50);
    assertThat(world.client().status().nodes())
        .extracting(node -> node.endpoint().host())
        .containsExactlyInAnyOrder("n1", "n3", "n4");
    assertThat(world.node("n2").connections).allMatch(connection -> connection.closedByClient);
  }

  @Test
  void callsWaitForAnotherLeaderWhenOneHasDied() {
    world.started();
    world.node("n1").behaviour = call -> {};
    CompletableFuture<?> inFlight = put(1);
    world.pass(10);
    long sequence = world.node("n1").take().context.sequence();
    world.node("n1").die();
    world.pass(20);
    List<CompletableFuture<?>> writes = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      writes.add(put(1));
    }
    world.pass(400);
    assertThat(writes).noneMatch(CompletableFuture::isDone);
    assertThat(world.node("n2").calls).as("nobody is bothered with them").isEmpty();
    assertThat(mapsAsked()).isBetween(3, 15);
    world.leaders.put(1L, "n2");
    world.publish();
    world.pass(150);
    writes.forEach(ClientFixture::assertAnswered);
    assertAnswered(inFlight);
    assertThat(world.node("n2").calls)
        .as("the write in doubt has its old place in the session")
        .anyMatch(call -> call.context.sequence() == sequence);
    int asked = mapsAsked();
    world.pass(1_000);
    assertThat(mapsAsked()).as("nobody waits any more").isEqualTo(asked);
  }

  @Test
  void aNodeThatHasLostItsLeadWithoutKnowingToWhomIsNotAskedAgainAndAgain() {
    world.started();
    world.node("n1").behaviour = call -> call.fail(ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
    world.leaders.remove(1L);
    world.publish();
    CompletableFuture<?> write = put(1);
    world.pass(1_000);
    assertThat(world.node("n1").calls).hasSize(1);
    world.leaders.put(1L, "n2");
    world.publish();
    world.pass(110);
    assertAnswered(write);
  }

  @Test
  void aShardThatNobodyLeadsHoldsUpNoOther() {
    ClientFixture.ignored(put(1));
    ClientFixture.ignored(put(2));
    world.started();
    world.node("n1").die();
    world.pass(20);
    for (int i = 0; i < SequenceWindow.SIZE + 100; i++) {
      ClientFixture.ignored(put(1));
    }
    CompletableFuture<?> other = put(2);
    world.pass(10);
    assertAnswered(other);
  }

  @Test
  void aCallForWhichNobodyComesToLeadWasNotApplied() {
    world.started();
    world.node("n1").die();
    world.members.forEach(name -> world.node(name).behaviour = call -> {});
    world.pass(20);
    CompletableFuture<?> write =
        world.keyspace().withTimeout(Duration.ofMillis(400)).put(world.key(1), VALUE);
    world.pass(401);
    assertFailed(write, ErrorCode.DEADLINE_EXCEEDED, Outcome.NOT_APPLIED);
    assertThat(failure(write)).hasMessageContaining("waiting for a leader of group 1");
  }

  @Test
  void aLeaderThatOnlyThisClientCannotReachIsReachedThroughOthers() {
    world.started();
    world.node("n1").die();
    world.pass(20);
    CompletableFuture<?> write = put(1);
    world.pass(400);
    assertThat(write).isNotDone();
    world.pass(300);
    assertAnswered(write);
    world.forget();
    CompletableFuture<?> next = put(1);
    world.pass(5);
    assertAnswered(next);
    assertThat(world.node("n2").calls.size() + world.node("n3").calls.size()).isEqualTo(1);
    world.node("n1").comeBack();
    world.pass(2_000);
    world.forget();
    ClientFixture.ignored(put(1));
    world.pass(5);
    assertThat(world.only("n1").context.mapEpoch()).isEqualTo(7);
  }

  @Test
  void nodesThatSendToEachOtherAreNotFollowedForEver() {
    world.started();
    world.node("n1").behaviour = call -> call.answer(new Response.Moved(1, "n2", 7));
    world.node("n2").behaviour = call -> call.answer(new Response.Moved(1, "n1", 7));
    CompletableFuture<?> write = put(1);
    world.pass(1_000);
    assertThat(write).isNotDone();
    assertThat(world.node("n1").calls.size() + world.node("n2").calls.size()).isLessThan(400);
    world.node("n1").behaviour = call -> world.answer("n1", call);
    world.pass(200);
    assertAnswered(write);
  }

  @Test
  void whatIsForSeveralGroupsGoesToAnyNodeThatIsWell() {
    world.started();
    world.node("n1").die();
    world.pass(20);
    ClientFixture.ignored(world.keyspace().scan(Scan.all()));
    ClientFixture.ignored(world.keyspace().count(KeyRange.all()));
    ClientFixture.ignored(world.keyspace().deleteRange(KeyRange.all()));
    ClientFixture.ignored(world.keyspace().getAll(List.of(world.key(1), world.key(2))));
    world.pass(10);
    List<ScriptedCall> calls = new ArrayList<>(world.node("n2").calls);
    calls.addAll(world.node("n3").calls);
    assertThat(calls).hasSize(4).allMatch(call -> call.context.mapEpoch() == 0);
  }

  @Test
  void keysOfOneGroupAreReadAtItsLeader() {
    world.started();
    ClientFixture.ignored(world.keyspace().getAll(List.of(world.key(2), world.key(2))));
    world.pass(5);
    assertThat(world.only("n2").context.mapEpoch()).isEqualTo(7);
  }

  @Test
  void readsThatMayBeOldAreSpreadOverReplicas() {
    world.started();
    for (int i = 0; i < 30; i++) {
      ClientFixture.ignored(
          world.keyspace().get(world.key(1), ReadOptions.of(Consistency.EVENTUAL)));
    }
    world.pass(5);
    for (String name : world.members) {
      assertThat(world.node(name).calls).hasSize(10);
    }
  }

  @Test
  void aKeyspaceThatIsNewerThanTheMapHasItAskedForAgain() {
    world.started();
    CompletableFuture<?> write = world.client().keyspace("new").async().put(world.key(1), VALUE);
    world.pass(30);
    assertAnswered(write);
    assertThat(mapsAsked()).isEqualTo(2);
  }

  @Test
  void callsThatTravelTogetherGoToWhoeverLeadsThem() {
    world.builder.batching(BatcherOptions.defaults().linger(Duration.ofMillis(5)));
    world.started();
    world.leaders.put(2L, "n3");
    List<CompletableFuture<?>> writes = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      writes.add(put(1 + i % 3));
    }
    world.pass(40);
    writes.forEach(ClientFixture::assertAnswered);
    assertThat(world.node("n1").calls).hasSize(1);
    assertThat(world.node("n2").calls).as("it says that n3 leads now").hasSize(1);
    assertThat(world.node("n3").calls)
        .hasSize(2)
        .allMatch(call -> ((Request.Many) call.request).requests().size() == 10)
        .allMatch(call -> call.context.mapEpoch() == 7);
  }

  @Test
  void aSlowReadIsAskedOfAnotherReplica() {
    world.builder.hedgeReadsAfter(Duration.ofMillis(50));
    world.started();
    world.node("n1").behaviour = call -> {};
    CompletableFuture<?> read = world.keyspace().get(world.key(1));
    world.pass(60);
    assertAnswered(read);
    List<ScriptedCall> others = new ArrayList<>(world.node("n2").calls);
    others.addAll(world.node("n3").calls);
    assertThat(others).hasSize(1).allMatch(call -> call.context.mapEpoch() == 0);
  }

  @Test
  void aRangeDeletionAcrossShardsStaysInDoubtIfTheNodeReportsThat() {
    world.started();
    world.members.forEach(
        name ->
            world.node(name).behaviour =
                call -> call.fail(ErrorCode.SESSION_EXPIRED, Outcome.IN_DOUBT));

    CompletableFuture<?> deletion = world.keyspace().deleteRange(KeyRange.all());
    world.pass(100);

    ClientFixture.assertFailed(deletion, ErrorCode.SESSION_EXPIRED, Outcome.IN_DOUBT);
  }
}
