package dev.quoin.kv.cluster.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.tck.Seeds;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class PlacementTest {
  private static final int COPIES = Placement.COPIES;

  private static List<PlacedGroup> fresh(String pool, int first, int count) {
    List<PlacedGroup> groups = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      groups.add(new PlacedGroup(first + i, pool, List.of()));
    }
    return groups;
  }

  private static Set<String> nodes(int count) {
    Set<String> nodes = new TreeSet<>();
    for (int i = 1; i <= count; i++) {
      nodes.add("n" + i + "#1");
    }
    return nodes;
  }

  private static List<PlacedGroup> apply(List<PlacedGroup> groups, Move move) {
    List<PlacedGroup> changed = new ArrayList<>();
    for (PlacedGroup group : groups) {
      List<String> replicas = new ArrayList<>(group.replicas());
      if (group.group() == move.group()) {
        if (move.add() != null) {
          assertThat(replicas).doesNotContain(move.add());
          replicas.add(move.add());
        }
        if (move.remove() != null) {
          assertThat(replicas.remove(move.remove())).isTrue();
        }
      }
      changed.add(new PlacedGroup(group.group(), group.pool(), replicas));
    }
    return changed;
  }

  private static void assertValid(
      String label, List<PlacedGroup> groups, Collection<String> nodes) {
    for (PlacedGroup group : groups) {
      assertThat(group.replicas()).as(label).doesNotHaveDuplicates();
      assertThat(group.replicas()).as(label).hasSize(Math.min(COPIES, nodes.size()));
      assertThat(nodes).as(label).containsAll(group.replicas());
    }
    assertEven(label, groups, nodes);
    Set<String> pools = new HashSet<>();
    groups.forEach(group -> pools.add(group.pool()));
    for (String pool : pools) {
      assertEven(label, groups.stream().filter(g -> g.pool().equals(pool)).toList(), nodes);
    }
  }

  private static void assertEven(String label, List<PlacedGroup> groups, Collection<String> nodes) {
    Map<String, Integer> loads = new HashMap<>();
    nodes.forEach(node -> loads.put(node, 0));
    groups.forEach(g -> g.replicas().forEach(node -> loads.merge(node, 1, Integer::sum)));
    int spread = Collections.max(loads.values()) - Collections.min(loads.values());
    assertThat(spread).as("%s: %s", label, loads).isLessThanOrEqualTo(1);
  }

  @Test
  void replicasOfANewPoolAreSpreadEvenly() {
    for (int nodes = 1; nodes <= 9; nodes++) {
      for (int shards : new int[] {1, 2, 12, 64}) {
        List<PlacedGroup> placed =
            Placement.place(fresh("p", 1, shards), Topology.of(nodes(nodes), COPIES));
        assertValid(nodes + " nodes, " + shards + " shards", placed, nodes(nodes));
        assertThat(Placement.moves(placed, Topology.of(nodes(nodes), COPIES))).isEmpty();
      }
    }
  }

  @Test
  void noReplicasArePlacedWithoutNodes() {
    assertThat(Placement.place(fresh("p", 1, 1), Topology.of(Set.of(), COPIES)))
        .containsExactly(new PlacedGroup(1, "p", List.of()));
  }

  @Test
  void placementDoesNotDependOnInputOrder() {
    List<PlacedGroup> groups = fresh("p", 1, 40);
    List<String> nodes = new ArrayList<>(nodes(7));
    List<PlacedGroup> placed = Placement.place(groups, Topology.of(nodes, COPIES));
    Collections.shuffle(groups, new Random(1));
    Collections.shuffle(nodes, new Random(2));
    assertThat(Placement.place(groups, Topology.of(nodes, COPIES))).isEqualTo(placed);
  }

  @Test
  void addedNodeGetsItsShareOfReplicasAndNothingElseMoves() {
    for (int nodes = 3; nodes <= 12; nodes++) {
      for (int shards : new int[] {12, 50}) {
        List<PlacedGroup> placed =
            Placement.place(fresh("p", 1, shards), Topology.of(nodes(nodes), COPIES));
        String added = "n" + (nodes + 1) + "#1";
        List<Move> moves = Placement.moves(placed, Topology.of(nodes(nodes + 1), COPIES));
        assertThat(moves).hasSize(shards * COPIES / (nodes + 1));
        assertThat(moves).allSatisfy(move -> assertThat(move.add()).isEqualTo(added));
        assertThat(moves).allSatisfy(move -> assertThat(move.remove()).isNotNull());
      }
    }
  }

  @Test
  void removingANodeMovesAlmostNoReplicasOtherThanThoseItHosted() {
    int lost = 0;
    int moved = 0;
    for (int nodes = 4; nodes <= 12; nodes++) {
      for (int shards : new int[] {12, 50}) {
        List<PlacedGroup> placed =
            Placement.place(fresh("p", 1, shards), Topology.of(nodes(nodes), COPIES));
        for (String removed : nodes(nodes)) {
          Set<String> left = nodes(nodes);
          left.remove(removed);
          List<Move> moves = Placement.moves(placed, Topology.of(left, COPIES));
          moved += moves.size();
          lost += (int) placed.stream().filter(g -> g.replicas().contains(removed)).count();
        }
      }
    }
    // Rebalancing may take an extra move: 7 of 1,681 here.
    assertThat(moved).isBetween(lost, lost + lost / 200);
  }

  @Test
  void groupsWithTheFewestUsableReplicasAreRepairedFirst() {
    List<PlacedGroup> groups =
        List.of(
            new PlacedGroup(1, "p", List.of("n1#1", "n2#1", "gone#1")),
            new PlacedGroup(2, "p", List.of("n1#1", "gone#1", "gone#2")),
            new PlacedGroup(3, "p", List.of("n1#1", "n2#1", "n3#1")));
    List<Move> moves = Placement.moves(groups, Topology.of(nodes(3), COPIES));
    assertThat(moves).extracting(Move::group).containsExactly(2L, 2L, 1L);
    assertThat(moves.get(2)).isEqualTo(new Move(1, "n3#1", "gone#1"));
  }

  @Test
  void eachNodeGetsOneReplicaIfThereAreFewerNodesThanTheReplicationFactor() {
    List<PlacedGroup> placed = Placement.place(fresh("p", 1, 4), Topology.of(nodes(3), COPIES));
    List<Move> moves = Placement.moves(placed, Topology.of(nodes(2), COPIES));
    assertThat(moves).hasSize(4);
    assertThat(moves).allSatisfy(move -> assertThat(move.add()).isNull());
    assertThat(moves).allSatisfy(move -> assertThat(move.remove()).isEqualTo("n3#1"));
    assertThat(
            Placement.moves(
                Placement.place(placed, Topology.of(nodes(2), COPIES)),
                Topology.of(nodes(3), COPIES)))
        .allSatisfy(move -> assertThat(move.remove()).isNull())
        .hasSize(4);
  }

  @Test
  void surplusReplicaIsRemovedFromAMostLoadedNode() {
    List<PlacedGroup> groups =
        List.of(
            new PlacedGroup(1, "p", List.of("n1#1", "n2#1", "n3#1", "n4#1")),
            new PlacedGroup(2, "p", List.of("n1#1", "n2#1", "n4#1")));
    assertThat(Placement.moves(groups, Topology.of(nodes(4), COPIES)))
        .extracting(Move::add)
        .containsOnlyNulls();
    assertThat(Placement.moves(groups, Topology.of(nodes(4), COPIES))).hasSize(1);
    assertThat(Placement.moves(groups, Topology.of(nodes(4), COPIES)).get(0).remove())
        .isNotEqualTo("n3#1");
  }

  /** Adds and removes random nodes, and plans again after every single move. */
  @Test
  void replanningPlacementAfterEachReplicaMoveConvergesWithFewExtraMoves() {
    long seed = Seeds.next("node changes");
    SplittableRandom random = new SplittableRandom(seed);
    int totalPlanned = 0;
    int totalExecuted = 0;
    for (int round = 0; round < Seeds.rounds(40); round++) {
      String label = "seed " + seed + ", round " + round;
      List<PlacedGroup> groups = fresh("catalog", 0, 1);
      groups.addAll(fresh("main", 1, 1 + random.nextInt(20)));
      groups.addAll(fresh("other", 100, random.nextInt(20)));
      Set<String> nodes = nodes(1 + random.nextInt(6));
      for (int change = 0; change < 8; change++) {
        List<Move> left = Placement.moves(groups, Topology.of(nodes, COPIES));
        int planned = left.size();
        int executed = 0;
        while (!left.isEmpty()) {
          groups = apply(groups, left.get(0));
          executed++;
          left = Placement.moves(groups, Topology.of(nodes, COPIES));
          assertThat(executed).as(label).isLessThanOrEqualTo(planned + 10);
        }
        totalPlanned += planned;
        totalExecuted += executed;
        assertValid(label, groups, nodes);
        String node = "n" + (1 + random.nextInt(8)) + "#" + (1 + random.nextInt(2));
        if (!nodes.remove(node) || nodes.isEmpty()) {
          nodes.add(node);
        }
      }
    }
    // Planning again may add a move, about once in a few hundred changes.
    assertThat(totalExecuted)
        .as("seed %d, planned %d", seed, totalPlanned)
        .isBetween(totalPlanned - totalPlanned / 50, totalPlanned + totalPlanned / 50);
  }

  @Test
  void moveRejectsMissingOrIdenticalNodes() {
    assertThatThrownBy(() -> new Move(1, null, null)).hasMessageContaining("group 1");
    assertThatThrownBy(() -> new Move(1, "n1", "n1")).hasMessageContaining("from n1 to n1");
  }

  @Test
  void movesSpreadReplicasWithinThePerZoneLimit() {
    SplittableRandom random = new SplittableRandom(1);
    for (int round = 0; round < Seeds.rounds(300); round++) {
      Set<String> nodes = nodes(5 + random.nextInt(6));
      int copies = random.nextBoolean() ? COPIES : Placement.MAX_COPIES;
      Map<String, String> zones = new TreeMap<>();
      nodes.forEach(node -> zones.put(node, "z" + random.nextInt(4)));
      Topology topology = new Topology(zones, pool -> copies);
      List<PlacedGroup> groups = Placement.place(fresh("p", 1, 12), Topology.of(nodes, copies));
      int limit = topology.maxPerZone("p");
      for (int step = 0; !Placement.moves(groups, topology).isEmpty(); step++) {
        assertThat(step).as("%s", zones).isLessThan(200);
        Move move = Placement.moves(groups, topology).get(0);
        int index = (int) move.group() - 1;
        int before = topology.mostInOneZone(groups.get(index).replicas());
        groups = apply(groups, move);
        assertThat(topology.mostInOneZone(groups.get(index).replicas()))
            .as("%s in %s", move, zones)
            .isLessThanOrEqualTo(Math.max(before, limit));
      }
      for (PlacedGroup group : groups) {
        assertThat(group.replicas()).hasSize(copies);
        assertThat(topology.mostInOneZone(group.replicas()))
            .as("%s", zones)
            .isLessThanOrEqualTo(limit);
      }
      if (Set.copyOf(zones.values()).size() >= copies) {
        assertThat(limit).isOne();
      }
    }
  }
}
