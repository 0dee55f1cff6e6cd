package dev.quoin.kv.client.routing;

import static dev.quoin.kv.client.ClientFixture.assertAnswered;
import static dev.quoin.kv.client.ClientFixture.failure;
import static dev.quoin.kv.client.ClusterFixture.VALUE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.client.BulkheadOptions;
import dev.quoin.kv.client.ClusterFixture;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.ShardMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Calls that are stuck on one shard must not use up what the calls to other shards need. */
class LostShardTest {
  private final ClusterFixture cluster = new ClusterFixture();
  private final Bytes lost = cluster.key(1);
  private final Bytes healthy = cluster.key(2);

  private void ignoreCallsForTheLostKey() {
    for (String name : cluster.members) {
      cluster.node(name).behaviour =
          call -> {
            List<Request> parts =
                call.request instanceof Request.WriteAll all ? all.writes() : List.of(call.request);
            if (parts.stream().noneMatch(part -> lost.equals(part.key()))) {
              cluster.answer(name, call);
            }
          };
    }
  }

  @Test
  void oneStuckWriteDoesNotBlockThousandsOfLaterWritesToTheSameLeader() {
    cluster.leaders.put(2L, "n1");
    cluster.publish();
    cluster.started();
    ignoreCallsForTheLostKey();
    CompletableFuture<?> stuck = cluster.keyspace().put(lost, VALUE);
    cluster.advanceMillis(20);
    CompletableFuture<?> last = stuck;
    for (int i = 0; i < 2_000; i++) {
      last = cluster.keyspace().put(healthy, VALUE);
      cluster.advanceMillis(1);
    }
    cluster.advanceMillis(20);
    assertAnswered(last);
    assertThat(stuck).isNotDone();
    assertThat(
            cluster.node("n1").sessions.size()
                + cluster.node("n2").sessions.size()
                + cluster.node("n3").sessions.size())
        .isEqualTo(2);
  }

  /** Makes every node reject the calls for the lost key until its group has a leader again. */
  private void loseTheLeader() {
    cluster.started();
    cluster.leaders.remove(1L);
    cluster.publish();
    for (String name : cluster.members) {
      cluster.node(name).behaviour =
          call -> {
            if (lost.equals(call.request.key()) && !cluster.leaders.containsKey(1L)) {
              call.fail(ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
            } else {
              cluster.answer(name, call);
            }
          };
    }
  }

  @Test
  void aBurstForAShardWithoutALeaderDelaysNoOtherShardAndRidesOutTheElection() {

    loseTheLeader();
    var burst = Stream.generate(() -> cluster.keyspace().put(lost, VALUE)).limit(9_000).toList();
    CompletableFuture<?> other = cluster.keyspace().put(healthy, VALUE);
    cluster.advanceMillis(1_000);
    assertAnswered(other);
    assertThat(cluster.client().status().callsInFlight())
        .as("the common slots and as many again")
        .isBetween(4096, 2 * 4096);
    cluster.leaders.put(1L, "n3");
    cluster.publish();
    cluster.advanceMillis(2_000);
    burst.forEach(write -> assertAnswered(write));
    assertThat(cluster.client().status().callsInFlight()).isZero();
  }

  @Test
  void afterATimeoutOnlyCallsThatNeedTheMissingLeaderFailAtOnce() {
    loseTheLeader();
    CompletableFuture<?> first = cluster.keyspace().put(lost, VALUE);
    cluster.advanceMillis(10_000);
    assertThat(first).isCompletedExceptionally();

    CompletableFuture<?> refused = cluster.keyspace().get(lost);
    cluster.advanceMillis(1);
    assertThat(failure(refused))
        .hasMessageContainingAll("group 1 has no leader", "lost the majority", "kv status");
    CompletableFuture<?> other = cluster.keyspace().get(healthy);
    CompletableFuture<?> weak = cluster.keyspace().get(lost, ReadOptions.of(Consistency.EVENTUAL));
    cluster.advanceMillis(20);
    assertAnswered(other);
    assertThat(weak.cancel(false)).as("still being retried").isTrue();

    cluster.advanceMillis(60_000);
    // n1 and n2 never hear of the new leader.
    ShardMap without = cluster.node("n1").map;
    cluster.leaders.put(1L, "n3");
    cluster.publish();
    cluster.node("n1").map = without;
    cluster.node("n2").map = without;
    cluster.advanceMillis(500);
    CompletableFuture<?> later = cluster.keyspace().put(lost, VALUE);
    cluster.advanceMillis(50);
    assertAnswered(later);
  }

  @Test
  void aKeyspaceThatWasNeverWrittenFailsAtOnceWhileTheCatalogHasNoLeader() {
    for (String name : cluster.members) {
      ShardMap map = cluster.node(name).map;
      Map<String, ShardMap.Pool> pools = new TreeMap<>(map.pools());
      pools.put(
          "catalog",
          new ShardMap.Pool("catalog", List.of(new ShardMap.Shard(0, cluster.members, null)), 0));
      cluster.node(name).map =
          new ShardMap(map.clusterId(), map.epoch(), map.nodes(), pools, map.keyspaces());
      cluster.node(name).behaviour = call -> {};
    }
    var unknown = cluster.client().keyspace("unknown").async();
    CompletableFuture<?> first = unknown.get(lost);
    cluster.advanceMillis(10_001);
    assertThat(first).isCompletedExceptionally();
    CompletableFuture<?> refused = unknown.get(lost);
    cluster.advanceMillis(1);
    assertThat(failure(refused)).hasMessageContaining("group 0 has no leader");
  }

  @Test
  void callsToAShardWithoutALeaderGiveWayOnlyWhenAnotherShardNeedsASlot() {
    cluster.builder.bulkhead(new BulkheadOptions(16, 0));
    cluster.started();
    cluster.leaders.remove(1L);
    cluster.publish();
    cluster.node("n1").die();
    ignoreCallsForTheLostKey();
    List<? extends CompletableFuture<?>> stuck =
        Stream.generate(() -> cluster.keyspace().get(lost)).limit(16).toList();
    cluster.advanceMillis(2_000);
    assertThat(failure(cluster.keyspace().get(lost)).code()).isEqualTo(ErrorCode.OVERLOADED);
    assertThat(stuck).noneMatch(CompletableFuture::isDone);

    CompletableFuture<?> other = cluster.keyspace().get(healthy);
    cluster.advanceMillis(20);
    assertAnswered(other);
    assertThat(stuck)
        .filteredOn(CompletableFuture::isDone)
        .hasSize(2)
        .allMatch(call -> failure(call).code() == ErrorCode.UNAVAILABLE);
  }
}
