package dev.quoin.kv.cluster.placement;

import java.util.List;

/** A group and the distinct ids of the nodes that hold it. Each pool is balanced separately. */
public record PlacedGroup(long group, String pool, List<String> replicas) {
  public PlacedGroup {
    replicas = List.copyOf(replicas);
  }
}
