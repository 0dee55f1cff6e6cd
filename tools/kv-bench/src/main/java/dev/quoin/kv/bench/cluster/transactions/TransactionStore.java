package dev.quoin.kv.bench.cluster.transactions;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Kv;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.bench.cluster.store.Store;
import dev.quoin.kv.bench.load.Operation;
import dev.quoin.kv.bench.load.Payload;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.internal.store.Decoders;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.ShardMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** A store that performs each write as a transaction, on one key or on two in different shards. */
final class TransactionStore extends Store {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final dev.quoin.kv.internal.store.Store store;
  private final ShardMap map;
  private final Payload payload;
  private final int shards;

  /** Fetches the shard map, to keep that call out of the measurement. */
  TransactionStore(KvClient client, Payload payload, int shards) {
    super("transactions on " + shards + " shard(s)");
    this.store =
        Objects.requireNonNull(
            dev.quoin.kv.internal.store.Store.of(client.keyspace(Kv.DEFAULT_KEYSPACE)));
    this.map = client.admin().map();
    this.payload = payload;
    this.shards = shards;
  }

  @Override
  public CompletableFuture<?> call(Operation operation, int key) {
    List<Request> puts = new ArrayList<>(List.of(put(key)));
    if (shards > 1) {
      puts.add(put(elsewhere(key)));
    }
    return store.submit(
        new Request.Transact(List.of(), puts, List.of()), TIMEOUT.toNanos(), Decoders.TRANSACTED);
  }

  private Request put(int key) {
    return new Request.Put(
        Kv.DEFAULT_KEYSPACE, payload.keyBytes(key), payload.valueBytes(key), PutOptions.ALWAYS);
  }

  /** Returns the next key that belongs to a different shard. */
  private int elsewhere(int key) {

    long group = group(key);
    for (int i = 1; i < payload.keyCount(); i++) {
      int other = (key + i) % payload.keyCount();
      if (group(other) != group) {
        return other;
      }
    }
    throw new IllegalStateException(
        "all keys are in shard " + group + ", but this workload needs at least two shards");
  }

  private long group(int key) {
    Bytes bytes = payload.keyBytes(key);
    return map.shard(map.keyspace(Kv.DEFAULT_KEYSPACE), bytes).group();
  }
}
