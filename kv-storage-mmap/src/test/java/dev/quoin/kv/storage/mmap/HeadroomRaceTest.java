package dev.quoin.kv.storage.mmap;

import static dev.quoin.kv.storage.mmap.EngineFixture.key;
import static dev.quoin.kv.storage.mmap.EngineFixture.value;
import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.internal.SmallDisk;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A write compacts a segment on a full disk. Other work runs at the moment when the copy is
 * complete and the old file still exists, so that the disk has the least free space.
 */
class HeadroomRaceTest {
  private static final int VALUE_BYTES = 1_000;

  private final VirtualTime time = new VirtualTime(1);
  private final AtomicReference<@Nullable Runnable> afterCopy = new AtomicReference<>();
  private MmapEngine engine;
  private Table table;

  @BeforeEach
  void fillTheDiskAndDeleteAFewKeys(@TempDir Path directory) {
    StorageListener listener =
        new StorageListener() {
          @Override
          public void compactionEnded(long nanos, long readBytes, long writtenBytes) {
            Runnable task = afterCopy.getAndSet(null);
            if (task != null) {
              task.run();
            }
          }
        };
    engine =
        MmapEngine.open(
            MmapOptions.builder(directory)
                .segmentBytes(128 << 10)
                .platform(time.platform().withFiles(new SmallDisk(1 << 20)))
                .listener(listener)
                .build());
    table = engine.table("t");
    assertFails(
        ErrorCode.NO_SPACE,
        () -> {
          for (int i = 0; i < 2_000; i++) {
            put(i);
          }
        });
    for (int i = 0; i < 20; i++) {
      engine.delete(table, key(i), Durability.BUFFERED);
    }
  }

  @AfterEach
  void close() {
    engine.close();
  }

  @Test
  void preallocatedSegmentDoesNotKeepTheSpaceOfTheCompactedOne() {
    // The preallocation has been pending since the log began its last segment.
    putWhile(time::run);
  }

  @Test
  void writeThatWaitsForTheCompactionOfAnotherUsesTheFreedSpace() throws Exception {
    FutureTask<Void> write = new FutureTask<>(() -> put(1), null);
    Thread writer = new Thread(write);

    putWhile(() -> {
      writer.start();
      assertDoesNotThrow(() -> Awaits.until(() -> writer.getState() == Thread.State.WAITING));
    });

    write.get();
    assertThat(engine.get(table, key(1))).isEqualTo(value(1, VALUE_BYTES));
  }

  private void putWhile(Runnable otherWork) {
    afterCopy.set(otherWork);
    put(0);
    assertThat(afterCopy.get()).as("work that no compaction has run").isNull();
    assertThat(engine.get(table, key(0))).isEqualTo(value(0, VALUE_BYTES));
  }

  private void put(int i) {
    engine.put(table, key(i), value(i, VALUE_BYTES), Durability.BUFFERED);
  }
}
