package dev.quoin.kv.storage.rocks;

import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.NativeLibraries;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;

/** Loads RocksDB's native library, which must happen before any RocksDB object is created. */
final class NativeLibrary {
  private static boolean loaded;

  private NativeLibrary() {}

  /**
   * Loads the library unless it is already loaded. If {@code ROCKSDB_SHAREDLIB_DIR} is set, RocksDB
   * unpacks the library into that directory.
   *
   * @throws KvException UNSUPPORTED if there is no library for this platform or it cannot be
   *     unpacked
   */
  static synchronized void load() {
    if (loaded) {
      return;
    }
    if (System.getenv("ROCKSDB_SHAREDLIB_DIR") == null) {
      NativeLibraries.load(
          "RocksDB",
          directory -> NativeLibraryLoader.getInstance().loadLibrary(directory.toString()));
    }
    try {
      // Needed even if the library was loaded above, so that RocksDB records it as loaded.
      RocksDB.loadLibrary();
    } catch (LinkageError | RuntimeException e) {
      throw NativeLibraries.failure("RocksDB", e);
    }
    loaded = true;
  }
}
