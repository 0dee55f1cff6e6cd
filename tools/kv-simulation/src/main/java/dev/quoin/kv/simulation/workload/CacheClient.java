package dev.quoin.kv.simulation.workload;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Capacity;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.TransactionRequest;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Overfills a keyspace that has a capacity, with puts and transactions. An entry may be evicted at
 * any time, but never returns to an older value, and the keyspace must shrink to its capacity.
 */
final class CacheClient extends ClientLoop {
  private static final String KEYSPACE = "cache";

  private static final int KEYS = 100;

  private final int capacity = random.nextInt(1, 20);
  private final Map<Bytes, Bytes> acknowledged = new HashMap<>();

  /** The values of writes in doubt, which may take effect at any later time. */
  private final Set<Bytes> inDoubt = new HashSet<>();

  /** Sets the capacity, which needs a cluster without faults. */
  CacheClient(ClusterDriver cluster, Mix mix) {
    super("cache", cluster, mix);
    cluster.setUp(new Request.SetCapacity(KEYSPACE, Capacity.ofEntries(capacity)));
  }

  @Override
  List<String> keyspaces() {
    return List.of(KEYSPACE);
  }

  @Override
  void round(String id) {
    List<Bytes> keys = Stream.generate(this::key).limit(random.nextInt(1, 4)).toList();
    Bytes value = value(id);
    try {
      put(keys, value);
    } catch (KvException e) {
      if (e.outcome() != Outcome.NOT_APPLIED) {
        inDoubt.add(value);
      }
      throw e;
    }
    keys.forEach(key -> acknowledged.put(key, value));
    kv.keyspace(KEYSPACE)
        .get(keys.get(0), ownWrites)
        .ifPresent(entry -> checkValue(entry.key(), entry.value()));
  }

  private Bytes key() {
    return utf8("key-" + random.nextInt(KEYS));
  }

  private void put(List<Bytes> keys, Bytes value) {
    if (keys.size() == 1) {
      kv.keyspace(KEYSPACE).put(keys.get(0), value);
      return;
    }
    TransactionRequest.Builder puts = TransactionRequest.builder();
    keys.forEach(key -> puts.then(TransactionRequest.Operation.put(KEYSPACE, key, value)));
    kv.transact(puts.build());
  }

  private void checkValue(Bytes key, Bytes value) {
    if (!inDoubt.contains(value)) {
      expect("the cached value of " + key, value, acknowledged.get(key));
    }
  }

  @Override
  void check() {
    ShardMap map = cluster.shardMap();
    int shards = map.shards(map.keyspace(KEYSPACE), KeyRange.all()).size();
    // Each shard's share is rounded up.
    int limit = Math.ceilDiv(capacity, shards) * shards;
    awaitContents(
        "the cache to shrink to " + limit + " entries",
        KEYSPACE,
        contents -> contents.size() <= limit);
    Map<Bytes, Bytes> left = cluster.contents(KEYSPACE);
    expect("the cache is empty", left.isEmpty(), false);
    left.forEach(this::checkValue);
  }
}
