package dev.quoin.kv.testkit.aging;

import dev.quoin.kv.Kv;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.EmbeddedOptions;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.tck.AgingTck;
import java.nio.file.Path;
import java.util.Map;

/** Runs the aging kit on an embedded store. The engines' own modules cannot depend on kv-core. */
abstract class EmbeddedAging extends AgingTck {
  private final StorageEngineFactory factory;
  private final Map<String, String> settings;

  EmbeddedAging(StorageEngineFactory factory, Map<String, String> settings) {
    this.factory = factory;
    this.settings = settings;
  }

  @Override
  protected Kv open(Path directory, Platform platform) {
    return EmbeddedKv.open(
        factory.open(directory, platform, StorageListener.NONE, settings),
        EmbeddedOptions.defaults().platform(platform));
  }
}
