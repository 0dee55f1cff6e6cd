package dev.quoin.kv.server;

import dev.quoin.kv.server.access.AccessControl;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.transport.NodeProbe;
import dev.quoin.kv.spi.transport.RequestHandler;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Supplies a node's readiness and metrics endpoints. */
final class Probe implements NodeProbe {
  private final NodeBackend backend;
  private final Telemetry telemetry;
  private final RequestHandler access;
  private final HeapShare heap;
  private volatile boolean isStopping;

  Probe(NodeBackend backend, Telemetry telemetry, HeapShare heap, RequestHandler access) {
    this.access = access;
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
    return !isStopping && obstacle() == null;
  }

  boolean isStopping() {
    return isStopping;
  }

  /** Returns why the running node is not ready, or null if it is. */
  @Nullable String obstacle() {
    String ofBackend = backend.obstacle();
    if (ofBackend != null) {
      return ofBackend;
    } else if (access instanceof AnonymousAccess anonymous && anonymous.isRefusing()) {
      return "the store has users, but quoin.security.enabled is not set";
    }
    return lacksTokenKeys() ? "it has not fetched the token keys" : null;
  }

  boolean lacksTokenKeys() {
    return access instanceof AccessControl control && control.lacksTokenKeys();
  }

  Duration accountsAge() {
    return access instanceof AccessControl control ? control.accountsAge() : Duration.ZERO;
  }

  Duration tokenKeysAge() {
    return access instanceof AccessControl control ? control.tokenKeysAge() : Duration.ZERO;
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
