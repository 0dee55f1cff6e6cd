package dev.quoin.kv.server;

import com.google.inject.AbstractModule;
import com.google.inject.Provides;
import com.google.inject.Singleton;
import com.google.inject.multibindings.Multibinder;
import com.google.inject.multibindings.OptionalBinder;
import dev.quoin.kv.server.dispatch.DispatchListener;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.spi.transport.ServerTransportFactory;
import java.util.Set;

/**
 * A Guice module that binds {@link NodeParts}. Other modules may contribute a {@link
 * StorageEngineFactory}, {@link ServerTransportFactory} or {@link DispatchListener} with a {@link
 * Multibinder}, and replace the {@link Platform} or {@link StorageListener} with an {@link
 * OptionalBinder}. The module opens no resources and changes no injector options.
 */
public final class NodeModule extends AbstractModule {
  /** Creates the module. */
  public NodeModule() {}

  @Override
  protected void configure() {
    Multibinder.newSetBinder(binder(), StorageEngineFactory.class);
    Multibinder.newSetBinder(binder(), ServerTransportFactory.class);
    Multibinder.newSetBinder(binder(), DispatchListener.class);
    OptionalBinder.newOptionalBinder(binder(), Platform.class)
        .setDefault()
        .toInstance(Platform.system());
    OptionalBinder.newOptionalBinder(binder(), StorageListener.class)
        .setDefault()
        .toInstance(StorageListener.logging());
  }

  @Provides
  @Singleton
  NodeParts parts(
      Platform platform,
      Set<StorageEngineFactory> engines,
      Set<ServerTransportFactory> transports,
      Set<DispatchListener> dispatchListeners,
      StorageListener storageListener) {
    return NodeParts.discovered(platform, engines, transports, dispatchListeners, storageListener);
  }
}
