package dev.quoin.kv.client;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.ReplicaStatus;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.transport.Endpoint;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What somebody who looks after a cluster asks and tells it: where everything lives, how the
 * replicas are doing, which keyspaces and nodes there are to be. Thread-safe; every method blocks,
 * for at most the client's timeout. From {@link KvClient#admin}.
 *
 * <p>Failures are {@link KvException}s. UNSUPPORTED says that the client is connected to a node
 * that is its own store and no part of a cluster. A change that is IN_DOUBT may have happened: look
 * before you repeat it.
 */
public final class ClusterAdmin {
  /** How long one of several nodes may take to answer; one that is well takes no time. */
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final Calls calls;
  private final Bulkhead entrance;
  private final Nodes nodes;
  private final String wire;
  private final long timeoutNanos;

  ClusterAdmin(Calls calls, Bulkhead entrance, Nodes nodes, String wire, long timeoutNanos) {
    this.calls = calls;
    this.entrance = entrance;
    this.nodes = nodes;
    this.wire = wire;
    this.timeoutNanos = timeoutNanos;
  }

  /** Returns where everything lives, as a node knows it now. */
  public ShardMap map() {
    return Calls.await(
        calls.call(
            timeoutNanos, new Request.GetShardMap(0), Response.Mapped.class, Response.Mapped::map));
  }

  /**
   * Makes a pool of shards over all nodes. On return it exists on every node.
   *
   * @param shards how many shards it has; 0 for as many as the first one
   * @param engine the engine of its replicas, or empty for that of the nodes
   * @throws KvException CONDITION_FAILED if there is one of this name; UNSUPPORTED for another
   *     engine than that of the nodes
   */
  public void createPool(String name, PoolMode mode, int shards, String engine) {
    change(new Request.CreatePool(name, mode, shards, engine));
  }

  /**
   * Makes a keyspace. On return it exists on every node.
   *
   * @param pool the name of its pool, or empty for the first one
   * @throws KvException CONDITION_FAILED if there is one of this name; NOT_FOUND if there is no
   *     such pool
   */
  public void createKeyspace(String name, String pool, RouteRule rule) {
    change(new Request.CreateKeyspace(name, pool, rule));
  }

  /**
   * Drops a keyspace with all its entries.
   *
   * @throws KvException NOT_FOUND
   */
  public void dropKeyspace(String name) {
    change(new Request.DropKeyspace(name));
  }

  /**
   * Decides what is to become of a node. On return that is written down; replicas move afterwards.
   *
   * @param force to drain it even if groups then have fewer copies than they should
   * @throws KvException NOT_FOUND; CONDITION_FAILED if the node is not in a state for it, or too
   *     few would be left
   */
  public void changeNode(String node, Request.NodeChange change, boolean force) {
    change(new Request.ChangeNode(node, change, force));
  }

  /**
   * Has the cluster use what only its newest nodes understand; no older node can join it any more.
   *
   * @throws KvException CONDITION_FAILED if a node is still too old
   */
  public void finishUpgrade() {
    change(new Request.FinishUpgrade());
  }

  private void change(Request request) {
    Response.Done done =
        Calls.await(calls.call(timeoutNanos, request, Response.Done.class, it -> it));
    assert done != null;
  }

  /**
   * Returns how the replicas are doing, as each node of the map sees its own; empty for a node that
   * does not answer within two seconds.
   */
  public Map<String, Optional<List<ReplicaStatus>>> replicas() {
    ShardMap map = map();
    Map<String, CallFuture<List<ReplicaStatus>>> asked = new LinkedHashMap<>();
    for (ShardMap.Node node : map.nodes().values()) {
      Request request = new Request.ListReplicas();
      asked.put(
          node.name(),
          ask(
              node,
              Math.min(timeoutNanos, TIMEOUT.toNanos()),
              request,
              Response.Replicas.class,
              Response.Replicas::replicas));
    }
    Map<String, Optional<List<ReplicaStatus>>> all = new LinkedHashMap<>();
    asked.forEach((node, answer) -> all.put(node, answerOf(answer)));
    return all;
  }

  private static <T> Optional<T> answerOf(CallFuture<T> future) {
    try {
      return Optional.of(Calls.await(future));
    } catch (KvException e) {
      if (e.code() == ErrorCode.CANCELLED || e.code() == ErrorCode.CLOSED) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /**
   * Asks one node what it says of itself, in the order in which it is to be shown.
   *
   * @param node its name in the map
   * @throws KvException NOT_FOUND if the map has no such node
   */
  public Map<String, String> describe(String node) {
    ShardMap map = map();
    ShardMap.Node found = map.nodes().get(node);
    if (found == null) {
      throw KvException.notApplied(
          ErrorCode.NOT_FOUND,
          "node: %s (expected: one of %s)".formatted(node, map.nodes().keySet()));
    }
    return Calls.await(
        ask(
            found,
            timeoutNanos,
            new Request.Describe(),
            Response.Described.class,
            Response.Described::facts));
  }

  /** Asks this very node, once. */
  private <R extends Response, T> CallFuture<T> ask(
      ShardMap.Node node,
      long nanos,
      Request request,
      Class<R> kind,
      java.util.function.Function<R, T> reader) {
    Endpoint endpoint = node.endpoints().get(wire);
    if (endpoint == null) {
      return CallFuture.refused(
          KvException.notApplied(
              ErrorCode.UNAVAILABLE,
              "node %s does not listen to %s (expected: one of %s)"
                  .formatted(node.name(), wire, node.endpoints().keySet())));
    }
    return calls.by(entrance.to(nodes.at(endpoint))).call(nanos, request, kind, reader);
  }
}
