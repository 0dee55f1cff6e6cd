package dev.quoin.kv.simulation.search;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Version;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.EmbeddedOptions;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.storage.lmdb.CrashSafety;
import dev.quoin.kv.storage.lmdb.LmdbEngine;
import dev.quoin.kv.storage.lmdb.LmdbOptions;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** LMDB without a flush per commit serves a store whose writes need no sync. */
@EnabledOnOs(OS.LINUX)
final class UnsyncedLmdbTest {
  @TempDir Path directory;

  private Kv open(Durability durability) {
    LmdbOptions options =
        LmdbOptions.builder(directory).crashSafety(CrashSafety.PROCESS_END).build();
    return EmbeddedKv.open(
        LmdbEngine.open(options), EmbeddedOptions.defaults().durability(durability));
  }

  private Version write() {
    try (Kv kv = open(Durability.BUFFERED)) {
      return kv.keyspace("pages")
          .put(utf8("a"), utf8("1"), PutOptions.ALWAYS.expiresAfter(Duration.ofHours(1)));
    }
  }

  @Test
  void versionsGrowAcrossAReopeningAndSyncIsRefused() {
    Version first = write();

    assertThat(catchThrowableOfType(KvException.class, () -> open(Durability.SYNC).close()).code())
        .isEqualTo(ErrorCode.UNSUPPORTED);
    assertThat(write()).isGreaterThan(first);
  }

  @Test
  void opensWithTheDefaultOptions() {
    Version first = write();
    LmdbOptions options =
        LmdbOptions.builder(directory).crashSafety(CrashSafety.PROCESS_END).build();

    try (Kv kv =
        EmbeddedKv.open(
            LmdbEngine.open(options), EmbeddedOptions.defaults().timeout(Duration.ofMinutes(1)))) {
      assertThat(kv.keyspace("pages").put(utf8("a"), utf8("2"))).isGreaterThan(first);
    }
  }
}
