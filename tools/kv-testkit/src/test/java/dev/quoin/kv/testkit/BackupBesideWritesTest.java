package dev.quoin.kv.testkit;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.backup.Backup;
import dev.quoin.kv.backup.Backups;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.EmbeddedOptions;
import dev.quoin.kv.spi.backup.BackupTarget;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.storage.lmdb.LmdbEngineFactory;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import dev.quoin.kv.storage.rocks.RocksEngineFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the backup of an embedded store whose entries are overwritten meanwhile. */
@Tag("extended")
class BackupBesideWritesTest {
  private static final int KEYS = 100;
  private static final int OVERWRITES = 1_000;
  private static final Bytes OLD = utf8("o".repeat(1_000));
  private static final Bytes NEW = utf8("n".repeat(1_000));

  @TempDir Path directory;

  /** Keeps its files in memory, and overwrites the store's entries during the first upload. */
  private static final class Target implements BackupTarget {
    private final Map<String, Map<String, Bytes>> folders = new HashMap<>();
    private final Keyspace keyspace;
    private boolean hasOverwritten;

    Target(Keyspace keyspace) {
      this.keyspace = keyspace;
    }

    private Map<String, Bytes> files(String folder) {
      return folders.computeIfAbsent(folder, absent -> new HashMap<>());
    }

    @Override
    public synchronized void write(String folder, String name, Bytes content) {
      if (folder.equals("data") && !hasOverwritten) {
        hasOverwritten = true;
        put(keyspace, OVERWRITES, NEW);
      }
      files(folder).put(name, Bytes.copyOf(content.toByteArray()));
    }

    @Override
    public synchronized Bytes read(String folder, String name) {
      return files(folder).get(name);
    }

    @Override
    public synchronized SortedMap<String, Long> list(String folder) {
      SortedMap<String, Long> sizes = new TreeMap<>();
      files(folder).forEach((name, content) -> sizes.put(name, (long) content.length()));
      return sizes;
    }

    @Override
    public synchronized void delete(String folder, String name) {
      files(folder).remove(name);
    }
  }

  private static void put(Keyspace keyspace, int count, Bytes value) {
    for (int i = 0; i < count; i++) {
      keyspace.put(utf8("order/" + i % KEYS), value);
    }
  }

  private EmbeddedKv open(StorageEngineFactory factory) {
    StorageEngine engine =
        factory.open(directory, Platform.system(), StorageListener.NONE, Map.of());
    return EmbeddedKv.open(engine, EmbeddedOptions.defaults().durability(Durability.BUFFERED));
  }

  /** Backs up a store beside the overwrites, and returns a value from that backup. */
  private static Bytes backUpAndRestore(EmbeddedKv kv) {
    Keyspace orders = kv.keyspace("orders");
    try (Backups backups = Backups.open(new Target(orders), Platform.system())) {
      assertThat(Backup.of(kv).to(backups).entries()).isEqualTo(KEYS);
      assertThat(orders.get(utf8("order/0")).orElseThrow().value()).isEqualTo(NEW);
      backups.latest().into(kv.keyspace("restored"), "orders");
    }
    return kv.keyspace("restored").get(utf8("order/0")).orElseThrow().value();
  }

  private long fileBytes() throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.mapToLong(file -> file.toFile().length()).sum();
    }
  }

  @Test
  void lmdbReusesItsPagesDuringABackup() throws IOException {
    try (EmbeddedKv kv = open(new LmdbEngineFactory())) {
      put(kv.keyspace("orders"), KEYS, OLD);
      long before = fileBytes();

      assertThat(backUpAndRestore(kv)).isEqualTo(NEW);

      // Under a snapshot, each overwrite would add several pages.
      assertThat(fileBytes() - before).isLessThan(OVERWRITES * 4_096L);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void otherEnginesAreBackedUpFromASnapshotWhichNeedsNoHistory(boolean isMmap) {
    try (EmbeddedKv kv = open(isMmap ? new MmapEngineFactory() : new RocksEngineFactory())) {
      put(kv.keyspace("orders"), KEYS, OLD);

      assertThat(backUpAndRestore(kv)).isEqualTo(OLD);
    }
  }
}
