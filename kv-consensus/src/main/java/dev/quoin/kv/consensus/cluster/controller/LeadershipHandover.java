package dev.quoin.kv.consensus.cluster.controller;

import dev.quoin.kv.consensus.cluster.hosting.Replication;
import dev.quoin.kv.consensus.cluster.membership.NodeHeartbeat;
import dev.quoin.kv.consensus.cluster.membership.PeerNodes;
import dev.quoin.kv.consensus.group.GroupMember;
import dev.quoin.kv.consensus.raft.codec.NodeId;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Hands over what a node leads before it ends, so that nobody has to wait for an election, and
 * while its disk is full.
 */
public final class LeadershipHandover {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private LeadershipHandover() {}

  /** Hands over what it can, evenly; the future is done when that is, or takes too long. */
  public static CompletableFuture<?> handOver(
      Replication replication, PeerNodes neighbours, Platform platform) {
    List<GroupMember> led = replication.members().stream().filter(GroupMember::leads).toList();
    return soon(led.stream().map(GroupMember::refresh).toList(), platform)
        .thenComposeAsync(
            done -> soon(give(led, neighbours.present()), platform), platform.scheduler()::execute);
  }

  private static List<CompletableFuture<?>> give(
      List<GroupMember> led, Map<String, NodeHeartbeat> present) {
    Map<String, Integer> given = new HashMap<>();
    List<CompletableFuture<?>> under = new ArrayList<>();
    for (GroupMember member : led) {
      NodeId heir = heir(LogPositions.of(member), present, given);
      if (heir != null) {
        given.merge(heir.name(), 1, Integer::sum);
        under.add(member.handOver(heir).exceptionally(failure -> null));
      }
    }
    return under;
  }

  private static CompletableFuture<Void> soon(
      List<? extends CompletableFuture<?>> all, Platform platform) {
    CompletableFuture<Void> done =
        CompletableFuture.allOf(all.toArray(CompletableFuture[]::new))
            .exceptionally(failure -> null);
    if (!done.isDone()) {
      platform.scheduler().schedule(() -> done.complete(null), TIMEOUT);
    }
    return done;
  }

  /**
   * How the voters of a group stand, as its leader sees them.
   *
   * @param matches up to where the log of each of the others is known to be the leader's
   * @param committed the last entry that is committed
   */
  record LogPositions(Map<NodeId, Long> matches, long committed) {
    static LogPositions of(GroupMember member) {
      Map<NodeId, Long> matches = new TreeMap<>(Comparator.comparing(NodeId::text));
      member.voters().forEach(voter -> matches.put(voter, member.matchIndex(voter)));
      matches.remove(member.self());
      return new LogPositions(matches, member.commitIndex());
    }
  }

  /** Returns who should lead next, or null if nobody else can now. */
  static @Nullable NodeId heir(LogPositions standing, Map<String, NodeHeartbeat> present) {
    return heir(standing, present, Map.of());
  }

  /**
   * Returns who votes, keeps up, is there to stay, and was given the least. The group takes no
   * entries until its next leader has all there are, so that one that lags is none.
   */
  private static @Nullable NodeId heir(
      LogPositions standing, Map<String, NodeHeartbeat> present, Map<String, Integer> given) {
    NodeId best = null;
    int least = Integer.MAX_VALUE;
    for (Map.Entry<NodeId, Long> voter : standing.matches().entrySet()) {
      NodeHeartbeat greeting = present.get(voter.getKey().name());
      if (greeting != null
          && voter.getValue() >= standing.committed()
          && !greeting.leaving()
          && greeting.identity().id().equals(voter.getKey().node())) {
        int load = greeting.leads().size() + given.getOrDefault(voter.getKey().name(), 0);
        if (load < least) {
          least = load;
          best = voter.getKey();
        }
      }
    }
    return best;
  }
}
