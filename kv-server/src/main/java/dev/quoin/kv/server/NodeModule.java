package dev.quoin.kv.server;

import com.google.inject.AbstractModule;
import com.google.inject.multibindings.Multibinder;
import com.google.inject.multibindings.OptionalBinder;
import dev.quoin.kv.consensus.cluster.ClusterListener;
import dev.quoin.kv.server.dispatch.DispatchListener;
import dev.quoin.kv.spi.consensus.ConsensusFactory;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.log.PhysicalLogFactory;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.spi.trace.Tracer;
import dev.quoin.kv.spi.transport.PeerTransportFactory;
import dev.quoin.kv.spi.transport.ServerTransportFactory;
import org.jspecify.annotations.Nullable;

/**
 * A Guice module that binds {@link NodeBuilder} to what the other modules bind. Each injection gets
 * a new builder. It opens no resources and changes no injector options.
 *
 * <ul>
 *   <li>A binding of {@link StorageEngineFactory}, {@link PhysicalLogFactory}, {@link
 *       ConsensusFactory}, {@link ServerTransportFactory} or {@link PeerTransportFactory} chooses
 *       that layer, like the corresponding method of the builder. Quoin's modules bind these keys.
 *   <li>A factory in a {@link Multibinder} is only made available, for the settings to name. It
 *       takes precedence over one of the same name on the class path.
 *   <li>The node notifies each {@link StorageListener}, {@link ClusterListener} and {@link
 *       DispatchListener} that is bound directly or in a {@link Multibinder}. It runs on the bound
 *       {@link Platform}, and records spans with a bound {@link Tracer}.
 *   <li>This module binds defaults for the platform and the storage listener. If you install it
 *       yourself, replace them with an {@link OptionalBinder}.
 * </ul>
 *
 * <p>Options go to their module or builder, and not into a binding. The exception is {@code
 * EmbeddedOptions}, whose binding {@code new EmbeddedKvModule()} uses. If you bind {@code
 * MmapOptions} or {@code RetryOptions} and nothing injects them, Quoin warns that they have no
 * effect. It also warns if you bind {@code NodeSettings} but pass none to the node. If those
 * ignored settings enable security, the node refuses to start, because it would be open to
 * everyone.
 *
 * <p>For scheduled backups, set {@code quoin.store.data} even if the engine's module names the
 * directory, because the node uses that setting to check that the backups are stored outside it.
 */
public final class NodeModule extends AbstractModule {
  /** Creates the module. */
  public NodeModule() {}

  @Override
  protected void configure() {
    install(new NodeBuilderModule());
    OptionalBinder.newOptionalBinder(binder(), StorageListener.class)
        .setDefault()
        .toInstance(StorageListener.logging());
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
