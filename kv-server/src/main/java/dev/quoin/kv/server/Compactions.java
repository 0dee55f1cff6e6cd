package dev.quoin.kv.server;

import dev.quoin.kv.internal.status.Facts;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.storage.StorageEngine;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;

/** Compacts this node's engines in the background when an operator asks for it. Thread-safe. */
final class Compactions {
  private static final String RUNNING = "running";

  private final OpenEngines engines;
  private final Scheduler scheduler;

  /** {@link #RUNNING}, the error of the last compaction, or empty. */
  private final AtomicReference<String> state = new AtomicReference<>("");

  Compactions(OpenEngines engines, Scheduler scheduler) {
    this.engines = engines;
    this.scheduler = scheduler;
  }

  Map<String, String> facts() {
    String now = String.valueOf(state.get());
    return now.isEmpty() ? Map.of() : Map.of(Facts.COMPACTION, now);
  }

  /** Starts a compaction unless one is running. */
  void start() {
    if (!RUNNING.equals(state.getAndSet(RUNNING))) {
      scheduler.execute(this::compact);
    }
  }

  private void compact() {
    try {
      engines.forEach(StorageEngine::compact);
      state.set("");
    } catch (RuntimeException e) {
      state.set("failed: " + e.getMessage());
    }
  }
}
