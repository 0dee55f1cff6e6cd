package dev.quoin.kv.core;

import com.google.inject.AbstractModule;
import com.google.inject.Provider;
import dev.quoin.kv.Kv;
import dev.quoin.kv.spi.runtime.Once;
import dev.quoin.kv.spi.storage.StorageEngine;

/**
 * A Guice module that binds {@link Kv} and {@link EmbeddedKv} to one store, on the {@link
 * StorageEngine} that another module binds. The store opens on first injection, in every {@link
 * com.google.inject.Stage}. The application must close the store, which closes the engine.
 */
public final class EmbeddedKvModule extends AbstractModule {
  private final EmbeddedOptions options;

  /** Creates a module that opens the store with the default options. */
  public EmbeddedKvModule() {
    this(EmbeddedOptions.defaults());
  }

  /** Creates a module that opens the store with the given options. */
  public EmbeddedKvModule(EmbeddedOptions options) {
    this.options = options;
  }

  @Override
  protected void configure() {
    Provider<StorageEngine> engine = getProvider(StorageEngine.class);
    // Not a Guice singleton, which Stage.PRODUCTION would open eagerly.
    Provider<EmbeddedKv> store = new Once<>(() -> EmbeddedKv.open(engine.get(), options))::get;
    bind(EmbeddedKv.class).toProvider(store);
    bind(Kv.class).to(EmbeddedKv.class);
  }
}
