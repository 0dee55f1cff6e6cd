package dev.quoin.kv.server;

import com.sun.management.OperatingSystemMXBean;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.consensus.cluster.ClusterListener;
import dev.quoin.kv.core.StorageMetrics;
import dev.quoin.kv.server.backup.NodeBackups;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.server.dispatch.DispatchListener;
import dev.quoin.kv.server.dispatch.RequestKind;
import dev.quoin.kv.server.overview.RequestTotals;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.message.ReplicaStatus;
import dev.quoin.kv.spi.runtime.Closers;
import dev.quoin.kv.spi.tls.LoadedCertificate;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.File;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A node's built-in Prometheus registry. */
final class PrometheusTelemetry implements Telemetry, DispatchListener {
  /** The meters that {@link RequestHistograms} replaces: a timer can cost more than a request. */
  private static final Set<String> TIMED = Set.of("quoin.server.requests", "quoin.server.queue");

  private final NodeConfig config;
  private final PrometheusMeterRegistry registry;
  private final RequestHistograms histograms = new RequestHistograms();
  private final NodeMetrics requests;
  private final OpenEngines engines;
  private final @Nullable ClusterMetrics replication;
  private final Closers closers = new Closers();
  private final List<Runnable> beforeScrape = new CopyOnWriteArrayList<>();

  PrometheusTelemetry(NodeConfig config, OpenEngines engines) {
    this.engines = engines;
    this.config = config;
    this.registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    closers.add(registry::close);
    registry.config().meterFilter(MeterFilter.deny(id -> TIMED.contains(id.getName())));
    registry.getPrometheusRegistry().register(histograms);
    this.requests = new NodeMetrics(registry);
    this.replication = config.cluster() == null ? null : new ClusterMetrics(registry);
  }

  @Override
  public StorageListener before(StorageListener listener) {
    return StorageListener.both(new StorageMetrics(registry), listener);
  }

  @Override
  public ClusterListener before(ClusterListener listener) {
    return replication == null ? listener : new BothClusterListeners(replication, listener);
  }

  @Override
  public DispatchListener requests() {
    return this;
  }

  @Override
  public void watch(Node node, NodeBackend backend, Probe probe) {
    requests.watch(node);
    Gauges<Node> nodeGauges =
        new Gauges<>(registry, "quoin.server.", node.name(), node)
            .add(
                "ready",
                "1 if the node is ready to serve requests",
                source -> probe.isReady() ? 1 : 0)
            .add(
                "token.keys.missing",
                "1 if the node has not yet fetched the token keys from its JWKS URL",
                source -> probe.lacksTokenKeys() ? 1 : 0)
            .add(
                "token.keys.age.seconds",
                "Time since the node fetched the token keys; 0 without a JWKS URL",
                source -> probe.tokenKeysAge().toMillis() / 1000.0)
            .add(
                "accounts.age.seconds",
                "Time since the node read the current users and roles; 0 without authentication",
                source -> probe.accountsAge().toMillis() / 1000.0)
            .add("sessions", "Client sessions", source -> backend.sessions())
            .add("snapshots", "Open snapshots of clients", source -> backend.snapshots());
    node.whenStopped(nodeGauges::remove);
    var storage =
        new Gauges<>(
            registry, StorageMetrics.PREFIX, node.name(), new CachedValue<>(engines::statistics));
    for (StorageMetrics.Statistic each : StorageMetrics.STATISTICS) {
      storage.add(
          each.name(), each.description(), recent -> each.value().applyAsDouble(recent.get()));
    }
    node.whenStopped(storage::remove);
    KeyspaceMetrics keyspaces = new KeyspaceMetrics(registry, node.name());
    beforeScrape.add(() -> keyspaces.set(backend.evictions()));
    Cluster cluster = backend.cluster();
    if (cluster != null && replication != null) {
      replication.watch(cluster);
      ReplicaGauges replicas = new ReplicaGauges(registry);
      beforeScrape.add(() -> replicas.set(cluster.replicas()));
    }
    closers.add(bindProcessMetrics(registry, config.store().data())::close);
  }

  @Override
  public void watch(NodeBackups backups) {
    Gauges<NodeBackups> gauges =
        new Gauges<>(registry, "quoin.backup.", config.name(), backups)
            .add(
                "failing",
                "Number of failing backup tasks (backup, archiving, trial restore)",
                source -> source.status().failures().size())
            .add(
                "gaps",
                "Times that this node could not continue the archive",
                source -> (double) source.status().gaps())
            .add(
                "latest.timestamp.seconds",
                "Time of the latest intact backup; 0 if none is known",
                source -> seconds(source.status().backup()))
            .add(
                "archived.timestamp.seconds",
                "Latest moment that the archive restores; 0 if none is known",
                source -> seconds(source.status().archived()));
    closers.add(gauges::remove);
  }

