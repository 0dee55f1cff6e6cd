package dev.quoin.kv.spi.event;

import dev.quoin.kv.KvException;
import java.nio.file.Path;

/** Forwards each event to two listeners, in order. */
record BothStorageListeners(StorageListener first, StorageListener second)
    implements StorageListener {
  @Override
  public void synced(long nanos, long writes) {
    first.synced(nanos, writes);
    second.synced(nanos, writes);
  }

  @Override
  public void compactionStarted(long bytes) {
    first.compactionStarted(bytes);
    second.compactionStarted(bytes);
  }

  @Override
  public void compactionEnded(long nanos, long bytesRead, long bytesWritten) {
    first.compactionEnded(nanos, bytesRead, bytesWritten);
    second.compactionEnded(nanos, bytesRead, bytesWritten);
  }

  @Override
  public void stalled(long nanos) {
    first.stalled(nanos);
    second.stalled(nanos);
  }

  @Override
  public void damaged(String place) {
    first.damaged(place);
    second.damaged(place);
  }

  @Override
  public void tailCut(String file, long bytes) {
    first.tailCut(file, bytes);
    second.tailCut(file, bytes);
  }

  @Override
  public void indexMemoryLow(long indexBytes, long limitBytes) {
    first.indexMemoryLow(indexBytes, limitBytes);
    second.indexMemoryLow(indexBytes, limitBytes);
  }

  @Override
  public void backgroundFailed(Throwable error) {
    first.backgroundFailed(error);
    second.backgroundFailed(error);
  }

  @Override
  public void deviceFailed(Path directory, KvException failure) {
    first.deviceFailed(directory, failure);
    second.deviceFailed(directory, failure);
  }

  @Override
  public void hint(String message) {
    first.hint(message);
    second.hint(message);
  }
}
