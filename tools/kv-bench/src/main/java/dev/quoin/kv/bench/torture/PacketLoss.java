package dev.quoin.kv.bench.torture;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Scan;
import dev.quoin.kv.ScanIterator;
import dev.quoin.kv.bench.cluster.local.LocalCluster;
import dev.quoin.kv.bench.cluster.local.Recovery;
import dev.quoin.kv.bench.run.Directories;
import dev.quoin.kv.client.ClusterAdmin;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Runs three nodes in {@link Namespaces} and silently drops packets between them, with clients on
 * both sides of each partition.
 */
final class PacketLoss {
  private static final int NODES = 3;
  private static final int CLIENTS_PER_SIDE = 2;
  private static final int PORT = 7400;
  private static final int PAUSE_MILLIS = 10;

  /** How long the replicas of the eventual pool may take to converge. */
  private static final Duration CONVERGENCE = Duration.ofSeconds(30);

  /** The eventual keyspace that {@link FastWriter}s use. */
  private static final String FAST = "fast";

  private enum Fault {
    ISOLATED_NODE,
    ONE_WAY,
    SINGLE_LINK,
    FLAPPING
  }

  private final Namespaces network = new Namespaces();
  private final List<Process> nodes = new ArrayList<>();

  /** In a partition, clients at even indexes stay with the majority, the others with the victim. */
  private final List<KvClient> clients = new ArrayList<>();

  private final List<FastWriter> writers = new ArrayList<>();
  private final AtomicLong longestStallNanos = new AtomicLong();
  private final AtomicLong failedWithMajority = new AtomicLong();
  private final List<String> violations = new ArrayList<>();
  private final SplittableRandom random;
  private final Consumer<String> progress;

  private int rounds;

  PacketLoss(long seed, Consumer<String> progress) {
    this.random = new SplittableRandom(seed);
    this.progress = progress;
  }

  /** Applies each fault for a quarter of the time, and returns whether there were no violations. */
  boolean run(String engine, String heap, Path directory, Duration time, PrintWriter out)
      throws IOException, InterruptedException {
    Files.createDirectories(directory);
    Path data = Files.createTempDirectory(directory, "nodes-").toAbsolutePath();
    try (network) {
      network.create(NODES);
      for (int node = 1; node <= NODES; node++) {
        start(node, engine, heap, data);
      }
      connect();
      applyFaults(time.dividedBy(Fault.values().length), out);
    } finally {
      clients.forEach(Kv::close);
      for (Process node : nodes) {
        node.destroyForcibly().waitFor();
      }
    }
    if (violations.isEmpty()) {
      Directories.remove(data);
      out.println("no violation");
    } else {
      Path report = Files.write(directory.resolve("violations.txt"), violations);
      out.printf("%s violations; see %s%n", violations.size(), report);
    }
    out.flush();
    return violations.isEmpty();
  }

  private void start(int node, String engine, String heap, Path data) throws IOException {
    String config =
        """
        quoin {
          node.name = n%s
          store { engine = %s, data = n%1$s }
          listeners.main.endpoint = "0.0.0.0:%s"
          security.enabled = false
          cluster.founders { n1 = "%s:7402", n2 = "%s:7402", n3 = "%s:7402" }
        }
        """
            .formatted(
                node,
                engine,
                PORT,
                Namespaces.address(1),
                Namespaces.address(2),
                Namespaces.address(3));
    List<String> command = new ArrayList<>(network.on(node));
    command.addAll(LocalCluster.java(heap));
    command.addAll(
        List.of(
            "server",
            "--config",
            Files.writeString(data.resolve("n" + node + ".conf"), config).toString()));
    nodes.add(
        new ProcessBuilder(command)
            .directory(data.toFile())
            .redirectErrorStream(true)
            .redirectOutput(data.resolve("n" + node + ".log").toFile())
            .start());
  }

  private void connect() throws IOException, InterruptedException {
    String[] endpoints =
        IntStream.rangeClosed(1, NODES)
            .mapToObj(node -> Namespaces.address(node) + ":" + PORT)
            .toArray(String[]::new);
    for (int i = 0; i < 2 * CLIENTS_PER_SIDE; i++) {
      ClientTransport transport = NettyTransport.client();
      clients.add(
          KvClient.builder()
              .transport(i % 2 == 0 ? transport : new SecondSubnet(transport))
              .endpoints(endpoints)
              .build());
      writers.add(new FastWriter("client" + i, clients.get(i).keyspace(FAST)));
    }
    ClusterAdmin admin = clients.get(0).admin();
    do {
      Recovery.await(admin);
    } while (!admin.map().serves(Kv.DEFAULT_KEYSPACE));
    admin.createPool(Round.EVENTUAL, PoolMode.EVENTUAL, 0, "");
    admin.createKeyspace(Round.EVENTUAL, Round.EVENTUAL, RouteRule.whole());
    admin.createKeyspace(FAST, Round.EVENTUAL, RouteRule.whole());
    Recovery.await(admin);
  }

  private void applyFaults(Duration length, PrintWriter out)
      throws IOException, InterruptedException {
    ScheduledExecutorService load = Executors.newScheduledThreadPool(2 * clients.size());
    List<Future<?>> tasks = new ArrayList<>();
    try {
      for (int i = 0; i < clients.size(); i++) {
        tasks.add(repeat(load, writers.get(i)::writeNextKey));
        if (i % 2 == 0) {
          Keyspace keyspace = clients.get(i).keyspace(Kv.DEFAULT_KEYSPACE);
          SplittableRandom keys = random.split();
          tasks.add(repeat(load, () -> probe(keyspace, utf8("probe-" + keys.nextInt(1_000)))));
        }
      }
      for (Fault fault : Fault.values()) {
        applyAndReport(fault, length, out);
        for (Future<?> task : tasks) {
          checkRunning(task);
        }
      }
    } finally {
      load.shutdown();
    }
    if (!load.awaitTermination(1, TimeUnit.MINUTES)) {
      throw new IOException("a call was still running a minute after the load stopped");
    }
    // Wait for late packets. TCP doubles its retransmission interval, so they arrive within the
    // length of a fault.
    TimeUnit.NANOSECONDS.sleep(length.toNanos());
    checkFastWrites();
  }

