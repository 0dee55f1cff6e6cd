package dev.quoin.kv.testkit.simulation.internal;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Scan;
import dev.quoin.kv.ScanIterator;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.client.KvClientBuilder;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.LayoutOptions;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.core.export.Image;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.internal.store.Store;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Runs the nodes and clients of one simulated cluster. It implements {@code VirtualCluster}, which
 * documents the methods that applications use, and adds what Quoin's own searches need.
 */
public final class ClusterDriver implements AutoCloseable {
  /** The timeout of {@link #client}, which outlasts the faults of most tests. */
  public static final Duration CLIENT_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /** More events than this at one instant indicate a livelock. */
  private static final int MAX_EVENTS_PER_INSTANT = 1_000_000;

  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(50);

  /** Removes the parents of a split soon, so that a short run covers that too. */
  public static final LayoutOptions QUICK_LAYOUT =
      new LayoutOptions("", LayoutOptions.DEFAULTS.repairDelay(), Duration.ofSeconds(2));

  private static final int FIRST_PORT = 7_000;

  private final World world;
  private final Map<String, SimulatedNode> nodes = new TreeMap<>();
  private final List<SimulatedThread> threads = new ArrayList<>();
  private final List<SimulatedApplication> applications = new ArrayList<>();

  /** The epoch of the last catalog that {@link #isSettled} evaluated. */
  private long evaluatedEpoch = -1;

  private boolean settled;

  /** Created on first use, so that it does not change the runs of seeds that never need it. */
  private @Nullable Platform platform;

  private ClusterDriver(
      SimulationOptions options,
      NodeLimits limits,
      Function<String, LayoutOptions> layout,
      int founding,
      long seed) {
    this.world = new World(seed);
    Map<String, Endpoint> peers = new TreeMap<>();
    Map<String, Endpoint> founders = new TreeMap<>();
    for (int i = 1; i <= options.nodes(); i++) {
      Endpoint peer = new Endpoint(World.HOST, FIRST_PORT + 10 * i);
      peers.put("n" + i, peer);
      world.name(peer, "n" + i);
      if (i <= founding) {
        founders.put("n" + i, peer);
      }
    }
    peers.forEach((name, peer) -> {
      Endpoint endpoint = new Endpoint(World.HOST, peer.port() + 1);
      world.name(endpoint, name);
      nodes.put(
          name,
          new SimulatedNode(
              name, peer, endpoint, options, limits, layout.apply(name), world, founders));
    });
  }

  public static ClusterDriver start(SimulationOptions options, long seed) {
    return start(options, NodeLimits.TIGHT, options.nodes(), seed);
  }

  /** Starts only the first {@code founding} nodes. The caller starts the others later. */
  public static ClusterDriver start(
      SimulationOptions options, NodeLimits limits, int founding, long seed) {
    return start(options, limits, node -> QUICK_LAYOUT, founding, seed);
  }

  /** Starts a cluster in which {@code layout} gives each node its zone and delays. */
  public static ClusterDriver start(
      SimulationOptions options,
      NodeLimits limits,
      Function<String, LayoutOptions> layout,
      int founding,
      long seed) {
    ClusterDriver cluster = new ClusterDriver(options, limits, layout, founding, seed);
    cluster.nodes.values().stream().limit(founding).forEach(SimulatedNode::start);
    cluster.checkReplicas();
    cluster.until("every shard to have a leader", cluster::isServing);
    SimulatedLogins.setUp(cluster, options);
    return cluster;
  }

  /** Closes this cluster, and starts another from a backup. Its time continues from this one's. */
  public ClusterDriver restore(Image backup, SimulationOptions options, LayoutOptions layout) {
    close();
    return fork(
        ClusterDisks.restored(backup, nodes(), options, world.random().nextLong()),
        options,
        layout,
        node -> {});
  }

  /**
   * Starts a second cluster from disks, on a network of its own. Its time continues from this
   * one's.
   */
  public ClusterDriver fork(
      ClusterDisks disks,
      SimulationOptions options,
      LayoutOptions layout,
      Consumer<SimulatedNode> configure) {
    ClusterDriver next =
        new ClusterDriver(
            options, NodeLimits.TIGHT, node -> layout, options.nodes(), world.random().nextLong());
    next.world.time().advance(Duration.ofNanos(world.time().nanos()));
    for (SimulatedNode node : next.nodes.values()) {
      node.useDisk(disks.copy(node.name));
      configure.accept(node);
      node.start();
    }
    next.checkReplicas();
    next.until("every shard to have a leader", next::isServing);
    SimulatedLogins.awaitUsers(next, options);
    return next;
  }