  @Override
  public void watch(NodeCertificates certificates) {
    MultiGauge expiry =
        MultiGauge.builder("quoin.server.certificate.expiry.timestamp.seconds")
            .description("Time at which a certificate that the node uses expires")
            .tag("node", config.name())
            .register(registry);
    beforeScrape.add(() ->
        expiry.register(
            certificates.all().stream().map(PrometheusTelemetry::expiry).toList(), true));
  }

  private static MultiGauge.Row<Number> expiry(NodeCertificates.Used used) {
    LoadedCertificate loaded = used.loaded();
    return MultiGauge.Row.of(
        Tags.of("setting", used.setting())
            .and("own", Boolean.toString(loaded.isInLocalChain()))
            .and("subject", loaded.subject())
            .and("serial", loaded.certificate().getSerialNumber().toString(16)),
        loaded.validUntil().getEpochSecond());
  }

  private static double seconds(@Nullable Instant moment) {
    return moment == null ? 0 : moment.toEpochMilli() / 1000.0;
  }

  @Override
  public String text() {
    beforeScrape.forEach(Runnable::run);
    return registry.scrape();
  }

  @Override
  public RequestTotals totals() {
    return histograms.totals(requests);
  }

  @Override
  public void endedTogether(int reads, int writes) {
    requests.endedTogether(reads, writes);
  }

  @Override
  public void ended(RequestKind kind, @Nullable ErrorCode failure, long queuedNanos, long nanos) {
    histograms.ended(kind, failure, queuedNanos, nanos);
  }

  @Override
  public void refused(RequestKind kind, ErrorCode why, long nanos) {
    requests.refused(kind, why, nanos);
  }

  @Override
  public void defect(RequestKind kind, Throwable defect) {
    requests.defect(kind, defect);
  }

  @Override
  public void close() {
    closers.close();
  }

  /**
   * The per-replica gauges {@code quoin.raft.replica.*}, which exist as long as the replica does.
   */
  private static final class ReplicaGauges {
    private final Map<MultiGauge, ToLongFunction<ReplicaStatus>> gauges = new LinkedHashMap<>();

    ReplicaGauges(MeterRegistry registry) {
      add(registry, "leads", "1 if this replica leads its group", ReplicaGauges::leads);
      add(registry, "term", "Current Raft term", ReplicaStatus::term);
      add(
          registry,
          "commit.index",
          "Index of the last entry known to be committed",
          ReplicaStatus::commitIndex);
      add(
          registry,
          "applied.index",
          "Index of the last applied entry",
          ReplicaStatus::appliedIndex);
    }

    private void add(
        MeterRegistry registry,
        String name,
        String description,
        ToLongFunction<ReplicaStatus> metric) {
      gauges.put(
          MultiGauge.builder("quoin.raft.replica." + name)
              .description(description)
              .register(registry),
          metric);
    }

    private static long leads(ReplicaStatus replica) {
      return replica.role() == ReplicaStatus.Role.LEADER ? 1 : 0;
    }

    void set(List<ReplicaStatus> replicas) {
      gauges.forEach((gauge, metric) ->
          gauge.register(
              replicas.stream()
                  .map(replica ->
                      MultiGauge.Row.of(
                          Tags.of("group", Long.toString(replica.group()), "pool", replica.pool()),
                          metric.applyAsLong(replica)))
                  .toList(),
              true));
    }
  }

  /** Registers the build, process, JVM and data disk metrics. The caller closes the result. */
  private static JvmGcMetrics bindProcessMetrics(MeterRegistry registry, Path data) {
    JvmGcMetrics pauses = new JvmGcMetrics();
    Gauge.builder("quoin.build.info", () -> 1)
        .description("Versions of Quoin and Java")
        .tag("version", NodeFacts.version())
        .tag("java", Runtime.version().toString())
        .register(registry);
    // Micrometer's built-in meter reports nanoseconds rather than seconds.
    FunctionCounter.builder(
            "process.cpu",
            ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class),
            system -> system.getProcessCpuTime() / 1e9)
        .baseUnit("seconds")
        .description("CPU time used by the process")
        .register(registry);
    Stream.<MeterBinder>of(
            pauses,
            new JvmMemoryMetrics(),
            new JvmThreadMetrics(),
            new UptimeMetrics(),
            new FileDescriptorMetrics())
        .forEach(binder -> binder.bindTo(registry));
    // Micrometer's binder would publish the directory's path to anyone who can scrape.
    File directory = data.toFile();
    Gauge.builder("disk.free", directory::getUsableSpace)
        .tag("path", "data")
        .baseUnit("bytes")
        .description("Usable space on the data disk")
        .register(registry);
    Gauge.builder("disk.total", directory::getTotalSpace)
        .tag("path", "data")
        .baseUnit("bytes")
        .description("Size of the data disk")
        .register(registry);
    return pauses;
  }
}
