package dev.quoin.kv.consensus.cluster.recovery;

import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.log.PhysicalLogFactory;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import java.nio.file.Path;
import java.util.Map;

/**
 * What opens the files of nodes that are not running.
 *
 * @param settings those of the engine
 */
public record NodeStorage(
    Platform platform,
    PhysicalLogFactory log,
    StorageEngineFactory engine,
    Map<String, String> settings) {
  /** Opens or makes an engine, which the caller closes. */
  public StorageEngine open(Path directory) {
    return engine.open(directory, platform, StorageListener.NONE, settings);
  }
}
