package dev.quoin.kv.internal.wiring;

import dev.quoin.kv.spi.event.StorageListener;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;

/**
 * Passes the measured events of an engine to meters, which may be added after it has opened.
 * Thread-safe.
 */
public final class EngineEvents implements StorageListener {
  private final Set<StorageListener> meters = new CopyOnWriteArraySet<>();

  public void add(StorageListener listener) {
    meters.add(listener);
  }

  public void remove(StorageListener listener) {
    meters.remove(listener);
  }

  boolean isEmpty() {
    return meters.isEmpty();
  }

  @Override
  public void synced(long nanos, long writes) {
    for (StorageListener each : meters) {
      each.synced(nanos, writes);
    }
  }

  @Override
  public void compactionEnded(long nanos, long bytesRead, long bytesWritten) {
    for (StorageListener each : meters) {
      each.compactionEnded(nanos, bytesRead, bytesWritten);
    }
  }

  @Override
  public void stalled(long nanos) {
    for (StorageListener each : meters) {
      each.stalled(nanos);
    }
  }

  @Override
  public void damaged(String place) {
    for (StorageListener each : meters) {
      each.damaged(place);
    }
  }

  @Override
  public void indexMemoryLow(long indexBytes, long limitBytes) {
    for (StorageListener each : meters) {
      each.indexMemoryLow(indexBytes, limitBytes);
    }
  }

  @Override
  public void backgroundFailed(Throwable error) {
    for (StorageListener each : meters) {
      each.backgroundFailed(error);
    }
  }
}
