package dev.quoin.kv.simulation;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.cluster.ClusterOptions;
import dev.quoin.kv.spi.log.PhysicalLogFactory;
import dev.quoin.kv.spi.message.ReplicaStatus;
import dev.quoin.kv.tck.fault.FaultyFiles;
import dev.quoin.kv.tck.fault.FileOperation;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.NodeLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three nodes, on each of which several Raft groups share one loop and one log. */
@Tag("simulation")
class ManyGroupsTest {
  private static final long SEED = 1;
  private static final NodeLimits LIMITS =
      new NodeLimits(256 << 20, ClusterOptions.DEFAULT_SNAPSHOT_EVERY);

  /** The files of each log that a node has opened. */
  private final List<FaultyFiles> logFiles = new ArrayList<>();

  private ClusterDriver start(int shards) {
    SimulationOptions defaults = SimulationOptions.defaults();
    PhysicalLogFactory counted =
        (directory, platform) -> {
          FaultyFiles files = new FaultyFiles(platform.files());
          logFiles.add(files);
          return defaults.log().open(directory, platform.withFiles(files));
        };
    ClusterDriver cluster =
        ClusterDriver.start(defaults.shards(shards).log(counted), LIMITS, defaults.nodes(), SEED);
    // Until then, the controller transfers leadership, which takes elections.
    cluster.until("the leaders to be balanced", () -> areLeadersBalanced(cluster, shards + 1));
    return cluster;
  }

  private static boolean areLeadersBalanced(ClusterDriver cluster, int groups) {
    List<ReplicaStatus> replicas = requireNonNull(cluster.node("n1").cluster()).replicas();
    LongSummaryStatistics led =
        cluster.nodes().stream()
            .mapToLong(node -> replicas.stream().filter(it -> node.equals(it.leader())).count())
            .summaryStatistics();
    return led.getSum() == groups && led.getMax() - led.getMin() <= 1;
  }

  @Test
  void committedEntriesAreAppliedInTheSameOrderOnAllNodes() {
    try (ClusterDriver cluster = start(3)) {
      WordLists lists = new WordLists(cluster);
      for (long group : lists.groups()) {
        wordsOf(group).forEach(word -> lists.commit(group, word));
      }
      for (long group : lists.groups()) {
        List<String> words = wordsOf(group);
        for (String node : cluster.nodes()) {
          assertThat(lists.awaitWord(node, group, words.getLast())).isEqualTo(words);
        }
      }
    }
  }

  private static List<String> wordsOf(long group) {
    return IntStream.range(0, 20).mapToObj(i -> "g" + group + "w" + i).toList();
  }

  @Test
  void idleClusterHoldsNoElectionsAndDoesNotSync() {
    try (ClusterDriver cluster = start(20)) {
      WordLists lists = new WordLists(cluster);
      lists.groups().forEach(group -> lists.commit(group, "word"));
      cluster.run(Duration.ofSeconds(2));
      List<Integer> terms = terms(cluster);
      long syncs = syncs();
      assertThat(syncs).isPositive();

      // An hour of Raft's time.
      cluster.run(Duration.ofMinutes(6));

      assertThat(terms(cluster)).isEqualTo(terms);
      assertThat(syncs()).isEqualTo(syncs);
    }
  }

  private static List<Integer> terms(ClusterDriver cluster) {
    return cluster.nodes().stream()
        .flatMap(node -> requireNonNull(cluster.node(node).cluster()).replicas().stream())
        .map(ReplicaStatus::term)
        .toList();
  }

  private long syncs() {
    return logFiles.stream().mapToLong(files -> files.count(FileOperation.SYNC)).sum();
  }

  @Test
  void crashedLeaderIsReplacedWithinASecond() {
    try (ClusterDriver cluster = start(12)) {
      WordLists lists = new WordLists(cluster);
      lists.groups().forEach(group -> lists.commit(group, "before"));
      cluster.run(Duration.ofSeconds(1));
      String dead = lists.leader(lists.groups().iterator().next()).orElseThrow();

      // The node only falls silent at first, because refused connections would hasten the election.
      cluster.pause(dead);
      long began = cluster.world().time().nanos();
      lists.groups().forEach(group -> lists.commit(group, "after"));
      assertThat(Duration.ofNanos(cluster.world().time().nanos() - began))
          .isLessThan(Duration.ofSeconds(1));

      cluster.losePower(dead);
      cluster.restart(dead);
      for (long group : lists.groups()) {
        assertThat(lists.awaitWord(dead, group, "after")).contains("before");
      }
    }
  }
}
