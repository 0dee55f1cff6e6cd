package dev.quoin.kv.cli.records;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Version;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Writes each record with a separate, concurrent put. Only puts of the same key are serialized.
 *
 * <p>Batches are not suitable for a cluster, where adjacent records belong to different shards, or
 * for records that expire, because a batch cannot set an expiry.
 */
final class ConcurrentPuts implements LoadTarget {
  private final AsyncKeyspace keyspace;
  private final Map<Bytes, CompletableFuture<Version>> inFlight = new ConcurrentHashMap<>();

  ConcurrentPuts(AsyncKeyspace keyspace) {
    this.keyspace = keyspace;
  }

  @Override
  public CompletableFuture<?> write(List<FileRecord> records) {
    return CompletableFuture.allOf(
        records.stream().map(this::write).toArray(CompletableFuture[]::new));
  }

  private CompletableFuture<Version> write(FileRecord record) {
    CompletableFuture<Version> before = inFlight.get(record.key());
    CompletableFuture<Version> put =
        before == null ? put(record) : before.thenCompose(done -> put(record));
    inFlight.put(record.key(), put);
    return put.whenComplete((version, failure) -> inFlight.remove(record.key(), put));
  }

  private CompletableFuture<Version> put(FileRecord record) {
    return keyspace.put(record.key(), record.value(), PutOptions.ALWAYS.expires(record.expiry()));
  }

  @Override
  public int maxInFlight() {
    return 4;
  }
}
