package dev.quoin.kv.tck.reference;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.RequestHandler;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** A server port that accepts client connections. */
final class LoopbackListener implements Listener, LoopbackPort {
  private final LoopbackTransport network;
  private final ListenOptions options;
  private final RequestHandler handler;
  private final Endpoint endpoint;
  private final Set<LoopbackConnection> connections = new LinkedHashSet<>();

  /** Completes with true when a drain has ended all connections, or with false on its timeout. */
  private final CompletableFuture<Boolean> empty = new CompletableFuture<>();

  private boolean draining;

  private LoopbackListener(
      LoopbackTransport network, ListenOptions options, RequestHandler handler) {
    this.network = network;
    this.options = options;
    this.handler = handler;
    this.endpoint = network.bind(options.endpoint(), this);
  }

  static LoopbackListener open(
      LoopbackTransport network, ListenOptions options, RequestHandler handler) {
    return new LoopbackListener(network, options, handler);
  }

  ListenOptions options() {
    return options;
  }

  RequestHandler handler() {
    return handler;
  }

  boolean isDraining() {
    synchronized (connections) {
      return draining;
    }
  }

  /** Accepts a connection, or throws UNAVAILABLE. */
  void join(LoopbackConnection connection) {
    synchronized (connections) {
      if (draining) {
        throw KvException.notApplied(
            ErrorCode.UNAVAILABLE, endpoint + " is shutting down and rejects new connections");
      }
      if (connections.size() >= options.maxConnections()) {
        throw KvException.notApplied(
            ErrorCode.UNAVAILABLE,
            endpoint + " has reached its limit of " + options.maxConnections() + " connections");
      }
      connections.add(connection);
    }
  }

  void left(LoopbackConnection connection) {
    boolean last;
    synchronized (connections) {
      connections.remove(connection);
      last = draining && connections.isEmpty();
    }
    if (last) {
      empty.complete(true);
    }
  }

  @Override
  public Endpoint endpoint() {
    return endpoint;
  }

  @Override
  public int connections() {
    synchronized (connections) {
      return connections.size();
    }
  }

  @Override
  public boolean drain(Duration timeout) {
    List<LoopbackConnection> active = stop();
    active.forEach(LoopbackConnection::drain);
    if (connections() == 0) {
      empty.complete(true);
    }
    var timer = network.platform().scheduler().schedule(() -> empty.complete(false), timeout);
    boolean answered = empty.join();
    timer.cancel();
    close();
    return answered;
  }

  @Override
  public void close() {
    stop().forEach(LoopbackConnection::lose);
  }

  private List<LoopbackConnection> stop() {
    network.free(endpoint, this);
    synchronized (connections) {
      draining = true;
      return List.copyOf(connections);
    }
  }
}
