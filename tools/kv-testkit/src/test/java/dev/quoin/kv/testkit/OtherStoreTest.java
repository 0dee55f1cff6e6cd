package dev.quoin.kv.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Codec;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.TypedKeyspace;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.storage.mmap.log.MmapLogFactory;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A typed keyspace joins the transactions of its own store, through any client, and no others. */
class OtherStoreTest {
  @TempDir Path directory;

  private static void put(Kv keyspaceOf, Kv transactionOf) {
    TypedKeyspace<String, String> orders =
        keyspaceOf.keyspace("orders").typed(Codec.utf8(), Codec.utf8());
    transactionOf.transact(tx -> {
      orders.in(tx).put("17", "an apple");
      return null;
    });
    assertThat(orders.delete("17")).isTrue();
  }

  private static void assertRefused(Kv keyspaceOf, Kv transactionOf) {
    assertThatThrownBy(() -> put(keyspaceOf, transactionOf))
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT));
    assertThat(transactionOf.keyspace("orders").count(KeyRange.all())).isZero();
  }

  @Test
  void embeddedStoresAreToldApart(@TestKv Kv shop) {
    try (Kv archive = EmbeddedKv.open(MmapEngine.open(MmapOptions.at(directory)))) {
      put(shop, shop);
      assertRefused(archive, shop);
    }
  }

  @Test
  void keyspaceJoinsTheTransactionsOfItsReopenedStore() {
    TypedKeyspace<String, String> orders;
    try (Kv first = EmbeddedKv.open(MmapEngine.open(MmapOptions.at(directory)))) {
      orders = first.keyspace("orders").typed(Codec.utf8(), Codec.utf8());
      orders.put("17", "an apple");
    }
    try (Kv second = EmbeddedKv.open(MmapEngine.open(MmapOptions.at(directory)))) {
      boolean isFound = second.transact(tx -> orders.in(tx).get("17").isPresent());
      assertThat(isFound).isTrue();
    }
  }

  @Test
  void nodesAreToldApartButNotTheirClients(@TestKv Kv embedded) {
    try (Node shop = start("shop");
        Node archive = start("archive");
        Kv first = connect(shop);
        Kv second = connect(shop);
        Kv other = connect(archive)) {
      put(first, second);
      assertRefused(other, first);
      assertRefused(embedded, first);
      assertRefused(first, embedded);
    }
  }

  @Test
  @Tag("campaign")
  void clustersAreToldApartButNotTheirClients(@TestKv TestCluster shop) {
    try (TestCluster archive =
            TestCluster.start(
                TestClusterOptions.of(new MmapEngineFactory(), new MmapLogFactory()).nodes(1));
        Kv first = shop.client();
        Kv second = shop.client();
        Kv other = archive.client()) {
      put(first, second);
      assertRefused(other, first);
    }
  }

  private Node start(String name) {
    String config = "quoin { store.data = \"%s\", listeners.main.endpoint = \"localhost:0\" }";
    return Node.start(
        NodeConfig.parse(config.formatted(directory.resolve(name)), "test", Map.of()));
  }

  private static Kv connect(Node node) {
    return KvClient.builder()
        .transport(NettyTransport.client())
        .endpoints(node.endpoints().get("main").toString())
        .build();
  }
}
