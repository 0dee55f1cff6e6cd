package dev.quoin.kv.testkit.simulation;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.TransactionRequest;
import dev.quoin.kv.TransactionRequest.Operation;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.RouteRule;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Increments counters unless a guard exists. The counters hold text only while it does, so an
 * increment that fails has mixed two states of the store.
 */
final class GuardedClient extends ClientLoop {
  private static final String KEYSPACE = "guarded";
  private static final Bytes TEXT = utf8("frozen");
  private static final int CALLS_PER_ROUND = 4;

  private final Bytes guard;
  private final List<Bytes> counters;

  private GuardedClient(String name, Bytes guard, VirtualCluster cluster, Scenario scenario) {
    super(name, cluster, scenario);
    this.guard = guard;
    this.counters = IntStream.range(0, 3).mapToObj(i -> guard.concat(utf8("/" + i))).toList();
  }

  static List<ClientLoop> team(VirtualCluster cluster, Scenario scenario) {
    String pool = cluster.shardMap().keyspace(Kv.DEFAULT_KEYSPACE).pool();
    cluster.setUp(new Request.CreateKeyspace(KEYSPACE, pool, RouteRule.whole()));
    // The name decides the order in which the shards are prepared.
    Bytes guard = utf8("guard-" + cluster.world().random().nextInt(1_000));
    return List.of(
        new GuardedClient("guarded0", guard, cluster, scenario),
        new GuardedClient("guarded1", guard, cluster, scenario));
  }

  @Override
  List<String> keyspaces() {
    return List.of(KEYSPACE);
  }

  @Override
  void round(String id) {
    boolean increments = random.nextBoolean();
    for (int i = 0; i < CALLS_PER_ROUND; i++) {
      if (increments) {
        increment(id);
      } else {
        reset(i % 2 == 0);
      }
    }
  }

  private void reset(boolean freezes) {
    TransactionRequest.Builder request = TransactionRequest.builder();
    request.then(
        freezes ? Operation.put(KEYSPACE, guard, TEXT) : Operation.delete(KEYSPACE, guard));
    counters.forEach(key -> request.then(Operation.put(KEYSPACE, key, freezes ? TEXT : utf8("0"))));
    kv.transact(request.build());
  }

  private void increment(String id) {
    TransactionRequest.Builder request = TransactionRequest.builder().ifAbsent(KEYSPACE, guard);
    counters.forEach(key -> request.then(Operation.increment(KEYSPACE, key, 1)));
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
    Bytes expected = contents.containsKey(guard) ? TEXT : contents.get(counters.get(0));
    counters.forEach(key -> expect("the final value of " + key, contents.get(key), expected));
  }
}
