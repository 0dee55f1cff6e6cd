package dev.quoin.kv.spi.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SystemMapTest {
  private static final int SIZE = 1 << 16;

  @TempDir Path directory;
  private StorageFile file;
  private WritableMap map;

  @BeforeEach
  void open() throws IOException {
    file = Platform.system().files().open(directory.resolve("file"), OpenMode.CREATE);
    file.write(ByteBuffer.allocate(SIZE), 0);
    map = file.mapWritable(SIZE);
    assumeTrue(map != null, "this file system is not known to overwrite in place");
  }

  @AfterEach
  void close() throws IOException {
    file.close();
  }

  @Test
  void bytesWrittenThroughAMemoryMapReachTheFile() throws IOException {
    assertThat(map.prepare(100, SIZE - 100)).isTrue();
    for (int ones = 0; ones <= 20; ones++) {
      byte[] bytes = new byte[23];
      Arrays.fill(bytes, 0, 3 + ones, (byte) 1);
      ByteBuffer source = ByteBuffer.wrap(bytes, 3, 20);
      int at = 100 * ones;
      assertThat(map.store(source, at)).isTrue();
      ByteBuffer read = ByteBuffer.allocate(20);
      file.read(read, at);
      assertThat(read.flip()).isEqualTo(source).isEqualTo(map.view().slice(at, 20));
    }
  }

  /** The loops are long enough for the JIT compiler, whose code reports a fault only later. */
  @Test
  void memoryMappedWritePastTheEndOfATruncatedFileReturnsFalseWithoutThrowing() throws IOException {
    ByteBuffer source = ByteBuffer.allocateDirect(1000);
    for (int i = 0; i < source.limit(); i++) {
      source.put(i, (byte) (i | 1));
    }
    int stored = 0;
    for (int i = 0; i < 500_000; i++) {
      stored += map.store(source, 0) ? 1 : 0;
    }
    assertThat(stored).isEqualTo(500_000);

    file.resize(SIZE / 2);
    for (int i = 0; i < 2_000; i++) {
      assertThat(map.store(source, SIZE / 2 - 999 + i)).isFalse();
      assertThat(map.prepare(SIZE / 2, SIZE / 2)).isFalse();
    }
    MapFaults.surface();
  }
}
