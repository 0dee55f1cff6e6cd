package dev.quoin.kv.cluster;

import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.placement.Placement;
import dev.quoin.kv.internal.status.ReplicaHealth;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.internal.Internal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Which groups keep a caught-up majority without a node. Readiness, the upgrade check, maintenance,
 * drains and recovery all ask this class. Immutable.
 *
 * <p>The catalog says which replicas vote, and each node says how its own replicas are. A replica
 * on a disk that has been replaced therefore still counts toward the size of its group, but never
 * toward the majority.
 */
@Internal
public final class Redundancy {
  /** The answer of a node that knows no cluster. */
  public static final Redundancy UNKNOWN = new Redundancy(CatalogState.EMPTY, Map.of());

  /**
   * What a node that responds says about itself.
   *
   * @param epoch the epoch of its catalog
   * @param leads the groups that it leads
   * @param health its replicas that are not healthy, by group
   */
  public record Report(long epoch, Set<Long> leads, Map<Long, ReplicaHealth> health) {}

  /** A replica that counts toward the size of its group. Its health is null if it is absent. */
  private record Voter(String id, @Nullable ReplicaHealth health) {
    String node() {
      return new NodeId(id).name();
    }

    boolean isHealthy() {
      return health == ReplicaHealth.HEALTHY;
    }

    /**
     * Returns a full eventual replica as a healthy one. In a group that has no majority with room,
     * it does all that the group can do, and more room may take a rolling restart.
     */
    Voter countingFull() {
      return health == ReplicaHealth.FULL ? new Voter(id, ReplicaHealth.HEALTHY) : this;
    }
  }

  private record Group(long number, List<Voter> voters) {
    long healthy() {
      return voters.stream().filter(Voter::isHealthy).count();
    }

    /** Returns whether a node holds a voter without which the healthy ones are no majority. */
    boolean needs(String node) {
      return voters.stream().anyMatch(it -> it.health != null && it.node().equals(node))
          && voters.stream().filter(it -> it.isHealthy() && !it.node().equals(node)).count()
              <= voters.size() / 2;
    }
  }

  private final CatalogState catalog;
  private final Map<String, Report> present;
  private final List<Group> groups;

  /** Creates the answer from the reports of the members that respond, by their ids. */
  public Redundancy(CatalogState catalog, Map<String, Report> present) {
    this.catalog = catalog;
    this.present = Map.copyOf(present);
    // The groups that a split is filling are included, because they may serve at any moment.
    this.groups =
        catalog.groups().values().stream()
            .filter(group -> !catalog.lineage().isRetained(group.number()))
            .map(this::group)
            .toList();
  }

  private Group group(CatalogState.Group group) {
    List<Voter> voters = new ArrayList<>();
    group.replicas().forEach(id -> voters.add(voter(id, group.number())));
    CatalogState.ActiveMove active = catalog.moves().get(group.number());
    String added = active == null ? null : active.move().add();
    // A new replica votes before the catalog lists it, unless it is known to be still copying.
    if (added != null && !group.replicas().contains(added)) {
      Voter voter = voter(added, group.number());
      if (voter.health != ReplicaHealth.CATCHING_UP) {
        voters.add(voter);
      }
    }
    Group found = new Group(group.number(), voters);
    return catalog.isEventual(group.number()) && found.healthy() <= voters.size() / 2
        ? new Group(group.number(), voters.stream().map(Voter::countingFull).toList())
        : found;
  }

  private Voter voter(String id, long group) {
    Report report = present.get(id);
    return new Voter(
        id, report == null ? null : report.health.getOrDefault(group, ReplicaHealth.HEALTHY));
  }

  /** Returns whether the member with this id responds. */
  boolean isPresent(String id) {
    return present.containsKey(id);
  }

  /** Returns the groups that have no majority among the nodes that respond, however healthy. */
  public List<Long> withoutMajority() {
    return catalog.groups().values().stream()
        .filter(group -> !catalog.lineage().isRetained(group.number()))
        .filter(group ->
            group.replicas().stream().filter(this::isPresent).count()
                <= group.replicas().size() / 2)
        .map(CatalogState.Group::number)
        .toList();
  }

  /** Returns why it is not safe to stop any one node now, or nothing if it is. */
  public List<String> stopObstacles() {
    if (!catalog.isBootstrapped()) {
      return List.of("the cluster has no shards yet");
    }
    return count(group -> {
      if (group.voters.stream().anyMatch(voter -> group.needs(voter.node()))
          || group.healthy() == 0) {
        return weakness(group);
      }
      return catalog.moves().containsKey(group.number) ? "a replica is moving" : null;
    });
  }

