package dev.quoin.kv.boot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.client.PoolOptions;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import dev.quoin.kv.storage.mmap.log.MmapLogFactory;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.testkit.TestCluster;
import dev.quoin.kv.testkit.TestClusterOptions;
import dev.quoin.kv.transport.netty.NettyPeerTransportFactory;
import dev.quoin.kv.transport.netty.NettyServerTransportFactory;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("integration")
final class OutageHealthTest {
  private static TestCluster cluster() {
    return TestCluster.start(
        TestClusterOptions.of(new MmapEngineFactory(), new MmapLogFactory())
            .sockets(
                new NettyServerTransportFactory(),
                NettyTransport::client,
                new NettyPeerTransportFactory()));
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void firstCheckInAnOutageDoesNotWaitForTheClientsTimeout(int dead) throws Exception {
    try (TestCluster cluster = cluster();
        KvClient client = cluster.client()) {
      Awaits.until(() -> StoreHealth.of(client).isUp());
      cluster.nodes().subList(0, dead).forEach(cluster::kill);

      long began = System.nanoTime();
      assertThat(StoreHealth.of(client).isUp()).isFalse();
      assertThat(Duration.ofNanos(System.nanoTime() - began)).isLessThan(Duration.ofSeconds(4));
    }
  }

  /**
   * The client leaves the silent node after its ping timeout, and the check sees that happen a
   * little early if the connection attempt began before it. The shorter timeout has that effect.
   */
  @ParameterizedTest
  @ValueSource(ints = {1000, 995})
  void oneSilentEndpointIsNoOutage(int pingMillis) throws Exception {
    PoolOptions pool =
        PoolOptions.defaults()
            .ping(PoolOptions.defaults().pingAfter(), Duration.ofMillis(pingMillis));
    try (TestCluster cluster = cluster();
        KvClient direct = cluster.client();
        ServerSocket silent = new ServerSocket(0, 16, InetAddress.getLoopbackAddress())) {
      Awaits.until(() -> StoreHealth.of(direct).isUp());
      String live = direct.admin().map().nodes().get("n1").endpoints().get("netty").toString();
      for (int round = 0; round < 3; round++) {
        try (KvClient client =
            KvClient.builder()
                .transport(NettyTransport.client())
                .pool(pool)
                .endpoints("127.0.0.1:" + silent.getLocalPort(), live)
                .build()) {
          assertThat(StoreHealth.of(client).details()).doesNotContainKey("error");
        }
      }
    }
  }
}
