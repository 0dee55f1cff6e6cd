package dev.quoin.kv.consensus.replica.snapshot;

import dev.quoin.kv.KvException;
import java.nio.file.Path;

/** Receives snapshot events, for metrics. Methods run on transfer threads and must not block. */
public interface SnapshotListener {
  SnapshotListener NONE = new SnapshotListener() {};

  /** Called after a checkpoint that covers at least {@code index} is created for sending. */
  default void taken(long index, long bytes, long nanos) {}

  /** Called after a received chunk is written, with the bytes so far and the snapshot's size. */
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
