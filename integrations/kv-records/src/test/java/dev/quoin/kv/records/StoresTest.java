package dev.quoin.kv.records;

import static dev.quoin.kv.records.Checks.MINUTE;
import static dev.quoin.kv.records.Checks.keys;
import static dev.quoin.kv.records.Order.CUSTOMER;
import static dev.quoin.kv.records.Order.REFERENCE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Codec;
import dev.quoin.kv.Kv;
import dev.quoin.kv.backup.Backup;
import dev.quoin.kv.backup.Backups;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.storage.lmdb.LmdbEngine;
import dev.quoin.kv.storage.lmdb.LmdbOptions;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.storage.rocks.RocksEngine;
import dev.quoin.kv.storage.rocks.RocksOptions;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.testkit.TestKv;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The same program on each kind of store, and on a restored backup. */
@Tag("extended")
class StoresTest {
  @TempDir Path directory;

  private static Table<Long, Order> orders(RecordStore shop) {
    return shop.table("orders", Long.class, Order.CODEC, CUSTOMER, REFERENCE);
  }

  private static void runShop(Kv kv) throws Exception {
    RecordStore shop = RecordStore.of(kv, "shop");
    shop.table("orders", Long.class, Order.CODEC).put(0L, Order.of("bob", "r0"));
    Table<Long, Order> orders = orders(shop);
    WorkQueue<Long> mails = shop.queue("mails", Codec.int64());
    orders.awaitIndexes(MINUTE);
    JobHandler<Long> handler =
        job ->
            kv.transact(tx -> {
              job.complete(tx);
              return orders.in(tx).update(job.payload(), Order::next);
            });
    try (Workers workers = mails.start(4, handler)) {
      LongStream.rangeClosed(1, 20)
          .forEach(id ->
              kv.transact(tx -> {
                orders.in(tx).insert(id, Order.of("ann", "r" + id));
                return mails.in(tx).add(id);
              }));
      Awaits.until(() -> mails.counts().equals(new QueueCounts(0, 0, 0)));
    }
    assertThat(orders.by(CUSTOMER).equalTo("ann").stream())
        .hasSize(20)
        .allMatch(row -> row.value().number() == 1);
    assertThat(orders.by(REFERENCE).find("x".repeat(1_000))).isEmpty();
    List<Long> inSnapshot =
        kv.read(
            Set.of("shop"),
            view -> {
              orders.delete(0L);
              return keys(orders.in(view).by(CUSTOMER).equalTo("bob"));
            });
    assertThat(inSnapshot).containsExactly(0L);
    assertThat(orders.verify()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"mmap", "rocks", "lmdb"})
  void runsEmbedded(String name) throws Exception {
    StorageEngine engine =
        switch (name) {
          case "mmap" -> MmapEngine.open(MmapOptions.at(directory));
          case "rocks" -> RocksEngine.open(RocksOptions.at(directory));
          default -> LmdbEngine.open(LmdbOptions.at(directory));
        };
    try (Kv kv = EmbeddedKv.open(engine)) {
      runShop(kv);
    }
  }

  @Test
  void runsOnANodeAndReadsMoreThanOneResponseHolds() throws Exception {
    String config =
        "quoin { store.data = \"%s\", listeners.main.endpoint = \"127.0.0.1:0\" }"
            .formatted(directory);
    try (Node node = Node.start(NodeConfig.parse(config, "test", Map.of()));
        Kv kv =
            KvClient.builder()
                .transport(NettyTransport.client())
                .endpoints(String.valueOf(node.endpoints().get("main")))
                .build()) {
      runShop(kv);
      Table<Long, Order> large = orders(RecordStore.of(kv, "large"));
      LongStream.range(0, 18)
          .forEach(id -> large.put(id, new Order("ann", "", "x".repeat(1_000_000), id)));
      assertThat(large.by(CUSTOMER).page("ann", 20, null).entries().size()).isEqualTo(18);
    }
  }

  @Test
  @Tag("integration")
  void runsOnACluster(@TestKv(cluster = true) Kv kv) throws Exception {
    runShop(kv);
  }

  @Test
  void backupDuringWritesRestoresWholeUnderAnotherName() throws Exception {
    try (EmbeddedKv kv =
            EmbeddedKv.open(MmapEngine.open(MmapOptions.at(directory.resolve("store"))));
        Backups backups = Backups.open(directory.resolve("backups"))) {
      Table<Long, Order> orders = orders(RecordStore.of(kv, "shop"));
      AtomicLong writes = new AtomicLong();
      AtomicBoolean isOver = new AtomicBoolean();
      CompletableFuture<Void> writer =
          CompletableFuture.runAsync(() -> {
            for (long i = 0; !isOver.get(); i = writes.incrementAndGet()) {
              orders.put(i % 5_000, Order.of("c" + i % 7, "r" + i));
            }
          });
      Awaits.until(() -> writes.get() > 5_000);
      Backup.of(kv).to(backups);
      isOver.set(true);
      writer.join();

      backups.latest().into(kv.keyspace("restored"), "shop");
      Table<Long, Order> restored = orders(RecordStore.of(kv, "restored", "shop"));
      assertThat(restored.by(REFERENCE).all().stream().count()).isEqualTo(5_000);
      assertThat(restored.verify()).isEmpty();
    }
  }
}
