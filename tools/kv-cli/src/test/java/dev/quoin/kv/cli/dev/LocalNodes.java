package dev.quoin.kv.cli.dev;

import dev.quoin.kv.Kv;
import dev.quoin.kv.cli.TestNodes;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.NodeParts;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.internal.FakeClock;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A real cluster in this process, whose nodes use sockets and may have skewed clocks. */
public final class LocalNodes implements AutoCloseable {
  /** The base of all node clocks. It follows the system clock until a test shifts it. */
  public final FakeClock clock = new FakeClock(Platform.system().clock());

  public final KvClient client;
  private final List<DevNode> layout;
  private final Map<Integer, Node> running = new TreeMap<>();
  private final Map<String, String> environment =
      new HashMap<>(Map.of("QUOIN_CLUSTER_SHARDS", "3"));
  private final long skewMillis;

  /** Starts n1, n2 and so on. Each node's clock is {@code skewMillis} behind the previous one. */
  public LocalNodes(Path directory, int count, long skewMillis, Map<String, String> settings)
      throws Exception {
    this.layout = DevNode.writeConfigs(directory, count, "mmap", 0, DevSecurity.NONE);
    this.skewMillis = skewMillis;
    environment.putAll(settings);
    IntStream.range(0, count).forEach(this::start);
    client =
        KvClient.builder()
            .transport(NettyTransport.client())
            .timeout(Duration.ofSeconds(30))
            .endpoints(endpoints().split(",", -1))
            .build();
    Awaits.until(
        "the cluster",
        () ->
            running.values().stream()
                .map(node -> node.cluster().shardMap())
                .allMatch(map ->
                    map.serves(Kv.DEFAULT_KEYSPACE)
                        && map.nodes().values().stream()
                            .allMatch(node -> node.endpoints().size() > 1)));
  }

  /** Returns the configuration of a standalone node that writes backups. */
  public static String standaloneConfig(String data, String backups) {
    return "quoin.store.data = "
        + DevNode.quoted(data)
        + "\n"
        + DevNode.listeners(0, DevSecurity.NONE)
        + DevNode.backup(backups);
  }

  public String endpoints() {
    return layout.stream().map(node -> "localhost:" + node.port()).collect(Collectors.joining(","));
  }

  public Path config(int index) {
    return layout.get(index).config();
  }

  public Cluster cluster(int index) {
    return running.get(index).cluster();
  }

  public void start(int index) {
    FakeClock skewed = new FakeClock(clock);
    skewed.shiftWallTime(Duration.ofMillis(-index * skewMillis));
    NodeParts parts = TestNodes.parts(Platform.system().withClock(skewed));
    running.put(index, Node.start(NodeConfig.read(layout.get(index).config(), environment), parts));
  }

  public void stop(int index) {
    running.remove(index).close();
  }

  /** Waits until a node reports a timestamp after {@code moment}, and returns its index. */
  public int awaitAfter(String fact, Instant moment) throws Exception {
    AtomicInteger found = new AtomicInteger(-1);
    Awaits.until(
        fact,
        () -> {
          running.forEach((index, node) -> {
            String timestamp = node.facts().get(fact);
            if (timestamp != null && Instant.parse(timestamp).isAfter(moment)) {
              found.set(index);
            }
          });
          return found.get() >= 0;
        });
    return found.get();
  }

  @Override
  public void close() {
    client.close();
    running.values().stream()
        .map(
            node -> CompletableFuture.runAsync(node::close, Platform.system().scheduler()::execute))
        .toList()
        .forEach(CompletableFuture::join);
  }
}
