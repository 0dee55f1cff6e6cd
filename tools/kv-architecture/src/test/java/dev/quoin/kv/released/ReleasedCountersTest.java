package dev.quoin.kv.released;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Kv;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.records.Counters;
import dev.quoin.kv.records.RecordStore;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Opens the counters that a killed process of preview 12 left. */
@Tag("compatibility")
final class ReleasedCountersTest {
  @Test
  void countersKeepTheirValuesAndCanBeDecremented(@TempDir Path directory) throws Exception {
    Release.TWELFTH.unpack("records", directory);
    try (Kv kv = EmbeddedKv.open(MmapEngine.open(MmapOptions.at(directory.resolve("records"))))) {
      RecordStore shop = RecordStore.of(kv, "shops", "acme");
      Counters<Long> balances = shop.counters("balances", Long.class);

      assertThat(balances.stream())
          .hasSize(200)
          .allSatisfy(balance -> assertThat(balance.getValue()).isEqualTo(9 * balance.getKey()));
      assertThat(shop.counters("stock", String.class).get("äpfel")).isEqualTo(-200);
      assertThat(balances.tryDecrement(2L, 19)).isFalse();
      assertThat(balances.tryDecrement(2L, 18)).isTrue();
    }
  }
}
