package dev.quoin.kv.consensus.raft.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.consensus.raft.loop.GroupOptions;
import dev.quoin.kv.tck.Seeds;
import io.microraft.Ordered;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * Injects random power losses, partitions and slow syncs. In the end, all nodes must have every
 * acknowledged write in the same order, and any other write at most once.
 */
class SimCrashTest {
  private static final int GROUPS = 3;

  private record Proposed(long group, String word, CompletableFuture<Ordered<Object>> future) {}

  @Test
  void acknowledgedWritesSurviveCrashesAndPartitions() {
    for (int i = Seeds.rounds(8); i > 0; i--) {
      runOneSeed();
    }
  }

  private static void runOneSeed() {
    long seed = Seeds.next("crashing cluster");
    SplittableRandom random = new SplittableRandom(seed);
    SimCluster cluster =
        new SimCluster(3, GROUPS, GroupOptions.defaults().snapshotEvery(60), random.nextLong());
    List<Proposed> proposed = new ArrayList<>();
    for (int round = 0; round < 400; round++) {
      injectFault(cluster, random);
      propose(cluster, random, proposed);
      cluster.run(Duration.ofMillis(random.nextInt(1, 60)));
    }
    healAll(cluster);
    Map<Long, Set<String>> acknowledged = new HashMap<>();
    for (Proposed one : proposed) {
      if (one.future.isDone() && !one.future.isCompletedExceptionally()) {
        acknowledged.computeIfAbsent(one.group, group -> new HashSet<>()).add(one.word);
      }
    }
    for (long number = 1; number <= GROUPS; number++) {
      long group = number;
      cluster.commit(group, "last");
      for (String node : cluster.nodes.keySet()) {
        cluster.until(
            node + " applies the last word, seed " + seed,
            () -> cluster.words(node, group).contains("last"));
      }
      List<String> words = beforeLast(cluster, "a", group);
      assertThat(words).as("seed %s", seed).doesNotHaveDuplicates();
      assertThat(beforeLast(cluster, "b", group)).as("seed %s", seed).isEqualTo(words);
      assertThat(beforeLast(cluster, "c", group)).as("seed %s", seed).isEqualTo(words);
      assertThat(words).as("seed %s", seed).containsAll(acknowledged.get(group));
    }
    assertThat(acknowledged.values().stream().mapToInt(Set::size).sum())
        .as("words that were acknowledged, seed %s", seed)
        .isGreaterThan(100);
  }

  /** The word "last" may occur more than once, because it is retried until it commits. */
  private static List<String> beforeLast(SimCluster cluster, String node, long group) {
    List<String> words = cluster.words(node, group);
    return words.subList(0, words.indexOf("last"));
  }

  private static void propose(
      SimCluster cluster, SplittableRandom random, List<Proposed> proposed) {
    for (int i = random.nextInt(8); i > 0; i--) {
      long group = random.nextInt(GROUPS) + 1L;
      String word = "w" + proposed.size();
      cluster
          .leader(group)
          .ifPresent(
              node ->
                  proposed.add(new Proposed(group, word, SimCluster.propose(node, group, word))));
    }
  }

  private static void injectFault(SimCluster cluster, SplittableRandom random) {
    String name = String.valueOf((char) ('a' + random.nextInt(3)));
    String other = name.equals("a") ? "b" : "a";
    SimNode node = cluster.nodes.get(name);
    switch (random.nextInt(12)) {
      case 0 -> {
        if (node != null && cluster.nodes.size() == 3) {
          cluster.crash(name);
        }
      }
      case 1, 2 -> {
        if (node == null) {
          cluster.start(name);
        }
      }
      case 3 -> {
        if (node != null) {
          node.syncsHeld = true;
        }
      }
      case 4, 5, 6 -> cluster.nodes.values().forEach(each -> each.syncsHeld = false);
      case 7 -> {
        if (node != null && cluster.nodes.containsKey(other)) {
          cluster.cut(name, other);
        }
      }
      case 8, 9 -> cluster.heal();
      default -> {
        // No fault in this round.
      }
    }
  }

  private static void healAll(SimCluster cluster) {
    for (String name : List.of("a", "b", "c")) {
      if (!cluster.nodes.containsKey(name)) {
        cluster.start(name);
      }
      cluster.nodes.get(name).syncsHeld = false;
    }
    cluster.heal();
  }
}
