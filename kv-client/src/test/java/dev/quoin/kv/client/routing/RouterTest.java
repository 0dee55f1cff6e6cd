package dev.quoin.kv.client.routing;

import static dev.quoin.kv.client.ClientFixture.assertAnswered;
import static dev.quoin.kv.client.ClientFixture.assertFailed;
import static dev.quoin.kv.client.ClientFixture.failure;
import static dev.quoin.kv.client.ClusterFixture.VALUE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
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
import dev.quoin.kv.internal.call.SequenceWindow;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ShardMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Routing of calls in a cluster. */
class RouterTest {
  private final ClusterFixture cluster = new ClusterFixture();

  private CompletableFuture<?> put(long group) {
    return cluster.keyspace().put(cluster.key(group), VALUE);
  }

  private int mapRequests() {
    return cluster.members.stream().mapToInt(name -> cluster.node(name).mapRequests).sum();
  }

  @Test
  void writesAndReadsGoDirectlyToTheShardLeader() {
    cluster.started();
    for (long group = 1; group <= ClusterFixture.GROUPS; group++) {
      String leader = "n" + group;
      assertThat(put(group)).isNotDone();
      cluster.advanceMillis(10);
      assertThat(cluster.onlyCallTo(leader).context.mapEpoch()).isEqualTo(7);
      CompletableFuture<?> read = cluster.keyspace().get(cluster.key(group));
      cluster.advanceMillis(10);
      assertAnswered(read);
      assertThat(cluster.onlyCallTo(leader).context.mapEpoch()).isEqualTo(7);
    }
    assertThat(mapRequests()).isEqualTo(1);
  }

  @Test
  void firstReadDoesNotWaitForTheShardMap() {
    CompletableFuture<?> read = cluster.keyspace().get(cluster.key(3));
    cluster.advanceMillis(4);
    assertAnswered(read);
    assertThat(cluster.onlyCallTo("n1").context.mapEpoch()).isZero();
  }

  @Test
  void firstWriteWaitsForTheShardMap() {
    CompletableFuture<?> write = put(3);
    cluster.advanceMillis(10);
    assertAnswered(write);
    assertThat(cluster.onlyCallTo("n3").context.mapEpoch()).isEqualTo(7);
  }

  @Test
  void standaloneNodeIsAskedForAShardMapOnlyOnce() {
    cluster.node("n1").map = null;
    for (int i = 0; i < 3; i++) {
      CompletableFuture<?> write = put(3);
      cluster.advanceMillis(20);
      assertAnswered(write);
    }
    assertThat(mapRequests()).isEqualTo(1);
    assertThat(cluster.node("n1").calls.get(2).context.readToken()).isNull();
  }

  @Test
  void clientStartsRoutingByShardWhenAStandaloneNodeBecomesACluster() {
    ShardMap later = cluster.node("n1").map;
    cluster.node("n1").map = null;
    ClientFixture.ignore(put(3));
    cluster.advanceMillis(20);
    cluster.node("n1").map = later;
    cluster.advanceMillis(ShardMaps.RECHECK.toMillis());
    ClientFixture.ignore(put(3));
    cluster.advanceMillis(20);
    assertThat(cluster.node("n3").calls).isEmpty();
    CompletableFuture<?> read = cluster.keyspace().get(cluster.key(3));
    cluster.advanceMillis(20);
    assertAnswered(read);
    assertThat(cluster.node("n3").calls).hasSize(1);
  }

  @Test
  void clientFollowsAndRemembersALeaderRedirect() {
    cluster.started();
    cluster.leaders.put(1L, "n2");
    CompletableFuture<?> write = put(1);
    cluster.advanceMillis(5);
    assertAnswered(write);
    ScriptedCall first = cluster.node("n1").take();
    ScriptedCall second = cluster.onlyCallTo("n2");
    assertThat(second.context.sequence()).isEqualTo(first.context.sequence());
    CompletableFuture<?> next = put(1);
    cluster.advanceMillis(5);
    assertAnswered(next);
    assertThat(cluster.onlyCallTo("n2").context.mapEpoch()).isEqualTo(7);
    assertThat(mapRequests()).isEqualTo(1);
  }

