package dev.quoin.kv.storage.rocks;

import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import dev.quoin.kv.spi.runtime.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * How much of the write-ahead logs is in table files, according to the manifest. RocksDB replays
 * whichever logs it finds, and does not notice if one is missing.
 *
 * <p>A manifest record ({@code VersionEdit}) starts with its counters, each a tag and a value in
 * varint encoding. Nothing after them is read.
 *
 * @param manifest the file number of the manifest
 * @param oldestLog the file number below which logs are obsolete
 * @param sequence the highest flushed sequence number. It excludes writes to a table that was
 *     dropped before a flush, so it may be below the synced one even if all logs are empty.
 */
record FlushedState(long manifest, long oldestLog, long sequence) {
  static final FlushedState UNKNOWN = new FlushedState(0, 0, 0);

  private static final int COUNTER_BYTES = 128;
  private static final int LOG_NUMBER = 2;
  private static final int NEXT_FILE_NUMBER = 3;
  private static final int LAST_SEQUENCE = 4;
  private static final int PREVIOUS_LOG_NUMBER = 9;
  private static final int MIN_LOG_NUMBER_TO_KEEP = 10;
  private static final int MAX_COLUMN_FAMILY = 203;

  /** Reads a manifest up to its first record that is incomplete or cannot be corrected. */
  static FlushedState read(FileStore files, Path manifest) throws IOException {
    FlushedState state = new FlushedState(Manifest.number(manifest), 0, 0);
    ByteBuffer block = LogExtent.newBlock();
    ByteBuffer counters = ByteBuffer.allocate(COUNTER_BYTES);
    try (StorageFile file = files.open(manifest, OpenMode.READ)) {
      for (long start = 0; LogExtent.fill(block, file, start); start += LogExtent.BLOCK_BYTES) {
        Manifest.correct(block);
        for (int at = 0; block.limit() - at >= LogExtent.HEADER_BYTES; ) {
          int length = LogExtent.fragmentLength(block, at);
          if (length < 0) {
            return state;
          }
          int payload = at + LogExtent.HEADER_BYTES;
          counters.put(block.slice(payload, Math.min(length, counters.remaining())));
          int type = block.get(payload - 1);
          if (type == LogExtent.FULL || type == LogExtent.LAST) {
            state = state.with(counters.flip());
            counters.clear();
          }
          at = payload + length;
        }
      }
    }
    return state;
  }

  /** Returns the number of the log at which the replay must start, or 0 if it is unknown. */
  long firstLog(SyncMarker.Content mark) {
    if (manifest == 0 || mark.log() == 0) {
      return 0;
    }
    if (oldestLog <= mark.log()) {
      return mark.log();
    }
    // A flush records the number of a log. A recovery, which may have ended before it updated the
    // marker, records only a bound, and then creates a new manifest.
    return oldestLog > manifest ? oldestLog : 0;
  }

  private FlushedState with(ByteBuffer counters) {
    long log = oldestLog;
    long last = sequence;
    while (true) {
      int tag = (int) varint(counters);
      long value = varint(counters);
      switch (tag) {
        case MIN_LOG_NUMBER_TO_KEEP -> log = Math.max(log, value);
        case LAST_SEQUENCE -> last = Math.max(last, value);
        case LOG_NUMBER, NEXT_FILE_NUMBER, PREVIOUS_LOG_NUMBER, MAX_COLUMN_FAMILY -> {}
        default -> {
          return new FlushedState(manifest, log, last);
        }
      }
    }
  }

  /** Reads a varint, or returns 0 at the end of the buffer. */
  private static long varint(ByteBuffer from) {
    long value = 0;
    for (int shift = 0; from.hasRemaining(); shift += 7) {
      byte next = from.get();
      value |= (next & 0x7fL) << shift;
      if (next >= 0) {
        break;
      }
    }
    return value;
  }
}
