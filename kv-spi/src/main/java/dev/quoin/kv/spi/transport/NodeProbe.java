package dev.quoin.kv.spi.transport;

/**
 * Exposes a node's readiness and metrics to transports that serve monitoring endpoints, such as
 * HTTP. Thread-safe and non-blocking.
 */
public interface NodeProbe {
  /** Returns whether the node can serve requests now, as for a Kubernetes readiness probe. */
  boolean isReady();

  /** Returns the node's metrics in Prometheus text format, or an empty string if it has none. */
  String metrics();

  /**
   * Returns the heap that the whole node may use, of which a listener's buffers should take no more
   * than a quarter. By default, the maximum heap size.
   */
  default long memoryBytes() {
    return Runtime.getRuntime().maxMemory();
  }
}
