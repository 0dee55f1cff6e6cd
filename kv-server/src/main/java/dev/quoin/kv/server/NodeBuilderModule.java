package dev.quoin.kv.server;

import com.google.inject.AbstractModule;
import com.google.inject.Injector;
import com.google.inject.Provider;
import com.google.inject.multibindings.Multibinder;
import com.google.inject.multibindings.OptionalBinder;
import dev.quoin.kv.server.dispatch.DispatchListener;
import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.spi.transport.ServerTransportFactory;
import org.jspecify.annotations.Nullable;

/**
 * {@link NodeModule} without its default for the storage listener, so that a plain binding can
 * supply one. Public for the module of a member.
 */
@Internal
public final class NodeBuilderModule extends AbstractModule {
  @Override
  protected void configure() {
    Multibinder.newSetBinder(binder(), StorageEngineFactory.class);
    Multibinder.newSetBinder(binder(), ServerTransportFactory.class);
    Multibinder.newSetBinder(binder(), DispatchListener.class);
    OptionalBinder.newOptionalBinder(binder(), Platform.class)
        .setDefault()
        .toInstance(Platform.system());
    // Not a Guice singleton, which Stage.PRODUCTION would create even if no node is started.
    Provider<Injector> injector = getProvider(Injector.class);
    Provider<NodeBuilder> builder = () -> new BoundParts(injector.get()).builder();
    bind(NodeBuilder.class).toProvider(builder);
  }

  /** All instances are equal, so that Guice installs only one of them. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof NodeBuilderModule;
  }

  @Override
  public int hashCode() {
    return NodeBuilderModule.class.hashCode();
  }
}
