package dev.quoin.kv.storage.lmdb;

import com.google.inject.AbstractModule;
import com.google.inject.Provider;
import dev.quoin.kv.spi.runtime.Once;
import dev.quoin.kv.spi.storage.StorageEngine;

/**
 * A Guice module that binds {@link StorageEngine} to a single {@link LmdbEngine}, which is opened
 * on first injection in every {@link com.google.inject.Stage}. The application must close the
 * engine.
 */
public final class LmdbStorageModule extends AbstractModule {
  private final LmdbOptions options;

  /** Creates a module that binds an engine opened with {@code options}. */
  public LmdbStorageModule(LmdbOptions options) {
    this.options = options;
  }

  @Override
  protected void configure() {
    // Not a Guice singleton, which Stage.PRODUCTION would open when the injector is created.
    Provider<StorageEngine> engine = new Once<StorageEngine>(() -> LmdbEngine.open(options))::get;
    bind(StorageEngine.class).toProvider(engine);
  }
}
