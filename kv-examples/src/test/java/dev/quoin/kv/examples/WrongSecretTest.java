package dev.quoin.kv.examples;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.ErrorCode.DAMAGED;
import static dev.quoin.kv.ErrorCode.INVALID_ARGUMENT;
import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Kv;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.Salvage;
import dev.quoin.kv.core.VerifyListener;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.NodeBuilder;
import dev.quoin.kv.server.config.NodeSettings;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.spi.storage.TransformingEngine;
import dev.quoin.kv.spi.storage.ValueTransform;
import dev.quoin.kv.storage.lmdb.LmdbEngineFactory;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import dev.quoin.kv.storage.rocks.RocksEngineFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Opens embedded and standalone stores with a wrong secret. */
class WrongSecretTest {
  static final String REFUSAL = "the secret that wrote it";

  private static final Bytes KEY = utf8("k");
  private static final Bytes VALUE = utf8("a value");
  private static final StorageEngineFactory MMAP = new MmapEngineFactory();
  private static final VerifyListener SILENT = new VerifyListener() {};

  @TempDir Path directory;

  /** Like a cipher without authentication, it decodes any value with any secret. */
  private record Xor(int secret) implements ValueTransform {
    @Override
    public Bytes encode(String table, Bytes key, Bytes value) {
      byte[] bytes = value.toByteArray();
      for (int i = 0; i < bytes.length; i++) {
        bytes[i] = (byte) (bytes[i] ^ secret);
      }
      return Bytes.copyOf(bytes);
    }

    @Override
    public Bytes decode(String table, Bytes key, Bytes stored) {
      return encode(table, key, stored);
    }

    @Override
    public int overheadBytes() {
      return 0;
    }
  }

  static List<Named<StorageEngineFactory>> engines() {
    return List.of(
        Named.of("mmap", MMAP),
        Named.of("rocks", new RocksEngineFactory()),
        Named.of("lmdb", new LmdbEngineFactory()));
  }

  static StorageEngineFactory encrypted(StorageEngineFactory factory, String password) {
    return transformed(factory, AesGcmTest.cipher(password));
  }

  private static StorageEngineFactory transformed(
      StorageEngineFactory factory, ValueTransform transform) {
    return factory.decorate(engine -> new TransformingEngine(engine, transform));
  }

  static StorageEngine open(StorageEngineFactory factory, Path at) {
    return factory.open(at, Platform.system(), StorageListener.NONE, Map.of());
  }

  private Path store() {
    return directory.resolve("store");
  }

  private void write(StorageEngineFactory factory) {
    try (Kv kv = EmbeddedKv.open(open(factory, store()))) {
      kv.keyspace("users").put(KEY, VALUE);
    }
  }

  private static void assertReadable(StorageEngineFactory factory, Path at) {
    try (Kv kv = EmbeddedKv.open(open(factory, at))) {
      assertThat(kv.keyspace("users").get(KEY).orElseThrow().value()).isEqualTo(VALUE);
    }
  }

  /** Returns each table's name, followed by its keys and values as the engine holds them. */
  static List<Bytes> contents(StorageEngineFactory factory, Path at) {
    List<Bytes> all = new ArrayList<>();
    try (StorageEngine engine = open(factory, at)) {
      for (String table : engine.tableNames()) {
        all.add(utf8(table));
        try (Cursor cursor = engine.scan(engine.table(table), ScanRange.all())) {
          while (cursor.next()) {
            all.addAll(List.of(cursor.key(), cursor.value()));
          }
        }
      }
    }
    return all;
  }

  private void assertRefusedAndUnchanged(StorageEngineFactory raw, StorageEngineFactory wrong) {
    List<Bytes> before = contents(raw, store());
    String settings = "quoin { store.data = \"%s\", listeners.main.endpoint = \"127.0.0.1:0\" }";
    NodeBuilder node =
        Node.builder()
            .settings(
                NodeSettings.parse(
                    settings.formatted(store().toString().replace('\\', '/')), "test", Map.of()))
            .engine(wrong);

    assertFails(INVALID_ARGUMENT, () -> EmbeddedKv.open(open(wrong, store())), REFUSAL);
    assertFails(INVALID_ARGUMENT, node::start, REFUSAL);
    assertFails(INVALID_ARGUMENT, () -> Salvage.of(wrong, store()).verify(SILENT), REFUSAL);
    assertFails(
        INVALID_ARGUMENT,
        () -> Salvage.of(wrong, store()).to(directory.resolve("saved"), SILENT),
        REFUSAL);

    assertThat(contents(raw, store())).contains(KEY).isEqualTo(before);
  }

  @ParameterizedTest
  @MethodSource("engines")
  void storeNodeAndSalvageRefuseAWrongSecretAndChangeNothing(StorageEngineFactory raw) {
    StorageEngineFactory right = encrypted(raw, "a");
    write(right);

    assertRefusedAndUnchanged(raw, encrypted(raw, "b"));

    assertReadable(right, store());
    Salvage.of(right, store()).to(directory.resolve("saved"), SILENT);
    assertReadable(right, directory.resolve("saved"));
  }

  @Test
  void wrongSecretOfACipherThatDecodesAnythingIsRefused() {
    write(transformed(MMAP, new Xor(1)));

    assertRefusedAndUnchanged(MMAP, transformed(MMAP, new Xor(2)));

    assertReadable(transformed(MMAP, new Xor(1)), store());
  }

  @Test
  void valuesThatDoNotDecodeBesideOneThatDoesAreDamage() {
    StorageEngineFactory right = encrypted(MMAP, "a");
    write(right);
    try (StorageEngine raw = open(MMAP, store());
        Cursor records = raw.scan(raw.table("meta"), ScanRange.all())) {
      List<Bytes> keys = new ArrayList<>();
      while (records.next()) {
        keys.add(records.key());
      }
      keys.forEach(key -> raw.put(raw.table("meta"), key, utf8("x".repeat(40)), Durability.SYNC));
    }

    assertFails(DAMAGED, () -> EmbeddedKv.open(open(right, store())), "cannot decode a value");
    assertThat(Salvage.of(right, store()).verify(SILENT).entries()).isOne();
    assertFails(
        INVALID_ARGUMENT, () -> Salvage.of(encrypted(MMAP, "b"), store()).verify(SILENT), REFUSAL);
  }
}
