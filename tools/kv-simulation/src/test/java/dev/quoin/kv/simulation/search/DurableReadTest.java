package dev.quoin.kv.simulation.search;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Kv;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.internal.kv.StoreKeyspace;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeSettings;
import dev.quoin.kv.spi.storage.ForwardingStorageEngine;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A transaction with one read needs no commit, but must not report what a power loss can take. */
@Tag("extended")
final class DurableReadTest {
  private final AtomicInteger syncs = new AtomicInteger();

  @Test
  void clientOfAStandaloneNodeWaitsUntilItsOnlyReadIsDurable(@TempDir Path directory) {
    StorageEngine engine =
        new ForwardingStorageEngine(MmapEngine.open(MmapOptions.at(directory))) {
          @Override
          public void sync() {
            super.sync();
            syncs.incrementAndGet();
          }
        };
    try (EmbeddedKv store = EmbeddedKv.open(engine);
        Node node = serve(store);
        Kv client = connect(node)) {
      StoreKeyspace.unsynced(store.keyspace("orders")).put(utf8("17"), utf8("paid"));
      assertThat(client.keyspace("orders").get(utf8("17"))).isPresent();
      assertThat(syncs).hasValue(0);

      assertThat(client.<Boolean>transact(tx -> tx.get("orders", utf8("17")).isPresent())).isTrue();
      assertThat(syncs).hasValue(1);

      assertThat(client.<Boolean>transact(tx -> tx.get("absent", utf8("17")).isPresent()))
          .isFalse();
      assertThat(store.keyspaces()).doesNotContain("absent");
    }
  }

  @Test
  void readOnlyNodeAnswersATransactionWithOneRead(@TempDir Path directory) {
    try (Kv kv = EmbeddedKv.open(MmapEngine.open(MmapOptions.at(directory)))) {
      kv.keyspace("orders").put(utf8("17"), utf8("paid"));
    }
    try (EmbeddedKv store =
            EmbeddedKv.open(
                MmapEngine.open(MmapOptions.builder(directory).readOnly(true).build()));
        Node node = serve(store);
        Kv client = connect(node)) {
      assertThat(client.<Boolean>transact(tx -> tx.get("orders", utf8("17")).isPresent())).isTrue();
    }
  }

  private static Node serve(EmbeddedKv store) {
    NodeSettings anyPort =
        NodeSettings.parse("quoin.listeners.main.endpoint = \"127.0.0.1:0\"", "test", Map.of());
    return Node.builder().store(store).settings(anyPort).start();
  }

  private static Kv connect(Node node) {
    return KvClient.builder()
        .transport(NettyTransport.client())
        .endpoints(node.endpoints().get("main").toString())
        .build();
  }
}
