package dev.quoin.kv.server;

import dev.quoin.kv.server.backup.NodeBackups;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.server.dispatch.DispatchListener;
import dev.quoin.kv.server.overview.RequestCounts;
import dev.quoin.kv.server.overview.RequestTotals;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a node measures by itself, for those who look after it. Thread-safe. */
interface Telemetry extends RequestCounts, AutoCloseable {
  /** Measures nothing. */
  Telemetry NONE =
      new Telemetry() {
        @Override
        public NodeParts parts(NodeParts given) {
          return given;
        }

        @Override
        public DispatchListener requests() {
          return DispatchListener.NONE;
        }

        @Override
        public void watch(Node node, NodeBackend backing, Probe probe) {
          // Nothing is measured.
        }

        @Override
        public String text() {
          return "";
        }

        @Override
        public void begin() {
          // Nothing is counted.
        }

        @Override
        public @Nullable RequestTotals totals() {
          return null;
        }

        @Override
        public void close() {
          // Nothing was opened.
        }
      };

  /** Returns one for Prometheus where Micrometer's registry for it can be used. */
  static Telemetry of(NodeConfig config) {
    try {
      return new PrometheusTelemetry(config);
    } catch (NoClassDefFoundError e) {
      return NONE;
    }
  }

  /** Returns the parts of the node with listeners that measure. */
  NodeParts parts(NodeParts given);

  /** Returns who is told what becomes of requests; it never throws. */
  DispatchListener requests();

  /** Measures what can be seen of a node that runs. */
  void watch(Node node, NodeBackend backing, Probe probe);

  /** Measures how the backups of a node are going. */
  default void watch(NodeBackups backups) {}

  /** Returns all in the text format of Prometheus. */
  String text();

  @Override
  default List<Long> boundNanos() {
    return Buckets.latencyNanos();
  }

  @Override
  void close();
}
