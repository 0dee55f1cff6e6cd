package dev.quoin.kv.storage.rocks;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import dev.quoin.kv.spi.runtime.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Repairs the write-ahead logs after a crash, before RocksDB replays them.
 *
 * <p>After a power loss, any unsynced page may be missing while later pages survive, and a missing
 * page reads as zeros. RocksDB skips zeros in every recovery mode, so it would replay the writes
 * that follow a gap. This class therefore truncates each log at its first invalid byte. If a later
 * log has records although the previous one was truncated, or does not continue with the next
 * sequence number, invalid bytes are appended to the previous log, which makes RocksDB's
 * point-in-time recovery stop there. Only RocksDB knows which logs are obsolete; it ignores those,
 * so truncating them is harmless.
 *
 * <p>If a missing write had been synced according to the {@link SyncMarker}, the store is reported
 * as damaged instead of being repaired.
 */
final class LogRepair {
  private static final Pattern LOG = Pattern.compile("\\d+\\.log");

  /** Enough 0xff bytes to form an invalid record header at any position in a block. */
  private static final int INVALID_RECORD_BYTES = 16;

  private final FileStore files;
  private final SyncMarker.Content mark;

  /** The previously repaired log, its end offset, and whether it was truncated. */
  private @Nullable Path previous;

  private long end;
  private boolean truncated;

  /** The next expected sequence number, or {@link LogExtent#NONE} if unknown. */
  private long next = LogExtent.NONE;

  private LogRepair(FileStore files, SyncMarker.Content mark) {
    this.files = files;
    this.mark = mark;
  }

  /**
   * Repairs and syncs the logs in a directory.
   *
   * @return the sequence number that RocksDB must reach when it replays the logs, or 0 if unknown
   * @throws KvException DAMAGED if a synced write is missing
   */
  static long run(FileStore files, Path directory, SyncMarker.Content mark) throws IOException {
    LogRepair repair = new LogRepair(files, mark);
    boolean endKnown = false;
    Path newest = directory;
    for (Path log : logs(files, directory)) {
      if (number(log) >= mark.log()) {
        endKnown = repair.add(log);
        newest = log;
      }
    }
    if (endKnown && repair.next <= mark.synced()) {
      throw damaged(newest, repair.end, mark);
    }
    return endKnown ? mark.synced() : 0;
  }

  /** Returns the logs in a directory, oldest first. */
  static List<Path> logs(FileStore files, Path directory) throws IOException {
    return files.list(directory).stream()
        .filter(file -> LOG.matcher(String.valueOf(file.getFileName())).matches())
        .sorted(Comparator.comparingLong(LogRepair::number))
        .toList();
  }

  static long number(Path log) {
    String name = String.valueOf(log.getFileName());
    return Long.parseLong(name.substring(0, name.indexOf('.')));
  }

  /** Repairs one log and returns whether its last sequence number is known. */
  private boolean add(Path log) throws IOException {
    if (number(log) == mark.log()) {
      next = mark.start();
    }
    try (StorageFile file = files.open(log, OpenMode.WRITE)) {
      LogExtent found = LogExtent.of(file);
      boolean hasRecords = found.first() != LogExtent.NONE;
      boolean intact = found.end() == file.size();
      if (!intact && hasSyncedWriteAfter(log, file, found)) {
        throw damaged(log, found.end(), mark);
      }
      if (hasRecords && previous != null && (truncated || found.first() != next)) {
        stopReplayAt(previous, end);
      }
      if (!intact) {
        file.resize(found.end());
      }
      if (file.size() > 0 || !intact) {
        file.sync();
      }
      previous = log;
      end = found.end();
      truncated = !intact;
      next = hasRecords ? found.next() : next;
      return hasRecords || (number(log) == mark.log() && next != LogExtent.NONE);
    }
  }

  /**
   * Returns whether a synced write lies beyond the intact prefix of the log. If the prefix gives no
   * sequence number, searches the records after the corruption.
   */
  private boolean hasSyncedWriteAfter(Path log, StorageFile file, LogExtent found)
      throws IOException {
    long missing = found.next();
    if (missing == LogExtent.NONE && number(log) == mark.log()) {
      missing = mark.start();
    }
    return missing != LogExtent.NONE
        ? missing <= mark.synced()
        : LogExtent.hasRecordAfter(file, found.end(), mark.synced());
  }

  private void stopReplayAt(Path log, long position) throws IOException {
    byte[] invalidRecord = new byte[INVALID_RECORD_BYTES];
    Arrays.fill(invalidRecord, (byte) 0xff);
    try (StorageFile file = files.open(log, OpenMode.WRITE)) {
      file.write(ByteBuffer.wrap(invalidRecord), position);
      file.sync();
    }
  }

  private static KvException damaged(Path log, long position, SyncMarker.Content mark) {
    return KvException.notApplied(
        ErrorCode.DAMAGED,
        "write-ahead log %s is damaged or truncated at offset %s, although it was synced up to sequence number %s; restore the store from a checkpoint"
            .formatted(log, position, mark.synced()));
  }
}
