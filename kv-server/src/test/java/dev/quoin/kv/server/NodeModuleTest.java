package dev.quoin.kv.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.inject.AbstractModule;
import com.google.inject.Guice;
import com.google.inject.Inject;
import com.google.inject.Injector;
import com.google.inject.Stage;
import com.google.inject.multibindings.Multibinder;
import com.google.inject.multibindings.OptionalBinder;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.server.dispatch.DispatchListener;
import dev.quoin.kv.server.dispatch.RequestKind;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.ServerTransportFactory;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.reference.ReferenceEngineFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeModuleTest {
  @TempDir Path directory;

  private final Nodes nodes = new Nodes();
  private final List<RequestKind> seen = new CopyOnWriteArrayList<>();
  private final StorageListener storage = new StorageListener() {};

  private final class Parts extends AbstractModule {
    @Override
    protected void configure() {
      Multibinder.newSetBinder(binder(), StorageEngineFactory.class)
          .addBinding()
          .toInstance(new ReferenceEngineFactory());
      Multibinder.newSetBinder(binder(), ServerTransportFactory.class)
          .addBinding()
          .toInstance(nodes.new ListenerTransport());
      Multibinder.newSetBinder(binder(), DispatchListener.class)
          .addBinding()
          .toInstance(
              new DispatchListener() {
                @Override
                public void ended(
                    RequestKind kind, @Nullable ErrorCode failure, long queuedNanos, long nanos) {
                  seen.add(kind);
                }
              });
      OptionalBinder.newOptionalBinder(binder(), StorageListener.class)
          .setBinding()
          .toInstance(storage);
    }
  }

  @Test
  void nodeUsesTheEngineTransportAndListenerThatGuiceModulesBind() throws Exception {
    try (Node node = Node.start(Nodes.config(directory, ""), new Parts());
        ClientTransport client = nodes.network.client();
        Connection connection = nodes.connect(client, node)) {
      Nodes.call(connection, new Request.ListKeyspaces());
      Awaits.until(() -> seen.equals(List.of(RequestKind.LIST_KEYSPACES)));
    }
  }

  @Test
  void guiceBindingsTakePrecedenceOverServiceLoaderComponents() {
    Injector injector = Guice.createInjector(Stage.PRODUCTION, new Parts(), new NodeModule());
    NodeParts parts = injector.getInstance(NodeParts.class);
    assertThat(parts.transports().get(0)).isInstanceOf(Nodes.ListenerTransport.class);
    assertThat(parts.engine("reference")).isInstanceOf(ReferenceEngineFactory.class);
    assertThat(parts.storageListener()).isSameAs(storage);
    assertThat(injector.getInstance(NodeParts.class)).isSameAs(parts);
  }

  /** A class of the application that no module binds. */
  static class Unbound {
    @Inject
    Unbound() {}
  }

  @Test
  void nodeGuiceModuleAllowsJustInTimeBindingsAndBindsNoRequestListeners() {
    Injector injector = Guice.createInjector(Stage.PRODUCTION, new NodeModule());
    assertThat(injector.getInstance(Unbound.class)).isNotNull();
    assertThat(injector.getInstance(NodeParts.class).dispatchListeners()).isEmpty();
    assertThat(NodeParts.discovered().dispatchListeners()).isEmpty();
  }
}
