package dev.quoin.kv.storage.rocks;

import dev.quoin.kv.ErrorCode;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * Keeps syncs and flushes away from a RocksDB that has run into a full disk and waits for space.
 * Either would keep it from resuming: it takes a sync of the failed log for a fatal error, and each
 * flush that it has to abort delays its own by a second.
 */
final class ResumeCheck {
  private ResumeCheck() {}

  /**
   * Throws the disk-full error until RocksDB has resumed. An empty write asks for that state, and
   * also waits for the writes in flight, which may be about to fail.
   */
  static void run(RocksDB db) throws RocksDBException {
    try (WriteOptions options = new WriteOptions();
        WriteBatch empty = new WriteBatch()) {
      db.write(options.setDisableWAL(true).setNoSlowdown(true), empty);
    } catch (RocksDBException e) {
      // A stall is no obstacle, and the next write reports any other failure.
      if (RocksErrors.codeOf(e) == ErrorCode.NO_SPACE) {
        throw e;
      }
    }
  }
}
