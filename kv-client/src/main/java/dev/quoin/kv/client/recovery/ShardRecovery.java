package dev.quoin.kv.client.recovery;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.status.Facts;
import dev.quoin.kv.internal.status.ReplicaHealth;
import dev.quoin.kv.internal.status.StatusFacts;
import dev.quoin.kv.spi.message.ClusterStatus;
import dev.quoin.kv.spi.message.ReplicaStatus;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state of a shard that is to be recovered, and the checks that the Java API and the command
 * share. The nodes decide whether the shard has lost its majority, and which nodes are stopped.
 *
 * @param group the shard; its pool is empty if no node lists it
 * @param facts those of the node with the most recent replica, or else of any node that responds
 */
public record ShardRecovery(ClusterStatus status, ClusterStatus.Group group, StatusFacts facts) {
  /**
   * The log that Raft would elect is a voter's, with the highest term and then the most entries.
   */
  private static final Comparator<ReplicaStatus> RECENCY =
      Comparator.<ReplicaStatus, Boolean>comparing(replica -> !lacksData(replica))
          .thenComparing(replica -> replica.role() != ReplicaStatus.Role.LEARNER)
          .thenComparingInt(ReplicaStatus::term)
          .thenComparingLong(ReplicaStatus::lastIndex);

  /** Examines one group. {@code describe} fetches the facts of a node. */
  public static ShardRecovery of(
      ClusterStatus status, long number, Function<String, Map<String, String>> describe) {
    // Nothing lists a group of a split that has no replica left. The catalog checks the number.
    ClusterStatus.Group group =
        status
            .groups()
            .getOrDefault(number, new ClusterStatus.Group(number, "", List.of(), null, Map.of()));
    StatusFacts facts =
        Stream.concat(Stream.ofNullable(mostRecent(group)), status.map().nodes().keySet().stream())
            .filter(node -> !status.silent().contains(node))
            .findFirst()
            .map(node -> new StatusFacts(describe.apply(node)))
            .orElse(StatusFacts.NONE);
    return new ShardRecovery(status, group, facts);
  }

  /** Returns whether a replica has only its log, because its engine is waiting to be rebuilt. */
  private static boolean lacksData(ReplicaStatus replica) {
    return replica.catchingUp() && replica.appliedIndex() == 0 && replica.lastIndex() > 0;
  }

  private static List<String> responding(ClusterStatus.Group group) {
    return group.members().stream().filter(group.replicas()::containsKey).toList();
  }

  private static @Nullable String mostRecent(ClusterStatus.Group group) {
    return responding(group).stream()
        .max(Comparator.comparing(group.replicas()::get, RECENCY))
        .orElse(null);
  }

  /** Returns the node with the most recent replica that responds, or null. */
  public @Nullable String survivor() {
    return mostRecent(group);
  }

  /** Returns false for a group that a split is filling or has replaced. */
  public boolean isServing() {
    return !group.pool().isEmpty() && status.isServing(group);
  }

  /** Returns the shard's nodes that may still be serving behind a partition. */
  public List<String> possiblyRunning(Collection<String> stopped) {
    // The replicas of an eventual shard hand their writes over when they return.
    if (!isServing() || facts.isEventual(group.pool())) {
      return List.of();
    }
    return group.members().stream()
        .filter(node -> status.silent().contains(node))
        .filter(node -> !stopped.contains(node) && !facts.isStopped(node))
        .toList();
  }

  /** Throws CONDITION_FAILED if the shard needs no recovery, or has a better source. */
  public void checkSource(@Nullable String survivor, boolean force) {
    int responding = responding(group).size();
    // The map omits the replicas on replaced disks, so a majority of its members may be too few.
    if (isServing()
        && responding > group.members().size() / 2
        && (group.leader() != null || responding >= ClusterStatus.COPIES)) {
      throw refusal("group " + group.number() + " has a majority and needs no recovery");
    }
    ReplicaStatus chosen = survivor == null ? null : group.replicas().get(survivor);
    if (chosen != null && !facts.isEventual(group.pool()) && lacksData(chosen)) {
      throw refusal(
          "the replica of group %s on %s has lost its data; start another of the group's nodes, or stop this one and recreate the shard with --force"
              .formatted(group.number(), survivor));
    }
    if (force || chosen == null) {
      return;
    }
    if (responding(group).stream()
        .map(group.replicas()::get)
        .anyMatch(other -> RECENCY.compare(chosen, other) < 0)) {
      throw refusal(
          "group %s has a more recent replica on %s than on %s; recover it from that node"
              .formatted(group.number(), survivor(), survivor));
    }
    if (!facts.isEventual(group.pool())
        && ReplicaHealth.read(group.number(), facts.all()) == ReplicaHealth.DAMAGED) {
      throw refusal(
          "the replica of group %s on %s is damaged, and cannot be copied until its damaged entries are written again; start another of the group's nodes, or continue with --force"
              .formatted(group.number(), survivor()));
    }
    String unfilled = facts.all().get(Facts.UNFILLED + group.number());
    if (unfilled != null) {
      throw refusal(unfilled + "; restore a backup, or accept that loss with --force");
    }
  }

  /** Throws CONDITION_FAILED unless the recovery is safe. */
  public void check(@Nullable String survivor, Collection<String> stopped, boolean force) {
    checkSource(survivor, force);
    checkStopped(stopped);
  }

  /** Throws CONDITION_FAILED if a node is {@link #possiblyRunning}. */
  public void checkStopped(Collection<String> stopped) {
    List<String> nodes = possiblyRunning(stopped);
    if (!nodes.isEmpty()) {
      throw refusal(
          "group %s may still be serving on %s behind a network partition, and those writes would be lost; stop those nodes, and confirm it with --stopped %s, or with the argument \"stopped\" in Java"
              .formatted(
                  group.number(),
                  String.join(",", nodes),
                  String.join(",", Stream.concat(stopped.stream(), nodes.stream()).toList())));
    }
  }

  private static KvException refusal(String message) {
    return KvException.notApplied(ErrorCode.CONDITION_FAILED, message);
  }
}
