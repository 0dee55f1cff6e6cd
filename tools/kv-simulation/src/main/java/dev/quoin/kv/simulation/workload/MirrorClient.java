package dev.quoin.kv.simulation.workload;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Kv;
import dev.quoin.kv.TransactionRequest;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * Reads one shard at a time, beside commits that span shards. Each commit increments a counter in
 * two keyspaces of one shard each, so both have the same history, and no read of either may return
 * less than one that has ended before it began.
 */
final class MirrorClient extends ClientLoop {
  private static final List<String> SIDES = List.of("mirror-left", "mirror-right");
  private static final List<Bytes> COUNTERS = List.of(utf8("first"), utf8("second"));
  private static final int CALLS_PER_ROUND = 8;

  private final boolean writes;
  private final AtomicLong highestSeen;

  private MirrorClient(
      String name, boolean writes, AtomicLong highestSeen, ClusterDriver cluster, Mix mix) {
    super(name, cluster, mix);
    this.writes = writes;
    this.highestSeen = highestSeen;
  }

  /** Creates the keyspaces, and returns a writer and two readers. */
  static List<ClientLoop> team(ClusterDriver cluster, Mix mix) {
    String pool = cluster.shardMap().keyspace(Kv.DEFAULT_KEYSPACE).pool();
    SIDES.forEach(side -> cluster.createKeyspace(side, pool, RouteRule.single()));
    AtomicLong highestSeen = new AtomicLong();
    return IntStream.range(0, 3)
        .<ClientLoop>mapToObj(
            i -> new MirrorClient("mirror" + i, i == 0, highestSeen, cluster, mix))
        .toList();
  }

  @Override
  List<String> keyspaces() {
    return SIDES;
  }

  @Override
  void round(String id) {
    for (int call = 0; call < CALLS_PER_ROUND; call++) {
      if (writes) {
        incrementAll();
      } else {
        checkSide(SIDES.get(call % SIDES.size()));
      }
    }
  }

  private void incrementAll() {
    TransactionRequest.Builder request = TransactionRequest.builder();
    for (String side : SIDES) {
      COUNTERS.forEach(key -> request.then(TransactionRequest.Operation.increment(side, key, 1)));
    }
    kv.transact(request.build());
  }

  private void checkSide(String side) {
    long least = highestSeen.get();
    List<Long> counts = readSide(side).stream().map(MirrorClient::count).toList();
    long count = counts.get(0);
    expect("the second counter of " + side, counts.get(1), count);
    expect("how far a read of " + side + " has gone back", Math.max(0, least - count), 0L);
    highestSeen.accumulateAndGet(count, Math::max);
  }

  private List<Optional<Entry>> readSide(String side) {
    TransactionRequest.Builder gets = TransactionRequest.builder();
    COUNTERS.forEach(key -> gets.then(TransactionRequest.Operation.get(side, key)));
    return switch (random.nextInt(3)) {
      case 0 -> kv.transact(gets.build()).entries();
      case 1 -> kv.transact(tx -> COUNTERS.stream().map(key -> tx.get(side, key)).toList());
      default ->
          read(Set.of(side), view -> COUNTERS.stream().map(key -> view.get(side, key)).toList());
    };
  }

  private static long count(Optional<Entry> counter) {
    return counter.map(it -> Codec.int64().decode(it.value())).orElse(0L);
  }

  @Override
  void check() {
    expect("the right side", cluster.contents(SIDES.get(1)), cluster.contents(SIDES.get(0)));
  }
}
