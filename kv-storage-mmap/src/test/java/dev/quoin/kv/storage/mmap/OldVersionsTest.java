package dev.quoin.kv.storage.mmap;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.storage.mmap.EngineFixture.contents;
import static dev.quoin.kv.storage.mmap.EngineFixture.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.ProcessMemory;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.Snapshot;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The engine counts the versions of its trees that readers pin, and ends those that do not fit. */
@Tag("extended")
class OldVersionsTest {
  private static final int KEYS = 60_000;

  private final long budget = ProcessMemory.limitBytes();
  private MmapEngine engine;
  private Table table;

  @BeforeEach
  void fill(@TempDir Path directory) {
    engine =
        MmapEngine.open(
            MmapOptions.builder(directory).platform(new VirtualTime(1).platform()).build());
    table = engine.table("t");
    write(1, "first");
  }

  @AfterEach
  void close() {
    ProcessMemory.setLimitBytes(budget);
    engine.close();
  }

  /** Changes every leaf, and merges. */
  private void write(int step, String value) {
    for (int i = 0; i < KEYS; i += step) {
      engine.put(table, key(i), utf8(value), Durability.BUFFERED);
    }
    engine.snapshot().close();
  }

  private long detail(String name) {
    return engine.statistics().details().get(name);
  }

  @Test
  void overwrittenVersionCostsHalfATreeHoweverManyReadersShareIt() {
    long tree = detail("treeBytes");
    List<Snapshot> snapshots = Stream.generate(engine::snapshot).limit(100).toList();
    write(5, "second");
    write(5, "third");
    long old = detail("oldTreeBytes");
    long spare = ProcessMemory.spareBytes();

    assertThat(old).isBetween(tree * 45 / 100, tree * 60 / 100);
    snapshots.forEach(Snapshot::close);
    assertThat(detail("oldTreeBytes")).isZero();
    assertThat(ProcessMemory.spareBytes()).isEqualTo(spare + old);
  }

  @Test
  void manyVersionsStayWhileTheBudgetHasRoom() {
    List<Snapshot> snapshots = new ArrayList<>();
    for (int round = 0; round < 8; round++) {
      snapshots.add(engine.snapshot());
      write(5, "round " + round);
    }

    assertThat(detail("oldTreeBytes")).isGreaterThan(3 * detail("treeBytes"));
    assertThat(snapshots.get(0).get(table, key(0))).isEqualTo(utf8("first"));
  }

  @Test
  void oneVersionSurvivesOverwritesAndCompactionInAFullStore() {
    ProcessMemory.setLimitBytes(1 << 20);
    try (Snapshot snapshot = engine.snapshot()) {
      write(5, "second");
      engine.compact();

      assertThat(contents(snapshot, table).values()).hasSize(KEYS).containsOnly(utf8("first"));
    }
  }

  @Test
  void oldestVersionsOfAFullStoreEndAndSayWhatIsMissing() {
    ProcessMemory.setLimitBytes(1 << 20);
    Cursor cursor = engine.scan(table, ScanRange.all());
    List<Snapshot> snapshots = new ArrayList<>();
    for (int round = 0; round < 8; round++) {
      snapshots.add(engine.snapshot());
      write(5, "round " + round);
    }

    assertThat(detail("oldTreeBytes")).isLessThanOrEqualTo(detail("treeBytes"));
    KvException ended =
        catchThrowableOfType(KvException.class, () -> snapshots.get(0).get(table, key(0)));
    assertThat(ended).hasMessageContaining("1 MiB more heap");
    assertThat(ended.code()).isEqualTo(ErrorCode.HISTORY_GONE);
    assertThat(catchThrowableOfType(KvException.class, cursor::next).code())
        .isEqualTo(ErrorCode.OVERLOADED);
    assertThat(snapshots.get(7).get(table, key(0))).isEqualTo(utf8("round 6"));
  }
}
