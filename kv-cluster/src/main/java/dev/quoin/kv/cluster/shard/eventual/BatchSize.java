package dev.quoin.kv.cluster.shard.eventual;

import dev.quoin.kv.Batch;
import dev.quoin.kv.core.entry.Lifespan;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.operation.BatchOperation;
import dev.quoin.kv.core.operation.WriteCost;
import dev.quoin.kv.internal.call.DistinctKeys;
import java.util.List;
import java.util.function.Predicate;

/**
 * The size that the cells of a batch will have. Building a million cells blocks a network thread
 * for seconds, and measuring them does not.
 *
 * @param stored the cost in an engine
 * @param loggedBytes the size of the log entry
 */
record BatchSize(WriteCost stored, long loggedBytes) {
  /** Counts every write, which gives an upper bound. */
  static BatchSize atMost(BatchOperation batch) {
    return of(batch, write -> true);
  }

  /** Counts only the last write of each key. The result is exact, unless 64-bit hashes collide. */
  static BatchSize atLeast(BatchOperation batch) {
    DistinctKeys keys = new DistinctKeys(batch.writes().size());
    return of(batch, write -> keys.add(write.key()));
  }

  private static BatchSize of(BatchOperation batch, Predicate<Batch.Write> counts) {
    WriteCost stored = new WriteCost();
    long loggedBytes = CellCodec.HEADER_BYTES;
    List<Batch.Write> writes = batch.writes();
    for (int i = writes.size() - 1; i >= 0; i--) {
      Batch.Write write = writes.get(i);
      if (counts.test(write)) {
        int valueBytes = write instanceof Batch.Put put ? put.value().length() : 0;
        // A tombstone is an expired entry.
        boolean expires =
            write instanceof Batch.Delete || Lifespan.isIndexed(BatchOperation.lifespan(write));
        int headerBytes = ValueHeader.MAX_BYTES - (expires ? 0 : Long.BYTES);
        stored.put(write.key(), valueBytes, expires);
        loggedBytes += CellCodec.bytes(batch.keyspace(), write.key(), headerBytes + valueBytes);
      }
    }
    return new BatchSize(stored, loggedBytes);
  }
}
