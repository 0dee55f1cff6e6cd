package dev.quoin.kv.tck.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import dev.quoin.kv.spi.runtime.MappedFile;
import dev.quoin.kv.spi.runtime.MappedRegion;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.StorageFile;
import dev.quoin.kv.tck.fault.FaultyFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WindowsRulesTest {
  @TempDir Path directory;

  /** The rules must also hold through a forwarding store. */
  private final FileStore files = new FaultyFiles(new WindowsRules(Platform.system().files()));

  private Path path;
  private StorageFile file;

  @BeforeEach
  void createFile() throws IOException {
    path = directory.resolve("file");
    file = files.open(path, OpenMode.CREATE);
    file.write(ByteBuffer.wrap(new byte[] {1, 2, 3, 4}), 0);
  }

  @AfterEach
  void closeFile() throws IOException {
    file.close();
  }

  @Test
  void aMappedFileCannotChangeUnderAnyNameUntilItIsReleased() throws IOException {
    Path link = directory.resolve("link");
    files.link(path, link);
    MappedRegion region = file.mapRegion(4, false);

    assertRefused(() -> file.resize(2));
    assertRefused(() -> files.delete(link));
    assertRefused(() -> files.rename(path, directory.resolve("other")));
    assertThat(WindowsRules.refusals(directory)).hasSize(3);

    region.release();
    file.resize(2);
    files.delete(link);
    assertThat(files.list(directory)).containsExactly(path);
  }

  @Test
  void anOpenFileCannotBeReplacedOrMovedWithItsDirectory() {
    assertRefused(() -> files.replace(path, new byte[1]));
    assertRefused(() -> files.rename(directory, directory.resolveSibling("moved")));
  }

  @Test
  void reservedNamesAreRefused() {
    assertRefused(() -> files.open(directory.resolve("nul.log"), OpenMode.CREATE));
    assertRefused(() -> files.createDirectories(directory.resolve("last.")));
  }

  @Test
  void truncatingAMappedFileWaitsForTheReadInProgress() throws Exception {
    MappedFile mapped = MappedFile.of(file, 4, false);
    FutureTask<Long> truncation =
        new FutureTask<>(() -> {
          mapped.truncate(file, 2);
          return file.size();
        });
    Thread truncating = new Thread(truncation);

    ByteBuffer view = mapped.beginRead();
    truncating.start();
    while (truncating.isAlive() && truncating.getState() != Thread.State.WAITING) {
      Thread.onSpinWait();
    }
    assertThat(file.size()).isEqualTo(4);
    assertThat(view.get(3)).isEqualTo((byte) 4);
    mapped.endRead(view);

    assertThat(truncation.get()).isEqualTo(2);
    assertContent(mapped, new byte[] {1, 2});
    mapped.release();
  }

  @Test
  void aMappedFileStaysReadableAfterAFailedTruncation() throws IOException {
    MappedFile mapped = MappedFile.of(file, 4, false);
    MappedRegion foreign = file.mapRegion(4, false);

    assertRefused(() -> mapped.truncate(file, 2));
    assertContent(mapped, new byte[] {1, 2, 3, 4});

    foreign.release();
    mapped.clearFrom(file, 3, 4);
    assertContent(mapped, new byte[] {1, 2, 3, 0});
    mapped.release();
  }

  private static void assertContent(MappedFile mapped, byte[] expected) {
    ByteBuffer view = mapped.beginRead();
    byte[] found = new byte[view.limit()];
    view.get(0, found);
    mapped.endRead(view);
    assertThat(found).isEqualTo(expected);
  }

  private static void assertRefused(ThrowingCallable call) {
    assertThatThrownBy(call).isInstanceOf(AccessDeniedException.class);
  }
}
