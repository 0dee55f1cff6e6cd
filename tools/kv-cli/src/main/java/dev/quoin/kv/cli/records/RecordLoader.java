package dev.quoin.kv.cli.records;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Version;
import dev.quoin.kv.cli.command.Progress;
import dev.quoin.kv.spi.internal.Futures;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Writes the records of a file in chunks, with several chunks in flight. A record counts as
 * acknowledged once it and all earlier records have been written. Single-use and not thread-safe.
 */
final class RecordLoader {
  /** A chunk ends when it reaches this many bytes or {@link #CHUNK_RECORDS} records. */
  private static final int CHUNK_BYTES = 1 << 18;

  private static final int CHUNK_RECORDS = 512;

  private static final int RECORDS_BETWEEN_CHECKPOINTS = 16 * CHUNK_RECORDS;

  /** A write in flight, one of its keys with that key's version, and the file position after it. */
  private record Chunk(
      CompletableFuture<Version> written, Bytes key, LoadCheckpoint.Position end) {}

  private final RecordReader reader;
  private final LoadTarget target;
  private final @Nullable LoadCheckpoint checkpoint;
  private final Progress progress;
  private final Deque<Chunk> inFlight = new ArrayDeque<>();
  private long read;
  private long acknowledged;
  private long checkpointed;

  /** Creates a loader that continues at the reader's position, after {@code before} records. */
  RecordLoader(
      RecordReader reader,
      LoadTarget target,
      @Nullable LoadCheckpoint checkpoint,
      Progress progress,
      long before) {
    this.reader = reader;
    this.target = target;
    this.checkpoint = checkpoint;
    this.progress = progress;
    this.read = before;
    this.acknowledged = before;
    this.checkpointed = before;
  }

  /** Loads the rest of the file. Reports the number of acknowledged records even on failure. */
  void run() throws IOException {
    try {
      for (List<FileRecord> records = next(); !records.isEmpty(); records = next()) {
        read += records.size();
        int witness = longestLived(records);
        inFlight.add(
            new Chunk(
                target.write(records).thenApply(versions -> versions.get(witness)),
                records.get(witness).key(),
                new LoadCheckpoint.Position(
                    reader.offset(), reader.lines(), read, reader.checksum())));
        if (inFlight.size() > target.maxInFlight()) {
          acknowledge(inFlight.remove());
        }
      }
      while (!inFlight.isEmpty()) {
        acknowledge(inFlight.remove());
      }
      if (checkpoint != null && (checkpointed > 0 || checkpoint.existed)) {
        checkpoint.remove();
      }
    } finally {
      progress.end(acknowledged);
    }
  }

  /** Returns the next chunk of records, or an empty list at the end of the file. */
  private List<FileRecord> next() throws IOException {
    List<FileRecord> records = new ArrayList<>();
    long bytes = 0;
    while (records.size() < CHUNK_RECORDS && bytes < CHUNK_BYTES) {
      FileRecord record = reader.next();
      if (record == null) {
        break;
      }
      records.add(record);
      bytes += record.key().length() + record.value().length();
    }
    return records;
  }

  /**
   * Returns the last of the records that expire latest, because a checkpoint needs one that stays.
   */
  private static int longestLived(List<FileRecord> records) {
    int best = 0;
    long bestMillis = Long.MIN_VALUE;
    for (int i = 0; i < records.size(); i++) {
      long millis =
          records.get(i).expiry() instanceof Expiry.At at ? at.epochMillis() : Long.MAX_VALUE;
      if (millis >= bestMillis) {
        best = i;
        bestMillis = millis;
      }
    }
    return best;
  }

  private void acknowledge(Chunk oldest) {
    Version version = Futures.join(oldest.written);
    acknowledged = oldest.end.records();
    if (checkpoint != null && acknowledged - checkpointed >= RECORDS_BETWEEN_CHECKPOINTS) {
      checkpoint.write(oldest.end, new LoadCheckpoint.Witness(oldest.key, version));
      checkpointed = acknowledged;
    }
    progress.at(acknowledged, oldest.end.offset());
  }
}
