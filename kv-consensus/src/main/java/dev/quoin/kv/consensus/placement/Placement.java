package dev.quoin.kv.consensus.placement;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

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
 *   <li>the replica counts of any two nodes differ by at most one, within each pool and in total;
 *   <li>adding a node moves replicas only to that node, and removing a node moves little besides
 *       that node's replicas.
 * </ul>
 */
public final class Placement {
  /** The replication factor, provided that the cluster has enough nodes. */
  public static final int COPIES = 3;

  private final Set<String> usable;
  private final int wanted;
  private final List<Slot> slots = new ArrayList<>();
  private final Map<String, Loads> pools = new TreeMap<>();
  private final Loads total;

  private Placement(Collection<PlacedGroup> groups, Collection<String> nodes, int copies) {
    this.usable = Set.copyOf(nodes);
    this.wanted = Math.min(copies, usable.size());
    this.total = new Loads(usable);
    HashRing ring = new HashRing(usable);
    for (PlacedGroup group : groups) {
      List<String> preferences = ring.preferences(HashRing.position("group/" + group.group()));
      Slot slot = new Slot(group, preferences);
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
   * Returns the groups, sorted by number, with the {@code copies} replicas that each should have on
   * {@code nodes}. A new group is passed with no replicas.
   */
  public static List<PlacedGroup> place(
      Collection<PlacedGroup> groups, Collection<String> nodes, int copies) {
    return new Placement(groups, nodes, copies).placed();
  }

  /** Returns the moves to the desired placement, groups with the fewest usable replicas first. */
  public static List<Move> moves(
      Collection<PlacedGroup> groups, Collection<String> nodes, int copies) {
    return new Placement(groups, nodes, copies).moves();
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
      while (slot.replicas.size() > wanted) {
        drop(slot);
      }
      while (slot.replicas.size() < wanted) {
        add(slot);
      }
    }
    for (Map.Entry<String, Loads> pool : pools.entrySet()) {
      while (pool.getValue().spread() > 1) {
        rebalance(pool.getValue(), Set.of(pool.getKey()));
      }
    }
    while (total.spread() > 1) {
      rebalance(total, pools.keySet());
    }
  }

  /** Drops the group's replica on the most loaded node. */
  private void drop(Slot slot) {
    Loads pool = loads(slot);
    String fullest = slot.replicas.get(0);
    for (String node : slot.replicas) {
      if (Comparator.comparingInt(pool::of).thenComparingInt(total::of).compare(node, fullest)
          > 0) {
        fullest = node;
      }
    }
    slot.replicas.remove(fullest);
    count(slot, fullest, -1);
  }

  /** Adds a replica on the first preferred node below its share, or else the least loaded. */
  private void add(Slot slot) {
    Loads pool = loads(slot);
    int share = (pool.groups * wanted + usable.size() - 1) / usable.size();
    String chosen = null;
    for (String node : slot.preferences) {
      if (!slot.replicas.contains(node)) {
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

  /**
   * Moves one replica from a most loaded node to a least loaded one. Such a replica always exists,
   * because the first node holds a group that the second does not. When balancing the totals, it
   * comes from a pool of which the first node holds more, so that every pool stays balanced.
   */
  private void rebalance(Loads loads, Set<String> within) {
    int maxLoad = loads.maxLoad();
    int minLoad = loads.minLoad();
    Slot best = null;
    String from = "";
    String to = "";
    long bestCost = Long.MAX_VALUE;
    for (Slot slot : slots) {
      if (within.contains(slot.group.pool())) {
        for (String full : slot.replicas) {
          for (String empty : slot.preferences) {
            if (loads.of(full) == maxLoad
                && loads.of(empty) == minLoad
                && loads(slot).of(full) > loads(slot).of(empty)
                && !slot.replicas.contains(empty)
                && cost(slot, full, empty) < bestCost) {
              best = slot;
              from = full;
              to = empty;
              bestCost = cost(slot, full, empty);
            }
          }
        }
      }
    }
    if (best == null) {
      throw new IllegalStateException(
          "cannot find a replica to move in pools " + within + " on nodes " + usable);
    }
    best.replicas.set(best.replicas.indexOf(from), to);
    count(best, from, -1);
    count(best, to, 1);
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

    Slot(PlacedGroup group, List<String> preferences) {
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
