package dev.quoin.kv.storage.mmap;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import dev.quoin.kv.spi.runtime.ForwardingFile;
import dev.quoin.kv.spi.runtime.ForwardingFiles;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.StorageFile;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PagesAheadTest {
  private static final int MIB = 1 << 20;

  @TempDir Path directory;
  private final VirtualTime time = new VirtualTime(1);
  private long maxReadPosition;

  private final FileStore files =
      new ForwardingFiles(Platform.system().files()) {
        @Override
        public StorageFile open(Path path, OpenMode mode) throws IOException {
          return new ForwardingFile(super.open(path, mode)) {
            @Override
            public int read(ByteBuffer target, long position) throws IOException {
              maxReadPosition = Math.max(maxReadPosition, position);
              return super.read(target, position);
            }
          };
        }
      };

  @Test
  void mmapEnginePrefetchesPagesPastTheEndOfTheLogOnlyAtHighWriteRates() {
    try (StorageEngine engine =
        new MmapEngineFactory()
            .open(directory, time.platform().withFiles(files), StorageListener.NONE, Map.of())) {
      Table table = engine.table("t");
      Bytes value = Bytes.copyOf(new byte[MIB]);
      time.advance(Duration.ofSeconds(1));
      engine.put(table, utf8("slow"), value, Durability.BUFFERED);
      time.advance(Duration.ofMillis(1));
      assertThat(maxReadPosition).isLessThan(MIB);

      engine.put(table, utf8("fast"), value, Durability.BUFFERED);
      time.advance(Duration.ofMillis(1));
      assertThat(maxReadPosition).isBetween(4L * MIB, 8L * MIB);
    }
  }
}
