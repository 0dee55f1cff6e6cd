package dev.quoin.kv.storage.mmap;

import static dev.quoin.kv.storage.mmap.EngineFixture.key;
import static dev.quoin.kv.storage.mmap.EngineFixture.value;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.tck.Awaits;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code park} returns at once in an interrupted thread, so a loop that waits with it spins.
 * Spinning virtual threads would starve the thread that they wait for.
 */
class InterruptedWritersTest {
  private static final int THREADS = 16;
  private static final int WRITES = 200;

  @TempDir Path directory;

  @Test
  void interruptedWritersFinishAndDoNotBlockOtherWriters() throws Exception {
    try (MmapEngine engine =
        MmapEngine.open(MmapOptions.builder(directory).segmentBytes(64 << 10).build())) {
      Table table = engine.table("t");
      Executor threads = Thread::startVirtualThread;
      AtomicInteger ended = new AtomicInteger();
      for (int thread = 0; thread < THREADS; thread++) {
        int first = thread * WRITES;
        threads.execute(() -> {
          Thread.currentThread().interrupt();
          for (int i = first; i < first + WRITES; i++) {
            Durability durability = i % 50 == 0 ? Durability.SYNC : Durability.BUFFERED;
            engine.put(table, key(i), value(i, 500), durability);
          }
          if (Thread.currentThread().isInterrupted()) {
            ended.incrementAndGet();
          }
        });
      }
      for (int i = 0; i < WRITES; i++) {
        engine.put(table, Bytes.utf8("other-" + i), Bytes.EMPTY, Durability.BUFFERED);
      }
      Awaits.until("the end of all writers", () -> ended.get() == THREADS);
      assertThat(IntStream.range(0, THREADS * WRITES))
          .allMatch(i -> engine.get(table, key(i)) != null);
    }
  }
}
