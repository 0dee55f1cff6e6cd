package dev.quoin.kv.storage.mmap;

import static dev.quoin.kv.storage.mmap.EngineFixture.contents;
import static dev.quoin.kv.storage.mmap.EngineFixture.key;
import static dev.quoin.kv.storage.mmap.EngineFixture.value;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import dev.quoin.kv.spi.runtime.SpaceReserve;
import dev.quoin.kv.spi.runtime.StorageFile;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.EngineDirectory;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import dev.quoin.kv.storage.mmap.index.IndexFile;
import dev.quoin.kv.storage.mmap.segment.RecordFormat;
import dev.quoin.kv.storage.mmap.segment.SegmentFiles;
import dev.quoin.kv.storage.mmap.segment.SegmentHeader;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.fault.CrashableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Flips bits in, and truncates, every file of a small engine that was closed or killed. A read must
 * return the latest value or fail with DAMAGED. It may return an older value only if recovery
 * truncated an unsynced tail.
 */
@Tag("integration")
class DamageTest {
  private static final int LENGTH = 16;

  /** The distance between flipped bits: 1 with {@code -Pfull}, 5 in a default build. */
  private static final int BIT_STRIDE = Math.max(1, 5 / Seeds.rounds(5));

  private final Map<Bytes, Bytes> newest = new TreeMap<>();
  private final Map<Bytes, List<Bytes>> history = new TreeMap<>();

  /** The synced writes, which may be reported as damaged but must never be lost silently. */
  private final Map<Bytes, Bytes> synced = new TreeMap<>();

  private CrashableFiles writeStore(boolean closed, boolean compacted) {
    CrashableFiles files = new CrashableFiles();
    MmapEngine engine = EngineFixture.open(files);
    Table table = engine.table("t");
    for (int i = 0; i < 6; i++) {
      put(engine, table, i, i, Durability.BUFFERED);
    }
    put(engine, table, 1, 11, Durability.SYNC);
    put(engine, table, 2, 12, Durability.SYNC);
    synced.putAll(newest);
    put(engine, table, 5, 15, Durability.SYNC); // persists the previous sync's watermark
    engine.delete(table, key(0), Durability.BUFFERED);
    newest.remove(key(0));
    synced.remove(key(0));
    if (compacted) {
      engine.compact();
    }
    try (WriteBatch batch = engine.newBatch()) {
      for (int i = 3; i < 5; i++) {
        batch.put(table, key(i), remember(i, 20 + i));
        synced.remove(key(i));
      }
      engine.write(batch, Durability.BUFFERED);
    }
    if (closed) {
      engine.close();
      synced.putAll(newest);
    }
    synced.keySet().removeIf(key -> !closed && key.equals(key(5)));
    return files;
  }

  private void put(MmapEngine engine, Table table, int key, int value, Durability durability) {
    engine.put(table, key(key), remember(key, value), durability);
  }

  private Bytes remember(int key, int seed) {
    Bytes value = value(seed, LENGTH);
    newest.put(key(key), value);
    history.computeIfAbsent(key(key), k -> new ArrayList<>()).add(value);
    return value;
  }

  @Test
  void bitFlipInACleanlyClosedStoreNeverMakesAReadReturnAWrongValue() throws IOException {
    flipBits(writeStore(true, false), BIT_STRIDE);
  }

  @Test
  void flippedBitNeverYieldsAWrongValueAfterCompaction() throws IOException {
    flipBits(writeStore(true, true), 3);
  }

  @Test
  void bitFlipInTheFilesOfAKilledProcessNeverMakesAReadReturnAWrongValue() throws IOException {
    flipBits(writeStore(false, false), BIT_STRIDE);
  }

  private void flipBits(CrashableFiles disk, int stride) throws IOException {
    int reported = 0;
    for (Path file : filesOf(disk)) {
      long length = lastByte(disk.afterKill(), file) + 1;
      // The index file is large and fully checksummed, so a sample of its bits is enough.
      int step = file.endsWith(IndexFile.NAME) ? 997 : stride;
      for (long bit = 0; bit < length * 8; bit += step) {
        CrashableFiles copy = disk.afterKill();
        flip(copy, file, bit);
        reported += check(copy, file + " with bit " + bit + " flipped") ? 1 : 0;
      }
    }
    assertThat(reported).isGreaterThan(100);
  }

  @Test
  void truncatedStoreFileNeverMakesAReadReturnAWrongValue() throws IOException {
    for (boolean closed : new boolean[] {true, false}) {
      CrashableFiles disk = writeStore(closed, true);
      for (Path file : filesOf(disk)) {
        long length = lastByte(disk.afterKill(), file) + 1;
        int step = file.endsWith(IndexFile.NAME) ? 97 : 1;
        for (long size = 0; size < length; size += step) {
          CrashableFiles copy = disk.afterKill();
          try (StorageFile opened = copy.open(file, OpenMode.WRITE)) {
            opened.resize(size);
          }
          check(copy, !closed, file + " cut to " + size);
        }
      }
    }
  }

