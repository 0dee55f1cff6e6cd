package dev.quoin.kv.storage.mmap.segment;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The holes of a sparse file stand in for pages that are not in memory. */
@EnabledOnOs(OS.LINUX)
class ColdReadsTest {
  private static final int BYTES = 1 << 30;
  private static final int STRIDE = 1 << 16;

  @TempDir Path directory;
  private final ColdReads reads = new ColdReads();

  private boolean fetches(MappedByteBuffer map, int offset) {
    reads.fetch(map, offset, BYTES, true);
    return map.slice(offset, 1).isLoaded();
  }

  @Test
  void mmapReadsBypassKernelReadAheadOnlyWhilePageCacheMissesAreFrequent() throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(directory.resolve("sparse").toFile(), "rw")) {
      file.setLength(BYTES);
      MappedByteBuffer map = file.getChannel().map(FileChannel.MapMode.READ_ONLY, 0, BYTES);
      int offset = 0;
      for (int inARow = 0; inARow < 20; offset += STRIDE) {
        inARow = fetches(map, offset) ? inARow + 1 : 0;
      }
      assertThat(offset / STRIDE).as("reads that were left to the kernel").isGreaterThan(1_000);
      assertThat(map.slice(offset, 1).isLoaded()).as("read ahead").isFalse();

      for (int hit = 0; hit < 2_000; hit++) {
        assertThat(fetches(map, offset - STRIDE)).isTrue();
      }
      assertThat(fetches(map, offset)).isFalse();
    }
  }
}
