package dev.quoin.kv.spi.message;

import dev.quoin.kv.spi.message.ReplicaStatus.Role;
import dev.quoin.kv.spi.routing.ShardMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The health of a cluster: the catalog's shard map combined with each node's report on its
 * replicas.
 *
 * @param map the intended placement of replicas
 * @param silent the names of the nodes that did not respond
 * @param groups the groups by number; group 0 is the catalog
 */
public record ClusterStatus(ShardMap map, List<String> silent, Map<Long, Group> groups) {
  /** The intended number of replicas of each group. */
  public static final int COPIES = 3;

  /**
   * The status of one replication group.
   *
   * @param number the number of the group
   * @param pool the name of its pool
   * @param members the nodes that should have a replica
   * @param leader the name of the leader, or null if no replica knows one
   * @param replicas the status of each reported replica, by node name
   */
  public record Group(
      long number,
      String pool,
      List<String> members,
      @Nullable String leader,
      Map<String, ReplicaStatus> replicas) {
    /** Returns the highest term of any replica. */
    public int term() {
      return replicas.values().stream().mapToInt(ReplicaStatus::term).max().orElse(0);
    }

    /** Returns the highest commit index of any replica. */
    public long commitIndex() {
      return replicas.values().stream().mapToLong(ReplicaStatus::commitIndex).max().orElse(0);
    }

    /** Returns how many committed entries a replica has not applied yet. */
    public long lag(ReplicaStatus replica) {
      return Math.max(0, commitIndex() - replica.appliedIndex());
    }
  }

  /**
   * Combines a shard map with the reports of the nodes.
   *
   * @param answers the replicas that each node reported, by node name; empty for a node that did
   *     not respond
   */
  public static ClusterStatus of(ShardMap map, Map<String, Optional<List<ReplicaStatus>>> answers) {
    List<String> silent = new ArrayList<>();
    Map<Long, Map<String, ReplicaStatus>> replicas = new TreeMap<>();
    answers.forEach((node, answer) -> {
      answer.ifPresentOrElse(
          all ->
              all.forEach(each ->
                  replicas.computeIfAbsent(each.group(), group -> new TreeMap<>()).put(node, each)),
          () -> silent.add(node));
    });
    Map<Long, Group> groups = new TreeMap<>();
    // The catalog's group is not in the shard map, so its members are taken from the reports.
    replicas.forEach((number, reported) -> {
      String pool = reported.values().iterator().next().pool();
      groups.put(
          number,
          new Group(number, pool, List.copyOf(reported.keySet()), leader(reported), reported));
    });
    for (ShardMap.Pool pool : map.pools().values()) {
      for (ShardMap.Shard shard : pool.shards()) {
        Map<String, ReplicaStatus> reported = replicas.getOrDefault(shard.group(), Map.of());
        groups.put(
            shard.group(),
            new Group(shard.group(), pool.name(), shard.replicas(), leader(reported), reported));
      }
    }
    return new ClusterStatus(map, silent, groups);
  }

  /** Returns the leader according to the replica with the highest term that knows one. */
  private static @Nullable String leader(Map<String, ReplicaStatus> replicas) {
    String leader = null;
    int term = -1;
    for (Map.Entry<String, ReplicaStatus> each : replicas.entrySet()) {
      ReplicaStatus replica = each.getValue();
      String named = replica.role() == Role.LEADER ? each.getKey() : replica.leader();
      if (named != null && replica.term() > term) {
        leader = named;
        term = replica.term();
      }
    }
    return leader;
  }

  /** Returns false for a group that a split is still filling, or has replaced. */
  public boolean isServing(Group group) {
    ShardMap.Pool pool = map.pools().get(group.pool());
    return pool == null
        || pool.shards().stream().anyMatch(shard -> shard.group() == group.number());
  }

  /** Returns the catalog's group and the groups that {@linkplain #isServing serve} a shard. */
  public List<Group> servingGroups() {
    return groups.values().stream().filter(this::isServing).toList();
  }

  /**
   * Returns whether every node responded, the cluster has a pool, and every serving group has a
   * leader.
   */
  public boolean isReady() {
    return silent.isEmpty()
        && !map.pools().isEmpty()
        && servingGroups().stream().allMatch(group -> group.leader() != null);
  }

  /** Returns one sentence for each problem that needs an operator's attention. */
  public List<String> alarms() {
    List<String> alarms = new ArrayList<>();
    silent.forEach(node -> alarms.add("node " + node + " does not answer"));
    count(alarms, "has no leader", "have no leader", group -> group.leader() == null);
    count(
        alarms,
        "is missing a replica",
        "are missing a replica",
        group ->
            group.members().stream()
                .anyMatch(node -> !group.replicas().containsKey(node) && !silent.contains(node)));
    count(
        alarms,
        "has fewer than " + COPIES + " copies",
        "have fewer than " + COPIES + " copies",
        group -> group.members().size() < COPIES);
    return alarms;
  }

  private void count(
      List<String> alarms, String singular, String plural, Predicate<Group> hasProblem) {
    List<Group> serving = servingGroups();
    long count = serving.stream().filter(hasProblem).count();
    if (count > 0) {
      alarms.add(
          "%s of %s groups %s".formatted(count, serving.size(), count == 1 ? singular : plural));
    }
  }
}