  @Test
  void missingFileIsReportedUnlessTheEngineCanRebuildIt() throws IOException {
    CrashableFiles disk = writeStore(true, true);
    for (Path file : filesOf(disk)) {
      CrashableFiles copy = disk.afterKill();
      copy.delete(file);
      boolean reported = check(copy, file + " removed");
      boolean rebuildable = file.endsWith(IndexFile.NAME) || file.endsWith(SpaceReserve.NAME);
      assertThat(reported).as("%s removed", file).isEqualTo(!rebuildable);
    }
  }

  @Test
  void damageToSyncedDataIsReportedWithItsOffsetAndNotTruncated() throws IOException {
    CrashableFiles disk = writeStore(false, false);
    Path segment = filesOf(disk).stream().filter(SegmentFiles::isSegment).findFirst().orElseThrow();
    CrashableFiles copy = disk.afterKill();
    flip(copy, segment, (SegmentHeader.BYTES + RecordFormat.HEADER + 2) * 8L);
    List<String> reported = new ArrayList<>();
    StorageListener listener =
        new StorageListener() {
          @Override
          public void damaged(String place) {
            reported.add(place);
          }

          @Override
          public void tailCut(String file, long bytes) {
            reported.add("cut " + file);
          }
        };
    try {
      EngineFixture.open(copy, listener).close();
      assertThat(reported).as("the engine opened").isEmpty();
    } catch (KvException e) {
      assertThat(e.code()).isEqualTo(ErrorCode.DAMAGED);
      assertThat(e).hasMessageContaining(segment.toString()).hasMessageContaining("40");
    }
    assertThat(reported).containsExactly(segment + " at offset " + SegmentHeader.BYTES);
  }

  /** Returns whether the engine reported the damage. */
  private boolean check(CrashableFiles disk, String label) {
    return check(disk, false, label);
  }

  private boolean check(CrashableFiles disk, boolean shortened, String label) {
    List<String> cut = new ArrayList<>();
    StorageListener listener =
        new StorageListener() {
          @Override
          public void tailCut(String file, long bytes) {
            cut.add(file);
          }
        };
    try (MmapEngine engine = EngineFixture.open(disk, listener)) {
      Table table = engine.table("t");
      boolean reported = false;
      for (int i = 0; i < 6; i++) {
        reported |= checkKey(engine, table, key(i), shortened || !cut.isEmpty(), label);
      }
      reported |= checkScan(engine, table, label);
      return reported;
    } catch (KvException e) {
      assertThat(e.code())
          .as("%s: %s", label, e)
          .isIn(
              ErrorCode.DAMAGED,
              ErrorCode.WRONG_ENGINE,
              ErrorCode.FORMAT_TOO_NEW,
              ErrorCode.INVALID_ARGUMENT);
      return true;
    }
  }

  private boolean checkKey(MmapEngine engine, Table table, Bytes key, boolean cut, String label) {
    try {
      Bytes value = engine.get(table, key);
      if (synced.containsKey(key)) {
        assertThat(value).as("%s: synced %s", label, key).isEqualTo(synced.get(key));
      } else if (cut) {
        assertThat(value == null || history.get(key).contains(value)).as(label).isTrue();
      } else {
        assertThat(value).as("%s: %s", label, key).isEqualTo(newest.get(key));
      }
      return false;
    } catch (KvException e) {
      assertThat(e.code()).as("%s: %s", label, e).isEqualTo(ErrorCode.DAMAGED);
      return true;
    }
  }

  private boolean checkScan(MmapEngine engine, Table table, String label) {
    try {
      contents(engine, table)
          .forEach((key, value) -> assertThat(history.get(key)).as(label).contains(value));
      return false;
    } catch (KvException e) {
      assertThat(e.code()).as("%s: %s", label, e).isEqualTo(ErrorCode.DAMAGED);
      return true;
    }
  }

  private static List<Path> filesOf(CrashableFiles disk) throws IOException {
    return disk.afterKill().list(EngineFixture.HOME).stream()
        .filter(file -> !file.endsWith(EngineDirectory.LOCK))
        .toList();
  }

  private static long lastByte(CrashableFiles disk, Path file) throws IOException {
    byte[] content = disk.readAll(file);
    int last = content.length - 1;
    if (content.length == EngineFixture.SEGMENT) {
      while (last > 0 && content[last] == 0) {
        last--;
      }
    }
    return last;
  }

  private static void flip(CrashableFiles disk, Path file, long bit) throws IOException {
    try (StorageFile opened = disk.open(file, OpenMode.WRITE)) {
      ByteBuffer one = ByteBuffer.allocate(1);
      opened.read(one, bit / 8);
      one.put(0, (byte) (one.get(0) ^ (1 << (bit % 8))));
      opened.write(one.clear(), bit / 8);
    }
  }
}
