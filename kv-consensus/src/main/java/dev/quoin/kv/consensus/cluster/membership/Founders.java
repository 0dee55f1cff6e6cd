package dev.quoin.kv.consensus.cluster.membership;

import dev.quoin.kv.spi.runtime.RandomSource;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * How a node that knows of no cluster gets into one, told from what others say of themselves.
 *
 * <p>The founder whose name comes first writes down the {@link Founding} once all have told it that
 * they are new; the others take it from whoever has it. So there is one, and it names the disks of
 * those who act by it. A founder who has lost his disk finds himself not in it, and joins as any
 * other node does.
 */
public final class Founders {
  /**
   * What comes next.
   *
   * @param identity who the node is from now on, to be written down before it acts by it; or null
   * @param waitsFor what it waits for otherwise, for people
   */
  public record Step(@Nullable NodeIdentity identity, String waitsFor) {
    private static Step become(NodeIdentity identity) {
      return new Step(identity, "");
    }

    private static Step await(String what) {
      return new Step(null, what);
    }
  }

  private Founders() {}

  /**
   * Returns the next step.
   *
   * @param self the node, which knows of no cluster
   * @param founders the names of those that are to found one
   * @param others what was heard lately, by name
   */
  public static Step next(
      NodeIdentity self,
      Set<String> founders,
      Map<String, NodeIdentity> others,
      RandomSource random) {
    Set<String> clusters = new TreeSet<>();
    @Nullable Founding agreed = null;
    for (NodeIdentity other : others.values()) {
      if (!other.clusterId().isEmpty()) {
        clusters.add(other.clusterId());
        agreed = other.founding() == null ? agreed : other.founding();
      }
    }
    if (clusters.size() > 1) {
      return Step.await("nodes of one cluster; those found are of " + clusters);
    }
    if (agreed != null && agreed.includes(self.node(), self.disk())) {
      return Step.become(self.founds(agreed));
    }
    if (!clusters.isEmpty()) {
      return Step.become(self.joins(clusters.iterator().next()));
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
      return Step.await(first + ", which founds the cluster");
    }
    Map<String, Long> disks = new TreeMap<>(Map.of(self.node(), self.disk()));
    others.forEach(
        (name, other) -> {
          if (founders.contains(name)) {
            disks.put(name, other.disk());
          }
        });
    return Step.become(self.founds(new Founding("%016x".formatted(random.nextLong()), disks)));
  }
}
