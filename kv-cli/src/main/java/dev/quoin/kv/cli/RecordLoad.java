package dev.quoin.kv.cli;

import dev.quoin.kv.spi.internal.Futures;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Writes the records of a file in chunks, some of them at once, and counts as acknowledged those
 * before which nothing is missing. For one thread, once.
 */
final class RecordLoad {
  /** Chunks have about this many bytes, and at most so many records. */
  private static final int CHUNK_BYTES = 1 << 18;

  private static final int CHUNK_RECORDS = 512;

  /** How often the place to go on from is written down. */
  private static final int RECORDS_BETWEEN_BOOKMARKS = 16 * CHUNK_RECORDS;

  /** Records under way, and the place behind them. */
  private record Chunk(CompletableFuture<?> written, LoadBookmark.Place end) {}

  private final RecordReader reader;
  private final LoadTarget target;
  private final @Nullable LoadBookmark bookmark;
  private final Progress progress;
  private final Deque<Chunk> inFlight = new ArrayDeque<>();
  private long read;
  private long acknowledged;
  private long marked;

  /** Makes one that begins where the reader is, behind {@code before} records. */
  RecordLoad(
      RecordReader reader,
      LoadTarget target,
      @Nullable LoadBookmark bookmark,
      Progress progress,
      long before) {
    this.reader = reader;
    this.target = target;
    this.bookmark = bookmark;
    this.progress = progress;
    this.read = before;
    this.acknowledged = before;
    this.marked = before;
  }

  /** Goes to the end of the file, and tells how far it was acknowledged also if that fails. */
  void run() throws IOException {
    try {
      for (List<FileRecord> records = next(); !records.isEmpty(); records = next()) {
        read += records.size();
        inFlight.add(
            new Chunk(
                target.write(records),
                new LoadBookmark.Place(reader.offset(), reader.lines(), read, reader.checksum())));
        if (inFlight.size() > target.maxInFlight()) {
          acknowledge(inFlight.remove());
        }
      }
      while (!inFlight.isEmpty()) {
        acknowledge(inFlight.remove());
      }
      if (bookmark != null && marked > 0) {
        bookmark.remove();
      }
    } finally {
      progress.end(acknowledged);
    }
  }

  /** Returns the next records, none at the end of the file. */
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

  private void acknowledge(Chunk oldest) {
    Futures.join(oldest.written);
    acknowledged = oldest.end.records();
    if (bookmark != null && acknowledged - marked >= RECORDS_BETWEEN_BOOKMARKS) {
      bookmark.write(oldest.end);
      marked = acknowledged;
    }
    progress.at(acknowledged, oldest.end.offset());
  }
}
