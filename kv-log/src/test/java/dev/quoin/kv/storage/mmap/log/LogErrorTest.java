package dev.quoin.kv.storage.mmap.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.runtime.ForwardingFile;
import dev.quoin.kv.spi.runtime.ForwardingFiles;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.StorageFile;
import dev.quoin.kv.tck.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The log stays intact if its process runs out of memory during an append or a sync. */
class LogErrorTest {
  private static final int FILE_BYTES = 8 << 10;

  /** An error is thrown when this reaches zero. It counts down before and after each write. */
  private final AtomicInteger countdown = new AtomicInteger();

  @Test
  void recordsBeforeAndAfterAnErrorSurviveReopening(@TempDir Path directory) {
    SplittableRandom random = new SplittableRandom(Seeds.next("errors in appends"));
    MmapLogOptions options =
        MmapLogOptions.at(directory)
            .withPlatform(Platform.system().withFiles(new FailingFiles()))
            .withFileBytes(FILE_BYTES);
    Map<Long, Bytes> appended = new LinkedHashMap<>();
    int errors = 0;

    try (MmapLog log = MmapLog.open(options)) {
      for (int step = 0; step < 500; step++) {
        // Some records are larger than the buffer, and take several writes.
        byte[] record = new byte[random.nextInt(step % 10 == 0 ? 3 * FILE_BYTES : 1_000)];
        random.nextBytes(record);
        countdown.set(random.nextInt(12));
        try {
          ByteBuffer bytes = ByteBuffer.wrap(record);
          long position = random.nextBoolean() ? log.append(bytes) : log.appendBuffered(bytes);
          appended.put(position, Bytes.copyOf(record));
          if (random.nextInt(4) == 0) {
            log.sync();
          }
        } catch (OutOfMemoryError expected) {
          errors++;
        }
      }
      countdown.set(0);
    }

    assertThat(errors).isPositive();
    try (MmapLog log = MmapLog.open(options)) {
      appended.forEach((position, record) -> assertThat(log.read(position)).isEqualTo(record));
    }
  }

  private final class FailingFiles extends ForwardingFiles {
    private final Thread caller = Thread.currentThread();

    FailingFiles() {
      super(Platform.system().files());
    }

    @Override
    public StorageFile open(Path path, OpenMode mode) throws IOException {
      return new ForwardingFile(super.open(path, mode)) {
        @Override
        public void write(ByteBuffer source, long position) throws IOException {
          failIfDue();
          super.write(source, position);
          failIfDue();
        }
      };
    }

    private void failIfDue() {
      if (Thread.currentThread().equals(caller) && countdown.decrementAndGet() == 0) {
        throw new OutOfMemoryError("simulated");
      }
    }
  }
}
