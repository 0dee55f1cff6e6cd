package dev.quoin.kv.server;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.consensus.cluster.Cluster;
import dev.quoin.kv.consensus.cluster.ClusterListener;
import dev.quoin.kv.server.backup.NodeBackups;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.server.dispatch.DispatchListener;
import dev.quoin.kv.server.dispatch.RequestKind;
import dev.quoin.kv.server.overview.RequestTotals;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Closers;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Instant;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A node's built-in Prometheus registry. Requests are timed only once the metrics have been read,
 * so an unmonitored node does not pay for them.
 */
final class PrometheusTelemetry implements Telemetry, DispatchListener {
  /**
   * The meters that {@link RequestHistograms} replaces, because Micrometer timers can cost more
   * than a request.
   */
  private static final Set<String> TIMED = Set.of("quoin.server.requests", "quoin.server.queue");

  private final NodeConfig config;
  private final PrometheusMeterRegistry registry;
  private final RequestHistograms histograms = new RequestHistograms();
  private final NodeMetrics requests;
  private final StorageMetrics storage;
  private final OpenEngines engines = new OpenEngines();
  private final @Nullable ClusterMetrics replication;
  private final Closers closers = new Closers();
  private volatile boolean isEnabled;
  private volatile Runnable beforeScrape = () -> {};

  PrometheusTelemetry(NodeConfig config) {
    this.config = config;
    this.registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    closers.add(registry::close);
    registry.config().meterFilter(MeterFilter.deny(id -> TIMED.contains(id.getName())));
    registry.getPrometheusRegistry().register(histograms);
    this.requests = new NodeMetrics(registry);
    this.storage = new StorageMetrics(registry);
    this.replication = config.cluster() == null ? null : new ClusterMetrics(registry);
  }

  @Override
  public NodeParts parts(NodeParts given) {
    ClusterListener listener = given.clusterListener();
    return new NodeParts(
        given.platform(),
        given.engines().stream().map(engines::of).toList(),
        given.transports(),
        given.logs(),
        given.peerTransports(),
        given.dispatchListeners(),
        StorageListener.both(storage, given.storageListener()),
        replication == null ? listener : new CompositeClusterListener(replication, listener));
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
            .add("sessions", "Client sessions", source -> backend.sessions());
    node.whenStopped(nodeGauges::remove);
    node.whenStopped(storage.watch(node.name(), engines)::remove);
    Cluster cluster = backend.cluster();
    if (cluster != null && replication != null) {
      replication.watch(cluster);
      ReplicaGauges replicas = new ReplicaGauges(registry);
      beforeScrape = () -> replicas.set(cluster.replicas());
    }
    closers.add(ProcessMetrics.in(registry, config.store().data())::close);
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
                "Times that changes were discarded before this node could archive them",
                source -> (double) source.status().gaps())
            .add(
                "latest.timestamp.seconds",
                "Time of the latest backup; 0 on nodes that do not run the backups",
                source -> seconds(source.status().backup()))
            .add(
                "archived.timestamp.seconds",
                "Time up to which changes are archived; 0 on nodes that do not run the backups",
                source -> seconds(source.status().archived()));
    closers.add(gauges::remove);
  }

  private static double seconds(@Nullable Instant moment) {
    return moment == null ? 0 : moment.toEpochMilli() / 1000.0;
  }

  @Override
  public String text() {
    isEnabled = true;
    beforeScrape.run();
    return registry.scrape();
  }

  @Override
  public void begin() {
    isEnabled = true;
  }

  @Override
  public @Nullable RequestTotals totals() {
    return isEnabled ? histograms.totals(requests) : null;
  }

  @Override
  public void endedTogether(int reads, int writes) {
    if (isEnabled) {
      requests.endedTogether(reads, writes);
    }
  }

  @Override
  public void ended(RequestKind kind, @Nullable ErrorCode failure, long queuedNanos, long nanos) {
    if (isEnabled) {
      histograms.ended(kind, failure, queuedNanos, nanos);
    }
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
}
