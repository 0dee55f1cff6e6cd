package dev.quoin.kv.server.backup;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.core.export.Image;
import dev.quoin.kv.core.export.Layout;
import dev.quoin.kv.core.export.Row;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.ForwardingFiles;
import dev.quoin.kv.spi.runtime.ProcessMemory;
import dev.quoin.kv.tck.fault.CrashableFiles;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

final class TrialImageTest {
  private static final Path DATA = Path.of("/data");

  private final AtomicLong freeBytes = new AtomicLong(10L << 30);

  private TrialImage trial() {
    Image rows =
        new Image() {
          @Override
          public Layout layout() {
            return new Layout("store", "timeline", "mmap", List.of(), List.of(), List.of(), 1, 0);
          }

          @Override
          public void replay(Consumer<Row> sink) {
            Row row = new Row(0, 1, utf8("key"), 0, Bytes.copyOf(new byte[1 << 20]));
            Collections.nCopies(100, row).forEach(sink);
          }
        };
    FileStore files =
        new ForwardingFiles(new CrashableFiles()) {
          @Override
          public long usableBytes(Path path) {
            return freeBytes.get();
          }
        };
    return new TrialImage(rows, files, DATA, DATA, Long.MAX_VALUE);
  }

  @Test
  void trialGivesWayBeforeTheDiskIsFull() {
    TrialImage trial = trial();

    assertThatThrownBy(() -> trial.replay(row -> freeBytes.addAndGet(-200L << 20)))
        .hasMessageContainingAll("gave way", "disk space");
    assertThat(freeBytes).hasValueBetween(1L << 30, 6L << 30);
  }

  @Test
  void trialGivesWayBeforeTheMemoryBudgetIsUsedUp() {
    AtomicLong index = new AtomicLong();
    LongSupplier memory = index::get;
    TrialImage trial = trial();
    ProcessMemory.register(memory);
    try {
      assertThatThrownBy(
              () -> trial.replay(row -> index.addAndGet(ProcessMemory.limitBytes() / 50)))
          .hasMessageContainingAll("gave way", "memory");
      assertThat(index).hasValueBetween(1, ProcessMemory.limitBytes() / 4 * 3);
    } finally {
      ProcessMemory.unregister(memory);
    }
  }
}
