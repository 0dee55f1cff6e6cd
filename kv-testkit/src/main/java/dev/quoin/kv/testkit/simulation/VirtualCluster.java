package dev.quoin.kv.testkit.simulation;

import dev.quoin.kv.Kv;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.consensus.catalog.CatalogState;
import dev.quoin.kv.consensus.cluster.Cluster;
import dev.quoin.kv.spi.internal.Futures;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Endpoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * A cluster in a world of its own, to which a test may do whatever happens to clusters. Time passes
 * only while somebody waits for something, and everything that happens follows from the seed.
 *
 * <pre>{@code
 * VirtualCluster cluster = VirtualCluster.start(options, seed);
 * Keyspace keyspace = cluster.client().keyspace(Kv.DEFAULT_KEYSPACE);
 * cluster.thread("one", () -> keyspace.put(utf8("k"), utf8("1")));
 * cluster.losePower("n1");
 * cluster.run(Duration.ofSeconds(2));
 * cluster.restart("n1");
 * }</pre>
 *
 * <p>Nodes are called {@code n1}, {@code n2} and so on. For one thread, and those started by {@link
 * #thread}.
 */
public final class VirtualCluster implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /** Nodes that do so much in one moment keep each other busy for ever. */
  private static final int MAX_AT_ONCE = 1_000_000;

  private static final Duration LOOK = Duration.ofMillis(50);
  private static final int FIRST_PORT = 7_000;

  private final World world;
  private final Map<String, SimulatedNode> nodes = new TreeMap<>();
  private final List<SimulatedThread> threads = new ArrayList<>();

  /** The epoch of the last catalog that {@link #isSettled} has looked at. */
  private long judgedEpoch = -1;

  private boolean settled;

  private VirtualCluster(SimulationOptions options, LogLimits logLimits, int founding, long seed) {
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
    peers.forEach(
        (name, peer) -> {
          Endpoint endpoint = new Endpoint(World.HOST, peer.port() + 1);
          world.name(endpoint, name);
          nodes.put(
              name, new SimulatedNode(name, peer, endpoint, options, logLimits, world, founders));
        });
  }

  /** Starts a cluster; on return it serves the keyspace {@code default}. */
  public static VirtualCluster start(SimulationOptions options, long seed) {
    return start(options, options.nodes(), seed);
  }

  /** Starts a cluster with its first {@code founding} nodes; the others are yet to be started. */
  static VirtualCluster start(SimulationOptions options, int founding, long seed) {
    return start(options, LogLimits.TIGHT, founding, seed);
  }

  static VirtualCluster start(
      SimulationOptions options, LogLimits logLimits, int founding, long seed) {
    VirtualCluster cluster = new VirtualCluster(options, logLimits, founding, seed);
    cluster.nodes.values().stream().limit(founding).forEach(SimulatedNode::start);
    cluster.look();
    cluster.until("every shard to have a leader", cluster::isServing);
    return cluster;
  }

  private void look() {
    nodes.forEach(
        (name, node) -> {
          Cluster cluster = node.cluster();
          if (cluster != null) {
            world.invariants().look(name, cluster.replicas(), node.isPaused());
          }
        });
    var unused = world.time().schedule(this::look, LOOK);
  }

  /** Returns whether some node knows a leader of every shard. */
  boolean isServing() {
    return nodes.values().stream().anyMatch(SimulatedNode::isRunning)
        && shardMap().serves(Kv.DEFAULT_KEYSPACE);
  }

  /** Returns the newest map that a running node has. */
  ShardMap shardMap() {
    return nodes.values().stream()
        .map(SimulatedNode::cluster)
        .filter(cluster -> cluster != null)
        .map(Cluster::shardMap)
        .max((one, other) -> Long.compare(one.epoch(), other.epoch()))
        .orElseThrow(() -> new IllegalStateException("no node is running"));
  }

  /** Returns the names of the nodes. */
  public List<String> nodes() {
    return List.copyOf(nodes.keySet());
  }

  SimulatedNode node(String name) {
    SimulatedNode node = nodes.get(name);
    if (node == null) {
      throw new IllegalArgumentException(
          "node: %s (expected: one of %s)".formatted(name, nodes.keySet()));
    }
    return node;
  }

  World world() {
    return world;
  }

  /**
   * Returns a client with a session of its own, whose calls let time pass until they are answered.
   */
  public Kv client() {
    return new SimulatedKv(connect(), this);
  }

  /** Returns a client for asynchronous calls; blocking ones would wait for ever. */
  KvClient connect() {
    return connect(world.network().client());
  }

  /** Returns such a client that reaches some of the nodes only. */
  KvClient connect(Set<String> reached) {
    return connect(new Fenced(world.network().client(), at -> reached.contains(world.nameAt(at))));
  }

  private KvClient connect(ClientTransport transport) {
    SplittableRandom random = world.random().split();
    Life life = new Life(world.time(), random.split(), world::defect);
    return KvClient.builder()
        .endpoints(nodes.values().stream().map(it -> it.endpoint.toString()).toArray(String[]::new))
        .transport(new SimulatedClientTransport(transport, world))
        .platform(new Platform(world.time(), life, random::nextLong, Platform.system().files()))
        .build();
  }

  /**
   * Starts a thread of the application. It runs whenever the simulation does, and never at the same
   * time as it or another one, so that only its calls let others go on.
   */
  public void thread(String name, Runnable body) {
    SimulatedThread thread = new SimulatedThread(world, name, body);
    threads.add(thread);
    world.time().execute(thread::resume);
  }

  /** Lets everything go on until all threads have ended; fails with what one of them threw. */
  public void join() {
    until("the threads to end", () -> threads.stream().allMatch(SimulatedThread::hasEnded));
    for (SimulatedThread thread : threads) {
      Throwable failure = thread.failure();
      if (failure != null) {
        throw new AssertionError("a thread failed: " + failure, failure);
      }
    }
    threads.clear();
  }

  /** Lets so much time pass. */
  public void run(Duration time) {
    CompletableFuture<Boolean> over = new CompletableFuture<>();
    var unused = world.time().schedule(() -> over.complete(true), time);
    await(over);
  }

  /** Lets time pass until a condition holds; fails if it does not within two minutes. */
  public void until(String what, BooleanSupplier condition) {
    long end = world.time().nanos() + TIMEOUT.toNanos();
    long moment = 0;
    int events = 0;
    while (!condition.getAsBoolean()) {
      long now = world.time().nanos();
      events = now == moment ? events + 1 : 0;
      moment = now;
      if (now > end || events > MAX_AT_ONCE || !world.time().runNext()) {
        throw new AssertionError(
            "waited in vain for %s%s%s"
                .formatted(what, events > MAX_AT_ONCE ? ", as time stands still" : "", standing()));
      }
      world.invariants().check();
    }
  }

  /** Returns a line for each replica there is. */
  private String standing() {
    StringBuilder text = new StringBuilder();
    for (String name : nodes()) {
      Cluster cluster = node(name).cluster();
      if (cluster == null) {
        text.append("\n  ").append(name).append(" does not run");
      } else {
        cluster.replicas().forEach(it -> text.append("\n  ").append(name).append(": ").append(it));
      }
    }
    return text.toString();
  }

  /** Waits for the end of a call, and returns its answer or throws its failure. */
  <T> T await(CompletableFuture<T> answer) {
    SimulatedThread thread = SimulatedThread.current();
    if (thread == null) {
      until("an answer", answer::isDone);
    } else if (!answer.isDone()) {
      thread.await(answer);
    }
    return Futures.join(answer);
  }

  /** Takes the power from a node: what it had not synced may be gone. */
  public void losePower(String node) {
    world.trace().say(node + " loses its power");
    node(node).losePower();
  }

  /** Ends a node as {@code kill -9} does. */
  public void kill(String node) {
    world.trace().say(node + " is killed");
    node(node).kill();
  }

  /** Starts a node again, on the disk it had. */
  public void restart(String node) {
    node(node).start();
  }

  /** Holds a node still. */
  public void pause(String node) {
    world.trace().say(node + " is paused");
    node(node).pause();
  }

  /** Lets a node go on that was held. */
  public void resume(String node) {
    world.trace().say(node + " goes on");
    node(node).resume();
  }

  /** Cuts a node off from all others, which clients still reach. */
  public void cut(String node) {
    world.trace().say(node + " is cut off");
    for (String other : nodes.keySet()) {
      world.links().set(node, other, 100, 0);
      world.links().set(other, node, 100, 0);
    }
  }

  /** Cuts the link between two nodes, which both still reach all others. */
  void cutLink(String one, String other) {
    world.trace().say("the link between " + one + " and " + other + " is cut");
    world.links().set(one, other, 100, 0);
    world.links().set(other, one, 100, 0);
  }

  /** Silently drops the answers of a node to all clients, and their requests too if asked. */
  void cutClients(String node, boolean requestsToo) {
    world.trace().say((requestsToo ? "clients do not reach " : "clients do not hear ") + node);
    world.links().set(node, Links.CLIENTS, 100, 0);
    if (requestsToo) {
      world.links().set(Links.CLIENTS, node, 100, 0);
    }
  }

  /** Cuts the nodes into two parts that do not hear each other, which clients still reach. */
  void split(Set<String> part) {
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

  /** Returns whether no replica has to go anywhere, as the newest catalog has it. */
  boolean isSettled() {
    CatalogState newest =
        nodes.values().stream()
            .map(SimulatedNode::cluster)
            .filter(Objects::nonNull)
            .map(Cluster::catalog)
            .max(Comparator.comparingLong(CatalogState::epoch))
            .orElse(null);
    // Asked after every event, and placing replicas takes far longer than most of them.
    if (newest != null && newest.epoch() != judgedEpoch) {
      judgedEpoch = newest.epoch();
      settled = newest.isSettled();
    }
    return newest != null && settled;
  }

  /** Mends all ways between nodes. */
  public void mend() {
    world.trace().say("all ways are well");
    world.links().mend();
  }

  /** Returns a number that is the same for the same seed and the same doings, and for no others. */
  public long digest() {
    return world.trace().digest();
  }

  /** Returns what has happened, a line for each thing that people may want to know. */
  public String timeline() {
    return world.trace().timeline();
  }

  /** Ends the threads that were started; everything else ends by itself. */
  @Override
  public void close() {
    threads.forEach(SimulatedThread::end);
  }
}
