package dev.quoin.kv.examples;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Codec;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.TransactionRequest;
import dev.quoin.kv.TypedKeyspace;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.EmbeddedOptions;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.EngineDirectory;
import dev.quoin.kv.storage.lmdb.LmdbEngine;
import dev.quoin.kv.storage.lmdb.LmdbOptions;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The shortest forms of the common calls, with all engines on the class path. */
class ShorthandsTest {
  @TempDir Path directory;

  @Test
  void openCreatesAnMmapStoreAndReopensIt() {
    Path store = directory.resolve("new");
    try (Kv kv = EmbeddedKv.open(store)) {
      kv.keyspace("users").put(utf8("1"), utf8("Alice"));
    }
    assertThat(EngineDirectory.engineAt(Platform.system().files(), store)).isEqualTo("mmap");
    try (Kv kv = EmbeddedKv.open(store)) {
      assertThat(kv.keyspace("users").get(utf8("1"))).isPresent();
    }
  }

  @Test
  void openUsesTheEngineOfAnExistingStore() {
    try (Kv kv = EmbeddedKv.open(LmdbEngine.open(LmdbOptions.at(directory)))) {
      kv.keyspace("users").put(utf8("1"), utf8("Alice"));
    }
    try (Kv kv = EmbeddedKv.open(directory)) {
      assertThat(kv.keyspace("users").get(utf8("1"))).isPresent();
    }
  }

  @Test
  void openRefusesToKeepAnEngineThatNobodyCouldClose() {
    assertThatThrownBy(
            () -> EmbeddedKv.open(directory, EmbeddedOptions.defaults().keepEngineOpen()))
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT));
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void putTakesAnExpiryOnEveryView() {
    Instant moment = Instant.parse("2100-01-01T00:00:00Z");
    Expiry expiry = Expiry.at(moment);
    try (Kv kv = EmbeddedKv.open(directory)) {
      Keyspace raw = kv.keyspace("logins");
      TypedKeyspace<String, String> typed = raw.typed(Codec.utf8(), Codec.utf8());

      raw.put(utf8("a"), utf8("1"), expiry);
      raw.async().put(utf8("b"), utf8("1"), expiry).join();
      typed.put("c", "1", expiry);
      typed.async().put("d", "1", expiry).join();
      typed.put("a", "2", Expiry.KEPT);
      kv.transact(
          TransactionRequest.builder()
              .then(TransactionRequest.Operation.put("logins", utf8("e"), utf8("1"), expiry))
              .build());

      assertThat(typed.get("a").orElseThrow().value()).isEqualTo("2");
      assertThat(List.of("a", "b", "c", "d", "e"))
          .allSatisfy(key -> assertThat(raw.expiry(utf8(key))).contains(moment));
    }
  }
}
