package dev.quoin.kv.consensus.cluster.controller;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import java.util.Map;
import java.util.TreeMap;

/**
 * What a node stores and has admitted, for the decisions about splits and quotas. Immutable.
 *
 * @param spareBytes how many bytes its replicas can add before its disk is nearly full
 * @param liveBytes the estimated size of the entries of each of its Raft replicas, by group
 * @param lastIndex the highest index that one of those replicas has applied
 * @param admittedBytes for each keyspace with a quota, the size of the writes since the node
 *     started
 */
record Usage(
    long spareBytes, Map<Long, Long> liveBytes, long lastIndex, Map<Long, Long> admittedBytes) {
  Bytes encode() {
    BinaryWriter out = new BinaryWriter().number(spareBytes);
    write(liveBytes, out);
    write(admittedBytes, out.number(lastIndex));
    return out.finish();
  }

  private static void write(Map<Long, Long> sizes, BinaryWriter out) {
    out.list(sizes.entrySet(), each -> out.number(each.getKey()).number(each.getValue()));
  }

  static Usage decode(Bytes encoded) {
    BinaryReader in = new BinaryReader(encoded, "usage");
    return new Usage(in.number(), read(in), in.number(), read(in));
  }

  private static Map<Long, Long> read(BinaryReader in) {
    Map<Long, Long> sizes = new TreeMap<>();
    in.list("sizes", each -> Map.entry(each.number(), each.number()))
        .forEach(each -> sizes.put(each.getKey(), each.getValue()));
    return sizes;
  }
}
