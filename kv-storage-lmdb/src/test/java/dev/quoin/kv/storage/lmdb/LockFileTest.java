package dev.quoin.kv.storage.lmdb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.spi.runtime.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LockFileTest {
  @Test
  void pageWithContentIsNotWrittenAgain(@TempDir Path data) throws IOException {
    byte[] page = new byte[4096];
    page[4095] = 1;
    Path file = Files.write(data.resolve(LockFile.NAME), page);
    FileTime longAgo = FileTime.fromMillis(1_000_000);
    Files.setLastModifiedTime(file, longAgo);

    assertThat(allocate(data, 60)).isEqualTo(60);
    assertThat(Files.getLastModifiedTime(file)).isEqualTo(longAgo);

    assertThat(allocate(data, 61)).isEqualTo(61);
    assertThat(Files.readAllBytes(file)).isEqualTo(Arrays.copyOf(page, 8192));
  }

  private static int allocate(Path data, int readers) throws IOException {
    return LockFile.allocate(Platform.system().files(), data, readers, () -> false);
  }
}
