package dev.quoin.kv.cluster.shard.log;

import dev.quoin.kv.spi.consensus.LoggedEntry;
import dev.quoin.kv.spi.log.PhysicalLog;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.storage.mmap.log.MmapLog;
import dev.quoin.kv.storage.mmap.log.MmapLogOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A shared log on a physical log with small files. All work runs on the caller's thread. */
public final class TestLog implements AutoCloseable {
  static final long TARGET_BYTES = SharedLog.MIN_TARGET_BYTES;
  static final int FILE_BYTES = 4 << 10;

  /** The state and entries of a group. */
  record Contents(GroupState state, List<LoggedEntry> entries) {}

  private static final Scheduler DIRECT =
      new Scheduler() {
        @Override
        public void execute(Runnable task) {
          task.run();
        }

        @Override
        public Cancellable schedule(Runnable task, Duration delay) {
          throw new UnsupportedOperationException("the log schedules no delayed tasks");
        }
      };

  final PhysicalLog physical;
  public final SharedLog log;

  public TestLog(FileStore files) {
    this(files, Path.of("/data/log"));
  }

  TestLog(FileStore files, Path directory) {
    Platform platform = Platform.system().withFiles(files).withScheduler(DIRECT);
    physical =
        MmapLog.open(MmapLogOptions.at(directory).withPlatform(platform).withFileBytes(FILE_BYTES));
    log = SharedLog.open(physical, TARGET_BYTES);
  }

  /** Returns the contents of every group that has written to the log. */
  Map<Long, Contents> contents() {
    Map<Long, Contents> contents = new TreeMap<>();
    for (long number : log.groups()) {
      GroupLog group = log.group(number);
      contents.put(
          number,
          new Contents(
              group.state(), group.entries(group.firstIndex(), group.lastIndex()).toList()));
    }
    return contents;
  }

  void compactFully() {
    while (log.compact()) {
      // Each call performs one step.
    }
  }

  @Override
  public void close() {
    physical.close();
  }
}