  @Test
  void newerShardMapIsFetchedOnceAndAddsAndRemovesNodes() {
    cluster.started();
    cluster.members.remove("n1");
    cluster.members.add("n4");
    cluster.node("n4").behaviour = call -> cluster.answer("n4", call);
    cluster.leaders.putAll(java.util.Map.of(1L, "n4", 2L, "n4"));
    cluster.epoch = 8;
    cluster.publish();
    List<CompletableFuture<?>> writes = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      writes.add(put(1 + i % 3));
    }
    cluster.advanceMillis(50);
    writes.forEach(ClientFixture::assertAnswered);
    assertThat(mapRequests()).isEqualTo(1);
    cluster.clearCalls();
    ClientFixture.ignore(put(1));
    cluster.advanceMillis(10);
    assertThat(cluster.onlyCallTo("n4").context.mapEpoch()).isEqualTo(8);
    assertThat(cluster.client().status().nodes())
        .extracting(node -> node.endpoint().host())
        .as("n1 stays because it is a configured endpoint")
        .containsExactlyInAnyOrder("n1", "n2", "n3", "n4");
    cluster.members.remove("n2");
    cluster.epoch = 9;
    cluster.publish();
    cluster.leaders.put(1L, "n3");
    ClientFixture.ignore(put(1));
    cluster.advanceMillis(50);
    assertThat(cluster.client().status().nodes())
        .extracting(node -> node.endpoint().host())
        .containsExactlyInAnyOrder("n1", "n3", "n4");
    assertThat(cluster.node("n2").connections).allMatch(connection -> connection.closedByClient);
  }

  @Test
  void writesWaitForANewLeaderAfterTheLeaderDies() {
    cluster.started();
    cluster.node("n1").behaviour = call -> {};
    CompletableFuture<?> inFlight = put(1);
    cluster.advanceMillis(10);
    long sequence = cluster.node("n1").take().context.sequence();
    cluster.node("n1").die();
    cluster.advanceMillis(20);
    List<CompletableFuture<?>> writes = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      writes.add(put(1));
    }
    cluster.advanceMillis(400);
    assertThat(writes).noneMatch(CompletableFuture::isDone);
    assertThat(cluster.node("n2").calls).as("no write goes to a follower").isEmpty();
    assertThat(mapRequests()).as("quick fetches, and then a backoff").isBetween(13, 22);
    cluster.leaders.put(1L, "n2");
    cluster.publish();
    cluster.advanceMillis(150);
    writes.forEach(ClientFixture::assertAnswered);
    assertAnswered(inFlight);
    assertThat(cluster.node("n2").calls)
        .as("the in-doubt write keeps its sequence number")
        .anyMatch(call -> call.context.sequence() == sequence);
    int requestsBefore = mapRequests();
    cluster.advanceMillis(1_000);
    assertThat(mapRequests()).as("map polling has stopped").isEqualTo(requestsBefore);
  }

  @Test
  void writeIsNotResentToADeposedLeaderWhileTheShardHasNoLeader() {
    cluster.started();
    cluster.node("n1").behaviour = call -> call.fail(ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
    cluster.leaders.remove(1L);
    cluster.publish();
    CompletableFuture<?> write = put(1);
    cluster.advanceMillis(1_000);
    assertThat(cluster.node("n1").calls).hasSize(1);
    cluster.leaders.put(1L, "n2");
    cluster.publish();
    cluster.advanceMillis(110);
    assertAnswered(write);
  }

  @Test
  void leaderlessShardDoesNotBlockWritesToOtherShards() {
    ClientFixture.ignore(put(1));
    ClientFixture.ignore(put(2));
    cluster.started();
    cluster.node("n1").die();
    cluster.advanceMillis(20);
    for (int i = 0; i < SequenceWindow.SIZE + 100; i++) {
      ClientFixture.ignore(put(1));
    }
    CompletableFuture<?> other = put(2);
    cluster.advanceMillis(10);
    assertAnswered(other);
  }

  @Test
  void stuckWriteToALostShardDoesNotBlockWritesToAnotherShardOfItsLastLeader() {
    cluster.leaders.put(2L, "n1");
    cluster.publish();
    cluster.started();
    cluster.leaders.remove(1L);
    cluster.publish();
    cluster.members.forEach(name ->
        cluster.node(name).behaviour =
            call -> {
              if (cluster.key(1).equals(call.request.key())) {
                call.fail(ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
              } else {
                cluster.answer(name, call);
              }
            });
    ClientFixture.ignore(cluster.keyspace().get(cluster.key(1)));
    cluster.advanceMillis(1_000);

    CompletableFuture<?> stuck = put(1);
    List<CompletableFuture<?>> writes = new ArrayList<>();
    for (int i = 0; i < SequenceWindow.SIZE + 100; i++) {
      writes.add(put(2));
    }
    cluster.advanceMillis(100);

    writes.forEach(ClientFixture::assertAnswered);
    assertThat(stuck).isNotDone();
  }

  @Test
  void writeThatTimesOutWaitingForALeaderIsNotApplied() {
    cluster.started();
    cluster.node("n1").die();
    cluster.members.forEach(name -> cluster.node(name).behaviour = call -> {});
    cluster.advanceMillis(20);
    CompletableFuture<?> write =
        cluster.keyspace().withTimeout(Duration.ofMillis(400)).put(cluster.key(1), VALUE);
    cluster.advanceMillis(401);
    assertFailed(write, ErrorCode.DEADLINE_EXCEEDED, Outcome.NOT_APPLIED);
    assertThat(failure(write)).hasMessageContaining("waiting for a leader of group 1");
  }

  @Test
  void writesToAnUnreachableLeaderAreForwardedThroughOtherNodes() {
    cluster.started();
    cluster.node("n1").die();
    cluster.advanceMillis(20);
    CompletableFuture<?> write = put(1);
    cluster.advanceMillis(400);
    assertThat(write).isNotDone();
    cluster.advanceMillis(300);
    assertAnswered(write);
    cluster.clearCalls();
    CompletableFuture<?> next = put(1);
    cluster.advanceMillis(5);
    assertAnswered(next);
    assertThat(cluster.node("n2").calls.size() + cluster.node("n3").calls.size()).isEqualTo(1);
    cluster.node("n1").restart();
    cluster.advanceMillis(2_000);
    cluster.clearCalls();
    ClientFixture.ignore(put(1));
    cluster.advanceMillis(5);
    assertThat(cluster.onlyCallTo("n1").context.mapEpoch()).isEqualTo(7);
  }

  @Test
  void redirectLoopBetweenTwoNodesIsThrottled() {
    cluster.started();
    cluster.node("n1").behaviour = call -> call.answer(new Response.Moved(1, "n2", 7));
    cluster.node("n2").behaviour = call -> call.answer(new Response.Moved(1, "n1", 7));
    CompletableFuture<?> write = put(1);
    cluster.advanceMillis(1_000);
    assertThat(write).isNotDone();
    assertThat(cluster.node("n1").calls.size() + cluster.node("n2").calls.size()).isLessThan(400);
    cluster.node("n1").behaviour = call -> cluster.answer("n1", call);
    cluster.advanceMillis(200);
    assertAnswered(write);
  }

  @Test
  void multiShardRequestsGoToAnyHealthyNode() {
    cluster.started();
    cluster.node("n1").die();
    cluster.advanceMillis(20);
    ClientFixture.ignore(cluster.keyspace().scan(Scan.all()));
    ClientFixture.ignore(cluster.keyspace().count(KeyRange.all()));
    ClientFixture.ignore(cluster.keyspace().deleteRange(KeyRange.all()));
    ClientFixture.ignore(cluster.keyspace().getAll(List.of(cluster.key(1), cluster.key(2))));
    cluster.advanceMillis(10);
    List<ScriptedCall> calls = new ArrayList<>(cluster.node("n2").calls);
    calls.addAll(cluster.node("n3").calls);
    assertThat(calls).hasSize(4).allMatch(call -> call.context.mapEpoch() == 0);
  }

  @Test
  void multiKeyReadWithinOneShardIsSentToTheShardLeader() {
    cluster.started();
    ClientFixture.ignore(cluster.keyspace().getAll(List.of(cluster.key(2), cluster.key(2))));
    cluster.advanceMillis(5);
    assertThat(cluster.onlyCallTo("n2").context.mapEpoch()).isEqualTo(7);
  }

  @Test
  void eventuallyConsistentReadsAreSpreadEvenlyOverReplicas() {
    cluster.builder.batching(BatcherOptions.never());
    cluster.started();
    for (int i = 0; i < 30; i++) {
      ClientFixture.ignore(
          cluster.keyspace().get(cluster.key(1), ReadOptions.of(Consistency.EVENTUAL)));
    }
    cluster.advanceMillis(5);
    for (String name : cluster.members) {
      assertThat(cluster.node(name).calls).hasSize(10);
    }
  }

  @Test
  void unknownKeyspaceTriggersAShardMapRefresh() {
    cluster.started();
    CompletableFuture<?> write =
        cluster.client().keyspace("new").async().put(cluster.key(1), VALUE);
    cluster.advanceMillis(30);
    assertAnswered(write);
    assertThat(mapRequests()).isEqualTo(2);
  }

  @Test
  void batchedWritesAreGroupedByShardAndFollowRedirects() {
    cluster.builder.batching(BatcherOptions.defaults().linger(Duration.ofMillis(5)));
    cluster.started();
    cluster.leaders.put(2L, "n3");
    List<CompletableFuture<?>> writes = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      writes.add(cluster.keyspace().put(cluster.key(1 + i % 3, i / 3), Bytes.EMPTY));
    }
    cluster.advanceMillis(40);
    writes.forEach(ClientFixture::assertAnswered);
    assertThat(cluster.node("n1").calls).hasSize(1);
    assertThat(cluster.node("n2").calls).as("n2 redirects to n3").hasSize(1);
    assertThat(cluster.node("n3").calls)
        .hasSize(2)
        .allMatch(call -> ((Request.WriteAll) call.request).writes().size() == 10)
        .allMatch(call -> call.context.mapEpoch() == 7);
  }

  @Test
  void slowReadIsHedgedOnAnotherReplica() {
    cluster.builder.hedgeReadsAfter(Duration.ofMillis(50));
    cluster.started();
    cluster.node("n1").behaviour = call -> {};
    CompletableFuture<?> read = cluster.keyspace().get(cluster.key(1));
    cluster.advanceMillis(60);
    assertAnswered(read);
    List<ScriptedCall> others = new ArrayList<>(cluster.node("n2").calls);
    others.addAll(cluster.node("n3").calls);
    assertThat(others).hasSize(1).allMatch(call -> call.context.mapEpoch() == 0);
  }

  @Test
  void forwardedCallsFetchTheShardMapOnlyOccasionally() {
    cluster.started();
    cluster.node("n1").die();
    ClientFixture.ignore(put(1));
    cluster.advanceMillis(1_000);
    cluster.members.forEach(name -> cluster.node(name).mapRequests = 0);

    for (int i = 0; i < 100; i++) {
      CompletableFuture<?> write = put(1);
      cluster.advanceMillis(50);
      assertAnswered(write);
    }

    assertThat(cluster.node("n2").mapRequests + cluster.node("n3").mapRequests).isBetween(1, 6);
  }

  @Test
  void redirectedCallIsForwardedIfANewerMapHasReplacedItsKeyspace() {
    cluster.started();
    cluster.node("n1").behaviour = call -> {};
    CompletableFuture<?> write = put(1);
    cluster.advanceMillis(5);
    ScriptedCall held = cluster.onlyCallTo("n1");
    cluster.epoch++;
    cluster.keyspace = "other";
    cluster.leaders.put(1L, "n2");
    cluster.publish();
    cluster.node("n1").behaviour = call -> cluster.answer("n1", call);
    ClientFixture.ignore(cluster.client().keyspace("other").async().get(cluster.key(2)));
    cluster.advanceMillis(200);
    cluster.clearCalls();

    held.answer(new Response.Moved(1, "n2", cluster.epoch));
    cluster.advanceMillis(10);

    assertAnswered(write);
    assertThat(cluster.onlyCallTo("n2").context.mapEpoch()).isZero();
  }
}
