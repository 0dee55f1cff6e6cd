package dev.quoin.kv.spi.message;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The part of a cluster node's status on which programs decide. Immutable. The node's facts have
 * the same values as text, for people and for scripts.
 *
 * @param epoch the epoch of the node's catalog
 * @param featureLevel the highest feature level that the node supports
 * @param clusterFeatureLevel the level at which its cluster runs
 * @param registeredLevels the level of each node, as the catalog records it
 * @param stopObstacles why no node may stop now, one phrase each; empty if any one node may
 * @param stoppedNodes the nodes whose peer ports refuse connections
 * @param unreachableNodes the nodes that do not answer this node's heartbeats
 */
public record MemberStatus(
    long epoch,
    int featureLevel,
    int clusterFeatureLevel,
    Map<String, Integer> registeredLevels,
    List<String> stopObstacles,
    List<String> stoppedNodes,
    List<String> unreachableNodes) {
  /** Copies the collections, and sorts the map. */
  public MemberStatus {
    registeredLevels = Collections.unmodifiableSortedMap(new TreeMap<>(registeredLevels));
    stopObstacles = List.copyOf(stopObstacles);
    stoppedNodes = List.copyOf(stoppedNodes);
    unreachableNodes = List.copyOf(unreachableNodes);
  }
}
