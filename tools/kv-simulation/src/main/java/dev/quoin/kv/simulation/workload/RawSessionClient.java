package dev.quoin.kv.simulation.workload;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.core.session.SessionWindow;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;

/**
 * Speaks the protocol as a careless client would: it never acknowledges a result, and sometimes
 * sends invalid numbers. Each round has its own session and counter. A shard must execute no more
 * writes than a session's window holds, and none with an invalid number. The client also drops a
 * keyspace that it has written, while the faults last.
 */
final class RawSessionClient extends ClientLoop {
  private static final String KEYSPACE = "raw";
  private static final String DROPPED = "raw-dropped";

  private record Bounds(long acknowledged, long possible) {}

  private final int largeRound = random.nextInt(1, 8);
  private final int dropRound = random.nextInt(2, 8);
  private final Map<Bytes, Bounds> counters = new HashMap<>();

  /** Creates the keyspaces, which needs a cluster without faults. */
  RawSessionClient(ClusterDriver cluster, Mix mix) {
    super("raw", cluster, mix);
    String pool = cluster.shardMap().keyspace(Kv.DEFAULT_KEYSPACE).pool();
    cluster.setUp(new Request.CreateKeyspace(KEYSPACE, pool, RouteRule.whole()));
    cluster.setUp(new Request.CreateKeyspace(DROPPED, pool, RouteRule.whole()));
  }

  @Override
  List<String> keyspaces() {
    return List.of(KEYSPACE);
  }

  @Override
  void round(String id) {
    Bytes key = utf8(id);
    if (rounds() < dropRound) {
      kv.keyspace(DROPPED).put(key, value(id));
    } else if (rounds() == dropRound) {
      cluster.await(call(new Request.DropKeyspace(DROPPED)));
    }
    long session = random.nextLong() | 1;
    cluster.await(call(new Request.OpenSession(session)));
    counters.put(key, new Bounds(0, 0));
    expectInvalid(
        switch (random.nextInt(3)) {
          case 0 -> call(new Request.OpenSession(RequestContext.NO_SESSION));
          case 1 -> increment(key, session, 1, -1);
          default -> increment(key, session, 1, 1);
        });
    int writes = random.nextInt(1, 4) + (rounds() == largeRound ? SessionWindow.SIZE : 0);
    List<CompletableFuture<Response>> calls = new ArrayList<>();
    LongStream.rangeClosed(1, writes).forEach(i -> calls.add(increment(key, session, i, 0)));
    long acknowledged = 0;
    long possible = 0;
    for (CompletableFuture<Response> call : calls) {
      try {
        cluster.await(call);
        acknowledged++;
        possible++;
      } catch (KvException e) {
        possible += e.outcome() == Outcome.NOT_APPLIED ? 0 : 1;
      }
    }
    counters.put(key, new Bounds(acknowledged, Math.min(possible, SessionWindow.SIZE)));
  }

  private CompletableFuture<Response> call(Request request) {
    return cluster.call(request, UnaryOperator.identity());
  }

  private CompletableFuture<Response> increment(
      Bytes key, long session, long sequence, long acknowledged) {
    return cluster.call(
        new Request.Update(KEYSPACE, key, new Edit.Increment(1)),
        context -> context.withSession(session, sequence, acknowledged));
  }

  /** A fault may fail the call first, which ends the round. */
  private void expectInvalid(CompletableFuture<Response> call) {
    try {
      expect("the response to an invalid session number", cluster.await(call), null);
    } catch (KvException e) {
      if (e.code() != ErrorCode.INVALID_ARGUMENT) {
        throw e;
      }
    }
  }

  @Override
  void check() {
    Map<Bytes, Bytes> contents = cluster.contents(KEYSPACE);
    counters.forEach((key, bounds) -> {
      long found = Long.parseLong(contents.getOrDefault(key, utf8("0")).toUtf8());
      if (found < bounds.acknowledged() || found > bounds.possible()) {
        throw new AssertionError("the counter %s: %s (expected: %s)".formatted(key, found, bounds));
      }
    });
  }
}
