package dev.quoin.kv.client;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.transport.AnswerListener;
import dev.quoin.kv.spi.transport.Call;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Endpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A connection to a {@link ScriptedNode}. */
public final class ScriptedConnection implements Connection {
  final ScriptedNode node;
  final List<ScriptedCall> inFlight = new ArrayList<>();
  private final CompletableFuture<@Nullable KvException> closed = new CompletableFuture<>();
  private boolean open = true;
  public boolean closedByClient;

  ScriptedConnection(ScriptedNode node) {
    this.node = node;
  }

  @Override
  public Endpoint endpoint() {
    return node.endpoint;
  }

  @Override
  public Call call(RequestContext context, Request request, AnswerListener listener) {
    ScriptedCall call = new ScriptedCall(this, context, request, listener);
    if (!open) {
      call.end(ErrorCode.CLOSED, "the connection is closed", false);
      return call;
    }
    inFlight.add(call);
    call.begin();
    node.arrived(call);
    return call;
  }

  @Override
  public int callsUnderWay() {
    return inFlight.size();
  }

  @Override
  public boolean isOpen() {
    return open;
  }

  @Override
  public CompletableFuture<@Nullable KvException> closed() {
    return closed;
  }

  @Override
  public void close() {
    closedByClient = true;
    end(ErrorCode.CLOSED, "the connection was closed");
    closed.complete(null);
  }

  void breakNow() {
    end(ErrorCode.UNAVAILABLE, "the connection broke");
    closed.complete(KvException.notApplied(ErrorCode.UNAVAILABLE, "the connection broke"));
  }

  void drain() {
    open = false;
    closed.complete(null);
  }

  private void end(ErrorCode code, String message) {
    open = false;
    List.copyOf(inFlight).forEach(call -> call.end(code, message, true));
  }
}
