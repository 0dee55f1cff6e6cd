package dev.quoin.kv.server;

import com.google.inject.AbstractModule;
import com.google.inject.Injector;
import com.google.inject.Provider;
import com.google.inject.multibindings.Multibinder;
import com.google.inject.multibindings.OptionalBinder;
import dev.quoin.kv.consensus.cluster.ClusterListener;
import dev.quoin.kv.server.dispatch.DispatchListener;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.log.PhysicalLogFactory;
import dev.quoin.kv.spi.runtime.Once;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.spi.trace.Tracer;
import dev.quoin.kv.spi.transport.PeerTransportFactory;
import dev.quoin.kv.spi.transport.ServerTransportFactory;
import org.jspecify.annotations.Nullable;

/**
 * A Guice module that binds {@link NodeParts} to what the other modules bind. It opens no resources
 * and changes no injector options.
 *
 * <ul>
 *   <li>The module of an engine or transport chooses it for the node. So does a binding of {@link
 *       StorageEngineFactory}, {@link PhysicalLogFactory}, {@link ServerTransportFactory} or {@link
 *       PeerTransportFactory}, like the corresponding {@code use} method of {@link NodeParts}.
 *   <li>An engine or transport factory in a {@link Multibinder} is only made available, for the
 *       configuration to name. It takes precedence over one of the same name on the class path.
 *   <li>The node notifies a bound {@link ClusterListener}, and each {@link DispatchListener} that
 *       is bound directly or in a {@link Multibinder}. It records spans with a bound {@link
 *       Tracer}.
 *   <li>An {@link OptionalBinder} replaces the {@link Platform} or the {@link StorageListener}.
 * </ul>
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
    // Not a Guice singleton, which Stage.PRODUCTION would create even if no node is started.
    Provider<Injector> injector = getProvider(Injector.class);
    Provider<NodeParts> parts = new Once<>(() -> new BoundParts(injector.get()).parts())::get;
    bind(NodeParts.class).toProvider(parts);
    Provider<NodeBuilder> builder =
        () -> {
          NodeBuilder node = Node.builder();
          new BoundParts(injector.get()).addTo(node);
          return node;
        };
    bind(NodeBuilder.class).toProvider(builder);
  }

  /** All instances are equal, so that Guice installs only one of them. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof NodeModule;
  }

  @Override
  public int hashCode() {
    return NodeModule.class.hashCode();
  }
}
