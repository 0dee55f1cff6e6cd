package dev.quoin.kv.storage.mmap;

import static dev.quoin.kv.storage.mmap.EngineFixture.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.tck.internal.TestJvm;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs engines in a JVM with a heap of 32 MiB, little direct memory and no explicit collections.
 */
@Tag("integration")
class SmallHeapTest {
  private static final int DELETED_KEYS = 2_000_000;

  @TempDir Path directory;

  /** {@link TombstonesTest} has a short test of recovery with little memory. */
  @Test
  @Tag("campaign")
  void storeWithManyDeletedKeysReopensWithinASmallHeap() throws Exception {
    run("drain");
    run("reopen");
  }

  @Test
  void enginesShareOneMemoryBudgetAndReuseMemoryFreedByDeletes() throws Exception {
    run("share");
  }

  @Test
  void largeWritesAndClosedEnginesLeaveNoNativeMemory() throws Exception {
    run("release");
  }

  @Test
  void fullEngineSurvivesOverwritesWithCompactionAndReadersThatNeverClose() throws Exception {
    run("pin");
  }

  private void run(String scenario) throws Exception {
    List<String> flags =
        List.of(
            "-Xmx32m", "-XX:MaxDirectMemorySize=8m", "-XX:+DisableExplicitGC", "-XX:+UseSerialGC");
    new TestJvm(flags, SmallHeapTest.class, scenario, directory).run(0);
  }

  public static void main(String[] arguments) {
    Path home = Path.of(arguments[1]);
    switch (arguments[0]) {
      case "drain" -> drain(home);
      case "reopen" ->
          assertThat(MmapEngine.open(MmapOptions.at(home)).statistics().entries()).isOne();
      case "pin" -> pin(home);
      case "share" -> share(home);
      case "release" -> release(home);
      default -> throw new IllegalArgumentException(arguments[0]);
    }
  }

  private static void drain(Path home) {
    MmapEngine engine =
        MmapEngine.open(MmapOptions.builder(home).compactInBackground(false).build());
    Table table = engine.table("t");
    for (int i = 0; i < DELETED_KEYS; i++) {
      engine.put(table, key(i + 1), Bytes.EMPTY, Durability.BUFFERED);
      engine.delete(table, key(i), Durability.BUFFERED);
    }
  }

  private static void share(Path home) {
    MmapEngine first = MmapEngine.open(MmapOptions.at(home.resolve("first")));
    int alone = fill(first);
    for (int i = 0; i < 5; i++) {
      assertThat(fill(MmapEngine.open(MmapOptions.at(home.resolve("other" + i)))))
          .isLessThan(alone / 2);
    }
    List<MmapEngine> closed = new ArrayList<>();
    while (closed.size() < 3) {
      closed.add(first);
      first.close();
      first = MmapEngine.open(MmapOptions.at(home.resolve("first")));
    }
    Table table = first.table("t");
    for (int i = 0; i < alone; i++) {
      first.delete(table, key(i), Durability.BUFFERED);
    }
    assertThat(fill(MmapEngine.open(MmapOptions.at(home.resolve("last")))))
        .isGreaterThan(alone / 2);
  }

  private static void pin(Path home) {
    MmapEngine engine = MmapEngine.open(MmapOptions.builder(home).segmentBytes(1 << 20).build());
    int keys = fill(engine);
    Table table = engine.table("t");
    List<AutoCloseable> readers = new ArrayList<>();
    Random random = new Random(1);
    while (readers.size() < 40) {
      readers.add(
          readers.size() % 2 == 0 ? engine.snapshot() : engine.scan(table, ScanRange.all()));
      random
          .ints(40_000, 0, keys)
          .forEach(i -> engine.put(table, key(i), Bytes.EMPTY, Durability.BUFFERED));
    }
    assertThat(engine.statistics().entries()).isEqualTo(keys);
  }

  /** Returns the number of keys that fit. */
  private static int fill(MmapEngine engine) {
    Table table = engine.table("t");
    for (int i = 0; ; i++) {
      try {
        engine.put(table, key(i), Bytes.EMPTY, Durability.BUFFERED);
      } catch (KvException e) {
        assertThat(e.code()).isEqualTo(ErrorCode.NO_SPACE);
        return i;
      }
    }
  }

  private static void release(Path home) {
    MmapEngine engine = MmapEngine.open(MmapOptions.builder(home).segmentBytes(2 << 20).build());
    Table table = engine.table("t");
    Bytes value = value(1, 500_000);
    for (int i = 0; i < 100; i++) {
      engine.put(table, key(i % 10), value, Durability.BUFFERED);
    }
    Cursor leaked = engine.scan(table, ScanRange.all());
    engine.compact();
    assertThat(mappings()).isPositive();
    engine.close();
    assertThat(mappings()).isZero();
    assertThatThrownBy(leaked::next).isInstanceOf(KvException.class);
  }

  private static long mappings() {
    return ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
        .filter(pool -> pool.getName().equals("mapped"))
        .mapToLong(BufferPoolMXBean::getCount)
        .sum();
  }

  private static Bytes key(int i) {
    return Bytes.utf8(Integer.toString(i));
  }
}
