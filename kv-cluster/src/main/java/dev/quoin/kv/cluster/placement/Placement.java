package dev.quoin.kv.cluster.placement;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Assigns the replicas of groups to nodes.
 *
 * <p>A group prefers nodes in the order of the {@link HashRing}. The ring alone would load the
 * nodes unevenly, especially with only a dozen shards, so no node gets more than its even share of
 * a pool (consistent hashing with bounded loads: Mirrokni, Thorup, Zadimoghaddam, 2018). An
 * existing replica stays in place unless its node is unusable or has two more replicas than another
 * node. In the result:
 *
 * <ul>
 *   <li>each group has the requested number of replicas on distinct nodes, or one on every node if
 *       there are too few nodes;
 *   <li>no two replicas of a group share a zone while there are enough zones, and otherwise no zone
 *       has more of them than necessary;
 *   <li>the replica counts of any two nodes differ by at most one, within each pool and in total,
 *       as far as the zones allow;
 *   <li>adding a node moves replicas only to that node, and removing a node moves little besides
 *       that node's replicas.
 * </ul>
 */
public final class Placement {
  /** The usual replication factor, provided that the cluster has enough nodes. */
  public static final int COPIES = 3;

  /** The replication factor of a Raft pool that tolerates two failures. */
  public static final int MAX_COPIES = 5;

  private final Set<String> usable;
  private final Topology topology;
  private final List<Slot> slots = new ArrayList<>();
  private final Map<String, Loads> pools = new TreeMap<>();
  private final Loads total;

  private Placement(Collection<PlacedGroup> groups, Topology topology) {
    this.topology = topology;
    this.usable = topology.nodes();
    Map<String, Integer> limits = new TreeMap<>();
    this.total = new Loads(usable);
    HashRing ring = new HashRing(usable);
    for (PlacedGroup group : groups) {
      List<String> preferences = ring.preferences(HashRing.position("group/" + group.group()));
      Slot slot =
          new Slot(
              group,
              preferences,
              topology.wanted(group.pool()),
              limits.computeIfAbsent(group.pool(), topology::maxPerZone));
      slots.add(slot);
      Loads pool = pools.computeIfAbsent(group.pool(), name -> new Loads(usable));
      pool.groups++;
      for (String node : group.replicas()) {
        if (usable.contains(node)) {
          slot.replicas.add(node);
          count(slot, node, 1);
        }
      }
    }
    slots.sort(Comparator.comparingLong(slot -> slot.group.group()));
  }

  /**
   * Returns the groups, sorted by number, with the replicas that each should have. A new group is
   * passed with no replicas.
   */
  public static List<PlacedGroup> place(Collection<PlacedGroup> groups, Topology topology) {
    return new Placement(groups, topology).placed();
  }

  /** Returns the moves to the desired placement, groups with the fewest usable replicas first. */
  public static List<Move> moves(Collection<PlacedGroup> groups, Topology topology) {
    return new Placement(groups, topology).moves();
  }

  private List<PlacedGroup> placed() {
    solve();
    return slots.stream()
        .map(slot -> new PlacedGroup(slot.group.group(), slot.group.pool(), slot.replicas))
        .toList();
  }

  private List<Move> moves() {
    solve();
    slots.sort(
        Comparator.<Slot>comparingLong(
                slot -> slot.group.replicas().stream().filter(usable::contains).count())
            .thenComparingLong(slot -> slot.group.group()));
    List<Move> moves = new ArrayList<>();
    for (Slot slot : slots) {
      List<String> added = new ArrayList<>(slot.replicas);
      added.removeAll(slot.group.replicas());
      List<String> removed = new ArrayList<>(slot.group.replicas());
      removed.removeAll(slot.replicas);
      // Remove the replicas on unusable nodes first.
      removed.sort(Comparator.comparing(usable::contains));
      // Replace a replica within its zone where possible, so that no step crowds a zone.
      for (int i = 0; i < Math.min(added.size(), removed.size()); i++) {
        for (int j = i + 1; j < added.size(); j++) {
          if (topology.zoneOf(added.get(j)).equals(topology.zoneOf(removed.get(i)))) {
            Collections.swap(added, i, j);
          }
        }
      }
      for (int i = 0; i < Math.max(added.size(), removed.size()); i++) {
        moves.add(
            new Move(
                slot.group.group(),
                i < added.size() ? added.get(i) : null,
                i < removed.size() ? removed.get(i) : null));
      }
    }
    return moves;
  }

  private void solve() {
    if (usable.isEmpty()) {
      return;
    }
    for (Slot slot : slots) {
      while (slot.replicas.size() > slot.wanted
          || topology.mostInOneZone(slot.replicas) > slot.maxPerZone) {
        drop(slot);
      }
      while (slot.replicas.size() < slot.wanted) {
        add(slot);
      }
    }
    pools.forEach((name, loads) -> rebalance(loads, Set.of(name)));
    rebalance(total, pools.keySet());
  }

