package dev.quoin.kv.spi.event;

import dev.quoin.kv.KvException;
import java.nio.file.Path;

/**
 * Receives events from a storage engine or a log, such as syncs, compactions and failures. Methods
 * are called on the thread that did the work, possibly under a lock, so they must be fast and must
 * not block, throw or call the engine. Every method does nothing by default.
 */
public interface StorageListener {
  /** A listener that ignores all events. */
  StorageListener NONE = new StorageListener() {};

  /**
   * Returns a listener that logs failures, damage and hints to the {@link System.Logger} named
   * {@code dev.quoin.kv.storage}. It is the default listener of every engine.
   */
  static StorageListener logging() {
    return guarded(new LoggingStorageListener());
  }

  /**
   * Returns a listener that passes each event to {@code first} and then to {@code second}, even if
   * the first one throws.
   */
  static StorageListener both(StorageListener first, StorageListener second) {
    return new GuardedStorageListener(first, second);
  }

  /**
   * Returns a listener that forwards to {@code listener} and logs anything it throws. Engines and
   * logs wrap their listeners this way, so that a faulty listener cannot fail a successful sync.
   */
  static StorageListener guarded(StorageListener listener) {
    return listener == NONE || listener instanceof GuardedStorageListener
        ? listener
        : new GuardedStorageListener(listener);
  }

  /**
   * Called after a successful sync.
   *
   * @param nanos how long the device took
   * @param writes the number of writes that waited for this sync, or 0 if unknown
   */
  default void synced(long nanos, long writes) {}

  /** Called when a compaction starts to rewrite {@code bytes} bytes. */
  default void compactionStarted(long bytes) {}

  /**
   * Called when a compaction ends.
   *
   * @param nanos how long it took
   * @param bytesRead the number of bytes it read
   * @param bytesWritten the number of bytes it kept and rewrote
   */
  default void compactionEnded(long nanos, long bytesRead, long bytesWritten) {}

  /** Called when a writer was stalled for {@code nanos} because background work fell behind. */
  default void stalled(long nanos) {}

  /** Called when corruption is detected; {@code place} describes the file and the offset. */
  default void damaged(String place) {}

  /** Called when recovery truncates a torn, unacknowledged tail of {@code bytes} from a file. */
  default void tailCut(String file, long bytes) {}

  /**
   * Called when the index is running out of memory.
   *
   * @param indexBytes the current size of the index
   * @param limitBytes the maximum size of the index
   */
  default void indexMemoryLow(long indexBytes, long limitBytes) {}

  /** Called when background work fails. See {@link #deviceFailed} for fatal failures. */
  default void backgroundFailed(Throwable error) {}

  /**
   * Called once after an unrecoverable device error: a failed sync, or a failed write that left a
   * file in an unknown state. Recent writes may not be durable, and the engine rejects all writes
   * until it is reopened. A node shuts down on this event.
   *
   * @param directory the engine's directory
   * @param failure the error that the device reported
   */
  default void deviceFailed(Path directory, KvException failure) {}

  /** Called with one sentence of advice for the user, typically at startup. Not an error. */
  default void hint(String message) {}
}
