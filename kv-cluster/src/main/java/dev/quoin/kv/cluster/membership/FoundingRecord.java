package dev.quoin.kv.cluster.membership;

import dev.quoin.kv.cluster.placement.Placement;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The id and initial nodes of a cluster, as agreed by its founders. Immutable.
 *
 * @param clusterId the random id that the first founder chose
 * @param disks the random disk id of each founder, by node name; a node with another disk id is not
 *     a founder, because it may have lost votes that it cast
 */
public record FoundingRecord(String clusterId, Map<String, Long> disks) {
  private static final int MAX_TEXT_BYTES = 255;

  public FoundingRecord {
    disks = Collections.unmodifiableSortedMap(new TreeMap<>(disks));
  }

  boolean includes(String node, long disk) {
    return disks.getOrDefault(node, 0L) == disk;
  }

  /** Returns the ids of the nodes that hold the initial catalog replicas. */
  public List<String> catalog() {
    return disks.keySet().stream().limit(Placement.COPIES).map(name -> name + "#1").toList();
  }

  void encode(BinaryWriter out) {
    out.text(clusterId).number(disks.size());
    disks.forEach((node, disk) -> out.text(node).number(disk));
  }

  static FoundingRecord decode(BinaryReader in) {
    String clusterId = in.text("cluster", MAX_TEXT_BYTES);
    Map<String, Long> disks = new TreeMap<>();
    for (int left = in.number("founders", 1, in.remaining()); left > 0; left--) {
      disks.put(in.text("founder", MAX_TEXT_BYTES), in.number());
    }
    return new FoundingRecord(clusterId, disks);
  }
}
