package dev.quoin.kv.tck;

import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.event.StorageListener;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** A listener that counts syncs and records the failures that an engine reports. */
final class EngineEvents implements StorageListener {
  private final List<String> failures = new CopyOnWriteArrayList<>();
  private final AtomicLong syncs = new AtomicLong();

  private volatile long syncDelayNanos;

  /** Makes each sync take a millisecond longer, because on tmpfs it takes no time at all. */
  void slowDownSyncs() {
    syncDelayNanos = TimeUnit.MILLISECONDS.toNanos(1);
  }

  @Override
  public void synced(long nanos, long writes) {
    syncs.incrementAndGet();
    LockSupport.parkNanos(syncDelayNanos);
  }

  @Override
  public void damaged(String place) {
    failures.add("damaged: " + place);
  }

  @Override
  public void backgroundFailed(Throwable error) {
    failures.add("background failed: " + error);
  }

  @Override
  public void deviceFailed(Path directory, KvException failure) {
    failures.add("device failed: " + directory);
  }

  long syncs() {
    return syncs.get();
  }

  List<String> failures() {
    return failures;
  }
}
