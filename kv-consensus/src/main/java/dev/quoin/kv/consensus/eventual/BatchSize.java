package dev.quoin.kv.consensus.eventual;

import dev.quoin.kv.Batch;
import dev.quoin.kv.core.entry.Lifespan;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.operation.BatchOperation;
import dev.quoin.kv.core.operation.WriteCost;
import dev.quoin.kv.spi.routing.KeyHash;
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
    long[] seen = new long[2 * batch.writes().size() + 1];
    return of(batch, write -> add(seen, KeyHash.of(write.key()) | 1));
  }

  /** Adds a non-zero hash to an open-addressed set, and returns whether it was new. */
  private static boolean add(long[] set, long hash) {
    int slot = Math.floorMod(hash, set.length);
    while (set[slot] != 0 && set[slot] != hash) {
      slot = (slot + 1) % set.length;
    }
    boolean isNew = set[slot] == 0;
    set[slot] = hash;
    return isNew;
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
