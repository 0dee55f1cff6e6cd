package dev.quoin.kv.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.inject.Guice;
import com.google.inject.Injector;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.PeerTransport;
import dev.quoin.kv.spi.transport.PeerTransportFactory;
import dev.quoin.kv.spi.transport.ServerTransport;
import dev.quoin.kv.spi.transport.ServerTransportFactory;
import java.util.Map;
import java.util.ServiceLoader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class NettyServerTransportFactoryTest {
  private static ServerTransportFactory serverFactory() {
    return ServiceLoader.load(ServerTransportFactory.class).stream()
        .map(ServiceLoader.Provider::get)
        .filter(factory -> factory.name().equals("netty"))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void serverFactoryIsFoundByServiceLoader() {
    Map<String, String> settings =
        Map.of("threads", "1", "epoll", "false", "default-keyspace", "users");
    assertThat(serverFactory().create(Platform.system(), settings).name()).isEqualTo("netty");
  }

  @ParameterizedTest
  @CsvSource({
    "threads,many,threads: many (expected: a whole number)",
    "threads,0,threads: 0 (expected: >= 1)",
    "epoll,yes,epoll: yes (expected: false or true)",
    "thread,1,setting of transport netty: thread (expected: one of"
  })
  void nettyServerFactoryRejectsUnknownOrInvalidSettings(
      String name, String value, String message) {
    assertThatThrownBy(() -> serverFactory().create(Platform.system(), Map.of(name, value)))
        .isInstanceOf(KvException.class)
        .hasMessageContaining(message);
  }

  @Test
  void nettyPeerTransportFactoryIsFoundByServiceLoader() {
    PeerTransportFactory found =
        ServiceLoader.load(PeerTransportFactory.class).findFirst().orElseThrow();
    assertThat(found.name()).isEqualTo("netty");
    found.create(Platform.system()).close();
  }

  @Test
  void guiceModuleProvidesNettyTransportsWithClientAndPeerAsSingletons() {
    Injector injector = Guice.createInjector(new NettyTransportModule(NettyOptions.defaults()));
    assertThat(injector.getInstance(ServerTransport.class).name()).isEqualTo("netty");
    try (ClientTransport client = injector.getInstance(ClientTransport.class);
        PeerTransport peer = injector.getInstance(PeerTransport.class)) {
      assertThat(injector.getInstance(ClientTransport.class)).isSameAs(client);
      assertThat(injector.getInstance(PeerTransport.class)).isSameAs(peer);
    }
  }
}
