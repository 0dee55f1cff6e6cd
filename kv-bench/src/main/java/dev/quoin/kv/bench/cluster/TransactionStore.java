package dev.quoin.kv.bench.cluster;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Kv;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.bench.load.Operation;
import dev.quoin.kv.bench.load.Payload;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.ShardMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Writes as transactions: of the one key, or of it and another one in another shard.
 *
 * @param client the client, which is its opener's
 * @param map fetched beforehand, as that is a call of its own
 * @param shards how many shards each transaction writes to: 1 or 2
 */
record TransactionStore(KvClient client, ShardMap map, Payload payload, int shards)
    implements Store {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  @Override
  public String name() {
    return "quoin, transactions over " + shards;
  }

  @Override
  public String describe() {
    return name();
  }

  @Override
  public CompletableFuture<?> call(Operation operation, int key) {
    List<Request> puts = new ArrayList<>(List.of(put(key)));
    if (shards > 1) {
      puts.add(put(elsewhere(key)));
    }
    return client.commit(new Request.Transact(List.of(), puts, List.of()), TIMEOUT);
  }

  private Request put(int key) {
    return new Request.Put(
        Kv.DEFAULT_KEYSPACE, payload.keyBytes(key), payload.valueBytes(key), PutOptions.ALWAYS);
  }

  /** Returns the next key that another shard has. */
  private int elsewhere(int key) {

    long group = group(key);
    for (int i = 1; i < payload.keyCount(); i++) {
      int other = (key + i) % payload.keyCount();
      if (group(other) != group) {
        return other;
      }
    }
    throw new IllegalStateException("all keys are in shard " + group + " (expected: two shards)");
  }

  private long group(int key) {
    Bytes bytes = payload.keyBytes(key);
    return map.shard(map.keyspace(Kv.DEFAULT_KEYSPACE), bytes).group();
  }

  @Override
  public void close() {}
}