  private void checkReplicas() {
    nodes.forEach((name, node) -> {
      Cluster cluster = node.cluster();
      if (cluster != null) {
        world.invariants().checkReplicas(name, cluster.replicas(), node.isPaused());
      }
    });
    var _ = world.time().schedule(this::checkReplicas, CHECK_INTERVAL);
  }

  /** Returns whether the newest shard map has a leader for every shard of the default keyspace. */
  public boolean isServing() {
    return nodes.values().stream().anyMatch(SimulatedNode::isRunning)
        && shardMap().serves(Kv.DEFAULT_KEYSPACE);
  }

  /** Returns the newest shard map of any running node. */
  public ShardMap shardMap() {
    return nodes.values().stream()
        .map(SimulatedNode::cluster)
        .filter(cluster -> cluster != null)
        .map(Cluster::shardMap)
        .max((one, other) -> Long.compare(one.epoch(), other.epoch()))
        .orElseThrow(() -> new IllegalStateException("no node is running"));
  }

  public List<String> nodes() {
    return List.copyOf(nodes.keySet());
  }

  public SimulatedNode node(String name) {
    SimulatedNode node = nodes.get(name);
    if (node == null) {
      throw new IllegalArgumentException(
          "node: %s (expected: one of %s)".formatted(name, nodes.keySet()));
    }
    return node;
  }

  /** Returns the cluster's part of a node, which must be running. */
  public Cluster running(String name) {
    return Objects.requireNonNull(node(name).cluster());
  }

  public World world() {
    return world;
  }

  public Kv client() {
    return builder(world.network().client()).timeout(CLIENT_TIMEOUT).failFast(false).build();
  }

  public Platform platform() {
    if (platform == null) {
      platform = startApplication().platform();
    }
    return platform;
  }

  private SimulatedApplication startApplication() {
    applications.add(SimulatedApplication.start(this));
    return applications.getLast();
  }

  /** Starts the process of a client, whose blocking calls advance the simulation. */
  public Platform newClientPlatform() {
    return startApplication().clientPlatform();
  }

  public static Platform platformOf(Kv client) {
    return storeOf(client).platform();
  }

  public static Store storeOf(Kv client) {
    return Objects.requireNonNull(Store.of(client.keyspace(Kv.DEFAULT_KEYSPACE)));
  }

  /** Returns a keyspace of a new client, whose calls are checked against their deadlines. */
  public AsyncKeyspace asyncKeyspace(String name) {
    return world.deadlines().checked(connect().keyspace(name).async());
  }

  /** Returns a client with default settings. */
  public KvClient connect() {
    return connect(world.network().client());
  }

  /** Returns a client that can reach only these nodes. */
  public KvClient connect(Set<String> reached) {
    return connect(
        new RestrictedTransport(
            world.network().client(), at -> reached.contains(world.nameAt(at))));
  }

  private KvClient connect(ClientTransport transport) {
    return builder(transport).build();
  }

  /** Returns a client that does not retry writes in doubt. */
  public KvClient connectWithoutSessions() {
    return builder(world.network().client()).sessions(false).build();
  }

  /** Returns the builder of a client with default settings. */
  public KvClientBuilder builder(ClientTransport transport) {
    return builder(transport, true);
  }

  public KvClientBuilder builder(ClientTransport transport, boolean sendsReadTokens) {
    return KvClientBuilder.ForSimulation.followCalls(world.deadlines()::follow, KvClient.builder())
        .endpoints(nodes.values().stream().map(it -> it.endpoint.toString()).toArray(String[]::new))
        .transport(new SimulatedClientTransport(transport, world, sendsReadTokens))
        .platform(newClientPlatform());
  }

  public void thread(String name, Runnable body) {
    SimulatedThread thread = new SimulatedThread(world.time()::execute, name, body);
    threads.add(thread);
    world.time().execute(thread::resume);
  }

  /** Runs a blocking task on an application thread, and the simulation until the task has ended. */
  public void runOnThread(String name, Runnable task) {
    await(CompletableFuture.runAsync(task, body -> thread(name, body)));
  }

