package dev.quoin.kv.tck.reference;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.Scheduler.Cancellable;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Endpoint;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The client side of a {@link LoopbackTransport}. */
final class LoopbackClient implements ClientTransport {
  private final LoopbackTransport network;
  private final Set<LoopbackConnection> connections = new LinkedHashSet<>();

  /** The pending connection attempts, keyed by their timeout timers. */
  private final Map<Cancellable, CompletableFuture<Connection>> connecting = new HashMap<>();

  private boolean closed;

  LoopbackClient(LoopbackTransport network) {
    this.network = network;
  }

  @Override
  public boolean carriesWriteAll() {
    return true;
  }

  @Override
  public String name() {
    return LoopbackTransport.NAME;
  }

  @Override
  public CompletableFuture<Connection> connect(Endpoint endpoint, Duration timeout) {
    CompletableFuture<Connection> result = new CompletableFuture<>();
    var scheduler = network.platform().scheduler();
    Cancellable timer;
    synchronized (connections) {
      if (closed) {
        return CompletableFuture.failedFuture(closedException());
      }
      timer = scheduler.schedule(() -> timedOut(result, endpoint, timeout), timeout);
      connecting.put(timer, result);
    }
    scheduler.execute(() -> attempt(result, endpoint));
    result.whenComplete((connection, failure) -> ended(timer)).exceptionally(failure -> null);
    return result;
  }

  private void ended(Cancellable timer) {
    timer.cancel();
    synchronized (connections) {
      connecting.remove(timer);
    }
  }

  private void attempt(CompletableFuture<Connection> result, Endpoint endpoint) {
    LoopbackPort there = network.at(endpoint);
    if (there instanceof LoopbackPort.Silent) {
      return;
    }
    if (there instanceof LoopbackListener node) {
      join(result, new LoopbackConnection(network.platform(), endpoint, node, this), node);
    } else if (there == null) {
      result.completeExceptionally(
          KvException.notApplied(ErrorCode.UNAVAILABLE, "no server is listening at " + endpoint));
    } else {
      result.completeExceptionally(
          KvException.notApplied(
              ErrorCode.UNSUPPORTED, endpoint + " is a peer port; connect to a client port"));
    }
  }

  private void join(
      CompletableFuture<Connection> result, LoopbackConnection connection, LoopbackListener node) {
    try {
      synchronized (connections) {
        if (closed) {
          return;
        }
        node.join(connection);
        connections.add(connection);
      }
    } catch (KvException e) {
      result.completeExceptionally(e);
      return;
    }
    if (!result.complete(connection)) {
      connection.close();
    }
  }

  private static void timedOut(
      CompletableFuture<Connection> result, Endpoint endpoint, Duration timeout) {
    result.completeExceptionally(
        KvException.notApplied(
            ErrorCode.DEADLINE_EXCEEDED,
            endpoint + " did not complete the handshake within " + timeout.toMillis() + " ms"));
  }

  void left(LoopbackConnection connection) {
    synchronized (connections) {
      connections.remove(connection);
    }
  }

  @Override
  public void close() {
    List<LoopbackConnection> open;
    List<CompletableFuture<Connection>> waiting;
    synchronized (connections) {
      closed = true;
      open = List.copyOf(connections);
      waiting = List.copyOf(connecting.values());
    }
    waiting.forEach(result -> result.completeExceptionally(closedException()));
    open.forEach(LoopbackConnection::close);
  }

  private static KvException closedException() {
    return KvException.notApplied(ErrorCode.CLOSED, "the client transport is closed");
  }
}
