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
 * How a cluster is doing, put together from what its catalog says there should be and what each
 * node says of its replicas.
 *
 * @param map what there should be
 * @param silent the nodes that did not answer
 * @param groups the groups by their number; 0 is the catalog's
 */
public record ClusterStatus(ShardMap map, List<String> silent, Map<Long, Group> groups) {
  /** How many copies there should be. */
  public static final int COPIES = 3;

  /** The prefix of the facts in which a node describes a problem, one sentence each. */
  public static final String WARNING_FACT = "warning_";

  /**
   * The fact that lists the nodes that are joining or draining, as {@code n4=joining,n2=draining}.
   */
  public static final String NODE_STATES_FACT = "node_states";

  /** The prefix of the facts that describe the move of a replica; the group's number follows. */
  public static final String MOVE_FACT = "move_";

  /**
   * One group.
   *
   * @param number its number
   * @param pool the name of its pool
   * @param members the nodes that should have a replica
   * @param leader who leads it, or null if nobody seems to
   * @param replicas how those replicas are that there are, by node
   */
  public record Group(
      long number,
      String pool,
      List<String> members,
      @Nullable String leader,
      Map<String, ReplicaStatus> replicas) {
    /** Returns the latest term that a replica is in. */
    public int term() {
      return replicas.values().stream().mapToInt(ReplicaStatus::term).max().orElse(0);
    }

    /** Returns the last entry that a replica knows to be committed. */
    public long commitIndex() {
      return replicas.values().stream().mapToLong(ReplicaStatus::commitIndex).max().orElse(0);
    }

    /** Returns how many committed entries a replica has not applied yet. */
    public long lag(ReplicaStatus replica) {
      return Math.max(0, commitIndex() - replica.appliedIndex());
    }
  }

  /**
   * Puts it together.
   *
   * @param answers what each node says of its replicas; empty for one that does not answer
   */
  public static ClusterStatus of(ShardMap map, Map<String, Optional<List<ReplicaStatus>>> answers) {
    List<String> silent = new ArrayList<>();
    Map<Long, Map<String, ReplicaStatus>> replicas = new TreeMap<>();
    answers.forEach(
        (node, answer) -> {
          answer.ifPresentOrElse(
              all ->
                  all.forEach(
                      each ->
                          replicas
                              .computeIfAbsent(each.group(), group -> new TreeMap<>())
                              .put(node, each)),
              () -> silent.add(node));
        });
    Map<Long, Group> groups = new TreeMap<>();
    // The catalog's group is in no pool, and every node it is on says so.
    replicas.forEach(
        (number, its) -> {
          String pool = its.values().iterator().next().pool();
          groups.put(number, new Group(number, pool, List.copyOf(its.keySet()), leader(its), its));
        });
    for (ShardMap.Pool pool : map.pools().values()) {
      for (ShardMap.Shard shard : pool.shards()) {
        Map<String, ReplicaStatus> its = replicas.getOrDefault(shard.group(), Map.of());
        groups.put(
            shard.group(),
            new Group(shard.group(), pool.name(), shard.replicas(), leader(its), its));
      }
    }
    return new ClusterStatus(map, silent, groups);
  }

  /** Of two replicas the one in the later term knows better. */
  private static @Nullable String leader(Map<String, ReplicaStatus> replicas) {
    String leader = null;
    int term = -1;
    for (Map.Entry<String, ReplicaStatus> each : replicas.entrySet()) {
      ReplicaStatus replica = each.getValue();
      String its = replica.role() == Role.LEADER ? each.getKey() : replica.leader();
      if (its != null && replica.term() > term) {
        leader = its;
        term = replica.term();
      }
    }
    return leader;
  }

  /** Returns whether all of it can be read and written, and every node is there. */
  public boolean isReady() {
    return silent.isEmpty()
        && !map.pools().isEmpty()
        && groups.values().stream().allMatch(group -> group.leader() != null);
  }

  /** Returns what somebody should look at, a sentence each. */
  public List<String> alarms() {
    List<String> alarms = new ArrayList<>();
    silent.forEach(node -> alarms.add("node " + node + " does not answer"));
    count(alarms, "has no leader", "have no leader", group -> group.leader() == null);
    count(
        alarms,
        "lacks a replica that a node should have",
        "lack a replica that a node should have",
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

  private void count(List<String> alarms, String one, String many, Predicate<Group> wrong) {
    long count = groups.values().stream().filter(wrong).count();
    if (count > 0) {
      alarms.add("%s of %s groups %s".formatted(count, groups.size(), count == 1 ? one : many));
    }
  }
}
