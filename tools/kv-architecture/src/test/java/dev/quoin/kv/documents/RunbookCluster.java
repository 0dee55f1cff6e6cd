package dev.quoin.kv.documents;

import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.released.SecureSetup;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.NodeParts;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.ForwardingFiles;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.FreePorts;
import dev.quoin.kv.tck.internal.FakeClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Three founders and later nodes in this process, with TLS and users, and with a clock and a disk
 * that a test controls.
 */
final class RunbookCluster implements AutoCloseable {
  private static final int MAX_NODES = 6;

  final FakeClock clock = new FakeClock(Platform.system().clock());
  volatile boolean diskFull;
  final SecureSetup security;

  private final Path directory;
  private final int port = FreePorts.next(2 * MAX_NODES);
  private final Map<Integer, Node> running = new TreeMap<>();
  private volatile CompletableFuture<Boolean> newReplicas = CompletableFuture.completedFuture(true);

  RunbookCluster(Path directory) throws IOException {
    this.security = new SecureSetup(directory.resolve("certs")).create();
    this.directory = directory;
  }

  /** Starts n1 to n3 with their data in {@code parent}, and further settings. */
  void found(String parent, String settings) throws IOException {
    for (int node = 1; node <= 3; node++) {
      start(node, configure(node, parent, settings));
    }
  }

  Path configure(int node, String parent, String settings) throws IOException {
    String text =
        """
        quoin {
          node.name = n%s
          store.data = "%s"
          listeners.main.endpoint = "localhost:%s"
          cluster.peer.endpoint = "localhost:%s"
          cluster.founders { n1 = "localhost:%s", n2 = "localhost:%s", n3 = "localhost:%s" }
          cluster.shards = 2
          %s
        }
        """
            .formatted(
                node,
                directory.resolve(parent).resolve("n" + node),
                port + node - 1,
                peerPort(node),
                peerPort(1),
                peerPort(2),
                peerPort(3),
                settings);
    return Files.writeString(config(node), text + security.settings(List.of("main")));
  }

  private int peerPort(int node) {
    return port + MAX_NODES + node - 1;
  }

  Path config(int node) {
    return directory.resolve("n" + node + ".conf");
  }

  void start(int node, Path config) {
    ForwardingFiles disk =
        new ForwardingFiles(Platform.system().files()) {
          @Override
          public long usableBytes(Path path) throws IOException {
            return diskFull ? 32 << 20 : super.usableBytes(path);
          }

          @Override
          public void createDirectories(Path path) throws IOException {
            if (path.toString().matches(".*/groups/\\d+(/.*)?") && !Files.exists(path)) {
              newReplicas.join();
            }
            super.createDirectories(path);
          }
        };
    Platform platform = Platform.system().withClock(clock).withFiles(disk);
    NodeParts parts =
        NodeParts.discovered(platform, List.of(), List.of(), List.of(), StorageListener.NONE);
    running.put(node, Node.start(NodeConfig.read(config, Map.of()), parts));
  }

  /** Blocks the nodes when they create a directory for a replica. */
  void holdNewReplicas() {
    newReplicas = new CompletableFuture<>();
  }

  void releaseNewReplicas() {
    newReplicas.complete(true);
  }

  void stop(int node) {
    running.remove(node).close();
  }

  /** Returns what the running nodes report under a name. */
  List<String> facts(String name) {
    return running.values().stream()
        .flatMap(node -> Stream.ofNullable(node.facts().get(name)))
        .toList();
  }

  /** Returns whether every running node knows that no move is in progress or needed. */
  boolean isSettled() {
    return running.values().stream().allMatch(node -> node.cluster().catalog().isSettled());
  }

  String endpoints() {
    return running.values().stream()
        .map(node -> node.endpoints().get("main").toString())
        .collect(Collectors.joining(","));
  }

  KvClient client() {
    return security
        .client()
        .transport(security.transport())
        .endpoints(endpoints().split(",", -1))
        .timeout(Duration.ofSeconds(30))
        .build();
  }

  /** Stops all nodes. They can be started again. */
  @Override
  public void close() {
    releaseNewReplicas();
    running.values().stream()
        .map(
            node -> CompletableFuture.runAsync(node::close, Platform.system().scheduler()::execute))
        .toList()
        .forEach(CompletableFuture::join);
    running.clear();
  }
}
