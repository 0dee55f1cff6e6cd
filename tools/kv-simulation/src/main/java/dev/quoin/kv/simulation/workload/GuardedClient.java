package dev.quoin.kv.simulation.workload;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.TransactionRequest;
import dev.quoin.kv.TransactionRequest.Operation;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Increments a counter unless a guard exists. The counter holds text only while it does, so an
 * increment that fails has mixed two states of the store.
 */
final class GuardedClient extends ClientLoop {
  private static final String KEYSPACE = "guarded";
  private static final Bytes TEXT = utf8("frozen");
  private static final int CALLS_PER_ROUND = 8;

  /** Comparisons on other shards make an increment slow enough for a reset to overtake it. */
  private static final int OTHER_COMPARISONS = 12;

  /** The team moves on to new keys, whose shards are prepared in another order. */
  private static final long NANOS_PER_GUARD = Duration.ofMillis(300).toNanos();

  private final boolean increments;
  private final Set<Bytes> guards = new LinkedHashSet<>();

  private GuardedClient(String name, boolean increments, ClusterDriver cluster, Mix mix) {
    super(name, cluster, mix);
    this.increments = increments;
  }

  static List<ClientLoop> team(ClusterDriver cluster, Mix mix) {
    String pool = cluster.shardMap().keyspace(Kv.DEFAULT_KEYSPACE).pool();
    cluster.createKeyspace(KEYSPACE, pool, RouteRule.whole());
    return List.of(
        new GuardedClient("guarding", false, cluster, mix),
        new GuardedClient("guarded0", true, cluster, mix),
        new GuardedClient("guarded1", true, cluster, mix));
  }

  @Override
  List<String> keyspaces() {
    return List.of(KEYSPACE);
  }

  @Override
  void round(String id) {

    for (int i = 0; i < CALLS_PER_ROUND; i++) {
      Bytes guard = utf8("guard-" + cluster.world().time().nanos() / NANOS_PER_GUARD);
      guards.add(guard);
      if (increments) {
        increment(id, guard);
      } else {
        reset(guard, i % 2 == 0);
      }
    }
  }

  private static Bytes counter(Bytes guard) {
    return guard.concat(utf8("/counter"));
  }

  private void reset(Bytes guard, boolean freezes) {
    TransactionRequest.Builder request = TransactionRequest.builder();
    request.then(
        freezes ? Operation.put(KEYSPACE, guard, TEXT) : Operation.delete(KEYSPACE, guard));
    request.then(Operation.put(KEYSPACE, counter(guard), freezes ? TEXT : utf8("0")));
    kv.transact(request.build());
  }

  private void increment(String id, Bytes guard) {
    TransactionRequest.Builder request = TransactionRequest.builder().ifAbsent(KEYSPACE, guard);
    for (int i = 0; i < OTHER_COMPARISONS; i++) {
      request.ifAbsent(KEYSPACE, utf8("absent-" + i));
    }
    request.then(Operation.increment(KEYSPACE, counter(guard), 1));
    try {
      kv.transact(request.build());
    } catch (KvException e) {
      expect(id + " finds text without the guard", e.code() == ErrorCode.CONDITION_FAILED, false);
      throw e;
    }
  }

  @Override
  void check() {
    Map<Bytes, Bytes> contents = cluster.contents(KEYSPACE);
    for (Bytes guard : guards) {
      expect(
          "the counter of " + guard + " holds text",
          TEXT.equals(contents.get(counter(guard))),
          contents.containsKey(guard));
    }
  }
}
