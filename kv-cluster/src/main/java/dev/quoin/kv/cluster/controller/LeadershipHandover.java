package dev.quoin.kv.cluster.controller;

import dev.quoin.kv.cluster.membership.NodeHeartbeat;
import dev.quoin.kv.cluster.membership.PeerNodes;
import dev.quoin.kv.cluster.shard.group.GroupMember;
import dev.quoin.kv.internal.status.ReplicaHealth;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Transfers leadership away from a node that is shutting down, so that clients need not wait for an
 * election, that is in maintenance, or whose replica is sick.
 */
public final class LeadershipHandover {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  /** How long a closing node waits for a running voter to become eligible. */
  private static final Duration RETRY_WINDOW = Duration.ofSeconds(1);

  private static final Duration RETRY_PAUSE = Duration.ofMillis(20);

  /** How badly a sick leader needs a successor. Each accepts the successors of the one before. */
  public enum Urgency {
    /** It serves what it can. A healthy replica does better, even on a node in maintenance. */
    SICK,
    /** It applies nothing. Even a damaged replica may do better. */
    PARKED
  }

  private LeadershipHandover() {}

  /**
   * Repeats {@link #handOver} for a short time while this node leads a group that has another
   * running voter. That voter may have been a moment behind, or an election may have ended since.
   */
  public static CompletableFuture<?> handOverAll(
      List<GroupMember> members, PeerNodes peerNodes, Platform platform) {
    return repeat(members, peerNodes, platform, platform.clock().nanos() + RETRY_WINDOW.toNanos());
  }

  private static CompletableFuture<Void> repeat(
      List<GroupMember> members, PeerNodes peerNodes, Platform platform, long endNanos) {
    return handOver(members, Map.of(), node -> false, peerNodes, platform)
        .thenCompose(done -> {
          Map<String, NodeHeartbeat> staying = new HashMap<>(peerNodes.reachable());
          staying.values().removeIf(NodeHeartbeat::leaving);
          boolean isPending =
              members.stream()
                  .filter(GroupMember::leads)
                  .flatMap(member -> member.voters().stream())
                  .anyMatch(voter -> staying.containsKey(voter.name()));
          if (!isPending || platform.clock().nanos() - endNanos >= 0) {
            return CompletableFuture.completedFuture(null);
          }
          CompletableFuture<Void> paused = new CompletableFuture<>();
          platform.scheduler().schedule(() -> paused.complete(null), RETRY_PAUSE);
          return paused.thenCompose(over -> repeat(members, peerNodes, platform, endNanos));
        });
  }

  /**
   * Spreads those of the given groups that this node leads over the eligible nodes. The future
   * completes when the transfers have finished or timed out.
   *
   * @param sick the groups whose replica on this node is sick
   * @param isInMaintenance accepts the names of the nodes in maintenance
   */
  public static CompletableFuture<?> handOver(
      List<GroupMember> members,
      Map<Long, Urgency> sick,
      Predicate<String> isInMaintenance,
      PeerNodes peerNodes,
      Platform platform) {
    List<GroupMember> led = members.stream().filter(GroupMember::leads).toList();
    return withTimeout(led.stream().map(GroupMember::refresh).toList(), platform)
        .thenComposeAsync(
            done ->
                withTimeout(
                    startTransfers(led, sick, isInMaintenance, peerNodes.reachable()), platform),
            platform.scheduler()::execute);
  }

  private static List<CompletableFuture<?>> startTransfers(
      List<GroupMember> led,
      Map<Long, Urgency> sick,
      Predicate<String> isInMaintenance,
      Map<String, NodeHeartbeat> live) {
    Map<String, Integer> assigned = new HashMap<>();
    List<CompletableFuture<?>> transfers = new ArrayList<>();
    for (GroupMember member : led) {
      Predicate<NodeHeartbeat> isHealthy = node -> !node.health().containsKey(member.id());
      Predicate<NodeHeartbeat> stays = node -> !node.leaving() || isInMaintenance.test(node.node());
      Urgency urgency = sick.get(member.id());
      LogPositions positions = LogPositions.of(member);
      NodeId successor =
          successor(positions, live, isHealthy.and(node -> !node.leaving()), assigned);
      if (successor == null && urgency != null) {
        successor = successor(positions, live, isHealthy.and(stays), assigned);
      }
      if (successor == null && urgency == Urgency.PARKED) {
        successor =
            successor(
                positions,
                live,
                stays.and(node -> node.health().get(member.id()) == ReplicaHealth.DAMAGED),
                assigned);
      }

      if (successor != null) {
        assigned.merge(successor.name(), 1, Integer::sum);
        transfers.add(
            member.consensus().transferLeadership(successor).exceptionally(failure -> null));
      }
    }
    return transfers;
  }

  private static CompletableFuture<Void> withTimeout(
      List<? extends CompletableFuture<?>> all, Platform platform) {
    CompletableFuture<Void> done =
        CompletableFuture.allOf(all.toArray(CompletableFuture[]::new))
            .exceptionally(failure -> null);
    if (!done.isDone()) {
      platform.scheduler().schedule(() -> done.complete(null), TIMEOUT);
    }
    return done;
  }

  /** A leader's view of its group: the match index of each other voter, and the commit index. */
  record LogPositions(Map<NodeId, Long> matches, long committed) {
    static LogPositions of(GroupMember member) {
      Map<NodeId, Long> matches = new TreeMap<>(Comparator.comparing(NodeId::text));
      member.voters().forEach(voter -> matches.put(voter, member.matchIndex(voter)));
      matches.remove(member.self());
      return new LogPositions(matches, member.commitIndex());
    }
  }

  /** Returns the best successor as leader, or null if no voter is eligible. */
  static @Nullable NodeId successor(LogPositions positions, Map<String, NodeHeartbeat> live) {
    return successor(positions, live, node -> !node.leaving(), Map.of());
  }

  /**
   * Returns the least loaded voter that is live, caught up and acceptable. A lagging voter is not
   * eligible, because the group would accept no entries until it caught up.
   */
  private static @Nullable NodeId successor(
      LogPositions positions,
      Map<String, NodeHeartbeat> live,
      Predicate<NodeHeartbeat> isAcceptable,
      Map<String, Integer> assigned) {
    NodeId best = null;
    int minLoad = Integer.MAX_VALUE;
    for (Map.Entry<NodeId, Long> voter : positions.matches().entrySet()) {
      NodeHeartbeat heartbeat = live.get(voter.getKey().name());
      if (heartbeat != null
          && voter.getValue() >= positions.committed()
          && isAcceptable.test(heartbeat)
          && heartbeat.identity().id().equals(voter.getKey().node())) {
        int load = heartbeat.leads().size() + assigned.getOrDefault(voter.getKey().name(), 0);
        if (load < minLoad) {
          minLoad = load;
          best = voter.getKey();
        }
      }
    }
    return best;
  }
}
