package dev.quoin.kv.tck;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.log.LogCursor;
import dev.quoin.kv.spi.log.PhysicalLog;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.fault.FaultyFiles;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The base class of the suites of {@link LogTck}. Each test gets a new log with small files. */
@Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
abstract class LogSuite {
  /** Opens the log under test. */
  @FunctionalInterface
  interface Opener {
    PhysicalLog open(Path directory, Platform platform, int fileBytes);
  }

  /** A record and its position in the log. */
  record StoredRecord(long position, Bytes record) {}

  static final int FILE_BYTES = 16 << 10;

  @TempDir Path scratch;

  final Opener opener;
  final FaultyFiles files = new FaultyFiles(Platform.system().files());
  PhysicalLog log;

  private final List<PhysicalLog> opened = new ArrayList<>();

  LogSuite(Opener opener) {
    this.opener = opener;
  }

  @BeforeEach
  void openLog() {
    log = open();
  }

  @AfterEach
  void closeLogs() {
    files.heal();
    opened.forEach(PhysicalLog::close);
  }

  final Path home() {
    return scratch.resolve("log");
  }

  final PhysicalLog open() {
    PhysicalLog fresh = opener.open(home(), Platform.system().withFiles(files), FILE_BYTES);
    opened.add(fresh);
    return fresh;
  }

  final void reopen() {
    log.close();
    log = open();
  }

  /** Returns a record of 20 to 600 bytes that is unique to this number. */
  static Bytes record(long number) {
    byte[] bytes = new byte[20 + (int) Math.floorMod(number * 7919, 580L)];
    Arrays.fill(bytes, (byte) ('a' + Math.floorMod(number, 26L)));
    byte[] name = (number + ":").getBytes(StandardCharsets.US_ASCII);
    System.arraycopy(name, 0, bytes, 0, name.length);
    return Bytes.copyOf(bytes);
  }

  static long append(PhysicalLog log, Bytes record) {
    return log.append(ByteBuffer.wrap(record.toByteArray()));
  }

  /** Appends the records numbered {@code from} (inclusive) to {@code to} (exclusive). */
  final List<StoredRecord> appendAll(int from, int to) {
    List<StoredRecord> stored = new ArrayList<>();
    for (int number = from; number < to; number++) {
      stored.add(new StoredRecord(append(log, record(number)), record(number)));
    }
    return stored;
  }

  /** Reads all records from position {@code from} with a cursor. */
  static List<StoredRecord> all(PhysicalLog log, long from) {
    List<StoredRecord> found = new ArrayList<>();
    try (LogCursor cursor = log.cursor(from)) {
      while (cursor.next()) {
        found.add(new StoredRecord(cursor.position(), cursor.record()));
      }
    }
    return found;
  }

  static void assertReadable(PhysicalLog log, List<StoredRecord> records) {
    for (StoredRecord stored : records) {
      assertThat(log.read(stored.position())).isEqualTo(stored.record());
    }
  }
}
