package dev.quoin.kv.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Watch;
import dev.quoin.kv.WatchOptions;
import dev.quoin.kv.client.ClientListener;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.client.KvClientBuilder;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.EmbeddedOptions;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.tck.fault.Proxy;
import dev.quoin.kv.transport.grpc.GrpcTransport;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@link KvLifeSuite} on every stack. */
@Tag("integration")
class KvLifeTest {
  @TempDir Path home;
  @RegisterExtension final Members members = new Members();

  private static KvClientBuilder patient(KvClientBuilder client) {
    return client.timeout(KvLifeSuite.TIMEOUT).closeTimeout(KvLifeSuite.TIMEOUT);
  }

  @Nested
  class Embedded extends KvLifeSuite {
    @Override
    Kv open() {
      return EmbeddedKv.open(
          MmapEngine.open(MmapOptions.at(home)), EmbeddedOptions.defaults().timeout(TIMEOUT));
    }
  }

  @Nested
  class Member extends KvLifeSuite {
    @Override
    Kv open() {
      return members.cluster(home, 1, member -> member.client(KvLifeTest::patient)).get(0).kv();
    }
  }

  @Nested
  class OverNetty extends Remote {
    @Override
    ClientTransport transport() {
      return NettyTransport.client();
    }
  }

  @Nested
  class OverGrpc extends Remote {
    @Override
    ClientTransport transport() {
      return GrpcTransport.client();
    }
  }

  abstract class Remote extends KvLifeSuite {
    private ClientTransport transport;
    private Node node;

    abstract ClientTransport transport();

    @BeforeEach
    void startNode() {
      transport = transport();
      String settings =
          "quoin { store.data = \"%s\", listeners.main { endpoint = \"127.0.0.1:0\", transport = %s } }"
              .formatted(home, transport.name());
      node = Node.start(NodeConfig.parse(settings, "test", Map.of()));
    }

    @AfterEach
    void stopNode() {
      transport.close();
      node.close();
    }

    private KvClientBuilder client(Endpoint endpoint) {
      return patient(
          KvClient.builder().transport(transport).keepTransport().endpoints(endpoint.toString()));
    }

    @Override
    Kv open() {
      return client(node.endpoints().get("main")).build();
    }

    /** Each of the calls needs the link for longer than the ping timeout. */
    @Test
    void aLinkOfFourMegabitsDeliversEverythingInBothDirections() throws Exception {
      Proxy.Way link = new Proxy.Way();
      for (Proxy.Lane lane : List.of(link.towardsNode(), link.towardsCaller())) {
        lane.slice(10_000);
        lane.delay(20);
      }
      List<Endpoint> dropped = new CopyOnWriteArrayList<>();
      ClientListener listener =
          new ClientListener() {
            @Override
            public void disconnected(Endpoint endpoint, @Nullable KvException failure) {
              dropped.add(endpoint);
            }
          };
      try (Proxy proxy = new Proxy(node.endpoints().get("main"), link);
          Kv kv = client(proxy.endpoint()).listener(listener).build()) {
        Keyspace orders = kv.keyspace("orders").withTimeout(Duration.ofSeconds(30));
        orders.put(KEY, KEY);
        String token;
        try (Watch watch = orders.watch(KeyRange.all())) {
          token = watch.token();
        }
        fill(orders, 1_500, 1_000);
        assertThat(orders.page(Scan.all(), 2_000, null).entries()).hasSize(1_501);
        try (Watch watch = orders.watch(KeyRange.all(), WatchOptions.DEFAULT.from(token))) {
          for (int i = 0; i < 1_500; i++) {
            assertThat(watch.next(TIMEOUT)).isPresent();
          }
        }
        assertThat(dropped).isEmpty();
      }
    }
  }
}
