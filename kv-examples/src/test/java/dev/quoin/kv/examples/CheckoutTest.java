package dev.quoin.kv.examples;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Kv;
import dev.quoin.kv.examples.Checkout.State;
import dev.quoin.kv.records.RecordStore;
import dev.quoin.kv.records.Workers;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.testkit.TestClock;
import dev.quoin.kv.testkit.TestKv;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CheckoutTest {
  private final TestClock clock = new TestClock();

  private Checkout withStock(Kv kv, int count) {
    Checkout shop = new Checkout(kv, RecordStore.of(kv, "shop").withPlatform(clock.platform()));
    shop.stock.increment("tv", count);
    return shop;
  }

  @Test
  void concurrentAndRepeatedReservationsKeepTheStockAndTheLimit(@TestKv Kv kv) {
    Checkout shop = withStock(kv, 15);

    IntStream.range(0, 200)
        .parallel()
        .forEach(i -> shop.reserve("order" + i % 50, "customer" + i % 10, "tv"));

    assertThat(shop.stock.get("tv")).isZero();
    assertThat(shop.orders.count()).isEqualTo(15);
    assertThat(shop.timeouts.counts().waiting()).isEqualTo(15);
    assertThat(shop.bought.stream()).isNotEmpty().allMatch(bought -> bought.getValue() <= 2);
  }

  @Test
  void paymentCancelsItsTimeoutAndAnUnpaidOrderReturnsItsItem(@TestKv Kv kv) throws Exception {
    Checkout shop = withStock(kv, 5);
    assertThat(shop.reserve("paid", "ann", "tv")).isTrue();
    assertThat(shop.reserve("unpaid", "ann", "tv")).isTrue();
    assertThat(shop.reserve("third", "ann", "tv")).isFalse();
    assertThat(shop.pay("paid")).isTrue();
    assertThat(shop.timeouts.counts().waiting()).isOne();

    clock.advance(Duration.ofMinutes(16));
    Workers workers = shop.startWorkers();
    try (workers) {
      Awaits.until(() -> shop.orders.get("unpaid").orElseThrow().state() == State.EXPIRED);
    }

    assertThat(shop.pay("unpaid")).isFalse();
    assertThat(shop.pay("paid")).isTrue();
    assertThat(shop.stock.get("tv")).isEqualTo(4);
    assertThat(shop.reserve("third", "ann", "tv")).isTrue();
  }

  @Test
  void orderIsEitherPaidOrReturnedOnceIfItsTimeoutRacesAndRepeats(@TestKv Kv kv) {
    Checkout shop = withStock(kv, 50);
    int paid = 0;
    for (int i = 0; i < 50; i++) {
      String id = "order" + i;
      assertThat(shop.reserve(id, "customer" + i, "tv")).isTrue();
      CompletableFuture<Void> timeout = CompletableFuture.runAsync(() -> shop.expire(id));
      paid += shop.pay(id) ? 1 : 0;
      timeout.join();
      shop.expire(id);
    }

    assertThat(shop.stock.get("tv")).isEqualTo(50 - paid);
  }

  @Test
  void manualShowsTheTestedCode() throws IOException {
    String source = Files.readString(Path.of("src/main/java/dev/quoin/kv/examples/Checkout.java"));
    int end = source.indexOf("/** Returns false if the order has expired.");
    String reserve = source.substring(source.indexOf("final Kv kv;"), end);

    assertThat(Files.readString(Path.of("../docs/guides/queues.md")))
        .containsIgnoringWhitespaces(reserve);
  }
}
