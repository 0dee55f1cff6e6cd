package dev.quoin.kv.storage.lmdb;

import static dev.quoin.kv.storage.lmdb.EngineFixture.key;
import static dev.quoin.kv.storage.lmdb.EngineFixture.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.NeighbourReader;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.Snapshot;
import dev.quoin.kv.spi.storage.Table;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the shortcuts for absent keys and short scans. */
class LmdbLookupTest {
  private LmdbEngine engine;
  private Table table;

  @BeforeEach
  void open(@TempDir Path directory) {
    engine = LmdbEngine.open(LmdbOptions.builder(directory).mapBytes(1 << 20).build());
    table = engine.table("t");
  }

  @AfterEach
  void close() {
    engine.close();
  }

  private void put(Table to, int... numbers) {
    for (int number : numbers) {
      engine.put(to, key(number), value(number, 10), Durability.BUFFERED);
    }
  }

  private static void assertNeighbours(
      NeighbourReader reader, Table of, int absent, int... around) {
    Map<Bytes, Bytes> found = new TreeMap<>();
    assertThat(
            reader.get(
                of, key(absent), (key, value) -> found.put(key, Bytes.copyOf(value.toByteArray()))))
        .isNull();
    assertThat(found).hasSize(around.length);
    for (int number : around) {
      assertThat(found).containsEntry(key(number), value(number, 10));
    }
  }

  @Test
  void lookupOfAnAbsentKeyReportsTheAdjacentEntries() {
    assertNeighbours(engine, table, 1);
    put(table, 2, 4, 6);
    assertNeighbours(engine, table, 1, 2);
    assertNeighbours(engine, table, 5, 4, 6);
    assertNeighbours(engine, table, 7, 6);
    Map<Bytes, Bytes> found = new TreeMap<>();
    assertThat(engine.get(table, key(4), found::put)).isEqualTo(value(4, 10));
    assertThat(found).isEmpty();
  }

  @Test
  void pooledCursorSurvivesADroppedTableAndAGrownMap() {
    put(table, 2, 4);
    assertNeighbours(engine, table, 3, 2, 4);
    engine.dropTable(table);
    Table successor = engine.table("t");
    put(successor, 1, 5);
    assertNeighbours(engine, successor, 3, 1, 5);
    try (Snapshot snapshot = engine.snapshot()) {
      assertNeighbours((NeighbourReader) snapshot, successor, 3, 1, 5);
      put(successor, 2);
      assertNeighbours(engine, successor, 3, 2, 5);
      engine.put(successor, key(9), value(9, 4 << 20), Durability.BUFFERED);
      assertThat(engine.statistics().details().get("map_growths")).isPositive();
      assertNeighbours((NeighbourReader) snapshot, successor, 3, 1, 5);
      assertNeighbours(engine, successor, 3, 2, 5);
    }
  }

  @Test
  void cursorReadsAheadExactlyAsFarAsExpected() {
    for (int i = 0; i < 40; i++) {
      put(table, i);
    }
    try (Cursor cursor = engine.scan(table, ScanRange.all())) {
      cursor.expect(25);
      assertThat(cursor.next()).isTrue();
      engine.dropTable(table); // fails the next read from LMDB
      for (int i = 1; i < 25; i++) {
        assertThat(cursor.next()).isTrue();
        assertThat(cursor.key()).isEqualTo(key(i));
      }
      assertThatThrownBy(cursor::next).isInstanceOf(KvException.class);
    }
  }

  @Test
  void wrongExpectationChangesNoResult() {
    put(table, 0, 1, 2, 3, 4, 5, 6);
    for (long expected : new long[] {-1, 0, 1, 3, 7, 8, Long.MAX_VALUE}) {
      try (Cursor cursor = engine.scan(table, ScanRange.all())) {
        cursor.expect(expected);
        for (int i = 0; i < 7; i++) {
          assertThat(cursor.next()).isTrue();
          assertThat(cursor.key()).isEqualTo(key(i));
        }
        assertThat(cursor.next()).isFalse();
      }
    }
  }
}
