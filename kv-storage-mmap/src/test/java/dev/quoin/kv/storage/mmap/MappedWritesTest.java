package dev.quoin.kv.storage.mmap;

import static dev.quoin.kv.storage.mmap.EngineFixture.contents;
import static dev.quoin.kv.storage.mmap.EngineFixture.key;
import static dev.quoin.kv.storage.mmap.EngineFixture.value;
import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import dev.quoin.kv.spi.runtime.ForwardingFile;
import dev.quoin.kv.spi.runtime.ForwardingFiles;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.runtime.Scheduler.Cancellable;
import dev.quoin.kv.spi.runtime.StorageFile;
import dev.quoin.kv.spi.runtime.WritableMap;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.tck.fault.FaultyFiles;
import dev.quoin.kv.tck.fault.FileOperation;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class MappedWritesTest {

  private static final int SEGMENT = 1 << 20;
  private static final int STEP = SEGMENT / 16;

  private final VirtualTime time = new VirtualTime(1);
  private final CrashableFiles disk = new CrashableFiles();
  private final Map<Bytes, Bytes> model = new TreeMap<>();

  private MmapOptions.Builder options(FileStore files) {
    return EngineFixture.options(files, time).segmentBytes(SEGMENT);
  }

  /** Writes {@code count} new entries of about 1 KiB, and lets background tasks run in between. */
  private void write(MmapEngine engine, int count, Durability durability) {
    for (int i = 0; i < count; i++) {
      Bytes key = key(model.size());
      Bytes value = value(model.size(), 1000);
      engine.put(engine.table("t"), key, value, durability);
      model.put(key, value);
      time.advance(Duration.ofNanos(1));
    }
  }

  private static long mapped(MmapEngine engine) {
    return engine.statistics().details().get("mappedWriteBytes");
  }

  private void assertIntact(FileStore files) {
    try (MmapEngine engine = MmapEngine.open(options(files).build())) {
      engine.verify();
      assertThat(contents(engine, engine.table("t"))).isEqualTo(model);
    }
  }

  @Test
  void mmapEngineWritesThroughAMemoryMapUnderSustainedUnsyncedLoad() {
    try (MmapEngine engine = MmapEngine.open(options(disk).build())) {
      write(engine, 3000, Durability.BUFFERED);
      assertThat(mapped(engine)).isGreaterThan(2_900_000);
    }
    time.advance(Duration.ofSeconds(1)); // a late background task must not extend a closed file
    assertIntact(disk);
  }

  @Test
  void mmapEngineUsesPlainFileWritesForSmallStoresAndSyncedWrites() {
    FaultyFiles files = new FaultyFiles(disk);
    try (MmapEngine engine = MmapEngine.open(options(files).build())) {
      write(engine, 1, Durability.BUFFERED);
      long before = files.count(FileOperation.WRITE);
      write(engine, 100, Durability.BUFFERED);
      assertThat(files.count(FileOperation.WRITE) - before).isEqualTo(100);
      write(engine, 1000, Durability.SYNC);
      assertThat(mapped(engine)).isZero();
    }
  }

  @Test
  void mmapEngineSuspendsMemoryMappedWritesBrieflyAfterASync() {
    try (MmapEngine engine = MmapEngine.open(options(disk).build())) {
      write(engine, 300, Durability.BUFFERED);
      engine.sync();
      long before = mapped(engine);
      write(engine, 100, Durability.BUFFERED);
      assertThat(mapped(engine)).isPositive().isEqualTo(before);
      write(engine, 100, Durability.BUFFERED);
      assertThat(mapped(engine)).isGreaterThan(before);
    }
    assertIntact(disk);
  }

  @Test
  void memoryMappedWritesAreNotUsedWhenDisabledOrUnsupportedByTheFile() {
    FileStore wrapped =
        new ForwardingFiles(disk) {
          @Override
          public StorageFile open(Path path, OpenMode mode) throws IOException {
            return new ForwardingFile(super.open(path, mode)) {};
          }
        };
    for (MmapOptions.Builder options :
        List.of(options(disk).mappedWrites(false), options(wrapped))) {
      try (MmapEngine engine = MmapEngine.open(options.build())) {
        write(engine, 1500, Durability.BUFFERED);
        assertThat(mapped(engine)).isZero();
      }
    }
    assertIntact(disk);
  }

  @Test
  void mmapEngineFallsBackToPlainFileWritesWhenTheDiskIsTooFullToPreallocate() {
    FaultyFiles files = new FaultyFiles(disk);
    try (MmapEngine engine = MmapEngine.open(options(files).build())) {
      write(engine, 300, Durability.BUFFERED);
      engine.keepRoomFor(engine.table("t")); // other writes stop before the disk is full
      files.limitSpace(STEP);
      write(engine, 300, Durability.BUFFERED);
      long before = mapped(engine);
      write(engine, 300, Durability.BUFFERED);
      assertThat(mapped(engine)).isPositive().isEqualTo(before);
      assertFails(ErrorCode.NO_SPACE, () -> write(engine, 3000, Durability.BUFFERED));
      files.heal();
      write(engine, 1000, Durability.BUFFERED);
      assertThat(mapped(engine)).isGreaterThan(before);
    }
    assertIntact(disk);
  }

  @Test
  void memoryMappedWriteThatFailsHalfwayIsRetriedAsAPlainFileWrite() {
    Random random = new Random(1);
    AtomicInteger faults = new AtomicInteger();
    FileStore files =
        new ForwardingFiles(disk) {
          @Override
          public StorageFile open(Path path, OpenMode mode) throws IOException {
            return new ForwardingFile(super.open(path, mode)) {
              @Override
              public WritableMap mapWritable(int size) throws IOException {
                return new FaultingMap(file.mapWritable(size), random, faults);
              }
            };
          }
        };
    try (MmapEngine engine = MmapEngine.open(options(files).build())) {
      write(engine, 5000, Durability.BUFFERED);
    }
    assertThat(faults).hasValueGreaterThan(5);
    assertIntact(disk);
  }

  private record FaultingMap(WritableMap map, Random random, AtomicInteger faults)
      implements WritableMap {
    @Override
    public ByteBuffer view() {
      return map.view();
    }

    @Override
    public boolean prepare(int position, int length) {
      return random.nextInt(20) != 0;
    }

    @Override
    public boolean store(ByteBuffer source, int position) throws IOException {
      if (random.nextInt(100) != 0) {
        return map.store(source, position);
      }
      faults.incrementAndGet();
      map.store(source.slice(0, source.limit() / 2), position);
      return false;
    }
  }

  @Test
  void memoryMappedWritesSurviveAPowerLossWithoutGapsAtLeastUpToTheLastSync() {
    Random random = new Random(1);
    CrashableFiles files = disk;
    for (int round = 0; round < Integer.getInteger("quoin.power.rounds", 20); round++) {
      if (round % 10 == 0) {
        files = new CrashableFiles();
        model.clear();
      }
      MmapEngine engine = MmapEngine.open(options(files).segmentBytes(STEP).build());
      write(engine, 20 + random.nextInt(100), Durability.BUFFERED);
      engine.sync();
      int synced = model.size();
      write(engine, 20 + random.nextInt(100), Durability.BUFFERED);
      assertThat(mapped(engine)).isPositive();
      files = files.afterPowerLoss(round);
      assertThatThrownBy(engine::close).hasMessageContaining("simulated power loss");
      try (MmapEngine after = MmapEngine.open(options(files).segmentBytes(STEP).build())) {
        int found = contents(after, after.table("t")).size();
        assertThat(found).isGreaterThanOrEqualTo(synced);
        model.keySet().removeIf(key -> key.compareTo(key(found)) >= 0);
      }
      assertIntact(files);
    }
  }

  @Test
  void mmapEngineKeepsAcceptingWritesWhenTheJvmCannotCreateThreads() {
    AtomicBoolean hasThreads = new AtomicBoolean(true);
    Scheduler scheduler =
        new Scheduler() {
          @Override
          public void execute(Runnable task) {
            if (!hasThreads.get()) {
              throw new OutOfMemoryError("unable to create native thread");
            }
            time.execute(task);
          }

          @Override
          public Cancellable schedule(Runnable task, Duration delay) {
            return time.schedule(task, delay);
          }
        };
    Platform platform = new Platform(time, scheduler, time.platform().random(), disk);
    MmapEngine engine = MmapEngine.open(options(disk).platform(platform).build());
    write(engine, 200, Durability.BUFFERED);
    hasThreads.set(false);
    write(engine, 100, Durability.BUFFERED);
    assertIntact(disk.afterKill());
  }
}
