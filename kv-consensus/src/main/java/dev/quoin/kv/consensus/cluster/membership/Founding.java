package dev.quoin.kv.consensus.cluster.membership;

import dev.quoin.kv.consensus.placement.Placement;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What the founders of a cluster have agreed on. Immutable.
 *
 * @param clusterId the cluster, drawn by the first of them
 * @param disks the founders by name, and the number that each drew for its disk: who comes with
 *     another one is none of them, as he may have voted and has forgotten it
 */
public record Founding(String clusterId, Map<String, Long> disks) {
  private static final int MAX_TEXT_BYTES = 255;

  public Founding {
    disks = Collections.unmodifiableSortedMap(new TreeMap<>(disks));
  }

  boolean includes(String node, long disk) {
    return disks.getOrDefault(node, 0L) == disk;
  }

  /** Returns the ids of those that hold the catalog at first. */
  public List<String> catalog() {
    return disks.keySet().stream().limit(Placement.COPIES).map(name -> name + "#1").toList();
  }

  void encode(BinaryWriter out) {
    out.text(clusterId).number(disks.size());
    disks.forEach((node, disk) -> out.text(node).number(disk));
  }

  static Founding decode(BinaryReader in) {
    String clusterId = in.text("cluster", MAX_TEXT_BYTES);
    Map<String, Long> disks = new TreeMap<>();
    for (int left = in.number("founders", 1, in.remaining()); left > 0; left--) {
      disks.put(in.text("founder", MAX_TEXT_BYTES), in.number());
    }
    return new Founding(clusterId, disks);
  }
}
