package dev.quoin.kv.cli.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.cli.command.OutputFormat;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.internal.status.ReplicaHealth;
import dev.quoin.kv.internal.status.ResourceUse;
import dev.quoin.kv.spi.message.ClusterStatus;
import dev.quoin.kv.spi.message.ReplicaStatus;
import dev.quoin.kv.spi.message.ReplicaStatus.Role;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.routing.ShardMap.Shard;
import dev.quoin.kv.spi.transport.Endpoint;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ClusterStatusTest {
  private final Map<String, Optional<List<ReplicaStatus>>> answers = new TreeMap<>();

  private final NodeReports views =
      new NodeReports(
          new TreeMap<>(),
          new TreeMap<>(),
          new TreeSet<>(),
          new TreeMap<>(),
          new TreeSet<>(),
          new TreeMap<>(),
          new TreeMap<>(),
          new TreeMap<>());

  private static ShardMap map() {
    Map<String, ShardMap.Node> nodes = new TreeMap<>();
    for (int i = 1; i <= 3; i++) {
      Endpoint endpoint = new Endpoint("localhost", 7390 + 10 * i);
      nodes.put("n" + i, new ShardMap.Node("n" + i, Map.of("netty", endpoint)));
    }
    List<String> all = List.of("n1", "n2", "n3");
    List<Shard> shards = List.of(new Shard(1, all, "n1"), new Shard(2, all, "n2"));
    return new ShardMap(
        "quoin",
        7,
        nodes,
        Map.of("default", new ShardMap.Pool("default", shards)),
        Map.of(
            "default",
            new ShardMap.KeyspaceRoute("default", 1, "default", RouteRule.whole(), 480, 1 << 20)));
  }

  private static ReplicaStatus replica(
      long group, Role role, @Nullable String leader, int term, long applied) {
    return new ReplicaStatus(
        group, "default", role, leader, term, 100, 100, applied, 40, 3 << 20, false);
  }

  private String print(OutputFormat form, boolean coloured) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    PrintStream stream = new PrintStream(out, true, UTF_8);
    Terminal terminal =
        new Terminal(InputStream.nullInputStream(), stream, stream, false, coloured);
    new ClusterStatusReport(ClusterStatus.of(map(), answers), views, terminal).print(form);
    return out.toString(UTF_8);
  }

  private void reportAllHealthy() {
    answers.put(
        "n1",
        Optional.of(
            List.of(
                replica(1, Role.LEADER, "n1", 2, 100), replica(2, Role.FOLLOWER, "n2", 3, 100))));
    answers.put(
        "n2",
        Optional.of(
            List.of(
                replica(1, Role.FOLLOWER, "n1", 2, 90), replica(2, Role.LEADER, "n2", 3, 100))));
    answers.put(
        "n3",
        Optional.of(
            List.of(
                replica(1, Role.FOLLOWER, "n1", 2, 100), replica(2, Role.FOLLOWER, "n2", 3, 100))));
  }

  @Test
  void statusOfAHealthyClusterHasNoAlarms() throws IOException {
    reportAllHealthy();
    ClusterStatus status = ClusterStatus.of(map(), answers);
    assertThat(status.isReady()).isTrue();
    assertThat(status.alarms()).isEmpty();
    assertThat(print(OutputFormat.SIMPLE, true))
        .contains("cluster quoin, epoch 7: keyspaces default")
        .containsPattern("n1 +1 +2 +6.0 +- +- +localhost:7400 \\(netty\\)")
        .containsPattern("1 +default +2 +100 +40 +leads +10 behind +follows")
        .containsPattern("2 +default +3 +100 +40 +follows +leads +follows")
        .doesNotContain("\u001b[31m");
    assertThat(print(OutputFormat.TABLE, false))
        .containsPattern("1 +default +n2 +follower +2 +100 +100 +90 +10 +40 +3.0");
    assertThat(print(OutputFormat.JSON, false))
        .contains("\"node\":\"n3\",\"answers\":true", "\"leader\":\"n2\"", "\"lag\":10")
        .endsWith("\"alarms\":[],\"moves\":{},\"advice\":[],\"warnings\":[]}\n");
  }

  @Test
  void statusRaisesAlarmsForDownNodeMissingLeaderAndMissingReplica() throws IOException {
    reportAllHealthy();
    answers.put("n2", Optional.empty());
    // The leader of group 2 is down, and no new one has been elected yet.
    answers.put("n1", Optional.of(List.of(replica(1, Role.LEADER, "n1", 2, 100))));
    answers.put(
        "n3",
        Optional.of(
            List.of(
                replica(1, Role.FOLLOWER, "n1", 2, 100), replica(2, Role.CANDIDATE, null, 4, 90))));
    ClusterStatus status = ClusterStatus.of(map(), answers);
    assertThat(status.isReady()).isFalse();
    assertThat(status.alarms())
        .containsExactly(
            "node n2 does not answer",
            "1 of 2 groups has no leader",
            "1 of 2 groups is missing a replica");
    assertThat(print(OutputFormat.SIMPLE, true))
        .contains("\u001b[31mnode n2 does not answer\u001b[0m", "\u001b[31mmissing\u001b[0m");
    assertThat(print(OutputFormat.SIMPLE, false)).doesNotContain("\u001b[31m");
    assertThat(print(OutputFormat.JSON, false)).contains("\"leader\":null");
  }

  @Test
  void groupThatASplitHasReplacedIsListedButNotCounted() throws IOException {
    reportAllHealthy();
    List<ReplicaStatus> first = new ArrayList<>(answers.get("n1").orElseThrow());
    // The other nodes have already discarded their replicas of the two parents.
    first.add(replica(8, Role.LEADER, "n1", 2, 100));
    first.add(replica(9, Role.CANDIDATE, null, 2, 100));
    answers.put("n1", Optional.of(first));
    ClusterStatus status = ClusterStatus.of(map(), answers);
    assertThat(status.isReady()).isTrue();
    assertThat(status.alarms()).isEmpty();
    assertThat(print(OutputFormat.SIMPLE, false))
        .containsPattern("n1 +1 +2 +12.0 ")
        .containsPattern("8 +default \\(not serving\\)");

    answers.put("n3", Optional.of(List.of(replica(1, Role.FOLLOWER, "n1", 2, 100))));
    assertThat(ClusterStatus.of(map(), answers).alarms())
        .containsExactly("1 of 2 groups is missing a replica");
  }

  @Test
  void statusNamesTheStateOfASickReplica() throws IOException {
    reportAllHealthy();
    Map<String, String> facts = new TreeMap<>();
    ReplicaHealth.DAMAGED.write(2, facts);
    views.add("n3", facts);
    assertThat(print(OutputFormat.SIMPLE, false))
        .containsPattern("1 +default .* +10 behind +follows")
        .containsPattern("2 +default .* +leads +damaged");
  }

  @Test
  void statusShowsHowFullEachNodeIsThatReportsIt() throws IOException {
    reportAllHealthy();
    Map<String, String> first = new TreeMap<>();
    new ResourceUse(85, 100, 85, ResourceUse.LOW).write(ResourceUse.MEMORY, first);
    new ResourceUse(20, 200, 10, ResourceUse.OK).write(ResourceUse.DISK, first);
    views.add("n1", first);
    Map<String, String> second = new TreeMap<>();
    new ResourceUse(200, 200, 100, ResourceUse.FULL).write(ResourceUse.DISK, second);
    views.add("n2", second);
    views.add("n3", Map.of("version", "an earlier release"));
    assertThat(print(OutputFormat.SIMPLE, false))
        .containsPattern("MiB +memory +disk +endpoints")
        .containsPattern("n1 .* 85% low +10% +localhost")
        .containsPattern("n2 .* - +100% full +localhost")
        .containsPattern("n3 .* - +- +localhost");
    assertThat(print(OutputFormat.SIMPLE, true))
        .contains("\u001b[31m85% low", "\u001b[31m100% full")
        .doesNotContain("\u001b[31m10%");
    assertThat(print(OutputFormat.JSON, false).replace('"', '\''))
        .contains(
            "'memory':{'usedBytes':85,'limitBytes':100,'percent':85,'state':'low'},'disk':{",
            "'up','disk':{'usedBytes':200,'limitBytes':200,'percent':100,'state':'full'}",
            "'n3','answers':true,'state':'up','endpoints'");
  }

  @Test
  void statusCommandReportsMembershipChangesReplicaMovesAndWarnings() throws IOException {
    reportAllHealthy();
    views.states().putAll(Map.of("n3", "draining", "n4", "joining"));
    views.moves().put("2", "n3 to n4");
    views.warnings().add("the clock of n2 is 5 s ahead");
    assertThat(print(OutputFormat.SIMPLE, false))
        .contains(
            "node n3 is draining",
            "node n4 is joining; admit it with: kv node add n4",
            "group 2 is moving: n3 to n4",
            "the clock of n2 is 5 s ahead");
    assertThat(print(OutputFormat.JSON, false))
        .contains(
            "\"node\":\"n3\",\"answers\":true,\"state\":\"draining\"",
            "\"moves\":{\"2\":\"n3 to n4\"}");
  }

  @Test
  void jsonCallsADamagedReplicaDamaged() throws IOException {
    reportAllHealthy();
    answers.put(
        "n3",
        Optional.of(
            List.of(
                new ReplicaStatus(
                    1, "default", Role.FOLLOWER, "n1", 2, 100, 100, 100, 40, 0, true))));
    assertThat(print(OutputFormat.JSON, false))
        .contains("\"catchingUp\":true")
        .doesNotContain("unhealthy");

    views.add("n3", Map.of("replica_health_1", "damaged"));
    assertThat(print(OutputFormat.JSON, false))
        .contains("\"catchingUp\":false,\"unhealthy\":\"damaged\"");
  }

  @Test
  void upgradeAwaitsItsFinishOnceAllNodesSupportAHigherLevel() {
    views.add("n1", Map.of("feature_level", "21", "cluster_feature_level", "20"));
    views.add("n2", Map.of("feature_level", "20", "cluster_feature_level", "20"));
    assertThat(views.awaitsFinishOfUpgrade()).isFalse();

    views.add("n2", Map.of("feature_level", "21", "cluster_feature_level", "20"));
    assertThat(views.awaitsFinishOfUpgrade()).isTrue();

    views.add("n1", Map.of("feature_level", "21", "cluster_feature_level", "21"));
    assertThat(views.awaitsFinishOfUpgrade()).isFalse();
  }
}
