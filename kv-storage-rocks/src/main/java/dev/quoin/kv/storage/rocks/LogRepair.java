package dev.quoin.kv.storage.rocks;

import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.DiskFullException;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import dev.quoin.kv.spi.runtime.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * Repairs the write-ahead logs after a crash, before RocksDB replays them.
 *
 * <p>After a power loss, any unsynced page may be missing while later pages survive, and a missing
 * page reads as zeros. RocksDB skips zeros in every recovery mode, so it would replay the writes
 * that follow a gap. This class therefore truncates each log at its first invalid byte. If a later
 * log has records although the previous one was truncated, or does not continue with the next
 * sequence number, invalid bytes are appended to the previous log, which makes RocksDB's
 * point-in-time recovery stop there.
 *
 * <p>Everything that is cut is first copied to a file, and reported to the listener.
 */
final class LogRepair {
  private static final String CUT_PREFIX = "quoin.cut-";
  private static final int MAX_CUT_FILES = 4;

  /** Enough 0xff bytes to form an invalid record header at any position in a block. */
  private static final int INVALID_RECORD_BYTES = 16;

  private final FileStore files;
  private final Path directory;
  private final StorageListener listener;

  LogRepair(RocksOptions options) {
    this.files = options.platform().files();
    this.directory = options.directory();
    this.listener = options.listener();
  }

  /** Repairs and syncs logs that contain every synced write. */
  void run(WriteAheadLogs found) throws IOException {
    WriteAheadLogs.Log previous = null;
    boolean abandoned = false;
    for (WriteAheadLogs.Log log : found.logs()) {
      if (previous != null && log.afterGap()) {
        stopReplayAt(previous.path(), previous.intact().end());
        abandoned |= log.intact().first() > Math.max(previous.intact().next(), found.synced() + 1);
      }
      try (StorageFile file = files.open(log.path(), OpenMode.WRITE)) {
        long cut = abandoned ? 0 : log.intact().end();
        if (cut < log.size()) {
          keepTail(file, cut);
          file.resize(log.intact().end());
          listener.tailCut(log.path().toString(), log.size() - cut);
        }
        if (log.size() > 0) {
          file.sync();
        }
      }
      previous = log;
    }
  }

  private void keepTail(StorageFile log, long from) throws IOException {
    Path copy =
        directory.resolve(
            CUT_PREFIX
                + String.format(Locale.ROOT, "%012d-%d", WriteAheadLogs.number(log.path()), from));
    if (files.exists(copy) && files.size(copy) >= log.size() - from) {
      return; // An interrupted recovery already made the copy.
    }
    files.delete(copy);
    List<Path> older =
        files.list(directory).stream()
            .filter(file -> String.valueOf(file.getFileName()).startsWith(CUT_PREFIX))
            .toList();
    for (int i = 0; i <= older.size() - MAX_CUT_FILES; i++) {
      files.delete(older.get(i));
    }
    try (StorageFile target = files.open(copy, OpenMode.CREATE)) {
      ByteBuffer chunk = ByteBuffer.allocate(LogExtent.BLOCK_BYTES);
      for (long at = from; log.read(chunk.clear(), at) > 0; at += chunk.limit()) {
        target.write(chunk.flip(), at - from);
      }
      target.sync();
    } catch (DiskFullException e) {
      files.delete(copy);
      listener.hint("the disk is too full to keep a copy of the unsynced tail of " + log.path());
    }
    files.syncDirectory(directory);
  }

  private void stopReplayAt(Path log, long position) throws IOException {
    byte[] invalidRecord = new byte[INVALID_RECORD_BYTES];
    Arrays.fill(invalidRecord, (byte) 0xff);
    try (StorageFile file = files.open(log, OpenMode.WRITE)) {
      file.write(ByteBuffer.wrap(invalidRecord), position);
      file.sync();
    }
  }
}
