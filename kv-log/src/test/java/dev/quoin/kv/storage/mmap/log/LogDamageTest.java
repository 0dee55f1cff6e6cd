package dev.quoin.kv.storage.mmap.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.log.LogCursor;
import dev.quoin.kv.spi.log.PhysicalLog;
import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.StorageFile;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.tck.reference.ManualScheduler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Truncates each file of a small log at many lengths, and flips its bits one at a time. The log
 * must never return a wrong record.
 */
class LogDamageTest {
  private static final Path DIRECTORY = Path.of("/disk/log");

  private final List<Bytes> records = new ArrayList<>();
  private int synced;

  private static PhysicalLog open(CrashableFiles disk) {
    return MmapLog.open(
        MmapLogOptions.at(DIRECTORY)
            .withPlatform(Platform.system().withFiles(disk).withScheduler(new ManualScheduler()))
            .withFileBytes(MmapLogOptions.MIN_FILE_BYTES));
  }

  private static Bytes record(int number) {
    byte[] bytes = new byte[300 + number * 40];
    Arrays.fill(bytes, (byte) number);
    return Bytes.copyOf(bytes);
  }

  private void append(PhysicalLog log, int number) {
    log.append(record(number).asByteBuffer());
    records.add(record(number));
  }

  /**
   * Returns the files of a reopened log with three files, one of them recycled. Unless {@code
   * clean}, the log is killed with an unsynced tail.
   */
  private Map<Path, byte[]> smallLog(boolean clean) throws IOException {
    CrashableFiles disk = new CrashableFiles();
    PhysicalLog log = open(disk);
    for (int i = 30; i < 40; i++) {
      append(log, i);
    }
    log.dropBefore(log.endPosition());
    records.subList(0, records.size() - all(log).size()).clear();
    for (int i = 1; i < 9; i++) {
      append(log, i);
    }
    log.close();
    log = open(disk);
    append(log, 9);
    log.sync();
    synced = records.size();
    append(log, 10);
    append(log, 11);
    if (clean) {
      log.close();
      synced = records.size();
    }
    CrashableFiles left = disk.afterKill();
    Map<Path, byte[]> contents = new LinkedHashMap<>();
    for (Path file : left.list(DIRECTORY)) {
      contents.put(file, left.readAll(file));
    }
    return contents;
  }

  private static List<Bytes> all(PhysicalLog log) {
    List<Bytes> found = new ArrayList<>();
    try (LogCursor cursor = log.cursor(0)) {
      while (cursor.next()) {
        found.add(cursor.record());
      }
    }
    return found;
  }

  private static CrashableFiles diskOf(Map<Path, byte[]> contents, Path file, byte[] changed)
      throws IOException {
    CrashableFiles disk = new CrashableFiles();
    disk.createDirectories(DIRECTORY);
    for (Map.Entry<Path, byte[]> entry : contents.entrySet()) {
      try (StorageFile created = disk.open(entry.getKey(), OpenMode.CREATE)) {
        created.write(ByteBuffer.wrap(entry.getKey().equals(file) ? changed : entry.getValue()), 0);
      }
    }
    return disk;
  }

  /**
   * Returns true if the log opens with at least its synced records, and false if it fails with
   * DAMAGED and names a file. Anything else fails the test.
   */
  private boolean openChecked(CrashableFiles disk, String label) {
    try (PhysicalLog log = open(disk)) {
      List<Bytes> found = all(log);
      assertThat(found.size()).as(label).isBetween(synced, records.size());
      assertThat(found).as(label).isEqualTo(records.subList(0, found.size()));
      log.append(record(50).asByteBuffer());
      assertThat(all(log)).as(label).hasSize(found.size() + 1);
      return true;
    } catch (KvException e) {
      assertThat(e.code()).as("%s: %s", label, e).isEqualTo(ErrorCode.DAMAGED);
      assertThat(e.getMessage()).as(label).contains(DIRECTORY.toString());
      return false;
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void truncatedLogFileNeverYieldsAWrongRecord(boolean clean) throws IOException {
    Map<Path, byte[]> contents = smallLog(clean);
    int reported = 0;
    for (Path file : contents.keySet()) {
      byte[] whole = contents.get(file);
      for (int length = 0; length < whole.length; length += length < 128 ? 1 : 8) {
        CrashableFiles disk = diskOf(contents, file, Arrays.copyOf(whole, length));
        reported += openChecked(disk, file + " cut to " + length) ? 0 : 1;
      }
    }
    assertThat(reported).as("truncations reported as damage").isGreaterThan(1000);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("integration")
  void flippedBitInALogFileNeverYieldsAWrongRecord(boolean clean) throws IOException {
    Map<Path, byte[]> contents = smallLog(clean);
    int reported = 0;
    for (Path file : contents.keySet()) {
      byte[] whole = contents.get(file);
      // Flips every bit of the headers, but only a sample in long runs of payload.
      for (int bit = 0; bit < 8 * whole.length; bit += step(whole, bit)) {
        byte[] flipped = whole.clone();
        flipped[bit / 8] ^= (byte) (1 << bit % 8);
        reported += openChecked(diskOf(contents, file, flipped), file + " bit " + bit) ? 0 : 1;
      }
    }
    assertThat(reported).as("bits reported as damage").isGreaterThan(500);
  }

  private static int step(byte[] content, int bit) {
    if (Boolean.getBoolean("quoin.log.everyBit")) {
      return 1;
    }
    int at = bit / 8;
    boolean run = at >= 32 && at < content.length - 1;
    for (int i = Math.max(0, at - 32); run && i < at; i++) {
      run = content[i] == content[at] && content[at + 1] == content[at];
    }
    return run ? 8 * 5 + 1 : 1;
  }
}
