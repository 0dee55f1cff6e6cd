package dev.quoin.kv.storage.rocks;

import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import dev.quoin.kv.spi.runtime.StorageFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;

/**
 * What a crash left of the write-ahead logs. Reading them changes nothing.
 *
 * @param logs the logs that may be live, oldest first
 * @param synced the last sequence number that the {@link SyncMarker} records as durable
 * @param expected the sequence number that RocksDB must reach when it replays the logs, or 0 if
 *     unknown
 * @param damage a description of each log that lacks a synced write
 */
record WriteAheadLogs(List<Log> logs, long synced, long expected, List<String> damage) {
  private static final Pattern NAME = Pattern.compile("\\d+\\.log");

  /**
   * One log file.
   *
   * @param afterGap whether writes may be missing between the previous log and this one's records
   */
  record Log(Path path, long size, LogExtent intact, boolean afterGap) {
    boolean isTorn() {
      return intact.end() < size;
    }
  }

  static WriteAheadLogs read(FileStore files, Path directory, SyncMarker.Content mark)
      throws IOException {
    Path manifest = Manifest.current(files, directory);
    FlushedState flushed =
        manifest == null ? FlushedState.UNKNOWN : FlushedState.read(files, manifest);
    long first = flushed.firstLog(mark);
    List<Log> logs = new ArrayList<>();
    List<String> damage = new ArrayList<>();
    Log last = null;
    long next = LogExtent.NONE;
    for (Path path : list(files, directory)) {
      if (number(path) < Math.max(mark.log(), flushed.oldestLog())) {
        continue;
      }
      if (number(path) == mark.log()) {
        next = mark.start();
      }
      try (StorageFile file = files.open(path, OpenMode.READ)) {
        LogExtent intact = LogExtent.of(file);
        boolean afterGap =
            intact.hasRecords() && last != null && (last.isTorn() || intact.first() != next);
        boolean gapWasSynced =
            next == LogExtent.NONE
                ? first > 0 && intact.first() <= mark.synced() + 1
                : next < intact.first() && next <= mark.synced();
        if (afterGap && gapWasSynced && damage.isEmpty()) {
          damage.add(
              "the write-ahead log before %s is missing or truncated, although it was synced up to sequence number %s"
                  .formatted(path, mark.synced()));
        }
        last = new Log(path, file.size(), intact, afterGap);
        logs.add(last);
        next = intact.hasRecords() ? intact.next() : next;
        if (last.isTorn()
            && (next != LogExtent.NONE
                ? next <= mark.synced()
                : LogExtent.hasRecordFrom(file, intact.end(), mark.synced()))) {
          damage.add(describeDamage(last, mark));
        }
      }
    }
    boolean endKnown = next != LogExtent.NONE;
    if (last != null && damage.isEmpty() && endKnown && next <= mark.synced()) {
      damage.add(describeDamage(last, mark));
    }
    // The empty log of a closed store may be missing without harm.
    if (first > 0
        && (logs.isEmpty()
            ? flushed.sequence() < mark.synced()
            : number(logs.get(0).path()) != first)) {
      damage.add(
          "write-ahead log number %s is missing, or %s has lost its last records"
              .formatted(first, manifest));
    }
    return new WriteAheadLogs(logs, mark.synced(), endKnown ? mark.synced() : 0, damage);
  }

  /** Returns all logs in a directory, oldest first. */
  static List<Path> list(FileStore files, Path directory) throws IOException {
    return files.list(directory).stream()
        .filter(file -> NAME.matcher(String.valueOf(file.getFileName())).matches())
        .sorted(Comparator.comparingLong(WriteAheadLogs::number))
        .toList();
  }

  static long number(Path log) {
    String name = String.valueOf(log.getFileName());
    return Long.parseLong(name.substring(0, name.indexOf('.')));
  }

  boolean needRepair() {
    return logs.stream().anyMatch(log -> log.isTorn() || log.afterGap());
  }

  private static String describeDamage(Log log, SyncMarker.Content mark) {
    return "write-ahead log %s is damaged or truncated at offset %s, although it was synced up to sequence number %s"
        .formatted(log.path(), log.intact().end(), mark.synced());
  }
}
