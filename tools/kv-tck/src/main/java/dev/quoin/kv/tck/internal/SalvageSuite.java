package dev.quoin.kv.tck.internal;

import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.Damage;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Support for tests of an engine's salvage mode. A subclass creates the store before each test. */
public abstract class SalvageSuite {
  @TempDir protected Path dir;
  protected final Map<Bytes, Bytes> written = new HashMap<>();
  protected final List<Damage> findings = new ArrayList<>();

  /** Returns the factory of the engine under test. */
  protected abstract StorageEngineFactory factory();

  @Test
  void salvagingAnUndamagedStoreRecoversAllEntriesAndReportsNoDamage() {
    assertThat(salvage()).isEqualTo(written);
    assertThat(findings).isEmpty();
  }

  /** Returns the entries that salvage can read, and replaces {@link #findings}. */
  protected final Map<Bytes, Bytes> salvage() {
    findings.clear();
    Map<Bytes, Bytes> saved = new HashMap<>();
    try (StorageEngine engine =
        factory().openDamaged(dir, Platform.system(), Map.of(), findings::add)) {
      for (String table : engine.tableNames()) {
        try (Cursor cursor = engine.scan(engine.table(table), ScanRange.all())) {
          while (cursor.next()) {
            saved.put(cursor.key(), cursor.value());
          }
        }
      }
      engine.verify();
    }
    return saved;
  }

  protected final long missingFrom(Map<Bytes, Bytes> saved) {
    return written.entrySet().stream()
        .filter(entry -> !entry.getValue().equals(saved.get(entry.getKey())))
        .count();
  }

  protected final void assertDoesNotOpen() {
    assertFails(
        ErrorCode.DAMAGED,
        () -> factory().open(dir, Platform.system(), StorageListener.NONE, Map.of()).close());
  }

  /** Corrupts one byte. A second call restores it. */
  protected static void flip(Path file, long at) throws IOException {
    try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
      open.seek(at);
      int old = open.read();
      open.seek(at);
      open.write(old ^ 0x13);
    }
  }
}
