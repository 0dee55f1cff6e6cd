package dev.quoin.kv.cluster.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class HashRingTest {
  private static final int POSITIONS = 4_000;

  private static List<String> nodes(String prefix, int count) {
    List<String> nodes = new ArrayList<>();
    for (int i = 1; i <= count; i++) {
      nodes.add(prefix + i + "#1");
    }
    return nodes;
  }

  @Test
  void hashRingPreferenceListContainsEveryNodeOnce() {
    List<String> nodes = nodes("n", 7);
    HashRing ring = new HashRing(nodes);
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 1_000; i++) {
      assertThat(ring.preferences(random.nextLong())).containsExactlyInAnyOrderElementsOf(nodes);
    }
    assertThat(ring.preferences(0)).containsExactlyInAnyOrderElementsOf(nodes);
    assertThat(ring.preferences(-1)).containsExactlyInAnyOrderElementsOf(nodes);
    assertThat(new HashRing(List.of()).preferences(5)).isEmpty();
  }

  @Test
  void hashRingPreferenceListsDoNotDependOnTheInputOrderOfNodes() {
    List<String> nodes = nodes("n", 9);
    HashRing ring = new HashRing(nodes);
    Collections.shuffle(nodes, new Random(3));
    HashRing other = new HashRing(nodes);
    for (int i = 0; i < 100; i++) {
      long position = HashRing.position("p" + i);
      assertThat(other.preferences(position)).isEqualTo(ring.preferences(position));
    }
  }

  @Test
  void removingANodeFromTheHashRingKeepsThePreferenceOrderOfTheOthers() {
    List<String> nodes = nodes("n", 8);
    HashRing ring = new HashRing(nodes);
    HashRing without = new HashRing(nodes.subList(0, 7));
    for (int i = 0; i < 1_000; i++) {
      long position = HashRing.position("p" + i);
      List<String> expected = new ArrayList<>(ring.preferences(position));
      expected.remove(nodes.get(7));
      assertThat(without.preferences(position)).isEqualTo(expected);
    }
  }

  /** Measures the largest share relative to the mean, as quoted in {@link HashRing#POINTS}. */
  @Test
  void hashRingIsMoreEvenlyBalancedWithMoreVirtualNodes() {
    double before = Double.MAX_VALUE;
    StringBuilder measured = new StringBuilder();
    for (int points : new int[] {16, 64, 128, 256, 512}) {
      double worst = 0;
      for (int cluster = 0; cluster < 40; cluster++) {
        worst += largestShare(new HashRing(nodes("c" + cluster + "-", 10), points));
      }
      double mean = worst / 40;
      measured.append("%d points: %.2f  ".formatted(points, mean));
      assertThat(mean).as(measured.toString()).isLessThan(before);
      if (points == HashRing.POINTS) {
        assertThat(mean).as(measured.toString()).isLessThan(1.2);
      }
      before = mean;
    }
  }

  private static double largestShare(HashRing ring) {
    Map<String, Integer> shares = new HashMap<>();
    for (int i = 0; i < POSITIONS; i++) {
      long position = i * (Long.MAX_VALUE / POSITIONS) * 2;
      shares.merge(ring.preferences(position).get(0), 1, Integer::sum);
    }
    return Collections.max(shares.values()) * 10.0 / POSITIONS;
  }
}
