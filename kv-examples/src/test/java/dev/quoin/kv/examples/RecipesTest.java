package dev.quoin.kv.examples;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Expiry;
import dev.quoin.kv.Kv;
import dev.quoin.kv.testkit.TestKv;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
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
            .mapToObj(
                i ->
                    Recipes.once(
                        kv,
                        "ann/1",
                        tx -> {
                          tx.increment("accounts", utf8("ann"), 10);
                          return "receipt " + i;
                        }));
    assertThat(responses.distinct().count()).isOne();
    assertThat(kv.keyspace("accounts").increment(utf8("ann"), 0)).isEqualTo(10);
  }

  @Test
  void manualShowsTheTestedCode() throws IOException {
    String source = Files.readString(Path.of("src/main/java/dev/quoin/kv/examples/Recipes.java"));
    List<String> methods =
        Pattern.compile("(?ms)^  public (static .*?^  })")
            .matcher(source)
            .results()
            .map(found -> found.group(1))
            .toList();
    assertThat(methods).hasSize(2);
    assertThat(Files.readString(Path.of("../docs/guides/recipes.md")))
        .containsIgnoringWhitespaces(methods.toArray(String[]::new));
  }
}
