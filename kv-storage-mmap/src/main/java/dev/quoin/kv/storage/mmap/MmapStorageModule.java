package dev.quoin.kv.storage.mmap;

import com.google.inject.AbstractModule;
import com.google.inject.Provider;
import dev.quoin.kv.spi.runtime.Once;
import dev.quoin.kv.spi.storage.StorageEngine;

/**
 * Binds {@link StorageEngine} to a single {@link MmapEngine}. The engine is opened lazily on first
 * injection, in every {@link com.google.inject.Stage}, and the application must close it.
 */
public final class MmapStorageModule extends AbstractModule {
  private final MmapOptions options;

  /** Creates a module that opens the engine with the given options. */
  public MmapStorageModule(MmapOptions options) {
    this.options = options;
  }

  @Override
  protected void configure() {
    // Not a Guice singleton, which Stage.PRODUCTION would open eagerly with the injector.
    Provider<StorageEngine> engine = new Once<StorageEngine>(() -> MmapEngine.open(options))::get;
    bind(StorageEngine.class).toProvider(engine);
  }
}
