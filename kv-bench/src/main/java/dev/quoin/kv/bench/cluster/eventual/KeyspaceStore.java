package dev.quoin.kv.bench.cluster.eventual;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.bench.cluster.store.Store;
import dev.quoin.kv.bench.load.Operation;
import dev.quoin.kv.bench.load.Payload;
import java.util.concurrent.CompletableFuture;

/**
 * A store backed by one keyspace with fixed read and write options. Does not own the keyspace's
 * client.
 */
record KeyspaceStore(
    String name, AsyncKeyspace keyspace, Payload payload, PutOptions writing, ReadOptions reading)
    implements Store {
  @Override
  public String describe() {
    return name;
  }

  @Override
  public CompletableFuture<?> call(Operation operation, int key) {
    return operation == Operation.GET
        ? keyspace
            .get(payload.keyBytes(key), reading)
            .thenAccept(
                entry -> payload.check(entry.map(found -> found.value().length()).orElse(-1)))
        : keyspace.put(payload.keyBytes(key), payload.valueBytes(key), writing);
  }

  @Override
  public void close() {}
}