  private static Future<?> repeat(ScheduledExecutorService load, Runnable task) {
    return load.scheduleWithFixedDelay(task, 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
  }

  /**
   * Throws if a repeated task has failed. The executor would otherwise stop the task silently, and
   * the run would pass without its load.
   */
  private static void checkRunning(Future<?> task) throws IOException, InterruptedException {
    if (task.isDone()) {
      try {
        task.get();
      } catch (ExecutionException e) {
        throw new IOException("a client stopped unexpectedly: " + e.getCause(), e.getCause());
      }
    }
  }

  /** Measures the latency of one write to a Raft pool by a client that can reach a majority. */
  private void probe(Keyspace keyspace, Bytes key) {
    long began = System.nanoTime();
    try {
      keyspace.put(key, key);
    } catch (KvException e) {
      failedWithMajority.incrementAndGet();
    }
    longestStallNanos.accumulateAndGet(System.nanoTime() - began, Math::max);
  }

  private void applyAndReport(Fault fault, Duration length, PrintWriter out)
      throws IOException, InterruptedException {
    int victim = someLeader();
    String name = fault.name().toLowerCase(Locale.ROOT).replace('_', ' ') + " (n" + victim + ")";
    progress.accept(name + " for " + length.toSeconds() + " s");
    Round round = new Round(++rounds, clients, random.split(), new FaultLog());
    longestStallNanos.set(0);
    long end = System.nanoTime() + length.toNanos();
    while (System.nanoTime() < end) {
      cut(fault, victim);
      long left = end - System.nanoTime();
      TimeUnit.NANOSECONDS.sleep(fault == Fault.FLAPPING ? Math.min(left, flapNanos()) : left);
      network.heal();
      TimeUnit.NANOSECONDS.sleep(Math.min(end - System.nanoTime(), flapNanos()));
    }
    Recovery.await(clients.get(0).admin());
    round.end();
    violations.addAll(round.violations());
    out.printf(
        "%s: %s checked calls; %s fast writes, %s failed; writes on the majority side: slowest %s"
            + " ms, %s failed%n",
        name,
        round.calls(),
        writers.stream().mapToLong(writer -> writer.writes.getAndSet(0)).sum(),
        writers.stream().mapToLong(writer -> writer.failures.getAndSet(0)).sum(),
        TimeUnit.NANOSECONDS.toMillis(longestStallNanos.get()),
        failedWithMajority.getAndSet(0));
    out.flush();
  }

  /** Returns the number of a node that leads a Raft shard, so that the fault forces an election. */
  private int someLeader() {
    ShardMap map = clients.get(0).admin().map();
    String leader =
        map.shard(map.keyspace(Kv.DEFAULT_KEYSPACE), utf8("probe-" + random.nextInt(1_000)))
            .leader();
    return leader == null ? 1 : Integer.parseInt(leader.substring(1));
  }

  private long flapNanos() {
    return TimeUnit.MILLISECONDS.toNanos(random.nextInt(300, 5_000));
  }

  private void cut(Fault fault, int victim) throws IOException, InterruptedException {
    String address = Namespaces.address(victim);
    int neighbour = victim % NODES + 1;
    List<Integer> others =
        fault == Fault.SINGLE_LINK ? List.of(neighbour) : List.of(neighbour, neighbour % NODES + 1);
    for (int other : others) {
      network.drop(address, other);
      if (fault != Fault.ONE_WAY) {
        network.drop(Namespaces.address(other), victim);
      }
    }
    if (fault == Fault.SINGLE_LINK) {
      return;
    }
    network.dropAtClients(address);
    if (fault != Fault.ONE_WAY) {
      network.drop(Namespaces.CLIENTS, victim);
      for (int other : others) {
        network.drop(Namespaces.OTHER_CLIENTS, other);
        network.dropAtClients(Namespaces.inSecondSubnet(Namespaces.address(other)));
      }
    }
  }

  private void checkFastWrites() throws InterruptedException {
    long deadline = System.nanoTime() + CONVERGENCE.toNanos();
    while (true) {
      Map<Bytes, Bytes> found = new HashMap<>();
      new ScanIterator(clients.get(0).keyspace(FAST), Scan.all())
          .forEachRemaining(entry -> found.put(entry.key(), entry.value()));
      List<String> wrong =
          writers.stream().flatMap(writer -> writer.violations(found).stream()).toList();
      if (wrong.isEmpty() || System.nanoTime() > deadline) {
        violations.addAll(wrong);
        return;
      }
      TimeUnit.SECONDS.sleep(1);
    }
  }

  /** A transport that connects to every node at its address in the second subnet. */
  private record SecondSubnet(ClientTransport transport) implements ClientTransport {
    @Override
    public String name() {
      return transport.name();
    }

    @Override
    public boolean carriesWriteAll() {
      return transport.carriesWriteAll();
    }

    @Override
    public CompletableFuture<Connection> connect(Endpoint endpoint, Duration timeout) {
      return transport.connect(
          new Endpoint(Namespaces.inSecondSubnet(endpoint.host()), endpoint.port()), timeout);
    }

    @Override
    public void close() {
      transport.close();
    }
  }
}
