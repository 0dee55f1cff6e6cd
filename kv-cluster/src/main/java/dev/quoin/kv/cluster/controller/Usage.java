package dev.quoin.kv.cluster.controller;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cluster.shard.space.Fullness;
import dev.quoin.kv.cluster.shard.space.Priority;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a node stores and has admitted, for the decisions about splits, moves and quotas. Immutable.
 *
 * @param spareBytes how many bytes its replicas can add before its disk is nearly full
 * @param liveBytes the estimated size of the entries of each of its replicas, by group
 * @param lastIndex the highest index that one of its Raft replicas has applied
 * @param admittedBytes for each keyspace with a quota, the size of the writes since the node
 *     started
 * @param diskBytes the size of the files of each of its replicas, by group
 * @param indexBytes the index memory of each of its replicas, by group
 * @param fullness null if its release reports neither this nor the two sizes before it
 */
record Usage(
    long spareBytes,
    Map<Long, Long> liveBytes,
    long lastIndex,
    Map<Long, Long> admittedBytes,
    Map<Long, Long> diskBytes,
    Map<Long, Long> indexBytes,
    @Nullable Fullness fullness) {
  /**
   * Returns what the node lacks for work that adds this much, as in "9 MiB of disk space on node
   * n1, which can spare 2 MiB", or null if the work fits.
   */
  @Nullable String shortage(String node, Priority priority, long memory, long disk) {
    long spareMemory = fullness == null ? Long.MAX_VALUE : fullness.memory().spareBytes(priority);
    long spareDisk = fullness == null ? spareBytes : fullness.disk().spareBytes(priority);
    if (memory < spareMemory && disk < spareDisk) {
      return null;
    }
    boolean isMemory = memory >= spareMemory;
    return "%s MiB of %s on node %s, which can spare %s MiB"
        .formatted(
            ((isMemory ? memory : disk) >> 20) + 1,
            isMemory ? "index memory" : "disk space",
            node,
            Math.max(0, isMemory ? spareMemory : spareDisk) >> 20);
  }

  Bytes encode() {
    BinaryWriter out = new BinaryWriter().number(spareBytes);
    write(liveBytes, out);
    write(admittedBytes, out.number(lastIndex));
    write(diskBytes, out);
    write(indexBytes, out);
    out.list(fullness == null ? List.<Long>of() : fullness.numbers(), out::number);
    return out.finish();
  }

  private static void write(Map<Long, Long> sizes, BinaryWriter out) {
    out.list(sizes.entrySet(), each -> out.number(each.getKey()).number(each.getValue()));
  }

  static Usage decode(Bytes encoded) {
    BinaryReader in = new BinaryReader(encoded, "usage");
    return new Usage(
        in.number(),
        read(in),
        in.number(),
        read(in),
        read(in),
        read(in),
        Fullness.of(in.list("fullness", BinaryReader::number)));
  }

  private static Map<Long, Long> read(BinaryReader in) {
    Map<Long, Long> sizes = new TreeMap<>();
    in.list("sizes", each -> Map.entry(each.number(), each.number()))
        .forEach(each -> sizes.put(each.getKey(), each.getValue()));
    return sizes;
  }
}
