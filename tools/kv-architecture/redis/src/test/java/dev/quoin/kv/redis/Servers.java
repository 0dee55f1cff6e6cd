package dev.quoin.kv.redis;

import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeSettings;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import dev.quoin.kv.storage.mmap.log.MmapLogFactory;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.testkit.TestCluster;
import dev.quoin.kv.testkit.TestClusterOptions;
import dev.quoin.kv.transport.netty.NettyPeerTransportFactory;
import dev.quoin.kv.transport.netty.NettyServerTransportFactory;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;

/**
 * The nodes under test. With {@code -Dquoin.test.redis=PATH}, that {@code redis-server} takes their
 * place, which shows that the tests expect the answers of Redis.
 */
record Servers(List<Integer> ports, IntConsumer kill, Runnable stop) implements AutoCloseable {
  static final String HOST = "127.0.0.1";
  private static final String REDIS = System.getProperty("quoin.test.redis", "");

  static Servers standalone(Path directory) throws Exception {
    if (!REDIS.isEmpty()) {
      return RealRedis.start(REDIS, directory, false);
    }
    Map<String, String> settings =
        Map.of(
            "quoin.store.data", directory.toString(), "quoin.listeners.main.endpoint", HOST + ":0");
    Node node = Node.builder().settings(NodeSettings.of(settings, "test", Map.of())).start();
    return new Servers(
        List.of(node.endpoints().get("main").port()), index -> node.close(), node::close);
  }

  static Servers cluster(Path directory) throws Exception {
    if (!REDIS.isEmpty()) {
      return RealRedis.start(REDIS, directory, true);
    }
    TestCluster cluster =
        TestCluster.start(
            TestClusterOptions.of(new MmapEngineFactory(), new MmapLogFactory())
                .sockets(
                    new NettyServerTransportFactory(),
                    NettyTransport::client,
                    new NettyPeerTransportFactory()));
    try (KvClient client = cluster.client()) {
      Awaits.until("all nodes to advertise their ports", () -> ports(client).size() == 3);
      return new Servers(
          ports(client), index -> cluster.kill(cluster.nodes().get(index)), cluster::close);
    }
  }

  /** For clients without cluster mode, three nodes of Quoin act like one Redis server. */
  static Servers clusterAsOneServer(Path directory) throws Exception {
    return REDIS.isEmpty() ? cluster(directory) : standalone(directory);
  }

  private static List<Integer> ports(KvClient client) {
    return client.admin().map().nodes().values().stream()
        .filter(node -> node.endpoints().containsKey("netty"))
        .map(node -> node.endpoints().get("netty").port())
        .toList();
  }

  @Override
  public void close() {
    stop.run();
  }
}
