package dev.quoin.kv.testkit.limits;

import static dev.quoin.kv.testkit.limits.Calls.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Page;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.backup.Backup;
import dev.quoin.kv.backup.Backups;
import dev.quoin.kv.backup.Restore;
import dev.quoin.kv.client.ClusterAdmin;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.client.PoolOptions;
import dev.quoin.kv.cluster.recovery.NodeStorage;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.EmbeddedOptions;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.NodeParts;
import dev.quoin.kv.server.backup.NewDirectory;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.spi.routing.KeyHash;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.storage.mmap.log.MmapLogFactory;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.FreePorts;
import dev.quoin.kv.testkit.Forwarding;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A store with default settings, and a checksum of what each keyspace should contain. A test
 * records its accepted writes with {@link #expect} and ends with {@link
 * #assertSurvivesRestartAndRestore}, which therefore also detects any effect of a refused call.
 */
final class Store implements AutoCloseable {
  /** The longest name that a pool may have. */
  static final String POOL = "p".repeat(64);

  private record Contents(long entries, long checksum) {
    static final Contents EMPTY = new Contents(0, 0);

    static Contents of(Bytes key, Bytes value) {
      return new Contents(1, KeyHash.of(key) * (KeyHash.of(value) | 1));
    }

    Contents plus(Contents other) {
      return new Contents(entries + other.entries, checksum + other.checksum);
    }

    Contents minus(Contents other) {
      return new Contents(entries - other.entries, checksum - other.checksum);
    }
  }

  private final Setup setup;
  private final Path directory;
  private final OptionalInt valueLimit;
  private final int firstPort = FreePorts.next(6);
  private final Map<String, Contents> expected = new ConcurrentHashMap<>();
  private final List<Node> nodes = new ArrayList<>();
  private final List<Kv> clients = new ArrayList<>();

  private Store(Setup setup, Path directory, OptionalInt valueLimit) {
    this.setup = setup;
    this.directory = directory;
    this.valueLimit = valueLimit;
  }

  static Store open(Setup setup, Path directory) throws Exception {
    return open(setup, directory, 2, OptionalInt.empty());
  }

  /** Opens a store. In a cluster, its keyspaces go to a pool with the given number of shards. */
  static Store open(Setup setup, Path directory, int shards, OptionalInt valueLimit)
      throws Exception {
    Store store = new Store(setup, directory, valueLimit);
    try {
      store.start(directory.resolve("data"));
      if (setup.isCluster()) {
        store
            .admin()
            .createPool(POOL, setup.isOrdered() ? PoolMode.RAFT : PoolMode.EVENTUAL, shards, "");
      }
      return store;
    } catch (Exception | AssertionError e) {
      store.close();
      throw e;
    }
  }

  Kv kv() {
    return clients.get(0);
  }

  ClusterAdmin admin() {
    return ((KvClient) kv()).admin();
  }

  /** Returns a client whose requests all go to one node, which forwards them if necessary. */
  Kv via(int node) {
    return setup.nodes() > 1 ? clients.get(1 + node % setup.nodes()) : kv();
  }

  Keyspace create(String name) {
    return create(name, RouteRule.single());
  }

  /** Creates a keyspace. Outside a cluster, the rule is ignored and the first write creates it. */
  Keyspace create(String name, RouteRule rule) {
    if (setup.isCluster()) {
      admin().createKeyspace(name, POOL, rule);
    }
    Keyspace keyspace = kv().keyspace(name);
    expected.put(name, Contents.EMPTY);
    return keyspace;
  }

  void drop(String name) {
    if (kv() instanceof EmbeddedKv embedded) {
      embedded.dropKeyspace(name);
    } else {
      admin().dropKeyspace(name);
    }
    expected.remove(name);
  }

  /** Writes a new key and expects it from now on. */
  void put(Keyspace keyspace, Bytes key, Bytes value) {
    keyspace.put(key, value);
    expect(keyspace, key, value);
  }

  void expect(Keyspace keyspace, Bytes key, Bytes value) {
    expected.merge(keyspace.name(), Contents.of(key, value), Contents::plus);
  }

  void expectDeleted(Keyspace keyspace, Bytes key, Bytes value) {
    expected.merge(keyspace.name(), Contents.of(key, value), Contents::minus);
  }

  void assertSurvivesRestartAndRestore() throws Exception {
    assertContents("before the restart");
    Set<String> keyspaces = kv().keyspaces();
    close();
    start(directory.resolve("data"));
    assertContents("after the restart");
    try (Backups backups = Backups.open(directory.resolve("backups"));
        NewDirectory restored =
            new NewDirectory(Platform.system().files(), directory.resolve("restored"))) {
      Backup.of(kv()).rate(1L << 30).to(backups);
      close();
      Restore restore = backups.latest();
      restored.fill(restore, restore.layout().nodes(), storage());
      restored.keep();
      start(restored.path());
    }
    assertContents("after the restore");
    assertThat(kv().keyspaces()).containsAll(keyspaces);
  }

  /** Checks every replica. Only a store with several nodes gets time to catch up. */
  void assertContents(String when) throws Exception {
    for (String name : expected.keySet()) {
      if (setup.nodes() <= 1) {
        assertThat(scan(kv().keyspace(name), ReadOptions.DEFAULT))
            .as("keyspace %s %s", name, when)
            .isEqualTo(expected.get(name));
        continue;
      }
      ReadOptions local =
          ReadOptions.of(setup.isOrdered() ? Consistency.EVENTUAL : Consistency.LOCAL);
      for (int node = 0; node < setup.nodes(); node++) {
        Keyspace replica = via(node).keyspace(name);
        Awaits.until(
            "the entries of keyspace %s on node %s %s".formatted(name, node, when),
            () -> scan(replica, local).equals(expected.get(name)));
      }
    }
  }

  private static Contents scan(Keyspace keyspace, ReadOptions options) {
    Contents found = Contents.EMPTY;
    for (Scan scan = Scan.all().with(options); scan != null; ) {
      Page page = keyspace.scan(scan);
      for (Entry entry : page.entries()) {
        found = found.plus(Contents.of(entry.key(), entry.value()));
      }
      scan = page.next();
    }
    return found;
  }

  private NodeStorage storage() {
    return new NodeStorage(Platform.system(), new MmapLogFactory(), setup.engine(), Map.of());
  }

  private void start(Path data) throws Exception {
    if (setup.isEmbedded()) {
      EmbeddedOptions options = EmbeddedOptions.defaults().timeout(TIMEOUT);
      clients.add(
          EmbeddedKv.open(
              storage().open(data),
              valueLimit.isPresent() ? options.valueLimitBytes(valueLimit.getAsInt()) : options));
      return;
    }
    for (int node = 0; node < setup.nodes(); node++) {
      nodes.add(Node.start(config(node, data), NodeParts.discovered()));
    }
    Awaits.until("all nodes to be ready", () -> nodes.stream().allMatch(Node::isReady));
    connect(0, NettyTransport.client());
    for (int node = 0; setup.nodes() > 1 && node < setup.nodes(); node++) {
      connect(node, Forwarding.throughOneNode(NettyTransport.client()));
    }
  }

  private void connect(int node, ClientTransport transport) {
    // The nodes share this JVM, whose pauses can exceed the default ping timeout.
    PoolOptions pool = PoolOptions.defaults().ping(PoolOptions.defaults().pingAfter(), TIMEOUT);
    clients.add(
        KvClient.builder()
            .transport(transport)
            .endpoints(endpoint(node).toString())
            .pool(pool)
            .timeout(TIMEOUT)
            .closeTimeout(Duration.ZERO)
            .build());
  }

  Endpoint endpoint(int node) {
    return new Endpoint("127.0.0.1", firstPort + node);
  }

  private NodeConfig config(int node, Path data) {
    StringBuilder text =
        new StringBuilder("quoin.listeners.main.endpoint = \"" + endpoint(node) + "\"\n");
    valueLimit.ifPresent(bytes -> text.append("quoin.store.value-limit = " + bytes + "\n"));
    for (int peer = 0; setup.isCluster() && peer < setup.nodes(); peer++) {
      text.append(
          "quoin.cluster.founders.%s = \"%s\"%n"
              .formatted(name(peer), endpoint(setup.nodes() + peer)));
    }
    return NodeConfig.parse(
        text.toString(),
        "a test",
        Map.of(
            "QUOIN_NODE_NAME", name(node),
            "QUOIN_STORE_ENGINE", setup.engine().name(),
            "QUOIN_STORE_DATA", (setup.isCluster() ? data.resolve(name(node)) : data).toString()));
  }

  /** Returns a node's name, which has the maximum length. */
  private static String name(int node) {
    return "n".repeat(63) + node;
  }

  /** Stops the nodes first, so that they keep the sessions of the clients and their results. */
  @Override
  public void close() {
    nodes.forEach(node -> node.stop(Duration.ZERO));
    nodes.clear();
    clients.forEach(Kv::close);
    clients.clear();
  }
}
