package dev.quoin.kv.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.NodeLimits;
import dev.quoin.kv.testkit.simulation.internal.SimulatedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Injects random power losses, partitions and slow syncs. In the end, all nodes must have every
 * acknowledged write in the same order, and any other write at most once.
 */
@Tag("simulation")
class SimCrashTest {
  private static final SimulationOptions OPTIONS = SimulationOptions.defaults().shards(3);
  private static final NodeLimits LIMITS = new NodeLimits(NodeLimits.TIGHT.bytes(), 60);
  private static final long MAX_SYNC_NANOS = Duration.ofMillis(500).toNanos();

  private record Proposed(long group, String word, CompletableFuture<?> future) {
    boolean isAcknowledged() {
      return future.isDone() && !future.isCompletedExceptionally();
    }
  }

  @Test
  void acknowledgedWritesSurviveCrashesAndPartitions() {
    long first = Seeds.next("crashing cluster");
    for (int i = 0; i < Seeds.rounds(8); i++) {
      long seed = first + i;
      try (ClusterDriver cluster = ClusterDriver.start(OPTIONS, LIMITS, OPTIONS.nodes(), seed)) {
        run(cluster, seed);
      }
    }
  }

  private static void run(ClusterDriver cluster, long seed) {
    SplittableRandom random = cluster.world().random().split();
    WordLists lists = new WordLists(cluster);
    List<Proposed> proposed = new ArrayList<>();
    for (int round = 0; round < 400; round++) {
      injectFault(cluster, random);
      propose(lists, random, proposed);
      cluster.run(Duration.ofMillis(random.nextInt(1, 60)));
    }
    healAll(cluster);
    List<Proposed> acknowledged = proposed.stream().filter(Proposed::isAcknowledged).toList();
    for (long group : lists.groups()) {
      lists.commit(group, "last");
      List<String> words = beforeLast(lists, "n1", group);
      assertThat(words).as("seed %s", seed).doesNotHaveDuplicates();
      assertThat(beforeLast(lists, "n2", group)).as("seed %s", seed).isEqualTo(words);
      assertThat(beforeLast(lists, "n3", group)).as("seed %s", seed).isEqualTo(words);
      assertThat(acknowledged.stream().filter(one -> one.group == group).map(Proposed::word))
          .as("seed %s", seed)
          .isNotEmpty()
          .isSubsetOf(words);
    }
    assertThat(acknowledged.size())
        .as("words that were acknowledged, seed %s", seed)
        .isGreaterThan(100);
  }

  /** The word "last" may occur more than once, because it is retried until it commits. */
  private static List<String> beforeLast(WordLists lists, String node, long group) {
    List<String> words = lists.awaitWord(node, group, "last");
    return words.subList(0, words.indexOf("last"));
  }

  private static void propose(WordLists lists, SplittableRandom random, List<Proposed> proposed) {
    List<Long> groups = List.copyOf(lists.groups());
    for (int i = random.nextInt(8); i > 0; i--) {
      long group = groups.get(random.nextInt(groups.size()));
      String word = "w" + proposed.size();
      lists
          .leader(group)
          .ifPresent(
              node -> proposed.add(new Proposed(group, word, lists.append(node, group, word))));
    }
  }

  private static void injectFault(ClusterDriver cluster, SplittableRandom random) {
    String name = cluster.nodes().get(random.nextInt(3));
    SimulatedNode node = cluster.node(name);
    switch (random.nextInt(12)) {
      case 0 -> {
        if (cluster.nodes().stream().allMatch(each -> cluster.node(each).isRunning())) {
          cluster.losePower(name);
        }
      }
      case 1, 2 -> {
        if (!node.isRunning()) {
          cluster.restart(name);
        }
      }
      case 3 -> node.slowSyncs(random.nextLong(MAX_SYNC_NANOS));
      case 4, 5, 6 -> cluster.nodes().forEach(each -> cluster.node(each).slowSyncs(0));
      case 7 -> cluster.cutLink(name, name.equals("n1") ? "n2" : "n1");
      case 8, 9 -> cluster.heal();
      default -> {
        // No fault in this round.
      }
    }
  }

  private static void healAll(ClusterDriver cluster) {
    for (String name : cluster.nodes()) {
      if (!cluster.node(name).isRunning()) {
        cluster.restart(name);
      }
      cluster.node(name).slowSyncs(0);
    }
    cluster.heal();
  }
}
