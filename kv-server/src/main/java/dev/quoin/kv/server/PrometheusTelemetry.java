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
 * A node's own registry. Requests, of which there are many, are counted from the first time that
 * somebody reads it: a node whose metrics nobody reads pays nothing for them.
 */
final class PrometheusTelemetry implements Telemetry, DispatchListener {
  /** Those that {@link RequestTimes} has, as timers would cost more than some requests. */
  private static final Set<String> TIMED = Set.of("quoin.server.requests", "quoin.server.queue");

  private final NodeConfig config;
  private final PrometheusMeterRegistry registry;
  private final RequestTimes times = new RequestTimes();
  private final NodeMetrics requests;
  private final StorageMetrics storage;
  private final OpenEngines engines = new OpenEngines();
  private final @Nullable ClusterMetrics replication;
  private final Closers closers = new Closers();
  private volatile boolean isRead;
  private volatile Runnable beforeReading = () -> {};

  PrometheusTelemetry(NodeConfig config) {
    this.config = config;
    this.registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    closers.add(registry::close);
    registry.config().meterFilter(MeterFilter.deny(id -> TIMED.contains(id.getName())));
    registry.getPrometheusRegistry().register(times);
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
        replication == null ? listener : new BothClusterListeners(replication, listener));
  }

  @Override
  public DispatchListener requests() {
    return this;
  }

  @Override
  public void watch(Node node, NodeBackend backing, Probe probe) {
    requests.watch(node);
    Gauges<Node> own =
        new Gauges<>(registry, "quoin.server.", node.name(), node)
            .add("ready", "1 if requests can be carried out", its -> probe.isReady() ? 1 : 0)
            .add("sessions", "Sessions of clients", its -> backing.sessions());
    node.whenStopped(own::remove);
    node.whenStopped(storage.watch(node.name(), engines)::remove);
    Cluster cluster = backing.cluster();
    if (cluster != null && replication != null) {
      replication.watch(cluster);
      ReplicaGauges replicas = new ReplicaGauges(registry);
      beforeReading = () -> replicas.set(cluster.replicas());
    }
    closers.add(ProcessMetrics.in(registry, config.store().data())::close);
  }

  @Override
  public void watch(NodeBackups backups) {
    Gauges<NodeBackups> gauges =
        new Gauges<>(registry, "quoin.backup.", config.name(), backups)
            .add(
                "failing",
                "How many of backup, archiving and trial restore are failing",
                its -> its.status().failures().size())
            .add(
                "gaps",
                "How often changes were gone before this node could archive them",
                its -> (double) its.status().gaps())
            .add(
                "latest.timestamp.seconds",
                "The moment of the newest backup; 0 on nodes that are not on duty",
                its -> seconds(its.status().backup()))
            .add(
                "archived.timestamp.seconds",
                "Up to when changes are archived; 0 on nodes that are not on duty",
                its -> seconds(its.status().archived()));
    closers.add(gauges::remove);
  }

  private static double seconds(@Nullable Instant moment) {
    return moment == null ? 0 : moment.toEpochMilli() / 1000.0;
  }

  @Override
  public String text() {
    isRead = true;
    beforeReading.run();
    return registry.scrape();
  }

  @Override
  public void begin() {
    isRead = true;
  }

  @Override
  public @Nullable RequestTotals totals() {
    return isRead ? times.totals(requests) : null;
  }

  @Override
  public void endedTogether(int reads, int writes) {
    if (isRead) {
      requests.endedTogether(reads, writes);
    }
  }

  @Override
  public void ended(RequestKind kind, @Nullable ErrorCode failure, long queuedNanos, long nanos) {
    if (isRead) {
      times.ended(kind, failure, queuedNanos, nanos);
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
