package dev.quoin.kv.server;

import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.ClusterOptions;
import dev.quoin.kv.cluster.ClusterParts;
import dev.quoin.kv.cluster.LayoutOptions;
import dev.quoin.kv.cluster.recovery.NodeStorage;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.NodeLink;
import dev.quoin.kv.server.access.AccessControl;
import dev.quoin.kv.server.access.CatalogGuard;
import dev.quoin.kv.server.backup.NodeBackups;
import dev.quoin.kv.server.config.BackupConfig;
import dev.quoin.kv.server.config.ClusterConfig;
import dev.quoin.kv.server.config.ListenerConfig;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.server.dispatch.Dispatcher;
import dev.quoin.kv.server.overview.Overviews;
import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.runtime.Closers;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.DecoratingFactory;
import dev.quoin.kv.spi.storage.ServedAddress;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.RequestHandler;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Builds every node, real or simulated, from its storage outwards. It is public only for the
 * simulation; applications call {@link NodeBuilder#start}. A request passes through the layers in
 * the opposite order:
 *
 * <pre>
 * listener, membership gate, access control, tracing, dispatcher, NodeRequests, backend
 * </pre>
 */
@Internal
public final class NodeAssembly {
  /**
   * The properties of a node that are not settings, because only a simulation changes them.
   *
   * @param isObserved whether the node has a metrics registry and a {@link NodeLog}, which also
   *     observe the real JVM
   * @param snapshotEvery the number of entries between two snapshots of a shard
   * @param parentRetention how long the parents of a split shard are kept
   * @param cluster adjusts the parts of the replication layer
   * @param passwordHash hashes the password of the first administrator
   */
  public record Tuning(
      boolean isObserved,
      int snapshotEvery,
      Duration parentRetention,
      UnaryOperator<ClusterParts> cluster,
      UnaryOperator<String> passwordHash) {
    /** Creates the properties of a node that hashes passwords at the usual cost. */
    public Tuning(
        boolean isObserved,
        int snapshotEvery,
        Duration parentRetention,
        UnaryOperator<ClusterParts> cluster) {
      this(isObserved, snapshotEvery, parentRetention, cluster, AccessControl.PASSWORD_HASH);
    }

    static final Tuning DEFAULTS =
        new Tuning(
            true,
            ClusterOptions.DEFAULT_SNAPSHOT_EVERY,
            LayoutOptions.DEFAULTS.parentRetention(),
            UnaryOperator.identity());
  }

  static final String ACCOUNTS_FILE = "accounts";

  private final NodeConfig config;
  private final Tuning tuning;
  private final Closers closers;
  private final OpenEngines engines = new OpenEngines();
  private final Telemetry telemetry;

  /** The parts as the caller gave them, for engines and logs that are not the node's own. */
  private final Components supplied;

  /** The parts with the node's tracer and metrics. */
  private final Components parts;

  private final Platform platform;
  private final NodeEvents events;
  private final NodeCertificates certificates;
  private final NodeFacts facts;

  /** The endpoint of the first listener of each transport, by transport name. */
  private final Map<String, Endpoint> clientEndpoints = new ConcurrentHashMap<>();

  /** The node, or empty if it has failed to start. */
  private final CompletableFuture<Optional<Node>> started = new CompletableFuture<>();

  private NodeAssembly(Components supplied, Tuning tuning, Closers closers) {
    this.config = supplied.config();
    this.tuning = tuning;
    this.closers = closers;
    this.supplied = supplied;
    this.platform = supplied.platform();
    this.telemetry = tuning.isObserved() ? Telemetry.of(config, engines) : Telemetry.NONE;
    closers.add(telemetry::close);
    this.parts = supplied.observedBy(engines, telemetry);
    this.events = new NodeEvents(config.name(), telemetry.requests(), parts.dispatchListeners());
    this.certificates = new NodeCertificates(config.name(), platform.clock());
    this.facts = new NodeFacts(config, platform.clock());
  }

  /** Implements {@link NodeBuilder#start}. */
  public static Node start(NodeBuilder builder, Tuning tuning) {
    Closers closers = new Closers();
    try {
      return new NodeAssembly(builder.resolve(), tuning, closers).assemble();
    } catch (RuntimeException | Error e) {
      closers.closeAfter(e);
      throw e;
    }
  }

  private Node assemble() {
    // Invalid settings of a transport should fail before the store is created.
    List<ListenerTransport> transports = createTransports();
    parts.settings().logging().warnIfSet();
    EmbeddedKv served = parts.served();
    if (served != null) {
      attachTo(served);
    }
    boolean isReadOnly = served != null && NodeLink.engine(served).isReadOnly();
    NodeLog log = tuning.isObserved() ? NodeLog.begin(config, platform, served != null) : null;
    NodeBackend backend = openBackend();
    scheduleBackups(backend);
    Compactions compactions = new Compactions(engines, platform.scheduler());
    facts.add(compactions::facts);
    NodeRequests requests = new NodeRequests(backend, facts, compactions);
    Dispatcher dispatcher = startDispatcher(backend, requests);

    RequestHandler traced = TracedRequests.before(dispatcher, parts.platform().tracer());
    if (config.cluster() == null && !isReadOnly) {
      // Covers users that are created while the node runs, and a start that is refused below.
      closers.add(() ->
          StoredUsers.mark(
              platform.files(), config.store().data(), backend.exists(Identity.ACCOUNTS)));
    }
    RequestHandler access =
        config.security().enabled()
            ? startAccessControl(traced, requests, backend)
            : startAnonymousAccess(traced, backend);
    if (config.cluster() == null && !isReadOnly) {
      boolean getsAdministrator =
          config.security().enabled() && !config.security().password().isEmpty();
      StoredUsers.mark(
          platform.files(),
          config.store().data(),
          getsAdministrator || backend.exists(Identity.ACCOUNTS));
    }
    RequestHandler handler = gate(access, backend);
    Probe probe = new Probe(backend, telemetry, parts.heap(), access);
    Map<String, Listener> listeners = listen(transports, handler, probe);
    backend.advertise(clientEndpoints);
    if (served != null) {
      announce(isReadOnly);
    }
    SecurityWarnings.warn(config);

    Node node =
        new Node(config, platform, events, dispatcher, facts, listeners, backend, probe, closers);
    telemetry.watch(node, backend, probe);
    if (log != null) {
      log.watch(probe, backend.cluster());
      closers.add(log::close);
    }
    var _ = backend.failure().thenRun(() -> platform.scheduler().execute(node::closeAfterFailure));
    started.complete(Optional.of(node));
    return node;
  }

  /** If the application closes its store during the start, that call waits for the outcome. */
  private void attachTo(EmbeddedKv store) {
    closers.add(() -> started.complete(Optional.empty()));
    closers.add(NodeLink.attach(store, () -> started.join().ifPresent(Node::close))::detach);
    engines.add(NodeLink.engine(store));
  }

  /** Logs where the application's store is served, and records that for the IN_USE error. */
  private void announce(boolean isReadOnly) {
    String address =
        config.listeners().stream()
            .map(ListenerConfig::transport)
            .distinct()
            .map(transport -> clientEndpoints.get(transport) + " (" + transport + ")")
            .collect(Collectors.joining(", "));
    System.getLogger(NodeLog.class.getName())
        .log(System.Logger.Level.INFO, "node " + config.name() + " serves the store at " + address);
    if (!isReadOnly) {
      ServedAddress.write(platform.files(), config.store().data(), address);
      closers.add(() -> ServedAddress.remove(platform.files(), config.store().data()));
    }
  }

  private List<ListenerTransport> createTransports() {
    List<ListenerTransport> transports =
        config.listeners().stream().map(each -> ListenerTransport.of(each, parts)).toList();
    for (ListenerTransport each : transports) {
      certificates.add("quoin.listeners." + each.config().name() + ".tls", "client-ca", each.tls());
    }
    return transports;
  }

  private NodeBackend openBackend() {
    NodeBackend backend =
        config.cluster() == null
            ? StandaloneBackend.open(config, parts, events, closers)
            : ClusterBackend.open(
                parts,
                supplied.engine().get() instanceof DecoratingFactory,
                tuning,
                certificates,
                closers);
    facts.add(backend::facts);
    facts.add(certificates::facts);
    telemetry.watch(certificates);
    return backend;
  }

  private void scheduleBackups(NodeBackend backend) {
    BackupConfig backup = config.backup();
    if (backup == null) {
      return;
    }
    // Only trial restores need the engine's factory, which an application's engine may not have.
    Supplier<NodeStorage> storage =
        () ->
            new NodeStorage(
                platform,
                (directory, logPlatform) -> supplied.log().get().open(directory, logPlatform),
                supplied.engine().get(),
                config.store().settings());
    NodeBackups backups =
        new NodeBackups(
            backup, config.store().data(), backend.export(), backend.cluster(), platform, storage);
    closers.add(backups::close);
    facts.add(backups::facts);
    telemetry.watch(backups);
  }

  private Dispatcher startDispatcher(NodeBackend backend, NodeRequests requests) {

    Dispatcher dispatcher = Dispatcher.start(requests, platform, config.dispatch(), events);
    closers.add(() -> dispatcher.close(Duration.ZERO));
    facts.addLoad(dispatcher);

    Overviews overviews =
        Overviews.start(
            new Overviews.Self(
                config.name(),
                facts::describe,
                () -> clientEndpoints,
                telemetry,
                dispatcher::slowest,
                backend.cluster()),
            platform);
    closers.add(overviews::close);
    requests.add(Request.GetOverview.class, (context, request, caller) -> overviews.answer(caller));
    return dispatcher;
  }

  private AccessControl startAccessControl(
      RequestHandler next, NodeRequests requests, NodeBackend backend) {
    Path data = config.store().data();
    AccessControl.Storage storage =
        new AccessControl.Storage(
            requests.backend(),
            config.cluster() == null ? null : data.resolve(ACCOUNTS_FILE),
            data.resolve("token-keys"),
            tuning.passwordHash());
    AccessControl control = AccessControl.start(next, storage, config.security(), platform, events);
    closers.add(control::close);
    CatalogGuard guard = new CatalogGuard(control, requests.backend(), backend);
    requests.add(Request.Transact.class, guard::transact);
    requests.add(Request.DropKeyspace.class, guard::drop);
    facts.add(() -> control.facts(config.name()));
    certificates.add("quoin.security.tokens.jwks", "ca", control.tokenKeysTls());
    return control;
  }

  private AnonymousAccess startAnonymousAccess(RequestHandler next, NodeBackend backend) {
    AnonymousAccess access = AnonymousAccess.start(next, config, backend, platform.scheduler());
    closers.add(access::close);
    facts.add(access::facts);
    return access;
  }

  private RequestHandler gate(RequestHandler next, NodeBackend backend) {
    ClusterConfig membership = config.cluster();
    Cluster cluster = backend.cluster();
    return membership == null || cluster == null
        ? next
        : new MembershipGate(next, cluster, membership);
  }

  private Map<String, Listener> listen(
      List<ListenerTransport> transports, RequestHandler handler, Probe probe) {
    Map<String, Listener> listeners = new LinkedHashMap<>();
    FileDescriptorBudget descriptors = FileDescriptorBudget.now(transports.size());
    for (ListenerTransport transport : transports) {
      ListenerConfig each = transport.config();
      Listener listener = transport.listen(descriptors.options(each), handler, probe);
      closers.add(listener::close);
      facts.addListener(listener);
      listeners.put(each.name(), listener);
      clientEndpoints.putIfAbsent(each.transport(), listener.endpoint());
    }
    return listeners;
  }
}
