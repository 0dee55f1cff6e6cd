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

/** A full disk is told by how full it is, whatever the system's word for it. */
class FullDiskTest {
  @TempDir Path directory;

  @Test
  void aFailureIsThatOfAFullDiskIfThereIsNoRoom() throws IOException {
    long more = DiskSpace.usableBytes(directory) * 2;
    IOException failure = new IOException("Auf dem Gerät ist kein Speicherplatz mehr verfügbar");
    assertThatThrownBy(() -> DiskSpace.retryUnlessFull(directory, more, failure, () -> {}))
        .isInstanceOf(DiskFullException.class)
        .hasCause(failure);
  }

  @Test
  void aStepIsDoneOnceMoreIfThereIsRoom() throws IOException {
    AtomicInteger done = new AtomicInteger();
    DiskSpace.runChecked(
        directory.resolve("new"),
        () -> {
          if (done.incrementAndGet() == 1) {
            throw new FileSystemException("somebody has made room since");
          }
        });
    assertThat(done).hasValue(2);
    IOException lasting = new IOException("Eingabe-/Ausgabefehler");
    DiskSpace.Step failing =
        () -> {
          throw lasting;
        };
    assertThatThrownBy(() -> DiskSpace.runChecked(directory, failing)).isSameAs(lasting);
  }

  @Test
  void aFailureWithANameKeepsIt() {
    IOException missing = new NoSuchFileException("f");
    DiskSpace.Step again =
        () -> {
          throw new AssertionError("done again");
        };
    assertThatThrownBy(
            () -> DiskSpace.retryUnlessFull(directory, Long.MAX_VALUE / 2, missing, again))
        .isSameAs(missing);
  }
}
