package dev.quoin.kv.storage.mmap;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.Snapshot;
import dev.quoin.kv.spi.storage.StorageReader;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.storage.mmap.segment.RecordFormat;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads the state after one write without a snapshot, for {@link MmapEngine#readConsistently}. A
 * get uses the hash index, and confirms that no later write has touched its key. Compaction does
 * not disturb it, because copies keep their sequence numbers. Not thread-safe.
 */
final class OptimisticReader implements StorageReader {
  /** Ends a run whose state has changed. */
  private static final class Overtaken extends RuntimeException {
    Overtaken() {
      super("a write has overtaken the read, which the engine will repeat", null, false, false);
    }
  }

  private final MmapEngine engine;
  private final EngineParts parts;
  private final long sequence;
  private @Nullable Snapshot snapshot;
  private boolean isOvertaken;

  OptimisticReader(MmapEngine engine, EngineParts parts) {
    this.engine = engine;
    this.parts = parts;
    this.sequence = parts.writer().indexedSequence();
  }

  /** Runs the reads, and again on a snapshot if a write overtakes them. */
  <T> T run(Function<StorageReader, T> reads) {
    try {
      return reads.apply(this);
    } catch (Overtaken e) {
      if (!isOvertaken) {
        throw e; // it belongs to an enclosing read
      }
      return reads.apply(snapshot());
    } finally {
      if (snapshot != null) {
        snapshot.close();
      }
    }
  }

  @Override
  public @Nullable Bytes get(Table table, Bytes key) {
    if (snapshot != null) {
      return snapshot.get(table, key);
    }
    byte[] record = engine.record(table, key);
    confirm(
        record != null
            ? RecordFormat.sequence(record, 0)
            : parts.tables().checked(table).lastDeletion);
    return record == null ? null : Reader.value(record);
  }

  @Override
  public Cursor scan(Table table, ScanRange range) {
    boolean isFirst = snapshot == null;
    Snapshot state = snapshot();
    if (isFirst) {
      // Opening the snapshot has made the sequence numbers of all its writes visible.
      confirm(parts.log().lastSequence());
    }
    return state.scan(table, range);
  }

  private void confirm(long lastChange) {
    if (lastChange > sequence) {
      isOvertaken = true;
      throw new Overtaken();
    }
  }

  private Snapshot snapshot() {
    if (snapshot == null) {
      snapshot = engine.snapshotForOneCall();
    }
    return snapshot;
  }
}
