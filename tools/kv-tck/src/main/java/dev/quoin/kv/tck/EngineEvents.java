package dev.quoin.kv.tck;

import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.event.StorageListener;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/** A listener that counts syncs and records the failures that an engine reports. */
final class EngineEvents implements StorageListener {
  private final List<String> failures = new CopyOnWriteArrayList<>();
  private final AtomicLong syncs = new AtomicLong();

  @Override
  public void synced(long nanos, long writes) {
    syncs.incrementAndGet();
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
