package dev.quoin.kv.examples;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Kv;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.examples.OrderService.Order;
import dev.quoin.kv.examples.OrderService.OrderId;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.storage.mmap.log.MmapLogFactory;
import dev.quoin.kv.testkit.TestCluster;
import dev.quoin.kv.testkit.TestClusterOptions;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OrderServiceTest {
  @TempDir Path directory;

  @Test
  void runsOnAnEmbeddedStore() {
    try (Kv kv = EmbeddedKv.open(MmapEngine.open(MmapOptions.at(directory)))) {
      check(new OrderService(kv));
    }
  }

  @Test
  @Tag("integration")
  void runsOnACluster() {
    TestClusterOptions options =
        TestClusterOptions.of(new MmapEngineFactory(), new MmapLogFactory())
            .shards(3)
            .directory(directory);
    try (TestCluster cluster = TestCluster.start(options)) {
      cluster.createKeyspace("shop", RouteRule.tag());
      check(new OrderService(cluster.client()));
    }
  }

  private static void check(OrderService service) {
    service.restock("apple", 1_000);
    CompletableFuture<Void> writer =
        CompletableFuture.runAsync(() -> {
          for (long number = 1; number <= 30; number++) {
            service.save(new OrderId("oslo", number), new Order("ann", "apple", number));
            service.save(new OrderId("oslo2", number), new Order("bob", "apple", 1));
          }
        });
    do {
      assertThat(service.units()).isEqualTo(1_000);
    } while (!writer.isDone());
    writer.join();
    service.save(new OrderId("oslo", 2), new Order("cy", "apple", 5));

    var first = service.ofShop("oslo", null);
    var second = service.ofShop("oslo", first.nextToken().orElseThrow());
    assertThat(first.entries()).hasSize(20);
    assertThat(second.entries())
        .extracting(entry -> entry.key().number())
        .containsExactly(10L, 9L, 8L, 7L, 6L, 5L, 4L, 3L, 2L, 1L);
    assertThat(second.nextToken()).isEmpty();
    assertThat(service.ofCustomer("ann")).hasSize(29);
    assertThat(service.ofCustomer("cy")).containsExactly(new Order("cy", "apple", 5));
    assertThat(service.units()).isEqualTo(1_000);
  }
}
