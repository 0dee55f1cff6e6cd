package dev.quoin.kv.server;

import com.google.inject.Guice;
import com.google.inject.Module;
import com.google.inject.Stage;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.cluster.Cluster;
import dev.quoin.kv.consensus.cluster.recovery.NodeStorage;
import dev.quoin.kv.server.access.AccessControl;
import dev.quoin.kv.server.backup.ExportRequests;
import dev.quoin.kv.server.backup.NodeBackups;
import dev.quoin.kv.server.config.BackupConfig;
import dev.quoin.kv.server.config.ClusterConfig;
import dev.quoin.kv.server.config.ListenerConfig;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.server.dispatch.Dispatcher;
import dev.quoin.kv.server.overview.Overviews;
import dev.quoin.kv.spi.internal.Futures;
import dev.quoin.kv.spi.message.ClusterStatus;
import dev.quoin.kv.spi.runtime.Closers;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.trace.Tracer;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.RequestHandler;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One server process: a store, and the wires over which it is reached. Running from {@link #start}
 * until {@link #stop}, or until its device fails: then it stops by itself. Thread-safe.
 */
public final class Node implements AutoCloseable {
  /** What the transports are given beyond the patience they were asked for. */
  private static final Duration GRACE = Duration.ofSeconds(1);

  /** How long calls under way have when the device has failed. */
  private static final Duration FAILED_TIMEOUT = Duration.ofSeconds(2);

  private final NodeConfig config;
  private final Platform platform;
  private final Events events;
  private final Dispatcher dispatcher;
  private final NodeFacts facts;
  private final Map<String, Listener> listeners;
  private final NodeBackend backing;
  private final Probe probe;
  private final Closers closers;
  private final AtomicBoolean stopping = new AtomicBoolean();
  private final CompletableFuture<Boolean> stopped = new CompletableFuture<>();

  private Node(
      NodeConfig config,
      Platform platform,
      Events events,
      Dispatcher dispatcher,
      NodeFacts facts,
      Map<String, Listener> listeners,
      NodeBackend backing,
      Probe probe,
      Closers closers) {
    this.config = config;
    this.platform = platform;
    this.events = events;
    this.dispatcher = dispatcher;
    this.facts = facts;
    this.listeners = listeners;
    this.backing = backing;
    this.probe = probe;
    this.closers = closers;
  }

  /**
   * Starts a node: opens its store, then listens. What was opened is closed again if that fails.
   *
   * @throws KvException NOT_APPLIED: INVALID_ARGUMENT if an engine or wire is not there or does not
   *     take its settings, IN_USE if somebody else has the directory or listens there,
   *     WRONG_ENGINE, FORMAT_TOO_NEW, DAMAGED, IO_ERROR
   */
  public static Node start(NodeConfig config, NodeParts parts) {
    Closers closers = new Closers();
    try {
      return open(config, parts, closers);
    } catch (RuntimeException | Error e) {
      closers.closeAfter(e);
      throw e;
    }
  }

  /**
   * Starts a node of what the modules bind and what is on the class path.
   *
   * @param modules may bind engines, transports and listeners as {@link NodeModule} says
   * @throws KvException as {@link #start(NodeConfig, NodeParts)}
   */
  public static Node start(NodeConfig config, Module... modules) {
    List<Module> all = new ArrayList<>(List.of(modules));
    all.add(new NodeModule());
    NodeParts parts = Guice.createInjector(Stage.PRODUCTION, all).getInstance(NodeParts.class);
    return start(config, parts);
  }

  /**
   * Makes the directory of a node that begins a cluster with what an embedded store has; {@link
   * #start} goes on from there. The store stays as it is, and nobody has it open meanwhile. Blocks.
   *
   * @param config of a member of a cluster, whose {@code quoin.store.data} is empty
   * @param store the directory of the store, of the engine that {@code config} names
   * @return the names of the keyspaces
   * @throws KvException as {@link #start(NodeConfig, NodeParts)}; it may be tried again then
   */
  public static List<String> createFrom(Path store, NodeConfig config, NodeParts parts) {
    ClusterConfig cluster = config.cluster();
    if (cluster == null) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "quoin.cluster.founders: none (expected: at least this node, %s)"
              .formatted(config.name()));
    }
    return ClusterBackend.create(config, cluster, parts, store);
  }

  private static Node open(NodeConfig config, NodeParts given, Closers closers) {
    Platform platform = given.platform();
    Telemetry telemetry = Telemetry.of(config);
    closers.add(telemetry::close);
    Tracer tracer = given.platform().tracer().with("quoin.node", config.name());
    NodeParts parts = telemetry.parts(given.tracer(tracer));
    Events events = new Events(config.name(), telemetry.requests(), parts.dispatchListeners());
    List<Wire> wires = config.listeners().stream().map(each -> Wire.of(each, parts)).toList();
    NodeBackend backing =
        config.cluster() == null
            ? StoreBackend.open(config, parts, events, closers)
            : ClusterBackend.open(config, config.cluster(), parts, closers);
    NodeFacts facts = new NodeFacts(config, backing::facts, platform.clock());
    BackupConfig backup = config.backup();
    if (backup != null) {
      NodeStorage storage =
          new NodeStorage(
              platform,
              // A single node never opens one, and may have none.
              (directory, world) -> given.log().open(directory, world),
              given.engine(config.store().engine()),
              config.store().settings());
      NodeBackups backups =
          new NodeBackups(
              backup, config.store().data(), backing.export(), backing.cluster(), storage);
      closers.add(backups::close);
      facts.add(backups::facts);
      telemetry.watch(backups);
    }
    CompletableFuture<Dispatcher> made = new CompletableFuture<>();
    Supplier<Map<String, String>> described = () -> describe(facts, made.join());
    Map<String, Endpoint> served = new ConcurrentHashMap<>();
    Overviews requests =
        Overviews.start(
            new ExportRequests(backing.requests(described), backing.export()),
            new Overviews.Self(
                config.name(),
                described,
                () -> served,
                telemetry,
                () -> made.join().slowest(),
                backing.cluster()),
            platform);
    closers.add(requests::close);
    Dispatcher dispatcher = Dispatcher.start(requests, platform, config.dispatch(), events);
    closers.add(() -> dispatcher.close(Duration.ZERO));
    made.complete(dispatcher);
    Map<String, Listener> listeners = new LinkedHashMap<>();
    RequestHandler entrance = TracedRequests.before(dispatcher, tracer);
    if (config.security().enabled()) {
      AccessControl control = AccessControl.start(entrance, config.security(), platform, events);
      closers.add(control::close);
      facts.add(
          () ->
              control.lostAuditLines() == 0
                  ? Map.of()
                  : Map.of(
                      ClusterStatus.WARNING_FACT + "audit",
                      "node %s could not write %s lines of its audit log; check the disk"
                          .formatted(config.name(), control.lostAuditLines())));
      entrance = control;
    }
    ClusterConfig membership = config.cluster();
    Cluster cluster = backing.cluster();
    if (membership != null && cluster != null) {
      entrance = new MembershipGate(entrance, cluster, membership);
    }
    Probe probe = new Probe(backing, telemetry);
    Descriptors descriptors = Descriptors.now(config.listeners().size());
    for (Wire wire : wires) {
      ListenerConfig each = wire.config();
      Listener listener = wire.listen(descriptors.options(each), entrance, probe);
      closers.add(listener::close);
      facts.listens(listener);
      listeners.put(each.name(), listener);
      served.putIfAbsent(each.transport(), listener.endpoint());
    }
    backing.serves(served);
    Exposure.warn(config);
    Node node =
        new Node(config, platform, events, dispatcher, facts, listeners, backing, probe, closers);
    telemetry.watch(node, backing, probe);
    var unused = backing.failure().thenRun(() -> platform.scheduler().execute(node::close));
    return node;
  }

  private static Map<String, String> describe(NodeFacts facts, Dispatcher dispatcher) {
    return facts.describe(dispatcher.requestsUnderWay(), dispatcher.bytesUnderWay());
  }

  /** Returns the name of this node. */
  public String name() {
    return config.name();
  }

  /** Returns where each listener listens, by its name, with the ports that were chosen. */
  public Map<String, Endpoint> endpoints() {
    Map<String, Endpoint> endpoints = new LinkedHashMap<>();
    listeners.forEach((name, listener) -> endpoints.put(name, listener.endpoint()));
    return Collections.unmodifiableMap(endpoints);
  }

  /** Returns what this node says of itself, as it answers {@code Describe}. */
  public Map<String, String> facts() {
    return describe(facts, dispatcher);
  }

  /** Returns its part in a cluster, which it closes itself; null if it is a store of its own. */
  public @Nullable Cluster cluster() {
    return backing.cluster();
  }

  /** Returns how many connections there are. */
  public int connections() {
    return facts.connections();
  }

  /** Returns how many requests are under way. */
  public int requestsUnderWay() {
    return dispatcher.requestsUnderWay();
  }

  /** Returns about how many bytes the requests under way take. */
  public long bytesUnderWay() {
    return dispatcher.bytesUnderWay();
  }

  /** Returns how many requests wait for a thread. */
  public int requestsWaiting() {
    return dispatcher.waiting();
  }

  /**
   * Returns what is completed when the device under the store has failed, so that what was written
   * last may not be durable: with IN_DOUBT and one sentence that says so. The node then stops by
   * itself, taking no more connections and calls at once; {@link #stop} waits for that.
   */
  public CompletableFuture<KvException> deviceFailure() {
    return backing.failure().copy();
  }

  /**
   * Stops gracefully: takes no more connections and calls, has what is under way answered, and then
   * closes the store, which makes everything durable that was written and lets go of its directory.
   * Blocks for about {@code timeout} at most; what was not answered until then fails. May be called
   * twice: the second caller waits for the first.
   *
   * @return whether everything under way was answered, and the device has not failed
   * @throws KvException what closing the store failed with, unless that was the device
   */
  public boolean stop(Duration timeout) {
    probe.stops();
    if (stopping.compareAndSet(false, true)) {
      try {
        long began = platform.clock().nanos();
        boolean hopeless = backing.failure().isDone() && timeout.compareTo(FAILED_TIMEOUT) > 0;
        Duration most = hopeless ? FAILED_TIMEOUT : timeout;
        dispatcher.endWatches();
        boolean answered = drain(most);
        Duration left = most.minusNanos(platform.clock().nanos() - began);
        answered &= dispatcher.close(left.isNegative() ? Duration.ZERO : left);
        closers.close();
        stopped.complete(answered && !backing.failure().isDone());
      } catch (RuntimeException | Error e) {
        if (!backing.failure().isDone()) {
          stopped.completeExceptionally(e);
          throw e;
        }
        stopped.complete(false);
      }
    }
    return Futures.join(stopped);
  }

  /** All at once, so that none takes calls while another one is drained. */
  private boolean drain(Duration timeout) {
    CountDownLatch drained = new CountDownLatch(listeners.size());
    AtomicBoolean answered = new AtomicBoolean(true);
    for (Listener listener : listeners.values()) {
      platform
          .scheduler()
          .execute(
              () -> {
                try {
                  if (!listener.drain(timeout)) {
                    answered.set(false);
                  }
                } catch (RuntimeException e) {
                  events.drainFailed(e);
                  answered.set(false);
                } finally {
                  drained.countDown();
                }
              });
    }
    try {
      return drained.await(timeout.plus(GRACE).toNanos(), TimeUnit.NANOSECONDS) && answered.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Runs a task when this has stopped; at once if it has. */
  void whenStopped(Runnable task) {
    var unused = stopped.whenComplete((answered, failure) -> task.run());
  }

  /** Stops gracefully, with the patience of the configuration. */
  @Override
  public void close() {
    stop(config.shutdownPatience());
  }
}
