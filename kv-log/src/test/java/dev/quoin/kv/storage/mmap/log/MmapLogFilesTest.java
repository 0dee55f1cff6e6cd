package dev.quoin.kv.storage.mmap.log;

import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import dev.quoin.kv.spi.runtime.ForwardingFile;
import dev.quoin.kv.spi.runtime.ForwardingFiles;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.StorageFile;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.fault.FaultyFiles;
import dev.quoin.kv.tck.fault.FileOperation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the behavior that is specific to this log: its files, options and error reports. */
class MmapLogFilesTest {
  @TempDir Path scratch;

  private final FaultyFiles files = new FaultyFiles(Platform.system().files());

  private MmapLogOptions options() {
    return MmapLogOptions.at(scratch.resolve("log"))
        .withPlatform(Platform.system().withFiles(files))
        .withFileBytes(8 << 10);
  }

  private List<Path> filesEndingWith(String ending) throws IOException {
    return files.list(scratch.resolve("log")).stream()
        .filter(file -> file.toString().endsWith(ending))
        .toList();
  }

  private static void fill(MmapLog log, int records) {
    for (int i = 0; i < records; i++) {
      log.append(ByteBuffer.wrap(new byte[1000]));
    }
  }

  @Test
  void mmapLogOptionsRejectInvalidFileSizesAndANegativeSpareFileCount() {
    for (int bytes : new int[] {-1, 0, 4000, 4097, Integer.MAX_VALUE}) {
      assertThatThrownBy(() -> options().withFileBytes(bytes))
          .isInstanceOf(KvException.class)
          .hasMessageContaining("fileBytes: " + bytes + " (expected: ");
    }
    assertThatThrownBy(() -> options().withSpareFiles(-1))
        .isInstanceOf(KvException.class)
        .hasMessageContaining("spareFiles: -1 (expected: >= 0)");
  }

  @Test
  void droppedLogFilesAreRecycledUpToTheSpareLimit() throws IOException {
    try (MmapLog log = MmapLog.open(options().withSpareFiles(3))) {
      fill(log, 80);
      log.dropBefore(log.endPosition());
      assertThat(filesEndingWith(".spare")).hasSize(3);
      long created = files.count(FileOperation.CREATE);
      fill(log, 14);
      assertThat(filesEndingWith(".spare").size()).isLessThan(3);
      // Only spare files were used.
      assertThat(files.count(FileOperation.CREATE)).isEqualTo(created);
    }
    try (MmapLog log = MmapLog.open(options().withSpareFiles(0))) {
      assertThat(filesEndingWith(".spare")).isEmpty();
      fill(log, 80);
      log.dropBefore(log.endPosition());
      assertThat(filesEndingWith(".spare")).isEmpty();
    }
  }

  @Test
  void tornTailIsTruncatedAndReportedWithItsFileName() throws IOException {
    List<String> reported = new ArrayList<>();
    StorageListener listener =
        new StorageListener() {
          @Override
          public void tailCut(String file, long bytes) {
            reported.add(file + " " + bytes);
          }
        };
    MmapLog log = MmapLog.open(options());
    fill(log, 3);
    long last = log.append(ByteBuffer.wrap(new byte[1000]));
    files.fail(FileOperation.WRITE);
    assertThatThrownBy(() -> fill(log, 1)).isInstanceOf(KvException.class);
    files.heal();
    log.close();
    Path file = filesEndingWith(".log").get(0);
    try (StorageFile opened = files.open(file, OpenMode.WRITE)) {
      opened.write(ByteBuffer.wrap(new byte[] {1}), last + 500);
    }
    try (MmapLog reopened = MmapLog.open(options().withListener(listener))) {
      assertThat(reopened.endPosition()).isEqualTo(last);
    }
    assertThat(reported).containsExactly(file + " " + Frame.sizeOf(1000));
  }

  @Test
  void openRejectsAndNamesALogFileOfANewerFormat() throws IOException {
    MmapLog.open(options()).close();
    Path file = filesEndingWith(".log").get(0);
    byte[] bytes = Bytes.copyOf(new FileHeader(1, 0, 0, 8 << 10, 0).encode()).toByteArray();
    ByteBuffer header = ByteBuffer.wrap(bytes);
    header.putInt(8, FileHeader.FORMAT + 1).putInt(12, 0);
    header.putInt(12, Frame.checksumOf(bytes, 0, FileHeader.BYTES));
    try (StorageFile opened = files.open(file, OpenMode.WRITE)) {
      opened.write(header, 0);
    }
    assertRefused(ErrorCode.FORMAT_TOO_NEW, file);
  }

  @Test
  void openFailsAndNamesAMissingLogFile() throws IOException {
    try (MmapLog log = MmapLog.open(options())) {
      fill(log, 80);
    }
    FileStore real = Platform.system().files();
    for (Path file : List.of(filesEndingWith(".log").get(3), filesEndingWith(".log").get(0))) {
      real.rename(file, scratch.resolve("aside"));
      assertRefused(ErrorCode.DAMAGED, file);
      real.rename(scratch.resolve("aside"), file);
    }
    real.delete(scratch.resolve("log").resolve(FirstFileMarker.NAME));
    assertRefused(ErrorCode.DAMAGED, scratch.resolve("log").resolve(FirstFileMarker.NAME));
  }

  private void assertRefused(ErrorCode code, Path file) {
    assertFails(code, () -> MmapLog.open(options()), file.getFileName().toString());
  }

  @Test
  void bufferedLogAppendsShareOneFileWriteAndAreReadableBeforeASync() {
    AtomicInteger writes = new AtomicInteger();
    FileStore counting =
        new ForwardingFiles(files) {
          @Override
          public StorageFile open(Path path, OpenMode mode) throws IOException {
            return new ForwardingFile(super.open(path, mode)) {
              @Override
              public void write(ByteBuffer source, long position) throws IOException {
                writes.incrementAndGet();
                super.write(source, position);
              }
            };
          }
        };
    MmapLogOptions options =
        options().withFileBytes(4 << 20).withPlatform(Platform.system().withFiles(counting));
    try (MmapLog log = MmapLog.open(options)) {
      writes.set(0);
      for (int i = 0; i < 100; i++) {
        log.appendBuffered(ByteBuffer.wrap(new byte[1000]));
      }
      assertThat(writes).hasValue(0);
      log.sync();
      assertThat(writes).hasValue(1);
      assertThat(log.syncedPosition()).isEqualTo(log.endPosition());

      long position = log.appendBuffered(ByteBuffer.wrap(new byte[] {7}));
      assertThat(log.read(position).toByteArray()).containsExactly(7);
    }
  }

  @Test
  void bufferedRecordsOfAnySizeSurviveFileRolloverAndReopen() {
    SplittableRandom random = new SplittableRandom(Seeds.next("buffered records"));
    Map<Long, byte[]> records = new HashMap<>();
    try (MmapLog log = MmapLog.open(options())) {
      for (int i = 0; i < 300; i++) {
        byte[] record = new byte[random.nextInt(1 << random.nextInt(1, 16))];
        random.nextBytes(record);
        ByteBuffer buffer = ByteBuffer.wrap(record);
        records.put(
            random.nextInt(5) == 0 ? log.append(buffer) : log.appendBuffered(buffer), record);
      }
    }
    try (MmapLog log = MmapLog.open(options())) {
      records.forEach(
          (position, record) -> assertThat(log.read(position).toByteArray()).isEqualTo(record));
    }
  }
}
