package dev.quoin.kv.testkit;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.client.KvClientBuilder;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.spi.message.ReplicaStatus;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.trace.Tracer;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.replication.ReplicatedStore;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * An in-process cluster of real nodes, which a test can kill, pause and partition.
 *
 * <pre>{@code
 * try (TestCluster cluster =
 *         TestCluster.start(TestClusterOptions.of(new MmapEngineFactory(), new MmapLogFactory()));
 *     Kv kv = cluster.client()) {
 *   Keyspace keyspace = kv.keyspace(Kv.DEFAULT_KEYSPACE);
 *   keyspace.put(utf8("k"), utf8("v"));
 *   cluster.kill("n1");
 *   keyspace.get(utf8("k"));
 * }
 * }</pre>
 *
 * <p>Each node has its own clock, disk and peer transport. By default, disks are in memory and lose
 * power when their node is killed, so unsynced writes may be lost. Nodes are named {@code n1},
 * {@code n2} and so on.
 *
 * <p>Its clients do not fail fast, so a call succeeds as soon as the nodes are back.
 */
public final class TestCluster implements ReplicatedStore {
  private final Transports transports;
  private final Tracer tracer;
  private final Map<String, TestNode> nodes = new TreeMap<>();

  private TestCluster(TestClusterOptions options) {
    this.transports = options.transports.get();
    this.tracer = options.tracer;
    Map<String, Endpoint> founders = new TreeMap<>();
    for (int i = 1; i <= options.nodes; i++) {
      founders.put("n" + i, transports.newEndpoint());
    }
    founders
        .keySet()
        .forEach(name -> nodes.put(name, new TestNode(name, options, transports, founders)));
  }

  /** Starts a cluster and waits until it serves the keyspace {@code default}. */
  public static TestCluster start(TestClusterOptions options) {
    TestCluster cluster = new TestCluster(options);
    boolean serving = false;
    try {
      cluster.nodes.values().forEach(TestNode::start);
      cluster.awaitService();
      serving = true;
      return cluster;
    } finally {
      if (!serving) {
        cluster.close();
      }
    }
  }

  private void awaitService() {
    try (KvClient client = client()) {
      Awaits.until("every shard to have a leader", () -> isServing(client));
    } catch (Exception e) {
      throw new IllegalStateException("the cluster did not start:\n" + describe(), e);
    }
  }

  private static boolean isServing(KvClient client) {
    try {
      return client.admin().map().serves(Kv.DEFAULT_KEYSPACE);
    } catch (KvException e) {
      return false;
    }
  }

  private KvClientBuilder builder(List<TestNode> known) {
    return KvClient.builder()
        .failFast(false)
        .tracer(tracer)
        .endpoints(known.stream().map(node -> node.endpoint.toString()).toArray(String[]::new));
  }

  private TestNode node(String name) {
    TestNode node = nodes.get(name);
    if (node == null) {
      throw KvException.notApplied(
          ErrorCode.NOT_FOUND, "node: %s (expected: one of %s)".formatted(name, nodes.keySet()));
    }
    return node;
  }

  /** Creates a keyspace, which exists on every node when this method returns. */
  public void createKeyspace(String name, RouteRule rule) {
    try (KvClient client = client()) {
      client.admin().createKeyspace(name, "", rule);
    }
  }

  @Override
  public Set<Fault> faults() {
    return EnumSet.allOf(Fault.class);
  }

  @Override
  public List<String> nodes() {
    return List.copyOf(nodes.keySet());
  }

  @Override
  public KvClient client() {
    return builder(List.copyOf(nodes.values())).transport(transports.client().get()).build();
  }

  /** Returns a new client that sends all requests to this node, which forwards them as needed. */
  @Override
  public KvClient client(String node) {
    return builder(List.of(node(node)))
        .transport(new SingleNodeTransport(transports.client().get()))
        .build();
  }

  @Override
  public void kill(String node) {
    node(node).kill();
  }

  @Override
  public void restart(String node) {
    node(node).start();
  }

  @Override
  public void cut(String node) {
    lose(node, 100, 100);
  }

  @Override
  public void heal(String node) {
    lose(node, 0, 0);
  }

  /**
   * Drops a percentage of the messages between a node and the other nodes.
   *
   * @param percentOut the percentage of the node's outgoing messages to drop
   * @param percentIn the percentage of its incoming messages to drop
   */
  public void lose(String node, int percentOut, int percentIn) {
    node(node).lose(percentOut, percentIn);
  }

  @Override
  public void pause(String node) {
    node(node).pause();
  }

  @Override
  public void resume(String node) {
    node(node).resume();
  }

  @Override
  public String describe() {
    StringBuilder text = new StringBuilder();
    for (TestNode node : nodes.values()) {
      Cluster cluster = node.cluster();
      text.append(node.name).append(cluster == null ? ": not running\n" : ":\n");
      if (cluster != null) {
        for (ReplicaStatus replica : cluster.replicas()) {
          text.append("  ").append(replica).append('\n');
        }
      }
    }
    return text.toString();
  }

  /** Shuts down all nodes gracefully. */
  @Override
  public void close() {
    nodes.values().forEach(TestNode::stop);
  }
}
