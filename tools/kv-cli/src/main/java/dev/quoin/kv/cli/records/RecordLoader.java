package dev.quoin.kv.cli.records;

import dev.quoin.kv.cli.command.Progress;
import dev.quoin.kv.cli.command.UsageException;
import dev.quoin.kv.internal.concurrent.Futures;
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

  /** A write in flight. */
  private record Chunk(CompletableFuture<?> written, int records) {}

  private interface Source {
    @Nullable FileRecord next() throws IOException;
  }

  private final LoadInput input;
  private final TableLoad tables;
  private final LoadTarget target;
  private final Progress progress;
  private final Deque<Chunk> inFlight = new ArrayDeque<>();
  private long acknowledged;

  RecordLoader(LoadInput input, TableLoad tables, LoadTarget target, Progress progress) {
    this.input = input;
    this.tables = tables;
    this.target = target;
    this.progress = progress;
  }

  /**
   * Loads all but the first records, which count as acknowledged. Reports that number even on
   * failure.
   */
  void run(long skipped) throws IOException {
    while (acknowledged < skipped) {
      List<FileRecord> records = next(input::next, skipped - acknowledged);
      if (records.isEmpty()) {
        throw new UsageException(
            "--skip: %s (expected: at most the file's %s records)"
                .formatted(skipped, acknowledged));
      }
      var _ = tables.take(records, true);
      acknowledged += records.size();
    }
    try {
      for (var records = next(input::next); !records.isEmpty(); records = next(input::next)) {
        write(tables.take(records, false), records.size());
      }
      for (var rest = next(tables::nextForeign);
          !rest.isEmpty();
          rest = next(tables::nextForeign)) {
        write(rest, 0);
      }
      while (!inFlight.isEmpty()) {
        acknowledge(inFlight.remove());
      }
      tables.finish();
    } finally {
      progress.end(acknowledged);
    }
  }

  private void write(List<FileRecord> records, int ofFile) {
    inFlight.add(
        new Chunk(
            records.isEmpty() ? CompletableFuture.completedFuture(null) : target.write(records),
            ofFile));
    if (inFlight.size() > target.maxInFlight()) {
      acknowledge(inFlight.remove());
    }
  }

  private static List<FileRecord> next(Source source) throws IOException {
    return next(source, CHUNK_RECORDS);
  }

  /** Returns the next chunk of records, or an empty list at their end. */
  private static List<FileRecord> next(Source source, long max) throws IOException {
    List<FileRecord> records = new ArrayList<>();
    long bytes = 0;
    while (records.size() < Math.min(max, CHUNK_RECORDS) && bytes < CHUNK_BYTES) {
      FileRecord record = source.next();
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
    acknowledged += oldest.records;
    progress.at(acknowledged, input.bytesRead());
  }
}