  public void join() {
    until("all threads to end", () -> threads.stream().allMatch(SimulatedThread::hasEnded));
    for (SimulatedThread thread : threads) {
      Throwable failure = thread.failure();
      if (failure != null) {
        throw new AssertionError("an application thread failed: " + failure, failure);
      }
    }
    threads.clear();
  }

  public void run(Duration time) {
    CompletableFuture<Boolean> over = new CompletableFuture<>();
    var _ = world.time().schedule(() -> over.complete(true), time);
    if (SimulatedThread.current() == null) {
      until("time to pass", time.plus(TIMEOUT), over::isDone);
    } else {
      await(over);
    }
  }

  public void until(String what, BooleanSupplier condition) {
    until(what, TIMEOUT, condition);
  }

  private void until(String what, Duration timeout, BooleanSupplier condition) {
    long end = world.time().nanos() + timeout.toNanos();
    long moment = 0;
    int events = 0;
    while (!condition.getAsBoolean()) {
      long now = world.time().nanos();
      events = now == moment ? events + 1 : 0;
      moment = now;
      if (now > end || events > MAX_EVENTS_PER_INSTANT || !world.time().runNext()) {
        throw new AssertionError(
            "timed out waiting for %s%s%s"
                .formatted(
                    what,
                    events > MAX_EVENTS_PER_INSTANT ? " (livelock: time does not advance)" : "",
                    describeReplicas()));
      }
      world.invariants().check();
    }
  }

  /** Like {@link #until}, for a condition that is too costly for every event. */
  public void poll(String what, BooleanSupplier condition) {
    for (int polls = 0; !condition.getAsBoolean(); polls++) {
      if (polls >= 480) {
        throw new AssertionError("timed out waiting for " + what);
      }
      run(Duration.ofMillis(250));
    }
  }

  /** Returns one line of status per replica. */
  private String describeReplicas() {
    StringBuilder text = new StringBuilder();
    for (String name : nodes()) {
      Cluster cluster = node(name).cluster();
      if (cluster == null) {
        text.append("\n  ").append(name).append(" is not running");
      } else {
        cluster.replicas().forEach(it -> text.append("\n  ").append(name).append(": ").append(it));
      }
    }
    return text.toString();
  }

  /** Waits for a call to complete, and returns its result or throws its failure. */
  public <T> T await(CompletableFuture<T> answer) {
    SimulatedThread thread = SimulatedThread.current();
    if (thread == null) {
      until("a call to complete", answer::isDone);
    } else if (!answer.isDone()) {
      thread.await(answer);
    }
    return Futures.join(answer);
  }

  public void losePower(String node) {
    world.trace().say(node + " loses power");
    node(node).losePower();
  }

  public void kill(String node) {
    world.trace().say(node + " is killed");
    node(node).kill();
  }

  public void restart(String node) {
    node(node).start();
  }

  public void pause(String node) {
    world.trace().say(node + " is paused");
    node(node).pause();
  }

  public void resume(String node) {
    world.trace().say(node + " resumes");
    node(node).resume();
  }

  public void cut(String node) {
    world.trace().say(node + " is cut off");
    for (String other : nodes.keySet()) {
      world.links().set(node, other, 100, 0);
      world.links().set(other, node, 100, 0);
    }
  }

  /** Cuts the link between two nodes. Both can still reach all other nodes. */
  public void cutLink(String one, String other) {
    world.trace().say("the link between " + one + " and " + other + " is cut");
    world.links().set(one, other, 100, 0);
    world.links().set(other, one, 100, 0);
  }

  /** Silently drops a node's responses to all clients, and optionally their requests too. */
  public void cutClients(String node, boolean requestsToo) {
    world
        .trace()
        .say((requestsToo ? "requests are blocked to " : "responses are blocked from ") + node);
    world.links().set(node, Links.CLIENTS, 100, 0);
    if (requestsToo) {
      world.links().set(Links.CLIENTS, node, 100, 0);
    }
  }

  /** Partitions the nodes in {@code part} from the rest. Clients can still reach all nodes. */
  public void split(Set<String> part) {
    world.trace().say(part + " are cut off");
    for (String one : part) {
      for (String other : nodes.keySet()) {
        if (!part.contains(other)) {
          world.links().set(one, other, 100, 0);
          world.links().set(other, one, 100, 0);
        }
      }
    }
  }

