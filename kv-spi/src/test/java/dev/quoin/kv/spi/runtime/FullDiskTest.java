package dev.quoin.kv.spi.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A full disk is detected by its free space, because the error message depends on the locale. */
class FullDiskTest {
  @TempDir Path directory;

  @Test
  void ioFailureBecomesDiskFullWhenFreeSpaceIsTooLow() throws IOException {
    long more = DiskSpace.usableBytes(directory) * 2;
    IOException failure = new IOException("Auf dem Gerät ist kein Speicherplatz mehr verfügbar");
    assertThatThrownBy(() -> DiskSpace.retryUnlessFull(directory, more, failure, () -> {}))
        .isInstanceOf(DiskFullException.class)
        .hasCause(failure);
  }

  @Test
  void failedFileOperationIsRetriedOnceIfTheDiskHasFreeSpace() throws IOException {
    AtomicInteger attempts = new AtomicInteger();
    DiskSpace.runChecked(
        directory.resolve("new"),
        () -> {
          if (attempts.incrementAndGet() == 1) {
            throw new FileSystemException("the disk was briefly full");
          }
        });
    assertThat(attempts).hasValue(2);
    IOException persistent = new IOException("Eingabe-/Ausgabefehler");
    DiskSpace.Step failing =
        () -> {
          throw persistent;
        };
    assertThatThrownBy(() -> DiskSpace.runChecked(directory, failing)).isSameAs(persistent);
  }

  @Test
  void noSuchFileExceptionIsNeitherRetriedNorReportedAsDiskFull() {
    IOException missing = new NoSuchFileException("f");
    DiskSpace.Step again =
        () -> {
          throw new AssertionError("must not be retried");
        };
    assertThatThrownBy(
            () -> DiskSpace.retryUnlessFull(directory, Long.MAX_VALUE / 2, missing, again))
        .isSameAs(missing);
  }
}
