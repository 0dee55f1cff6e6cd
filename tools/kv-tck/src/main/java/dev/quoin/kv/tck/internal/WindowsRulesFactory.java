package dev.quoin.kv.tck.internal;

import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import java.nio.file.Path;
import java.util.Map;

/** Opens the engines of another factory on files that obey the {@link WindowsRules}. */
public abstract class WindowsRulesFactory implements StorageEngineFactory {
  private final StorageEngineFactory factory;

  protected WindowsRulesFactory(StorageEngineFactory factory) {
    this.factory = factory;
  }

  @Override
  public String name() {
    return factory.name();
  }

  @Override
  public StorageEngine open(
      Path directory, Platform platform, StorageListener listener, Map<String, String> settings) {
    return factory.open(directory, WindowsRules.on(platform), listener, settings);
  }

  @Override
  public boolean holdsLongKeys() {
    return factory.holdsLongKeys();
  }

  @Override
  public void checkSettings(Map<String, String> settings) {
    factory.checkSettings(settings);
  }
}
