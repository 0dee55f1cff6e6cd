package dev.quoin.kv.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.inject.Guice;
import com.google.inject.Injector;
import com.google.inject.Stage;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.PeerTransport;
import dev.quoin.kv.spi.transport.PeerTransportFactory;
import dev.quoin.kv.spi.transport.ServerTransport;
import dev.quoin.kv.spi.transport.ServerTransportFactory;
import dev.quoin.kv.transport.grpc.mapping.Contexts;
import java.time.Duration;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests the transport's options, factories and Guice module. */
final class OptionsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final ListenOptions ANY_PORT = ListenOptions.at(new Endpoint("127.0.0.1", 0));

  @Test
  void grpcTransportOptionsRejectOutOfRangeValues() {
    GrpcOptions defaults = GrpcOptions.defaults();
    assertThatThrownBy(() -> defaults.threads(0)).hasMessage("threads: 0 (expected: > 0)");
    assertThatThrownBy(() -> defaults.maxFrameBytes(-1)).hasMessageContaining("maxFrameBytes: -1");
    assertThatThrownBy(() -> defaults.keepAlive(Duration.ZERO)).hasMessageContaining("keepAlive");
    assertThatThrownBy(() -> defaults.defaultTimeout(Duration.ofSeconds(-1)))
        .hasMessageContaining("defaultTimeout");
  }

  @Test
  void grpcServerFactoryIsFoundByServiceLoaderAndRejectsInvalidSettings() {
    ServerTransportFactory factory =
        ServiceLoader.load(ServerTransportFactory.class).stream()
            .map(ServiceLoader.Provider::get)
            .filter(each -> each.name().equals("grpc"))
            .findFirst()
            .orElseThrow();
    Map<String, String> settings =
        Map.of("threads", "1", "keep-alive-seconds", "20", "default-timeout-millis", "5000");
    ServerTransport transport = factory.create(Platform.system(), settings);
    assertThat(transport.name()).isEqualTo("grpc");
    for (Map.Entry<String, String> wrong :
        Map.of("thread", "1", "threads", "many", "keep-alive-seconds", "0").entrySet()) {
      assertThatThrownBy(
              () -> factory.create(Platform.system(), Map.of(wrong.getKey(), wrong.getValue())))
          .isInstanceOf(KvException.class)
          .hasMessageContaining(wrong.getKey())
          .hasMessageContaining("expected");
    }
  }

  @Test
  void grpcPeerTransportFactoryIsFoundByServiceLoader() {
    PeerTransportFactory found =
        ServiceLoader.load(PeerTransportFactory.class).findFirst().orElseThrow();
    assertThat(found.name()).isEqualTo("grpc");
    found.create(Platform.system()).close();
  }

  @Test
  void guiceModuleProvidesGrpcTransportsWithClientAndPeerAsSingletons() throws Exception {
    Injector injector =
        Guice.createInjector(
            Stage.PRODUCTION, new GrpcTransportModule(GrpcOptions.defaults().threads(1)));
    ClientTransport client = injector.getInstance(ClientTransport.class);
    PeerTransport peer = injector.getInstance(PeerTransport.class);
    assertThat(injector.getInstance(ClientTransport.class)).isSameAs(client);
    assertThat(injector.getInstance(PeerTransport.class)).isSameAs(peer);
    try (Listener listener =
        injector.getInstance(ServerTransport.class).listen(ANY_PORT, new StoreNode())) {
      assertThat(connect(client, listener).isOpen()).isTrue();
    }
    peer.close();
    client.close();
  }

  private static Connection connect(ClientTransport client, Listener listener) throws Exception {
    return client.connect(listener.endpoint(), TIMEOUT).get(30, TimeUnit.SECONDS);
  }

  @Test
  void connectingFailsOnlyWhenClientAndServerSpecifyDifferentClusterIds() throws Exception {
    try (Listener listener =
            GrpcTransport.server().listen(ANY_PORT.clusterId("one"), new StoreNode());
        Listener open = GrpcTransport.server().listen(ANY_PORT, new StoreNode());
        ClientTransport right = GrpcTransport.client(GrpcOptions.defaults().clusterId("one"));
        ClientTransport wrong = GrpcTransport.client(GrpcOptions.defaults().clusterId("two"));
        ClientTransport any = GrpcTransport.client()) {
      assertThat(connect(right, listener).isOpen()).isTrue();
      assertThat(connect(any, listener).isOpen()).isTrue();
      assertThat(connect(wrong, open).isOpen()).isTrue();
      assertThatThrownBy(() -> connect(wrong, listener))
          .isInstanceOf(ExecutionException.class)
          .cause()
          .isInstanceOf(KvException.class)
          .hasMessage("cluster ID mismatch: the caller expects two, but this node belongs to one");
    }
  }

  @Test
  void connectAndListenFailForAnInvalidHost() {
    try (ClientTransport client = GrpcTransport.client()) {
      assertThatThrownBy(
              () -> client.connect(new Endpoint("no host", 1), TIMEOUT).get(30, TimeUnit.SECONDS))
          .isInstanceOf(ExecutionException.class)
          .cause()
          .isInstanceOf(KvException.class)
          .hasMessageContaining("no host");
    }
    assertThatThrownBy(() ->
            GrpcTransport.server()
                .listen(ListenOptions.at(new Endpoint("no-such-host.invalid", 0)), new StoreNode()))
        .isInstanceOf(KvException.class)
        .hasMessageContaining("no-such-host.invalid");
  }

  @Test
  void grpcRequestContextIsOmittedWhenItHoldsOnlyADeadline() {
    assertThat(Contexts.encode(RequestContext.until(5))).isNull();
    assertThat(Contexts.encode(RequestContext.until(5).withSession(1, 2, 0))).isNotNull();
  }
}
