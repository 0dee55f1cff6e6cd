package dev.quoin.kv.testkit.large;

import static dev.quoin.kv.testkit.large.World.TIMEOUT;

import dev.quoin.kv.Kv;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.client.PoolOptions;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.tck.FreePorts;
import dev.quoin.kv.transport.grpc.GrpcOptions;
import dev.quoin.kv.transport.grpc.GrpcTransport;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.IntStream;

/** A standalone node or a cluster of three, each node in a {@link Child} with default settings. */
final class Nodes implements Deployment, AutoCloseable {

  /**
   * The heap that a cluster node needs without any data. Its budget, unlike that of a standalone
   * node, excludes this.
   */
  private static final long CLUSTER_NODE_BYTES = 16 * World.MIB;

  private final World world;
  private final Path directory;
  private final CompletableFuture<?> run;
  private final int count;
  private final int firstPort;
  private final KvClient client;
  private final Map<Integer, Child> running = new ConcurrentSkipListMap<>();
  private boolean isClosed;

  /** Prepares the nodes. If one later stops on its own, {@code run} fails. */
  Nodes(World world, Path directory, CompletableFuture<?> run) {
    this.world = world;
    this.directory = directory;
    this.run = run;
    this.count = world.subject() == World.Subject.CLUSTER ? 3 : 1;
    this.firstPort = FreePorts.next(2 * count);
    this.client = connect();
  }

  /** Starts the nodes and creates the keyspaces. */
  void start(List<Table> tables) {
    IntStream.range(0, count).forEach(this::launch);
    awaitReady();
    if (count == 1) {
      return;
    }
    String raft = client.admin().map().keyspace(Kv.DEFAULT_KEYSPACE).pool();
    if (world.hasEventualPool()) {
      client.admin().createPool("eventual", PoolMode.EVENTUAL, world.eventualShards(), "");
    }
    for (Table table : tables) {
      String pool = table.isEventual ? "eventual" : raft;
      client.admin().createKeyspace(table.name, pool, RouteRule.prefix(1));
    }
    client.admin().createKeyspace(TransactionCalls.COUNTERS, raft, RouteRule.prefix(1));
  }

  private synchronized void launch(int node) {
    if (isClosed) {
      throw new IllegalStateException("the nodes are closed");
    }
    Path file = directory.resolve("n" + node + ".conf");
    try {
      Files.writeString(file, config(node));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Child child = new Child(world, directory, "n" + node, NodeMain.class, file);
    running.put(node, child);
    child.failOnExit(run);
  }

  private String config(int node) {
    String data = directory.resolve("n" + node).toString().replace('\\', '/');
    StringBuilder text =
        new StringBuilder(
            """
            quoin.node.name = n%s
            quoin.store { data = "%s", engine = %s }
            quoin.listeners.main { endpoint = "%s", transport = %s }
            """
                .formatted(node, data, world.engine(), endpoint(node), world.transport()));
    for (int peer = 0; count > 1 && peer < count; peer++) {
      text.append("quoin.cluster.founders.n%s = \"%s\"%n".formatted(peer, endpoint(count + peer)));
    }
    return count > 1 ? text + "quoin.cluster.shards = " + world.shards() : text.toString();
  }

  private String endpoint(int index) {
    return "127.0.0.1:" + (firstPort + index);
  }

  private void awaitReady() {
    for (Child child : running.values()) {
      Search.await(
          TIMEOUT,
          () -> {
            if (!Boolean.parseBoolean(child.ask("ready"))) {
              throw new AssertionError("a node is not ready");
            }
          });
    }
  }

  List<Child> children() {
    return List.copyOf(running.values());
  }

  @Override
  public Kv kv() {
    return client;
  }

  @Override
  public KvClient connect() {
    return KvClient.builder()
        .transport(
            world.transport().equals(GrpcTransport.NAME)
                ? GrpcTransport.client(GrpcOptions.defaults())
                : NettyTransport.client())
        .endpoints(IntStream.range(0, count).mapToObj(this::endpoint).toArray(String[]::new))
        .pool(PoolOptions.defaults().ping(PoolOptions.defaults().pingAfter(), TIMEOUT))
        .timeout(TIMEOUT)
        .closeTimeout(Duration.ZERO)
        .build();
  }

  @Override
  public List<Heap> heaps() {
    return children().stream().map(this::heap).toList();
  }

  private Heap heap(Child child) {
    child.checkLog();
    long budget = Long.parseLong(child.ask("budget")) + (count > 1 ? CLUSTER_NODE_BYTES : 0);
    return new Heap(Long.parseLong(child.ask("live")), budget);
  }

  @Override
  public void restart(SplittableRandom random, Runnable meanwhile) {
    int node = random.nextInt(count);
    try (Child child = children().get(node)) {
      if (random.nextBoolean()) {
        child.ask("stop");
      }
    }
    running.remove(node);
    if (count > 1) {
      meanwhile.run();
    }
    launch(node);
    awaitReady();
  }

  @Override
  public void printHistograms() {
    children().forEach(child -> child.ask("histogram"));
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    children().forEach(Child::close);
    client.close();
  }
}
