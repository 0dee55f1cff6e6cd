package dev.quoin.kv.simulation.scenario;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.KeyRange;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.SimulatedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a node does while its copy of the catalog is behind. */
@Tag("simulation")
class StaleCatalogTest {
  @ParameterizedTest
  @CsvSource({"ONE_SHARD, CUT", "ALL_SHARDS, PAUSE", "ALL_SHARDS, KILL", "EVENTUAL, CUT"})
  void callsThroughANodeThatMissedADropReachTheNewKeyspace(
      DropDrill.Place place, DropDrill.Fault fault) {
    try (ClusterDriver cluster = DropDrill.start(SimulationOptions.defaults(), 1)) {
      DropDrill drill = new DropDrill(cluster);
      for (String node : cluster.nodes()) {
        drill.run(place, fault, node, DropDrill.Round.UNTIL_REFILLED);
      }
    }
  }

  @Test
  void nodeThatMissedACreationListsKeyspacesOnlyForACallerWhoAcceptsLag() {
    try (ClusterDriver cluster = ClusterDriver.start(SimulationOptions.defaults(), 1)) {
      cluster.run(Duration.ofSeconds(2));
      cluster.cut("n3");
      cluster.run(Duration.ofSeconds(5));
      SimulatedNode behind = cluster.node("n3");
      cluster.await(
          call(
              cluster.node("n1"),
              new Request.CreateKeyspace("late", "", RouteRule.whole()),
              10_000));

      CompletableFuture<Response> lagging = call(behind, new Request.ListKeyspaces(true), 100);
      CompletableFuture<Response> hurried = call(behind, new Request.ListKeyspaces(), 1_000);
      cluster.run(Duration.ofSeconds(2));
      assertThat(((Response.Names) cluster.await(lagging)).names()).doesNotContain("late");
      assertThat(hurried).isCompletedExceptionally();

      cluster.heal();
      Response current = cluster.await(call(behind, new Request.ListKeyspaces(), 30_000));
      assertThat(((Response.Names) current).names()).contains("late");
    }
  }

  @Test
  void leaderThatIsBrieflyCutOffLearnsOfADropFromItsLog() {
    try (ClusterDriver cluster = DropDrill.start(SimulationOptions.defaults(), 1)) {
      DropDrill drill = new DropDrill(cluster);
      for (String node : cluster.nodes()) {
        drill.run(DropDrill.Place.ALL_SHARDS, DropDrill.Fault.CUT, node, 400);
        drill.run(DropDrill.Place.ONE_SHARD, DropDrill.Fault.CUT, node, 400);
      }
    }
  }

  @Test
  void dropSucceedsWhileAShardOfItsKeyspaceHasNoMajority() {
    try (ClusterDriver cluster = ShardOutage.start(SimulationOptions.defaults(), 1)) {
      cluster.until("placement to settle", cluster::isSettled);
      cluster.createKeyspace("prices", "", RouteRule.whole());
      ShardMap map = cluster.shardMap();
      List<String> catalog =
          cluster.catalog().groups().get(0L).replicas().stream()
              .map(id -> id.split("#", 2)[0])
              .toList();
      List<String> victims =
          map.shards(map.keyspace("prices"), KeyRange.all()).stream()
              .map(shard ->
                  shard.replicas().stream()
                      .sorted(Comparator.comparing(catalog::contains))
                      .limit(2)
                      .toList())
              .filter(pair -> !catalog.containsAll(pair))
              .findFirst()
              .orElseThrow();
      victims.forEach(cluster::kill);
      cluster.run(Duration.ofSeconds(5));
      String survivor =
          cluster.nodes().stream()
              .filter(node -> !victims.contains(node))
              .findFirst()
              .orElseThrow();

      cluster.await(call(cluster.node(survivor), new Request.DropKeyspace("prices"), 10_000));

      assertThat(cluster.catalog().keyspaces()).doesNotContainKey("prices");
    }
  }

  @Test
  void readOfAnUnknownKeyspaceDoesNotInheritTheTimeoutOfAnotherCaller() {
    try (ClusterDriver cluster = ClusterDriver.start(SimulationOptions.defaults(), 1)) {
      cluster.run(Duration.ofSeconds(2));
      String leader = cluster.node("n1").cluster().replicas().get(0).leader();
      SimulatedNode follower = cluster.node(leader.equals("n1") ? "n2" : "n1");
      cluster.world().links().set(leader, follower.name, 0, Duration.ofMillis(40).toNanos());
      Request get = new Request.Get("unwritten", utf8("key"), ReadOptions.DEFAULT);
      List<CompletableFuture<Response>> hurried = new ArrayList<>();
      List<CompletableFuture<Response>> patient = new ArrayList<>();

      for (int i = 0; i < 50; i++) {
        hurried.add(call(follower, get, 3));
        patient.add(call(follower, get, 10_000));
        cluster.run(Duration.ofMillis(5));
      }
      cluster.run(Duration.ofSeconds(1));

      assertThat(hurried).allMatch(CompletableFuture::isCompletedExceptionally);
      assertThat(patient)
          .allSatisfy(read -> assertThat(read).isCompletedWithValue(Response.Found.NOTHING));
    }
  }

  private static CompletableFuture<Response> call(
      SimulatedNode node, Request request, long millis) {
    return node.call(request, Duration.ofMillis(millis), UnaryOperator.identity());
  }
}
