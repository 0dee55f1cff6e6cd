package dev.quoin.kv.spi.event;

import dev.quoin.kv.KvException;
import java.nio.file.Path;

/** Forwards each event to a listener through a {@link ListenerGuard}. */
record GuardedStorageListener(StorageListener listener, ListenerGuard guard)
    implements StorageListener {
  @Override
  public void synced(long nanos, long writes) {
    guard.tell(() -> listener.synced(nanos, writes));
  }

  @Override
  public void compactionStarted(long bytes) {
    guard.tell(() -> listener.compactionStarted(bytes));
  }

  @Override
  public void compactionEnded(long nanos, long bytesRead, long bytesWritten) {
    guard.tell(() -> listener.compactionEnded(nanos, bytesRead, bytesWritten));
  }

  @Override
  public void stalled(long nanos) {
    guard.tell(() -> listener.stalled(nanos));
  }

  @Override
  public void damaged(String place) {
    guard.tell(() -> listener.damaged(place));
  }

  @Override
  public void tailCut(String file, long bytes) {
    guard.tell(() -> listener.tailCut(file, bytes));
  }

  @Override
  public void indexMemoryLow(long indexBytes, long limitBytes) {
    guard.tell(() -> listener.indexMemoryLow(indexBytes, limitBytes));
  }

  @Override
  public void backgroundFailed(Throwable error) {
    guard.tell(() -> listener.backgroundFailed(error));
  }

  @Override
  public void deviceFailed(Path directory, KvException failure) {
    guard.tell(() -> listener.deviceFailed(directory, failure));
  }

  @Override
  public void hint(String message) {
    guard.tell(() -> listener.hint(message));
  }
}
