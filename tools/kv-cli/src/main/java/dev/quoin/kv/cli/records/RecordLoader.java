package dev.quoin.kv.cli.records;

import dev.quoin.kv.cli.command.Progress;
import dev.quoin.kv.cli.command.UsageException;
import dev.quoin.kv.internal.concurrent.Futures;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Writes the records of a file in chunks, with several chunks in flight. A record counts as
 * acknowledged once it and all earlier records have been written. Single-use and not thread-safe.
 */
final class RecordLoader {
  /** A chunk ends when it reaches this many bytes or {@link #CHUNK_RECORDS} records. */
  private static final int CHUNK_BYTES = 1 << 18;

  private static final int CHUNK_RECORDS = 512;

  /**
   * A write in flight.
   *
   * @param lists its lists of indexes, which are written only after all earlier records. Otherwise
   *     a load that continues after a failure could find a table with indexes, and rows missing.
   */
  private record Chunk(CompletableFuture<?> written, int records, List<FileRecord> lists) {}

  private final LoadInput input;
  private final IndexedRows rows;
  private final LoadTarget target;
  private final Progress progress;
  private final Deque<Chunk> inFlight = new ArrayDeque<>();
  private long acknowledged;

  RecordLoader(LoadInput input, IndexedRows rows, LoadTarget target, Progress progress) {
    this.input = input;
    this.rows = rows;
    this.target = target;
    this.progress = progress;
  }

  /**
   * Loads all but the first records, which count as acknowledged. Reports that number even on
   * failure.
   */
  void run(long skipped) throws IOException {
    for (; acknowledged < skipped; acknowledged++) {
      if (input.next() == null) {
        throw new UsageException(
            "--skip: %s (expected: at most the file's %s records)"
                .formatted(skipped, acknowledged));
      }
    }
    try {
      for (List<FileRecord> records = next(); !records.isEmpty(); records = next()) {
        rows.check(records);
        Map<Boolean, List<FileRecord>> byIsList =
            records.stream().collect(Collectors.partitioningBy(IndexedRows::isList));
        inFlight.add(
            new Chunk(
                target.write(byIsList.getOrDefault(false, List.of())),
                records.size(),
                byIsList.getOrDefault(true, List.of())));
        if (inFlight.size() > target.maxInFlight()) {
          acknowledge(inFlight.remove());
        }
      }
      while (!inFlight.isEmpty()) {
        acknowledge(inFlight.remove());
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
      FileRecord record = input.next();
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
    if (!oldest.lists.isEmpty()) {
      Futures.join(target.write(oldest.lists));
    }
    acknowledged += oldest.records;
    progress.at(acknowledged, input.bytesRead());
  }
}
