package dev.quoin.kv.cluster.placement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.cluster.placement.Leaders.Handover;
import dev.quoin.kv.tck.Seeds;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class LeadersTest {
  private static List<PlacedGroup> place(int groups, Collection<String> nodes) {
    List<PlacedGroup> fresh = new ArrayList<>();
    for (int i = 0; i < groups; i++) {
      fresh.add(new PlacedGroup(i, "p", List.of()));
    }
    return Placement.place(fresh, Topology.of(nodes, Placement.COPIES));
  }

  private static Set<String> nodes(int count) {
    Set<String> nodes = new TreeSet<>();
    for (int i = 1; i <= count; i++) {
      nodes.add("n" + i);
    }
    return nodes;
  }

  /** Applies handovers until the leaders are balanced, and returns their number. */
  private static int settle(
      List<PlacedGroup> groups, Map<Long, String> leaders, Collection<String> nodes) {
    int steps = 0;
    for (Handover next = Leaders.next(groups, leaders, Topology.of(nodes, Placement.COPIES));
        next != null;
        next = Leaders.next(groups, leaders, Topology.of(nodes, Placement.COPIES))) {
      assertThat(leaders.put(next.group(), next.node())).isNotEqualTo(next.node());
      assertThat(steps++).as("balancing does not converge: %s", next).isLessThan(1_000);
    }
    return steps;
  }

  private static Map<String, Integer> loads(Map<Long, String> leaders, Collection<String> nodes) {
    Map<String, Integer> loads = new HashMap<>();
    nodes.forEach(node -> loads.put(node, 0));
    leaders.values().forEach(node -> loads.merge(node, 1, Integer::sum));
    return loads;
  }

  @Test
  void balancingEvensOutLeadersFromAnyInitialAssignment() {
    long seed = Seeds.next("LeadersTest");
    SplittableRandom random = new SplittableRandom(seed);
    for (int round = 0; round < 500; round++) {
      Set<String> nodes = nodes(1 + random.nextInt(9));
      List<PlacedGroup> groups = place(13, nodes);
      Map<Long, String> leaders = new TreeMap<>();
      for (PlacedGroup group : groups) {
        List<String> replicas = group.replicas();
        leaders.put(group.group(), replicas.get(random.nextInt(replicas.size())));
      }
      settle(groups, leaders, nodes);
      groups.forEach(g -> assertThat(g.replicas()).contains(leaders.get(g.group())));
      Collection<Integer> loads = loads(leaders, nodes).values();
      assertThat(Collections.max(loads) - Collections.min(loads))
          .as("seed %d: %s", seed, leaders)
          .isLessThanOrEqualTo(1);
    }
  }

  @Test
  void leaderBalancingUsesTheFewestTransfersAndDoesNotMoveTheCatalogLeader() {
    List<PlacedGroup> groups = place(13, nodes(3));
    Map<Long, String> leaders = new TreeMap<>();
    groups.forEach(group -> leaders.put(group.group(), "n1"));
    assertThat(settle(groups, leaders, nodes(3))).isEqualTo(8);
    assertThat(leaders).containsEntry(0L, "n1");
  }

  @Test
  void leaderBalancingUsesAChainOfTransfersWhenNoSingleTransferEvensTheLoad() {
    // n1 leads two groups. n3 can replace only n2, which must then replace n1.
    List<PlacedGroup> groups =
        List.of(
            new PlacedGroup(1, "p", List.of("n1", "n2")),
            new PlacedGroup(2, "p", List.of("n1")),
            new PlacedGroup(3, "p", List.of("n2", "n3")));
    Map<Long, String> leaders = new TreeMap<>(Map.of(1L, "n1", 2L, "n1", 3L, "n2"));
    assertThat(settle(groups, leaders, nodes(3))).isEqualTo(2);
    assertThat(leaders).isEqualTo(Map.of(1L, "n2", 2L, "n1", 3L, "n3"));
  }

  @Test
  void leaderBalancingAfterExcludingANodeMovesOnlyTheLeadersOnThatNode() {
    List<PlacedGroup> groups = place(12, nodes(3));
    Map<Long, String> leaders = new TreeMap<>();
    groups.forEach(group -> leaders.put(group.group(), "n1"));
    settle(groups, leaders, nodes(3));
    assertThat(settle(groups, leaders, nodes(2))).isEqualTo(4);
    assertThat(loads(leaders, nodes(2))).isEqualTo(Map.of("n1", 6, "n2", 6));
  }

  @Test
  void leavingNodeHandsLeadershipToTheLeastLoadedNode() {
    List<PlacedGroup> groups = place(2, nodes(3));
    Map<Long, String> leaders = Map.of(0L, "n1", 1L, "n2");
    assertThat(Leaders.next(groups, leaders, Topology.of(nodes(3), Placement.COPIES))).isNull();
    assertThat(Leaders.next(groups, leaders, Topology.of(Set.of("n2", "n3"), Placement.COPIES)))
        .isEqualTo(new Handover(0, "n3"));
  }

  @Test
  void leaderBalancingProposesNoTransferIfThereAreNoNodesOrNoKnownLeaders() {
    List<PlacedGroup> groups = place(12, nodes(3));
    assertThat(Leaders.next(groups, Map.of(1L, "n1"), Topology.of(Set.of(), Placement.COPIES)))
        .isNull();
    assertThat(Leaders.next(groups, Map.of(), Topology.of(nodes(3), Placement.COPIES))).isNull();
  }

  @Test
  void leadersAreSpreadOverTheZones() {
    Topology zones =
        new Topology(Map.of("n1", "a", "n2", "a", "n3", "b", "n4", "b"), pool -> Placement.COPIES);
    List<PlacedGroup> groups =
        List.of(
            new PlacedGroup(1, "p", List.of("n1", "n3")),
            new PlacedGroup(2, "p", List.of("n2", "n4")));
    assertThat(Leaders.next(groups, Map.of(1L, "n1", 2L, "n2"), zones))
        .isEqualTo(new Handover(1, "n3"));
    assertThat(Leaders.next(groups, Map.of(1L, "n3", 2L, "n2"), zones)).isNull();
  }
}
