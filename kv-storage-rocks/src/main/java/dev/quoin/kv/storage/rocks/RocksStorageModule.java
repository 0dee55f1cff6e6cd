package dev.quoin.kv.storage.rocks;

import com.google.inject.AbstractModule;
import com.google.inject.Provider;
import com.google.inject.multibindings.Multibinder;
import dev.quoin.kv.spi.runtime.Once;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import org.jspecify.annotations.Nullable;

/**
 * A Guice module that adds {@link RocksEngineFactory} to the set of available {@link
 * StorageEngineFactory} instances. If created with options, it also binds {@link StorageEngine} to
 * a single {@link RocksEngine}, which is opened on first injection in every {@link
 * com.google.inject.Stage}. The application must close the engine.
 */
public final class RocksStorageModule extends AbstractModule {
  private final @Nullable RocksOptions options;

  /** Creates a module that binds only the factory. */
  public RocksStorageModule() {
    this.options = null;
  }

  /** Creates a module that also binds an engine opened with {@code options}. */
  public RocksStorageModule(RocksOptions options) {
    this.options = options;
  }

  @Override
  protected void configure() {
    Multibinder.newSetBinder(binder(), StorageEngineFactory.class)
        .addBinding()
        .toInstance(new RocksEngineFactory());
    if (options != null) {
      RocksOptions chosen = options;
      // Not a Guice singleton, which Stage.PRODUCTION would open when the injector is created.
      Provider<StorageEngine> engine = new Once<StorageEngine>(() -> RocksEngine.open(chosen))::get;
      bind(StorageEngine.class).toProvider(engine);
    }
  }
}
