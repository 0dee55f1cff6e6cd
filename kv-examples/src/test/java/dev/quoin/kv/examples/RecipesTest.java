package dev.quoin.kv.examples;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.quoin.kv.Codec;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Kv;
import dev.quoin.kv.examples.Payments.Payment;
import dev.quoin.kv.records.RecordStore;
import dev.quoin.kv.testkit.TestKv;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RecipesTest {
  @Test
  void limiterAdmitsExactlyItsLimitInEachWindow(@TestKv Kv kv) {
    for (int window = 0; window < 2; window++) {
      assertThat(
              IntStream.range(0, 200)
                  .parallel()
                  .filter(i -> Recipes.tryAcquire(kv, "ann", 50, Duration.ofHours(1)))
                  .count())
          .isEqualTo(50);
      assertThat(kv.keyspace("limits").expiry(utf8("ann"))).isPresent();
      kv.keyspace("limits").expire(utf8("ann"), Expiry.at(Instant.ofEpochSecond(1)));
    }
  }

  @Test
  void concurrentRepetitionsHaveOneEffectAndOneResponse(@TestKv Kv kv) {
    Stream<String> responses =
        IntStream.range(0, 50)
            .parallel()
            .mapToObj(i ->
                Recipes.once(
                    kv,
                    "ann/1",
                    "deposit 10",
                    tx -> {
                      tx.increment("accounts", utf8("ann"), 10);
                      return "receipt " + i;
                    }));
    assertThat(responses.distinct().count()).isOne();
    assertThat(kv.keyspace("accounts").increment(utf8("ann"), 0)).isEqualTo(10);
  }

  @Test
  void keyThatIsReusedForAnotherRequestIsRefused(@TestKv Kv kv) {
    assertThat(Recipes.once(kv, "ann/1", "pay 10", tx -> "paid 10")).isEqualTo("paid 10");

    assertThatIllegalArgumentException()
        .isThrownBy(() -> Recipes.once(kv, "ann/1", "pay 20", tx -> "paid 20"))
        .withMessage("key ann/1 was used for another request");
    assertThat(Recipes.once(kv, "ann/1", "pay 10", tx -> "again")).isEqualTo("paid 10");
  }

  @Test
  void responsesDoNotDisturbTheirRecordStoreAndAreDroppedWithIt(@TestKv Kv kv) {
    RecordStore shop = RecordStore.of(kv, "shop");
    shop.table("orders", Long.class, Codec.utf8()).put(1L, "tv");
    Recipes.once(kv, "ann/1", "pay 10", tx -> "first");

    assertThat(shop.tables()).containsExactly("orders");
    assertThat(RecordStore.names(kv, "shop")).containsExactly("shop");
    shop.drop();
    assertThat(Recipes.once(kv, "ann/1", "pay 10", tx -> "second")).isEqualTo("second");
  }

  @Test
  void repeatedPaymentsArePaidOnceAndNeverOverdraw(@TestKv Kv kv) {
    Payments bank = new Payments(kv);
    bank.balances.increment(1L, 100);
    Payment payment = new Payment(1, 2, 30);

    long confirmed =
        IntStream.range(0, 50).parallel().filter(i -> bank.pay("key" + i % 5, payment)).count();

    assertThat(confirmed).isEqualTo(30);
    assertThat(bank.balances.stream()).containsExactly(Map.entry(1L, 10L), Map.entry(2L, 90L));
    assertThat(bank.statement.count()).isEqualTo(5);
    assertThat(bank.payouts.counts().waiting()).isEqualTo(3);
    assertThatIllegalArgumentException().isThrownBy(() -> bank.pay("key0", new Payment(1, 2, 5)));
  }

  @Test
  void manualShowsTheTestedPayment() throws IOException {
    String source = Files.readString(Path.of("src/main/java/dev/quoin/kv/examples/Payments.java"));

    assertThat(Files.readString(Path.of("../docs/guides/counters.md")))
        .containsIgnoringWhitespaces(source.substring(source.indexOf("final class Payments")));
  }

  @Test
  void manualShowsTheTestedCode() throws IOException {
    String source = Files.readString(Path.of("src/main/java/dev/quoin/kv/examples/Recipes.java"));
    String method =
        Pattern.compile("(?ms)static boolean tryAcquire.*?^  }")
            .matcher(source)
            .results()
            .findFirst()
            .orElseThrow()
            .group();
    assertThat(Files.readString(Path.of("../docs/guides/counters.md")))
        .containsIgnoringWhitespaces(method);
  }
}
