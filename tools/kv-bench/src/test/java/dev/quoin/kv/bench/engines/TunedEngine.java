package dev.quoin.kv.bench.engines;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.ForwardingStorageEngine;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * The mmap engine with a known handicap, which a benchmark must find. Its settings are:
 *
 * <ul>
 *   <li>{@code work}: the nanoseconds for which each get spins
 *   <li>{@code backlog}: the number of gets whose work a background thread may still owe
 *   <li>{@code stall}: the milliseconds in each ten seconds for which no get proceeds
 * </ul>
 */
public final class TunedEngine implements StorageEngineFactory {
  private static final long PERIOD_NANOS = 10_000_000_000L;

  @Override
  public String name() {
    return "tuned";
  }

  @Override
  public void checkSettings(Map<String, String> settings) {}

  @Override
  public StorageEngine open(
      Path directory, Platform platform, StorageListener listener, Map<String, String> settings) {
    long work = Long.parseLong(settings.getOrDefault("work", "0"));
    int backlog = Integer.parseInt(settings.getOrDefault("backlog", "0"));
    long stall = Long.parseLong(settings.getOrDefault("stall", "0")) * 1_000_000;
    long opened = System.nanoTime();
    BlockingQueue<Long> owed = new ArrayBlockingQueue<>(Math.max(1, backlog));
    Thread background =
        Thread.ofPlatform()
            .daemon()
            .start(() -> {
              try {
                while (true) {
                  spin(owed.take());
                }
              } catch (InterruptedException closed) {
                // The engine has closed.
              }
            });
    return new ForwardingStorageEngine(
        new MmapEngineFactory().open(directory, platform, listener, Map.of())) {
      @Override
      public @Nullable Bytes get(Table table, Bytes key) {
        if (backlog == 0) {
          spin(work);
        }
        while (backlog > 0 && !owed.offer(work)) {
          LockSupport.parkNanos(work);
        }
        while (stall > 0 && (System.nanoTime() - opened) % PERIOD_NANOS > PERIOD_NANOS - stall) {
          LockSupport.parkNanos(1_000_000);
        }
        return super.get(table, key);
      }

      @Override
      public void close() {
        background.interrupt();
        super.close();
      }
    };
  }

  private static void spin(long nanos) {
    long start = System.nanoTime();
    while (System.nanoTime() - start < nanos) {
      Thread.onSpinWait();
    }
  }
}
