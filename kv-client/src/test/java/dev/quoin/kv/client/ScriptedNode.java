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
 * A node of a {@link ScriptedTransport}. By default it answers pings, session registrations and
 * shard map requests itself. It adds every other call to {@link #calls} and passes it to {@link
 * #behaviour}, a millisecond after the client sent it.
 */
public final class ScriptedNode {
  final VirtualTime time;
  public final Endpoint endpoint;

  /** The received calls that the test handles, oldest first. */
  public final List<ScriptedCall> calls = new ArrayList<>();

  public final List<ScriptedConnection> connections = new ArrayList<>();
  public final List<Long> sessions = new ArrayList<>();
  public Consumer<ScriptedCall> behaviour = call -> {};
  public boolean answersPings = true;
  public boolean opensSessions = true;

  /** The node's shard map, or null for a standalone node. */
  public @Nullable ShardMap map;

  public int mapRequests;
  public KvException connectFailure;
  public boolean ignoresConnects;
  public int connects;
  public int pings;

  ScriptedNode(VirtualTime time, Endpoint endpoint) {
    this.time = time;
    this.endpoint = endpoint;
  }

  void connect(CompletableFuture<Connection> result) {
    if (connectFailure != null) {
      result.completeExceptionally(connectFailure);
    } else if (!ignoresConnects) {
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
      mapRequests++;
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

  /** Breaks all connections and refuses new ones. */
  public void die() {
    connectFailure =
        KvException.notApplied(ErrorCode.UNAVAILABLE, endpoint + ": connection refused");
    breakConnections();
  }

  public void restart() {
    connectFailure = null;
  }

  public void breakConnections() {
    List<ScriptedConnection> all = List.copyOf(connections);
    connections.clear();
    all.forEach(ScriptedConnection::breakNow);
  }

  /** Closes the connections for new calls. In-flight calls can still be answered. */
  public void drain() {
    List<ScriptedConnection> all = List.copyOf(connections);
    connections.clear();
    all.forEach(ScriptedConnection::drain);
  }

  /** Removes and returns the oldest received call. */
  public ScriptedCall take() {
    return calls.remove(0);
  }
}
