package dev.quoin.kv.storage.mmap;

import com.google.inject.AbstractModule;
import com.google.inject.Injector;
import com.google.inject.Key;
import com.google.inject.Provider;
import com.google.inject.multibindings.OptionalBinder;
import dev.quoin.kv.internal.wiring.Wiring;
import dev.quoin.kv.spi.runtime.Once;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import java.lang.reflect.Type;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A Guice module that chooses this engine for an embedded store, a node or a member of a cluster.
 *
 * <p>It binds {@link StorageEngineFactory}. If created with options, it also binds {@link
 * StorageEngine} to a single engine from the bound factory. That engine is opened on first
 * injection in every {@link com.google.inject.Stage}, and the application must then close it. A
 * node does not inject it, but opens its own engines.
 */
public final class MmapStorageModule extends AbstractModule {
  private final @Nullable MmapOptions options;

  /** Creates a module for a node or a member, whose configuration gives the directory. */
  public MmapStorageModule() {
    this.options = null;
  }

  /** Creates a module whose engines have these options and are stored in their directory. */
  public MmapStorageModule(MmapOptions options) {
    this.options = options;
  }

  @Override
  protected void configure() {
    MmapOptions chosen = options;
    StorageEngineFactory factory =
        chosen == null ? new MmapEngineFactory() : new MmapEngineFactory(chosen);
    // One module without options may stand beside another with options, which then takes the key.
    var key = OptionalBinder.newOptionalBinder(binder(), StorageEngineFactory.class);
    (chosen == null ? key.setDefault() : key.setBinding()).toInstance(factory);
    if (chosen != null) {
      Provider<Injector> injector = getProvider(Injector.class);
      Function<Type, @Nullable Object> bound =
          type ->
              injector.get().getExistingBinding(Key.get(type)) == null
                  ? null
                  : injector.get().getInstance(Key.get(type));
      // Not a Guice singleton, which Stage.PRODUCTION would open when the injector is created.
      Provider<StorageEngine> engine =
          new Once<StorageEngine>(() ->
              Wiring.isUnchanged(bound, factory)
                  ? MmapEngine.open(chosen)
                  : Wiring.openEmbedded(bound, factory.defaultDirectory().orElseThrow()))
              ::get;
      bind(StorageEngine.class).toProvider(engine);
    }
  }
}
