package dev.quoin.kv.records;

import static dev.quoin.kv.records.Checks.assertFails;
import static dev.quoin.kv.records.Checks.keys;
import static dev.quoin.kv.records.Order.CUSTOMER;
import static dev.quoin.kv.records.Order.REFERENCE;
import static dev.quoin.kv.records.Order.TAG;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Codec;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.simulation.scenario.Testbed;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.internal.SmallDisk;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Every drop and delete works on a full store, after which writes work again. */
@Tag("simulation")
class FullTableTest {
  private static final long DISK_BYTES = 8 << 20;

  private Kv kv;
  private RecordStore shop;
  private Table<Long, String> ballast;
  private String ballastRow;
  private long nextKey;

  /** Opens the record store without background work, so that notes and builds stay as they are. */
  private void open(Kv opened, Testbed.Limit limit) {
    kv = opened;
    shop =
        RecordStore.of(kv, Application.KEYSPACE)
            .withPlatform(Platform.system().withScheduler(new VirtualTime(1)));
    ballast = shop.table("ballast", Long.class, Codec.utf8());
    ballastRow = "x".repeat(limit == Testbed.Limit.DISK ? 2_000 : 1);
    for (String name : List.of("orders", "noted", "emptied", "last")) {
      table(name)
          .insertAll(
              LongStream.range(0, 8)
                  .mapToObj(key -> new Row<>(key, new Order("c" + key % 2, "r" + key, "t", 0)))
                  .toList());
    }
    table("emptied").byKey().all().deleteAll();
    undeclared("noted").put(0L, Order.of("moved", "moved"));
    undeclared("unindexed").put(0L, Order.of("ann", "a"));
    shop.queue("mails", Codec.utf8()).addIfAbsent("mail", "x");
    shop.sequence("orders").next();
  }

  private Table<Long, Order> table(String name) {
    return shop.table(name, Long.class, Order.CODEC, CUSTOMER, REFERENCE, TAG);
  }

  private Table<Long, Order> undeclared(String name) {
    return shop.table(name, Long.class, Order.CODEC);
  }

  private boolean admits(String row) {
    try {
      ballast.insert(nextKey++, row);
      return true;
    } catch (KvException e) {
      assertThat(e.code()).isEqualTo(ErrorCode.NO_SPACE);
      return false;
    }
  }

  /** Runs each call after {@code ensureFull}, and ends with an empty record store. */
  private void dropAndDelete(Runnable ensureFull) {
    Table<Long, Order> orders = table("orders");
    List<Runnable> calls =
        List.of(
            () -> assertThat(orders.delete(0L)).isTrue(),
            () -> kv.inTransaction(tx -> assertThat(orders.in(tx).delete(2L)).isTrue()),
            () -> assertThat(orders.by(CUSTOMER).equalTo("c0").deleteAll()).isEqualTo(2),
            () -> assertThat(undeclared("orders").delete(1L)).isTrue(),
            () -> assertThat(undeclared("orders").byKey().range(3L, 6L).deleteAll()).isEqualTo(2),
            () -> {
              assertThat(orders.by(CUSTOMER).all().count()).isOne();
              assertThat(orders.verify()).isEmpty();
            },
            () -> assertThat(undeclared("noted").byKey().range(0L, 2L).deleteAll()).isEqualTo(2),
            () -> assertThat(table("noted").verify()).isEmpty(),
            () -> assertThat(table("unindexed").delete(0L)).isTrue(),
            () -> assertThat(shop.queue("mails", Codec.utf8()).delete("mail")).isTrue(),
            () -> assertThat(undeclared("noted").dropIndex("customer", 1)).isTrue(),
            () -> {
              assertFails(
                  ErrorCode.NOT_FOUND, () -> table("noted").by(CUSTOMER).find("c0"), "dropped");
              assertThat(keys(table("noted").by(REFERENCE).all())).hasSize(6);
            },
            table("noted")::drop,
            table("emptied")::drop,
            orders::drop,
            () -> assertThat(shop.tables()).containsExactly("ballast", "last", "unindexed"),
            shop::drop);
    for (Runnable call : calls) {
      ensureFull.run();
      call.run();
    }
    assertThat(kv.keyspace(Application.KEYSPACE).count(KeyRange.all())).isZero();
  }

  @ParameterizedTest
  @EnumSource(names = {"MEMORY", "DISK"})
  void embeddedStore(Testbed.Limit limit, @TempDir Path directory) throws Exception {
    MmapOptions.Builder options = MmapOptions.builder(directory);
    if (limit == Testbed.Limit.MEMORY) {
      options.indexMemoryBytes(1 << 20);
    } else {
      options
          .segmentBytes(256 << 10)
          .platform(Platform.system().withFiles(new SmallDisk(DISK_BYTES)));
    }
    try (Kv embedded = EmbeddedKv.open(MmapEngine.open(options.build()))) {
      open(embedded, limit);

      dropAndDelete(() -> {
        while (admits(ballastRow) || admits("")) {
          assertThat(nextKey).isLessThan(1_000_000);
        }
      });

      Awaits.until("writes to work again", () -> admits(ballastRow));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "QUOTA,false",
    "QUOTA,true",
    "MEMORY,false",
    "MEMORY,true",
    "DISK,false",
    "DISK,true"
  })
  void cluster(Testbed.Limit limit, boolean spansShards) {
    try (Testbed cluster =
            Application.startCluster(1, spansShards ? RouteRule.whole() : RouteRule.tag());
        Application application = new Application(cluster)) {
      open(application.kv, limit);
      for (int batch = 0; batch < (limit == Testbed.Limit.MEMORY ? 200 : 100); batch++) {
        ballast.insertAll(
            LongStream.range(0, 20).mapToObj(i -> new Row<>(nextKey++, ballastRow)).toList());
      }
      cluster.reach(limit, Application.KEYSPACE);

      dropAndDelete(() -> {
        // Cleanup frees some disk space by itself.
        if (admits("")) {
          cluster.reach(limit, Application.KEYSPACE);
          assertThat(admits("")).as("the cluster has room").isFalse();
        }
      });

      for (int second = 0; !admits(ballastRow); second++) {
        assertThat(second).as("seconds until writes work again").isLessThan(60);
        cluster.run(Duration.ofSeconds(1));
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"QUOTA", "DISK"})
  void dropBesideDeletesOfItsFirstKeysMarksTheIndexesFirst(Testbed.Limit limit) {
    try (Testbed cluster = Application.startCluster(1, RouteRule.tag());
        Application application = new Application(cluster);
        Application operator = new Application(cluster)) {
      open(application.kv, limit);
      cluster.reach(limit, Application.KEYSPACE);
      assertFails(
          ErrorCode.NO_SPACE, () -> table("emptied").dropIndex("tag", 1), "would free no space");
      assertFails(
          ErrorCode.NO_SPACE,
          () -> undeclared("unindexed").put(0L, Order.of("bob", "b")),
          "delete entries");
      Table<Long, Order> orders = table("orders");
      operator.process.executeBlocking(
          operator.store.table("orders", Long.class, Order.CODEC)::drop);

      for (long key : List.of(0L, 2L, 4L, 6L)) {
        orders.delete(key);
        try {
          assertThat(orders.by(CUSTOMER).equalTo("c1").count()).isIn(4L, 0L);
        } catch (KvException e) {
          assertThat(e.code()).isEqualTo(ErrorCode.NOT_FOUND);
        }
      }
      cluster.run(Duration.ofSeconds(5));

      assertThat(shop.tables()).doesNotContain("orders");
    }
  }
}
