package dev.quoin.kv.consensus.replica.snapshot;

import dev.quoin.kv.KvException;
import java.nio.file.Path;

/** Receives snapshot events, for metrics. Methods run on transfer threads and must not block. */
public interface SnapshotListener {
  /** A listener that ignores all events. */
  SnapshotListener NONE = new SnapshotListener() {};

  /**
   * Called after a checkpoint is created for sending.
   *
   * @param index the minimum index that it covers
   * @param bytes its size
   * @param nanos the time taken
   */
  default void taken(long index, long bytes, long nanos) {}

  /**
   * Called after a received chunk is written to disk.
   *
   * @param bytes the bytes received so far
   * @param totalBytes the size of the snapshot
   */
  default void received(long bytes, long totalBytes) {}

  /**
   * Called after a page of an incremental transfer is processed.
   *
   * @param bytes the bytes of keys and values compared so far
   * @param totalBytes the approximate size of the peer's keys and values
   * @param transferred the bytes received from the peer so far
   */
  default void compared(long bytes, long totalBytes, long transferred) {}

  /** Called when an incremental transfer fails and a full copy starts instead. */
  default void copying(Throwable why) {}

  /** Called when an unused snapshot cannot be deleted. The next startup removes it. */
  default void deleteFailed(Path directory, KvException failure) {}
}
