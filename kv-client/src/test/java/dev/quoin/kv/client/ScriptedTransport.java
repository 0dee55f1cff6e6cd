package dev.quoin.kv.client;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** A transport to {@link ScriptedNode}s, in virtual time. Not thread-safe. */
public final class ScriptedTransport implements ClientTransport {
  final VirtualTime time;
  private final Map<String, ScriptedNode> nodes = new TreeMap<>();
  public boolean carriesWriteAll = true;
  boolean closed;

  ScriptedTransport(VirtualTime time) {
    this.time = time;
  }

  /** Returns the node at an endpoint. A new node accepts connections and leaves calls pending. */
  public ScriptedNode node(String endpoint) {
    return nodes.computeIfAbsent(endpoint, name -> new ScriptedNode(time, Endpoint.parse(name)));
  }

  @Override
  public boolean carriesWriteAll() {
    return carriesWriteAll;
  }

  @Override
  public String name() {
    return "scripted";
  }

  @Override
  public CompletableFuture<Connection> connect(Endpoint endpoint, Duration timeout) {
    if (closed) {
      return CompletableFuture.failedFuture(
          KvException.notApplied(ErrorCode.CLOSED, "the transport is closed"));
    }
    CompletableFuture<Connection> result = new CompletableFuture<>();
    ScriptedNode node = node(endpoint.toString());
    node.connects++;
    time.schedule(() -> node.connect(result), Duration.ofMillis(1));
    time.schedule(
        () ->
            result.completeExceptionally(
                KvException.notApplied(
                    ErrorCode.DEADLINE_EXCEEDED, endpoint + " did not answer within " + timeout)),
        timeout);
    return result;
  }

  @Override
  public void close() {
    closed = true;
    nodes.values().forEach(node -> node.connections.forEach(ScriptedConnection::close));
  }
}