  /** Drops the group's replica on the most loaded node of its most crowded zone. */
  private void drop(Slot slot) {
    String fullest =
        Collections.max(
            slot.replicas,
            Comparator.<String>comparingInt(node -> topology.inZoneOf(node, slot.replicas))
                .thenComparingInt(loads(slot)::of)
                .thenComparingInt(total::of));
    slot.replicas.remove(fullest);
    count(slot, fullest, -1);
  }

  /**
   * Returns whether a group may have a replica on {@code to}, in place of that on {@code from}, if
   * any.
   */
  private boolean fits(Slot slot, @Nullable String from, String to) {
    int freed = from != null && topology.zoneOf(from).equals(topology.zoneOf(to)) ? 1 : 0;
    return !slot.replicas.contains(to)
        && topology.inZoneOf(to, slot.replicas) - freed < slot.maxPerZone;
  }

  /** Adds a replica on the first preferred node below its share, or else the least loaded. */
  private void add(Slot slot) {
    Loads pool = loads(slot);
    int share = Math.ceilDiv(pool.groups * slot.wanted, usable.size());
    String chosen = null;
    for (String node : slot.preferences) {
      if (fits(slot, null, node)) {
        if (pool.of(node) < share) {
          chosen = node;
          break;
        }
        if (chosen == null || pool.of(node) < pool.of(chosen)) {
          chosen = node;
        }
      }
    }
    if (chosen == null) {
      throw new IllegalStateException(
          "cannot place a replica of " + slot.group + " on any of " + usable);
    }
    slot.replicas.add(chosen);
    count(slot, chosen, 1);
  }

  /** Moves replicas until none can move to a node that has at least two fewer. */
  private void rebalance(Loads loads, Set<String> within) {
    int gap = loads.spread();
    while (gap > 1) {
      gap = moveOne(loads, within, gap) ? loads.spread() : gap - 1;
    }
  }

  /**
   * Moves one replica between two nodes whose loads differ by {@code gap}, and returns whether the
   * zones allowed that. When balancing the totals, the replica comes from a pool of which the first
   * node holds more, so that every pool stays balanced.
   */
  private boolean moveOne(Loads loads, Set<String> within, int gap) {
    int minLoad = loads.minLoad();
    Slot best = null;
    String from = "";
    String to = "";
    long bestCost = Long.MAX_VALUE;
    for (Slot slot : slots) {
      for (String full : slot.replicas) {
        if (!within.contains(slot.group.pool()) || loads.of(full) - gap < minLoad) {
          continue;
        }
        for (String empty : slot.preferences) {
          if (loads.of(full) - loads.of(empty) == gap
              && loads(slot).of(full) > loads(slot).of(empty)
              && fits(slot, full, empty)
              && cost(slot, full, empty) < bestCost) {
            best = slot;
            from = full;
            to = empty;
            bestCost = cost(slot, full, empty);
          }
        }
      }
    }
    if (best == null) {
      return false;
    }
    best.replicas.set(best.replicas.indexOf(from), to);
    count(best, from, -1);
    count(best, to, 1);
    return true;
  }

  /**
   * Ranks a candidate move. The cheapest moves a replica that is only planned and has no data yet;
   * ties go to the move that evens the totals most, then to the group's preferred node.
   */
  private long cost(Slot slot, String from, String to) {
    long hasData = slot.group.replicas().contains(from) ? 1 : 0;
    long totals = (long) total.maxLoad() - total.of(from) + total.of(to);
    return hasData << 62 | totals << 31 | slot.preferences.indexOf(to);
  }

  private Loads loads(Slot slot) {
    return pools.getOrDefault(slot.group.pool(), total);
  }

  private void count(Slot slot, String node, int change) {
    loads(slot).add(node, change);
    total.add(node, change);
  }

  private static final class Slot {
    final PlacedGroup group;
    final List<String> preferences;
    final List<String> replicas = new ArrayList<>();

    final int wanted;
    final int maxPerZone;

    Slot(PlacedGroup group, List<String> preferences, int wanted, int maxPerZone) {
      this.wanted = wanted;
      this.maxPerZone = maxPerZone;
      this.group = group;
      this.preferences = preferences;
    }
  }

  /** The number of replicas on each node. */
  private static final class Loads {
    private final Map<String, Integer> byNode = new TreeMap<>();
    int groups;

    Loads(Set<String> nodes) {
      nodes.forEach(node -> byNode.put(node, 0));
    }

    int of(String node) {
      return byNode.getOrDefault(node, 0);
    }

    void add(String node, int change) {
      byNode.merge(node, change, Integer::sum);
    }

    int maxLoad() {
      return byNode.values().stream().mapToInt(Integer::intValue).max().orElse(0);
    }

    int minLoad() {
      return byNode.values().stream().mapToInt(Integer::intValue).min().orElse(0);
    }

    int spread() {
      return maxLoad() - minLoad();
    }
  }
}
