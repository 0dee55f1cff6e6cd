package dev.quoin.kv.server;

import dev.quoin.kv.consensus.cluster.ClusterListener;
import dev.quoin.kv.internal.status.LatencyBuckets;
import dev.quoin.kv.server.backup.NodeBackups;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.server.dispatch.DispatchListener;
import dev.quoin.kv.server.overview.RequestCounts;
import dev.quoin.kv.server.overview.RequestTotals;
import dev.quoin.kv.spi.event.StorageListener;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A node's built-in metrics. Thread-safe. */
interface Telemetry extends RequestCounts, AutoCloseable {
  /** Records no metrics. */
  Telemetry NONE =
      new Telemetry() {
        @Override
        public DispatchListener requests() {
          return DispatchListener.NONE;
        }

        @Override
        public void watch(Node node, NodeBackend backend, Probe probe) {}

        @Override
        public String text() {
          return "";
        }

        @Override
        public @Nullable RequestTotals totals() {
          return null;
        }

        @Override
        public void close() {}
      };

  /** Returns Prometheus telemetry, or {@link #NONE} if its libraries are missing. */
  static Telemetry of(NodeConfig config, OpenEngines engines) {
    try {
      return new PrometheusTelemetry(config, engines);
    } catch (NoClassDefFoundError e) {
      return NONE;
    }
  }

  /** Returns a listener that records the metrics of an event, and then calls {@code listener}. */
  default StorageListener before(StorageListener listener) {
    return listener;
  }

  /** Like {@link #before(StorageListener)}. */
  default ClusterListener before(ClusterListener listener) {
    return listener;
  }

  /** Returns the listener that records request metrics. It never throws. */
  DispatchListener requests();

  /** Registers the gauges of a running node. */
  void watch(Node node, NodeBackend backend, Probe probe);

  /** Registers the gauges of scheduled backups. */
  default void watch(NodeBackups backups) {}

  /** Registers the gauges of the certificates' expiry. */
  default void watch(NodeCertificates certificates) {}

  /** Returns all metrics in the Prometheus text format. */
  String text();

  @Override
  default List<Long> boundNanos() {
    return LatencyBuckets.latencyNanos();
  }

  @Override
  void close();
}
