package dev.quoin.kv.tck.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.spi.runtime.DiskFullException;
import dev.quoin.kv.spi.runtime.FailStopFiles;
import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import dev.quoin.kv.spi.runtime.SpaceReserve;
import dev.quoin.kv.spi.runtime.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests {@link FailStopFiles} and {@link SpaceReserve} on a file system with injected faults. */
class FailStopFilesTest {
  private static final Path HOME = Path.of("/data");

  private final FaultyFiles disk = new FaultyFiles(new CrashableFiles());

  @BeforeEach
  void createHome() throws IOException {
    disk.createDirectories(HOME);
  }

  @Test
  void afterOneFileSyncFailsAllLaterSyncsFailAndTheListenerIsNotifiedOnce() throws IOException {
    for (FileOperation kind : List.of(FileOperation.SYNC, FileOperation.SYNC_DIRECTORY)) {
      FailStopFiles files = new FailStopFiles(disk);
      List<IOException> reported = new ArrayList<>();
      files.onFailure(reported::add);
      try (StorageFile one = files.open(HOME.resolve(kind + "-1"), OpenMode.CREATE);
          StorageFile other = files.open(HOME.resolve(kind + "-2"), OpenMode.CREATE)) {
        one.sync();
        files.syncDirectory(HOME);
        disk.fail(kind);
        assertThatThrownBy(
                () -> {
                  one.sync();
                  files.syncDirectory(HOME);
                })
            .isInstanceOf(IOException.class);
        disk.heal();
        assertThatThrownBy(one::sync).isInstanceOf(IOException.class);
        assertThatThrownBy(other::sync).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> files.syncDirectory(HOME)).isInstanceOf(IOException.class);
        one.write(ByteBuffer.allocate(8), 0);
        assertThat(one.size()).isEqualTo(8);
      }
      assertThat(reported).hasSize(1);
      files.onFailure(reported::add);
      assertThat(reported).as("failures, including the one for a late listener").hasSize(2);
    }
  }

  @Test
  void reservedDiskSpaceIsReleasedGraduallyOnAFullDiskAndRestoredLater() throws IOException {
    int bytes = 1 << 16;
    SpaceReserve reserve = new SpaceReserve(disk, HOME, bytes);
    assertThat(reserve.isWhole()).isTrue();
    int[] failures = {3};
    reserve.run(() -> {
      if (failures[0]-- > 0) {
        throw new DiskFullException("full");
      }
    });
    assertThat(reserve.isWhole()).isFalse();
    assertThat(disk.size(HOME.resolve(SpaceReserve.NAME))).isEqualTo(13 << 12);
    disk.limitSpace(bytes);
    assertThat(reserve.restore()).as("restore() with no free space beyond the reserve").isFalse();
    SpaceReserve.Step alwaysFull =
        () -> {
          throw new DiskFullException("full");
        };
    assertThatThrownBy(() -> reserve.run(alwaysFull)).isInstanceOf(DiskFullException.class);
    assertThat(disk.size(HOME.resolve(SpaceReserve.NAME))).isZero();
    disk.heal();
    assertThat(new SpaceReserve(disk, HOME, bytes).isWhole()).isTrue();
    assertThat(reserve.restore()).isTrue();
  }
}
