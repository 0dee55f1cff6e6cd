package dev.quoin.kv.cli;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Keyspace;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Where a load writes its records. For one thread. */
interface LoadTarget {
  /**
   * Begins to write some records. Of a key that comes twice, in whichever of these calls, the later
   * value stays.
   *
   * @return completes when all of them are as safe as the store promises
   */
  CompletableFuture<?> write(List<FileRecord> records);

  /** Returns how many such writes may be under way while the next records are read. */
  int maxInFlight();

  /**
   * Returns one that writes to a store in this process: atomic batches, one after the other, unless
   * a record among them expires.
   */
  static LoadTarget embedded(Keyspace keyspace) {
    LoadTarget puts = new ConcurrentPuts(keyspace.async());
    return new LoadTarget() {
      @Override
      public CompletableFuture<?> write(List<FileRecord> records) {
        if (records.stream().anyMatch(FileRecord::expires)) {
          return puts.write(records);
        }
        Batch.Builder batch = Batch.builder();
        records.forEach(record -> batch.put(record.key(), record.value()));
        return CompletableFuture.completedFuture(keyspace.batch(batch.build()));
      }

      @Override
      public int maxInFlight() {
        return 0;
      }
    };
  }
}
