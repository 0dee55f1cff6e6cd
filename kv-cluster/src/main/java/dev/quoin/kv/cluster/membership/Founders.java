package dev.quoin.kv.cluster.membership;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.routing.KeyHash;
import dev.quoin.kv.spi.runtime.RandomSource;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides, from the heartbeats of other nodes, whether a new node founds a cluster or joins one.
 *
 * <p>The founder whose name sorts first creates the {@link FoundingRecord} once all founders have
 * reported empty disks and the same list, and the others copy it from any node that has it. There
 * is thus only one such record, and it identifies the disk of each founder. A founder that has lost
 * its disk no longer matches the record, and joins like any other node.
 */
public final class Founders {
  /**
   * How long one or two founders listen before they found a cluster. Their list may be a shortened
   * one, in which case the members that it omits reconnect within this time.
   */
  static final Duration LISTEN_PERIOD = Duration.ofSeconds(2);

  private static final int MAX_LISTENING_FOUNDERS = 2;

  /**
   * The outcome of {@link #next}.
   *
   * @param identity the node's new identity, which must be saved before the node uses it; null if
   *     the node has to wait
   * @param waitingFor a description of what the node is waiting for, for the log
   * @param isConflict whether the wait ends only when an operator corrects a node
   */
  public record Step(@Nullable NodeIdentity identity, String waitingFor, boolean isConflict) {
    private static Step become(NodeIdentity identity) {
      return new Step(identity, "", false);
    }

    private static Step await(String what) {
      return new Step(null, what, false);
    }

    private static Step conflict(String what) {
      return new Step(null, what, true);
    }
  }

  private Founders() {}

  /** Returns a hash of the founders' names, or 0 unless {@code self} waits to be one of them. */
  public static long digest(NodeIdentity self, Set<String> founders) {
    return self.clusterId().isEmpty() && founders.contains(self.node())
        ? KeyHash.of(Bytes.utf8(String.join(",", new TreeSet<>(founders)))) | 1
        : 0;
  }

  /**
   * Returns the next step for node {@code self}, which is not in a cluster yet, given the names of
   * the configured founders, the heartbeats of the live peers, by name, and how long the node has
   * been listening.
   */
  public static Step next(
      NodeIdentity self,
      Set<String> founders,
      Map<String, NodeHeartbeat> others,
      Duration listened,
      RandomSource random) {
    Set<String> clusters = new TreeSet<>();
    @Nullable FoundingRecord agreed = null;
    long digest = digest(self, founders);
    Set<String> disagreeing = new TreeSet<>();
    for (NodeHeartbeat heartbeat : others.values()) {
      NodeIdentity other = heartbeat.identity();
      if (digest != 0 && heartbeat.founders() != 0 && heartbeat.founders() != digest) {
        disagreeing.add(other.node());
      }
      if (!other.clusterId().isEmpty()) {
        clusters.add(other.clusterId());
        agreed = other.founding() == null ? agreed : other.founding();
      }
    }
    if (clusters.size() > 1) {
      return Step.conflict("its peers to be in a single cluster; found clusters " + clusters);
    }
    if (agreed != null && agreed.includes(self.node(), self.disk())) {
      return Step.become(self.asFounder(agreed));
    }
    if (!clusters.isEmpty()) {
      return Step.become(self.asJoiner(clusters.iterator().next()));
    }
    if (!disagreeing.isEmpty()) {
      return Step.conflict(
          "%s to list the same founders as it does, %s; give all founders the same list"
              .formatted(disagreeing, new TreeSet<>(founders)));
    }
    Set<String> missing = new TreeSet<>(founders);
    missing.remove(self.node());
    missing.removeAll(others.keySet());
    if (!missing.isEmpty()) {
      return Step.await(
          "the founders "
              + missing
              + (founders.contains(self.node())
                  ? ""
                  : "; if they have left the cluster, list current members in"
                      + " quoin.cluster.founders"));
    }
    String first = new TreeSet<>(founders).first();
    if (!first.equals(self.node())) {
      return Step.await(first + " to found the cluster");
    }
    if (founders.size() <= MAX_LISTENING_FOUNDERS && listened.compareTo(LISTEN_PERIOD) < 0) {
      return Step.await("the members of an existing cluster, if any");
    }
    Map<String, Long> disks = new TreeMap<>(Map.of(self.node(), self.disk()));
    others.forEach((name, other) -> {
      if (founders.contains(name)) {
        disks.put(name, other.identity().disk());
      }
    });
    return Step.become(
        self.asFounder(new FoundingRecord("%016x".formatted(random.nextLong()), disks)));
  }
}
