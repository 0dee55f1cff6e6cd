package dev.quoin.kv.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Lease;
import dev.quoin.kv.SizeLimits;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.tck.internal.Stores;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The setting for long keys, and the steps whose size depends on the length of the keys. */
@Tag("extended")
class LongKeysTest {
  private static final EmbeddedOptions LONG = EmbeddedOptions.defaults().keyLimitBytes(4096);

  @TempDir Path directory;

  private EmbeddedKv open(EmbeddedOptions options) {
    return EmbeddedKv.open(Stores.engine(directory.resolve("e")), options);
  }

  private static Bytes key(int number) {
    return Bytes.utf8("x".repeat(4090) + (100_000 + number));
  }

  @Test
  void theSettingAppliesOnlyToNewKeyspaces() {
    try (EmbeddedKv kv = open(EmbeddedOptions.defaults())) {
      kv.keyspace("old").put(Bytes.utf8("a"), Bytes.EMPTY);
    }
    try (EmbeddedKv kv = open(LONG)) {
      assertThat(kv.keyspace("new").get(key(1))).isEmpty();
      assertThat(kv.keyspace("new").delete(key(1))).isFalse();
      kv.keyspace("new").put(key(1), Bytes.EMPTY);
      assertThatThrownBy(() -> kv.keyspace("old").put(key(1), Bytes.EMPTY))
          .isInstanceOf(KvException.class)
          .hasMessageContainingAll("<= 480", "key-limit", "kv keyspace limits");
    }
    try (EmbeddedKv kv = open(EmbeddedOptions.defaults())) {
      assertThat(kv.keyspace("new").get(key(1))).isPresent();
      assertThat(kv.raiseLimits("old", 0, 0)).isEqualTo(SizeLimits.DEFAULT);
    }
  }

  @Test
  void aRangeDeletionPassesMoreExpiredKeysThanFitInOneBatch() {
    try (EmbeddedKv kv = open(LONG.durability(Durability.NONE))) {
      Keyspace keyspace = kv.keyspace("paths");
      try (Lease lease = kv.lease(Duration.ofHours(1))) {
        for (int i = 0; i < 9_000; i++) {
          lease.put("paths", key(i), Bytes.EMPTY);
        }
      }
      keyspace.put(key(9_000), Bytes.EMPTY);
      assertThat(keyspace.deleteRange(KeyRange.all())).isOne();
    }
  }
}