  /** Returns the newest catalog of any running node. */
  public CatalogState catalog() {
    return nodes.values().stream()
        .map(SimulatedNode::cluster)
        .filter(Objects::nonNull)
        .map(Cluster::catalog)
        .max(Comparator.comparingLong(CatalogState::epoch))
        .orElse(CatalogState.EMPTY);
  }

  /** Returns whether the newest catalog has no pending replica moves, splits or lost nodes. */
  public boolean isSettled() {
    CatalogState newest = catalog();
    // Cached, because this is called after every event and computing a placement is expensive.
    if (newest.epoch() != evaluatedEpoch) {
      evaluatedEpoch = newest.epoch();
      settled =
          newest.isBootstrapped()
              && newest.isSettled()
              && !newest.lineage().isChanging()
              && newest.nodes().values().stream().noneMatch(node -> node.traits().isLost());
    }
    return settled;
  }

  /** Returns whether the newest catalog assigns a replica to a node. */
  public boolean holdsReplicas(String node) {
    CatalogState catalog = catalog();
    String id = Objects.requireNonNull(catalog.nodes().get(node)).id();
    return catalog.groups().keySet().stream().anyMatch(group -> catalog.member(group, id) != null);
  }

  /** Sends a request to a random node, bypassing the client. */
  public CompletableFuture<Response> call(Request request, UnaryOperator<RequestContext> context) {
    List<SimulatedNode> all = List.copyOf(nodes.values());
    List<SimulatedNode> running = all.stream().filter(SimulatedNode::isRunning).toList();
    List<SimulatedNode> choices = running.isEmpty() ? all : running;
    return choices.get(world.random().nextInt(choices.size())).call(request, CALL_TIMEOUT, context);
  }

  /** Executes an administrative request on the first running node, while no fault is active. */
  public void setUp(Request request) {
    SimulatedNode node =
        nodes.values().stream().filter(SimulatedNode::isRunning).findFirst().orElseThrow();
    Cluster first = Objects.requireNonNull(node.cluster());
    until("the first node to serve", () -> first.shardMap().serves(Kv.DEFAULT_KEYSPACE));
    await(node.call(request, TIMEOUT, UnaryOperator.identity()));
  }

  /** Creates a keyspace unless it exists, while no fault is active. */
  public void createKeyspace(String name, String pool, RouteRule rule) {
    if (!catalog().keyspaces().containsKey(name)) {
      setUp(new Request.CreateKeyspace(name, pool, rule));
    }
  }

  /** Reads all entries of a keyspace through a new client. */
  public Map<Bytes, Bytes> contents(String keyspace) {
    Map<Bytes, Bytes> contents = new HashMap<>();
    new ScanIterator(client().keyspace(keyspace), Scan.all())
        .forEachRemaining(entry -> contents.put(entry.key(), entry.value()));
    return contents;
  }

  /** Runs a task after this much simulated time. */
  public void after(long millis, Runnable task) {
    var _ = world.time().schedule(task, Duration.ofMillis(millis));
  }

  public void heal() {
    world.trace().say("all links are healed");
    world.links().heal();
  }

  public long digest() {
    return world.trace().digest();
  }

  public String timeline() {
    return world.trace().timeline();
  }

  @Override
  public void close() {
    threads.forEach(SimulatedThread::end);
    List.copyOf(applications).forEach(SimulatedApplication::end);
    nodes.values().forEach(SimulatedNode::abortThreads);
  }

  /**
   * A client transport that can connect only to some nodes.
   *
   * @param reaches accepts the reachable endpoints
   */
  private record RestrictedTransport(ClientTransport delegate, Predicate<Endpoint> reaches)
      implements ClientTransport {
    @Override
    public String name() {
      return delegate.name();
    }

    @Override
    public boolean carriesWriteAll() {
      return delegate.carriesWriteAll();
    }

    @Override
    public CompletableFuture<Connection> connect(Endpoint endpoint, Duration timeout) {
      return reaches.test(endpoint)
          ? delegate.connect(endpoint, timeout)
          : CompletableFuture.failedFuture(
              KvException.notApplied(ErrorCode.UNAVAILABLE, endpoint + " is unreachable"));
    }

    @Override
    public void close() {
      delegate.close();
    }
  }
}
