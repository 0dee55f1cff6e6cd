package dev.quoin.kv.examples;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.storage.lmdb.LmdbEngineFactory;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import dev.quoin.kv.storage.mmap.log.MmapLog;
import dev.quoin.kv.storage.mmap.log.MmapLogOptions;
import dev.quoin.kv.storage.rocks.RocksEngineFactory;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.internal.FakeClock;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each engine, and the log, stops acknowledging writes once its directory is gone. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "open files cannot be deleted")
@Tag("extended")
class RemovedDirectoryTest {
  @TempDir Path scratch;

  private final FakeClock clock = new FakeClock();
  private final AtomicInteger running = new AtomicInteger();
  private final Platform platform = Platform.system().withClock(clock).withScheduler(new Counted());
  private final List<Path> failedDevices = new CopyOnWriteArrayList<>();

  /** Counts the tasks that were started without a delay and have not ended. */
  private final class Counted implements Scheduler {
    private final Scheduler system = Platform.system().scheduler();

    @Override
    public void execute(Runnable task) {
      running.incrementAndGet();
      system.execute(() -> {
        try {
          task.run();
        } finally {
          running.decrementAndGet();
        }
      });
    }

    @Override
    public Cancellable schedule(Runnable task, Duration delay) {
      return system.schedule(task, delay);
    }
  }

  static List<StorageEngineFactory> engines() {
    return List.of(new MmapEngineFactory(), new RocksEngineFactory(), new LmdbEngineFactory());
  }

  private Path store() {
    return scratch.resolve("store");
  }

  private StorageEngine open(StorageEngineFactory factory) {
    StorageListener listener =
        new StorageListener() {
          @Override
          public void deviceFailed(Path directory, KvException failure) {
            failedDevices.add(directory);
          }
        };
    return factory.open(store(), platform, listener, Map.of());
  }

  private static void put(StorageEngine engine, Table table, Durability durability) {
    engine.put(table, utf8("order"), utf8("paid"), durability);
  }

  /** Waits for background work first, which would otherwise fail with an error of its own. */
  private void removeStore() throws Exception {
    Awaits.until("background work to end", () -> running.get() == 0);
    Path trash = Files.move(store(), scratch.resolve("trash"));
    try (Stream<Path> files = Files.list(trash)) {
      for (Path file : files.toList()) {
        Files.deleteIfExists(file);
      }
    }
  }

  private static void assertFailsAsRemoved(Runnable write) {
    assertThatThrownBy(write::run)
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.IO_ERROR))
        .hasMessageContaining("was removed or replaced");
  }

  /** Closing may report the lost writes once more. */
  private static void closeFailed(Runnable close) {
    try {
      close.run();
    } catch (KvException e) {
      assertThat(e.code()).isEqualTo(ErrorCode.IO_ERROR);
    }
  }

  @ParameterizedTest
  @MethodSource("engines")
  void syncedWritesFailASecondAfterTheDirectoryIsRemoved(StorageEngineFactory factory)
      throws Exception {
    StorageEngine engine = open(factory);
    Table table = engine.table("orders");
    clock.advance(Duration.ofSeconds(1));
    put(engine, table, Durability.SYNC);
    assertThat(engine.deviceFailure()).isEmpty();

    removeStore();
    clock.advance(Duration.ofSeconds(1));

    assertFailsAsRemoved(() -> put(engine, table, Durability.SYNC));
    assertFailsAsRemoved(() -> put(engine, table, Durability.BUFFERED));
    Awaits.until("the listener to be called", () -> !failedDevices.isEmpty());
    assertThat(failedDevices).containsExactly(store());
    assertThat(engine.deviceFailure()).isPresent();
    assertThat(engine.get(table, utf8("order"))).isEqualTo(utf8("paid"));
    closeFailed(engine::close);
    // Closing has released the lock.
    open(factory).close();
  }

  @ParameterizedTest
  @MethodSource("engines")
  void bufferedWritesFailAfterTheNextBackgroundSync(StorageEngineFactory factory) throws Exception {
    StorageEngine engine = open(factory);
    Table table = engine.table("orders");
    removeStore();
    clock.advance(Duration.ofSeconds(1));

    Awaits.until(
        "a write to fail",
        () -> catchThrowable(() -> put(engine, table, Durability.BUFFERED)) != null);

    assertFailsAsRemoved(() -> put(engine, table, Durability.BUFFERED));
    closeFailed(engine::close);
  }

  @ParameterizedTest
  @MethodSource("engines")
  void syncedWritesFailOnceAnotherStoreHasTakenThePath(StorageEngineFactory factory)
      throws Exception {
    StorageEngine engine = open(factory);
    Table table = engine.table("orders");
    Path other = scratch.resolve("other");
    factory.open(other, platform, StorageListener.NONE, Map.of()).close();

    removeStore();
    Files.move(other, store());
    clock.advance(Duration.ofSeconds(1));

    assertFailsAsRemoved(() -> put(engine, table, Durability.SYNC));
    closeFailed(engine::close);
  }

  @ParameterizedTest
  @MethodSource("engines")
  void syncedWritesFailOnceACheckpointHasTakenThePath(StorageEngineFactory factory)
      throws Exception {
    StorageEngine engine = open(factory);
    Table table = engine.table("orders");
    engine.checkpoint(scratch.resolve("checkpoint"));
    removeStore();
    Files.move(scratch.resolve("checkpoint"), store());
    clock.advance(Duration.ofSeconds(1));

    assertFailsAsRemoved(() -> put(engine, table, Durability.SYNC));
    closeFailed(engine::close);
  }

  @Test
  void logFailsItsSyncsASecondAfterTheDirectoryIsRemoved() throws Exception {
    MmapLog log = MmapLog.open(MmapLogOptions.at(store()).withPlatform(platform));
    clock.advance(Duration.ofSeconds(1));
    log.append(ByteBuffer.allocate(8));
    log.sync();

    removeStore();
    clock.advance(Duration.ofSeconds(1));
    log.append(ByteBuffer.allocate(8));

    assertFailsAsRemoved(log::sync);
    assertFailsAsRemoved(() -> log.append(ByteBuffer.allocate(8)));
    closeFailed(log::close);
  }
}
