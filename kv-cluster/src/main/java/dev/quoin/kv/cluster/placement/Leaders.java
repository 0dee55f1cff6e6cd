package dev.quoin.kv.cluster.placement;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Chooses leadership transfers that spread the leaders as evenly as the placement of replicas
 * allows. A leader is changed only if that helps to even the load.
 *
 * <p>Load moves from one node to another that leads at least two fewer groups, along the shortest
 * chain of groups that connects such a pair. When no such chain is left, the assignment is optimal
 * (optimal semi-matchings: Harvey, Ladner, Lovász, Tamir, 2006). A chain is applied from its end.
 * Each step either evens the loads or shortens the remaining chain, so the process terminates even
 * though every step is computed from scratch.
 *
 * <p>Among the optimal assignments, those are preferred that spread the leaders over the zones, so
 * that the loss of a zone interrupts few groups.
 */
public final class Leaders {
  /** The transfer of a group's leadership to a node. */
  public record Handover(long group, String node) {}

  /** The last transfer in a chain of {@code length} transfers. */
  private record Chain(int length, Handover end) {}

  /** The groups that each eligible node currently leads. */
  private final Map<String, List<PlacedGroup>> led = new TreeMap<>();

  private Leaders(Collection<String> nodes) {
    nodes.forEach(node -> led.put(node, new ArrayList<>()));
  }

  /**
   * Returns the next transfer, or null if none would improve the balance. Among equally good groups
   * the one with the highest number is chosen, so the catalog, whose leader runs this algorithm,
   * moves last.
   *
   * @param leaders the current leader of each group; groups without a leader are ignored
   * @param nodes the nodes that are eligible to lead: live and not shutting down
   */
  public static @Nullable Handover next(
      Collection<PlacedGroup> groups, Map<Long, String> leaders, Topology nodes) {
    Leaders now = new Leaders(nodes.nodes());
    List<PlacedGroup> orphans = new ArrayList<>();
    groups.stream()
        .sorted(Comparator.comparingLong(PlacedGroup::group).reversed())
        .filter(group -> leaders.containsKey(group.group()))
        .forEach(group -> now.led.getOrDefault(leaders.get(group.group()), orphans).add(group));
    for (PlacedGroup orphan : orphans) {
      String successor = now.leastLoaded(orphan.replicas());
      if (successor != null) {
        return new Handover(orphan.group(), successor);
      }
    }
    Handover evening = now.rebalance();
    return evening == null ? now.spreadOverZones(nodes) : evening;
  }

  /** Finds a transfer that evens the zones without making the nodes less even. */
  private @Nullable Handover spreadOverZones(Topology nodes) {
    Map<String, Integer> byZone = new TreeMap<>();
    led.forEach((node, groups) -> byZone.merge(nodes.zoneOf(node), groups.size(), Integer::sum));
    for (Map.Entry<String, List<PlacedGroup>> source : led.entrySet()) {
      int crowded = byZone.getOrDefault(nodes.zoneOf(source.getKey()), 0);
      for (PlacedGroup group : source.getValue()) {
        for (String target : group.replicas()) {
          if (led.containsKey(target)
              && load(target) < load(source.getKey())
              && byZone.getOrDefault(nodes.zoneOf(target), 0) <= crowded - 2) {
            return new Handover(group.group(), target);
          }
        }
      }
    }
    return null;
  }

  private @Nullable Handover rebalance() {
    List<String> byLoad = new ArrayList<>(led.keySet());
    byLoad.sort(Comparator.comparingInt(this::load).reversed());
    Chain shortest = null;
    for (String start : byLoad) {
      if (load(start) - 2 < load(byLoad.getLast())) {
        break;
      }
      Chain chain = chain(start);
      if (chain != null && (shortest == null || chain.length < shortest.length)) {
        shortest = chain;
      }
    }
    return shortest == null ? null : shortest.end;
  }

  /** Finds the shortest chain by breadth-first search from leaders to their followers. */
  private @Nullable Chain chain(String start) {
    Set<String> seen = new HashSet<>(Set.of(start));
    Set<String> reached = Set.of(start);
    for (int length = 1; !reached.isEmpty(); length++) {
      Map<String, Long> next = new TreeMap<>();
      for (String source : reached) {
        for (PlacedGroup group : led.getOrDefault(source, List.of())) {
          for (String target : group.replicas()) {
            if (led.containsKey(target) && !seen.contains(target)) {
              next.putIfAbsent(target, group.group());
            }
          }
        }
      }
      String target = leastLoaded(next.keySet());
      if (target != null && load(target) <= load(start) - 2) {
        return new Chain(length, new Handover(next.getOrDefault(target, 0L), target));
      }
      seen.addAll(next.keySet());
      reached = next.keySet();
    }
    return null;
  }

  private @Nullable String leastLoaded(Collection<String> nodes) {
    return nodes.stream()
        .filter(led::containsKey)
        .min(Comparator.comparingInt(this::load))
        .orElse(null);
  }

  private int load(String node) {
    return led.getOrDefault(node, List.of()).size();
  }
}
