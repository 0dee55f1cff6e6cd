package dev.quoin.kv.cli.records;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Keyspace;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The destination of a load. Not thread-safe. */
interface LoadTarget {
  /**
   * Starts writing records. If a key occurs more than once, within a call or across calls, the last
   * value wins.
   *
   * @return a future that completes once the store has acknowledged all of them
   */
  CompletableFuture<?> write(List<FileRecord> records);

  /** Returns how many writes may be in flight while the next records are read. */
  int maxInFlight();

  /**
   * Returns a target for an embedded store. It writes each list of records as one atomic batch, or
   * with individual puts if any of the records expires.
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
