package dev.quoin.kv.consensus.placement;

import java.util.List;

/**
 * A group and the nodes that hold its replicas.
 *
 * @param group the group's number
 * @param pool the name of its pool; each pool is balanced separately
 * @param replicas the distinct ids of the nodes
 */
public record PlacedGroup(long group, String pool, List<String> replicas) {
  /** Copies the list. */
  public PlacedGroup {
    replicas = List.copyOf(replicas);
  }
}
