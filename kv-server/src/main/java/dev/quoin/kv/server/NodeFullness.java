package dev.quoin.kv.server;

import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.shard.space.Fullness;
import dev.quoin.kv.internal.status.ResourceUse;
import java.util.LinkedHashMap;
import java.util.Map;

/** Describes how full the local node of a cluster is, for its facts and metrics. */
final class NodeFullness {
  private NodeFullness() {}

  /** Returns the use of each resource that has a limit, by the resource's name. */
  static Map<String, ResourceUse> of(Cluster cluster) {
    Map<String, ResourceUse> uses = new LinkedHashMap<>();
    Fullness own = cluster.fullness().get(cluster.node());
    if (own != null) {
      add(uses, ResourceUse.MEMORY, own.memory());
      add(uses, ResourceUse.DISK, own.disk());
    }
    return uses;
  }

  private static void add(Map<String, ResourceUse> uses, String resource, Fullness.Use use) {
    if (!use.equals(Fullness.Use.UNLIMITED)) {
      String state =
          use.isFull() ? ResourceUse.FULL : use.isLow() ? ResourceUse.LOW : ResourceUse.OK;
      uses.put(
          resource,
          new ResourceUse(use.usedBytes(), Math.max(0, use.limitBytes()), use.percent(), state));
    }
  }
}
