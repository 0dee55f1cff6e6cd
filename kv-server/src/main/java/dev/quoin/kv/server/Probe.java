package dev.quoin.kv.server;

import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.transport.NodeProbe;
import java.util.function.BooleanSupplier;

/** Supplies a node's readiness and metrics endpoints. */
final class Probe implements NodeProbe {
  private final NodeBackend backend;
  private final Telemetry telemetry;
  private final BooleanSupplier lacksTokenKeys;
  private final HeapShare heap;
  private volatile boolean isStopping;

  Probe(NodeBackend backend, Telemetry telemetry, HeapShare heap, BooleanSupplier lacksTokenKeys) {
    this.lacksTokenKeys = lacksTokenKeys;
    this.heap = heap;
    this.backend = backend;
    this.telemetry = telemetry;
  }

  /** Reports the node as not ready from now on, so that load balancers stop routing to it. */
  void markStopping() {
    isStopping = true;
  }

  @Override
  public boolean isReady() {
    return !isStopping && backend.isReady() && !lacksTokenKeys();
  }

  boolean lacksTokenKeys() {
    return lacksTokenKeys.getAsBoolean();
  }

  @Override
  public String metrics() {
    return telemetry.text();
  }

  @Override
  public long memoryBytes() {
    return heap.heapBytes();
  }
}
