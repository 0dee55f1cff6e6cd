package dev.quoin.kv.consensus.cluster.membership;

import dev.quoin.kv.spi.runtime.RandomSource;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides, from the heartbeats of other nodes, whether a new node founds a cluster or joins one.
 *
 * <p>The founder whose name sorts first creates the {@link FoundingRecord} once all founders have
 * reported empty disks, and the others copy it from any node that has it. There is thus only one
 * such record, and it identifies the disk of each founder. A founder that has lost its disk no
 * longer matches the record, and joins like any other node.
 */
public final class Founders {
  /**
   * The outcome of {@link #next}.
   *
   * @param identity the node's new identity, which must be saved before the node uses it; null if
   *     the node has to wait
   * @param waitingFor a description of what the node is waiting for, for the log
   */
  public record Step(@Nullable NodeIdentity identity, String waitingFor) {
    private static Step become(NodeIdentity identity) {
      return new Step(identity, "");
    }

    private static Step await(String what) {
      return new Step(null, what);
    }
  }

  private Founders() {}

  /**
   * Returns the next step for node {@code self}, which is not in a cluster yet, given the names of
   * the configured founders and the identities of the live peers, by name.
   */
  public static Step next(
      NodeIdentity self,
      Set<String> founders,
      Map<String, NodeIdentity> others,
      RandomSource random) {
    Set<String> clusters = new TreeSet<>();
    @Nullable FoundingRecord agreed = null;
    for (NodeIdentity other : others.values()) {
      if (!other.clusterId().isEmpty()) {
        clusters.add(other.clusterId());
        agreed = other.founding() == null ? agreed : other.founding();
      }
    }
    if (clusters.size() > 1) {
      return Step.await("its peers to be in a single cluster; found clusters " + clusters);
    }
    if (agreed != null && agreed.includes(self.node(), self.disk())) {
      return Step.become(self.asFounder(agreed));
    }
    if (!clusters.isEmpty()) {
      return Step.become(self.asJoiner(clusters.iterator().next()));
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
    Map<String, Long> disks = new TreeMap<>(Map.of(self.node(), self.disk()));
    others.forEach(
        (name, other) -> {
          if (founders.contains(name)) {
            disks.put(name, other.disk());
          }
        });
    return Step.become(
        self.asFounder(new FoundingRecord("%016x".formatted(random.nextLong()), disks)));
  }
}
