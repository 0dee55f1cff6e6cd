package dev.quoin.kv.cluster.recovery;

import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.log.PhysicalLogFactory;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import java.nio.file.Path;
import java.util.Map;

/** The factories and engine settings with which offline tools open a stopped node's files. */
public record NodeStorage(
    Platform platform,
    PhysicalLogFactory log,
    StorageEngineFactory engine,
    Map<String, String> settings) {
  /** Opens or creates an engine, which the caller must close. */
  public StorageEngine open(Path directory) {
    return engine.open(directory, platform, StorageListener.logging(), settings);
  }
}