  /**
   * Returns why a node must not enter maintenance, or nothing. A healthy group of two needs both
   * nodes at all times, and is no obstacle because it can pass on its leadership.
   */
  public List<String> maintenanceObstacles(String node) {
    return obstacles(node, group -> group.voters.size() != 2 || group.healthy() < 2);
  }

  /**
   * Returns why a node must not be drained, or nothing. A group of fewer than three is no obstacle,
   * because a drain is how it leaves its node.
   */
  public List<String> drainObstacles(String node) {
    return obstacles(node, group -> group.voters.size() >= Placement.COPIES);
  }

  private List<String> obstacles(String node, Predicate<Group> matters) {
    return count(group -> group.needs(node) && matters.test(group) ? weakness(group) : null);
  }

  /**
   * Returns what a starting node still owes its groups, or nothing once each of them can count on
   * it, so that the next node may stop. Other nodes matter only if one of its groups has no leader.
   */
  public List<String> startObstacles(String node) {
    CatalogState.Node self = catalog.nodes().get(node);
    if (self == null || !isPresent(self.id())) {
      return List.of("the cluster has not registered its directory");
    } else if (present.values().stream().anyMatch(report -> report.epoch > catalog.epoch())) {
      return List.of("its catalog is out of date");
    }
    Set<String> usable = catalog.usable();
    return count(group -> debt(self, group, usable));
  }

  private @Nullable String debt(CatalogState.Node self, Group group, Set<String> usable) {
    List<Voter> own = group.voters.stream().filter(it -> it.node().equals(self.name())).toList();
    for (Voter voter : own) {
      // A full replica still votes. So does a damaged one, which is worth waiting for only if it
      // can be rebuilt.
      boolean votes =
          voter.health == ReplicaHealth.FULL
              || (voter.health == ReplicaHealth.DAMAGED && !canRebuild(group));
      if (!voter.isHealthy() && lacksLeader(group)) {
        return "no leader";
      } else if (!voter.isHealthy() && !votes) {
        return describe(voter);
      }
    }
    CatalogState.Group placed = catalog.groups().get(group.number);
    boolean needsEveryNode =
        placed != null
            && catalog.isServing(group.number)
            && usable.size() <= catalog.copies(placed.pool());
    return own.isEmpty() && needsEveryNode && usable.contains(self.id())
        ? "node " + self.name() + " does not vote yet"
        : null;
  }

  private boolean canRebuild(Group group) {
    if (!catalog.isEventual(group.number)) {
      return group.healthy() > 0;
    }
    // An eventual replica is refilled from so many others that they meet every majority.
    long absent = group.voters.stream().filter(voter -> voter.health == null).count();
    return absent + 1 <= group.voters.size() / 2
        && group.voters.stream().anyMatch(it -> voter(it.id, group.number).isHealthy());
  }

  /** Returns why a group has no replica to spare. */
  private String weakness(Group group) {
    if (group.healthy() == 0 && lacksLeader(group)) {
      return "no leader";
    }
    return group.voters.stream()
        .filter(voter -> !voter.isHealthy())
        .map(this::describe)
        .findFirst()
        .orElse("fewer than " + Placement.COPIES + " copies");
  }

  private boolean lacksLeader(Group group) {
    return !catalog.isEventual(group.number)
        && present.values().stream().noneMatch(report -> report.leads.contains(group.number));
  }

  private String describe(Voter voter) {
    if (voter.health != null) {
      return "node " + voter.node() + " is " + voter.health.text();
    }
    CatalogState.Node node = catalog.nodes().get(voter.node());
    return node != null && !node.id().equals(voter.id)
        ? "the replica of the old disk of node " + voter.node() + " is not replaced yet"
        : "node " + voter.node() + " does not answer";
  }

  /** Returns each obstacle once, with the number of groups that have it. */
  private List<String> count(Function<Group, @Nullable String> obstacle) {
    Map<String, Integer> counts = new TreeMap<>();
    for (Group group : groups) {
      String found = obstacle.apply(group);
      if (found != null) {
        counts.merge(found, 1, Integer::sum);
      }
    }
    return counts.entrySet().stream()
        .map(it -> "%s in %s of %s groups".formatted(it.getKey(), it.getValue(), groups.size()))
        .toList();
  }
}
