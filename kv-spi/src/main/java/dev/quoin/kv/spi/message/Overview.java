package dev.quoin.kv.spi.message;

import dev.quoin.kv.Bytes;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The state and recent traffic of a cluster or a standalone node, for operators and monitoring
 * tools. Immutable.
 *
 * @param node the name of the node that produced this overview
 * @param status the groups and their replicas; a standalone node has none
 * @param nodes the nodes, sorted by name
 * @param traffic the combined traffic of all nodes in the last few minutes, oldest first
 * @param slowest the slowest calls of the last few minutes, slowest first
 */
public record Overview(
    String node,
    ClusterStatus status,
    List<Node> nodes,
    List<Traffic> traffic,
    List<SlowCall> slowest) {
  /** Copies the lists. */
  public Overview {
    nodes = List.copyOf(nodes);
    traffic = List.copyOf(traffic);
    slowest = List.copyOf(slowest);
  }

  /** The membership state of a node. */
  public enum NodeState {
    /** The node is waiting to be added to the cluster. */
    JOINING,
    /** The node is a full member and holds replicas. */
    UP,
    /** The node's replicas are being moved to other nodes. */
    DRAINING
  }

  /**
   * The state of one node.
   *
   * @param name the name of the node
   * @param state its membership state
   * @param failure why the node did not respond, or empty if it did
   * @param facts the node's facts, as in {@link Response.Described}; empty if it did not respond
   * @param traffic its recent traffic, or null if unknown
   */
  public record Node(
      String name,
      NodeState state,
      String failure,
      Map<String, String> facts,
      @Nullable Traffic traffic) {}

  /**
   * Request rates and latencies over an interval of a few seconds. Only client requests that access
   * entries are counted. Requests that arrived in one {@link Request.Many} are counted
   * individually, each with the latency of the whole.
   *
   * @param atMillis the end of the interval, in milliseconds since 1970
   * @param reads reads per second
   * @param writes writes per second
   * @param failures failed or rejected requests per second
   * @param medianNanos the median latency, or 0 if there were no requests
   * @param p99Nanos the 99th percentile of latency, or 0 if there were no requests
   */
  public record Traffic(
      long atMillis,
      double reads,
      double writes,
      double failures,
      long medianNanos,
      long p99Nanos) {}

  /**
   * A slow call. Never contains a value.
   *
   * @param atMillis when the call ended, in milliseconds since 1970
   * @param nanos the time from the arrival of the request to its last response
   * @param node the node that received the call
   * @param wire the protocol that the client used, or empty if unknown
   * @param verb the type of the request, as named in metrics
   * @param keyspace the keyspace, or empty if the call had none
   * @param key a prefix of the key; null if the call had no key or the viewer may not read it
   * @param outcome {@code ok}, or an error code in lower case
   */
  public record SlowCall(
      long atMillis,
      long nanos,
      String node,
      String wire,
      String verb,
      String keyspace,
      @Nullable Bytes key,
      String outcome) {
    /** Returns a copy with the given node name. */
    public SlowCall at(String other) {
      return new SlowCall(atMillis, nanos, other, wire, verb, keyspace, key, outcome);
    }

    /** Returns a copy without the key. */
    public SlowCall withoutKey() {
      return new SlowCall(atMillis, nanos, node, wire, verb, keyspace, null, outcome);
    }
  }
}
