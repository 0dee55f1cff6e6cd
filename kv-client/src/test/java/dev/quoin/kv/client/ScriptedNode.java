package dev.quoin.kv.client;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A node of a {@link ScriptedTransport}. Pings, the opening of sessions and the question for the
 * map are answered by itself unless the test takes them too; everything else is kept in {@link
 * #calls} and handed to {@link #behaviour}, a millisecond after it was sent.
 */
public final class ScriptedNode {
  final VirtualTime time;
  public final Endpoint endpoint;

  /** The calls that arrived and that the test is to answer, oldest first. */
  public final List<ScriptedCall> calls = new ArrayList<>();

  public final List<ScriptedConnection> connections = new ArrayList<>();
  public final List<Long> sessions = new ArrayList<>();
  public Consumer<ScriptedCall> behaviour = call -> {};
  public boolean answersPings = true;
  public boolean opensSessions = true;

  /** The map that the node has; a node without one is its own store. */
  public @Nullable ShardMap map;

  public int mapsAsked;
  public KvException refusal;
  public boolean mute;
  public int connects;
  public int pings;

  ScriptedNode(VirtualTime time, Endpoint endpoint) {
    this.time = time;
    this.endpoint = endpoint;
  }

  void connect(CompletableFuture<Connection> result) {
    if (refusal != null) {
      result.completeExceptionally(refusal);
    } else if (!mute) {
      ScriptedConnection connection = new ScriptedConnection(this);
      connections.add(connection);
      result.complete(connection);
    }
  }

  void arrived(ScriptedCall call) {
    time.schedule(
        () -> {
          if (!call.ended) {
            arrive(call);
          }
        },
        Duration.ofMillis(1));
  }

  private void arrive(ScriptedCall call) {
    if (call.request instanceof Request.Ping && answersPings) {
      pings++;
      call.answer(Response.Done.INSTANCE);
    } else if (call.request instanceof Request.OpenSession open && opensSessions) {
      sessions.add(open.session());
      call.answer(Response.Done.INSTANCE);
    } else if (call.request instanceof Request.GetShardMap) {
      mapsAsked++;
      answerMap(call);
    } else {
      calls.add(call);
      behaviour.accept(call);
    }
  }

  private void answerMap(ScriptedCall call) {
    if (map == null) {
      call.fail(ErrorCode.UNSUPPORTED, Outcome.NOT_APPLIED);
    } else {
      call.answer(new Response.Mapped(map));
    }
  }

  /** Is not there any more: connections break, and none can be made. */
  public void die() {
    refusal = KvException.notApplied(ErrorCode.UNAVAILABLE, endpoint + ": connection refused");
    breakConnections();
  }

  public void comeBack() {
    refusal = null;
  }

  public void breakConnections() {
    List<ScriptedConnection> all = List.copyOf(connections);
    connections.clear();
    all.forEach(ScriptedConnection::breakNow);
  }

  /** Tells its clients to make no more calls; those under way may still be answered. */
  public void drain() {
    List<ScriptedConnection> all = List.copyOf(connections);
    connections.clear();
    all.forEach(ScriptedConnection::drain);
  }

  /** Returns the only call that arrived, and forgets it. */
  public ScriptedCall take() {
    return calls.remove(0);
  }
}
