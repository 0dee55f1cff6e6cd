package dev.quoin.kv.cli.admin;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.storage.lmdb.LmdbEngineFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DamagedLmdbKeyTest {
  private static final int KEYS = 30;

  @TempDir Path directory;

  private Kv open() {
    return EmbeddedKv.open(
        new LmdbEngineFactory().open(directory, Platform.system(), StorageListener.NONE, Map.of()));
  }

  private static Bytes key(int number) {
    return utf8("key-%02d-m".formatted(number));
  }

  @Test
  void damagedValueFailsOnlyTheReadsOfItsOwnKey() throws IOException {
    try (Kv kv = open()) {
      kv.keyspace(Kv.DEFAULT_KEYSPACE).put(key(1), utf8("good"));
      kv.keyspace(Kv.DEFAULT_KEYSPACE).put(key(3), utf8("precious"));
    }
    Path file = directory.resolve("data.mdb");
    String content = Files.readString(file, ISO_8859_1);
    Files.writeString(file, content.replace("precious", "prXcious"), ISO_8859_1);

    try (Kv kv = open()) {
      Keyspace keyspace = kv.keyspace(Kv.DEFAULT_KEYSPACE);
      assertFails(ErrorCode.DAMAGED, () -> keyspace.get(key(3)));
      assertThat(keyspace.get(key(2))).isEmpty();
      assertThat(keyspace.get(key(4))).isEmpty();
    }
  }

  /** The damaged key stays in order, sorts before or after all others, or equals another. */
  @ParameterizedTest
  @ValueSource(strings = {"key-14-n", "key-14-l", "aey-14-m", "zey-14-m", "key-11-m", "key-17-m"})
  void damagedKeyMakesNoEntryAppearAbsent(String damaged) throws IOException {
    try (Kv kv = open()) {
      for (int i = 0; i < KEYS; i++) {
        kv.keyspace(Kv.DEFAULT_KEYSPACE).put(key(i), utf8("100"));
      }
    }
    Path file = directory.resolve("data.mdb");
    String content = Files.readString(file, ISO_8859_1);
    Files.writeString(file, content.replace(key(14).toUtf8(), damaged), ISO_8859_1);

    try (Kv kv = open()) {
      Keyspace keyspace = kv.keyspace(Kv.DEFAULT_KEYSPACE);
      assertFails(ErrorCode.DAMAGED, () -> keyspace.get(key(14)));
      assertFails(ErrorCode.DAMAGED, () -> keyspace.getAll(List.of(key(14))));
      assertFails(ErrorCode.DAMAGED, () -> keyspace.increment(key(14), 1));
      for (int i = 0; i < KEYS; i++) {
        try {
          assertThat(keyspace.get(key(i))).as("key %s", i).isPresent();
        } catch (KvException e) {
          assertThat(e.code()).isEqualTo(ErrorCode.DAMAGED);
        }
      }
    }
  }
}
