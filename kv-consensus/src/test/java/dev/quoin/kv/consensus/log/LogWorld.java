package dev.quoin.kv.consensus.log;

import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.log.PhysicalLog;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.storage.mmap.log.MmapLog;
import dev.quoin.kv.storage.mmap.log.MmapLogOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A shared log on a physical one of small files, all on the caller's thread. */
final class LogWorld implements AutoCloseable {
  static final long TARGET_BYTES = SharedLog.MIN_TARGET_BYTES;
  static final int FILE_BYTES = 4 << 10;

  /** All that a group shows to those who read it. */
  record Seen(GroupState state, List<LoggedEntry> entries) {}

  private static final Scheduler AT_ONCE =
      new Scheduler() {
        @Override
        public void execute(Runnable task) {
          task.run();
        }

        @Override
        public Cancellable schedule(Runnable task, Duration delay) {
          throw new UnsupportedOperationException("a log waits for nothing");
        }
      };

  final List<Throwable> failures = Collections.synchronizedList(new ArrayList<>());
  final PhysicalLog physical;
  final SharedLog log;

  LogWorld(FileStore files) {
    this(files, Path.of("/data/log"));
  }

  LogWorld(FileStore files, Path directory) {
    Platform platform = Platform.system().withFiles(files).withScheduler(AT_ONCE);
    physical =
        MmapLog.open(MmapLogOptions.at(directory).withPlatform(platform).withFileBytes(FILE_BYTES));
    log =
        SharedLog.open(
            physical,
            TARGET_BYTES,
            new SharedLogListener() {
              @Override
              public void failed(KvException failure) {
                failures.add(failure);
              }
            });
  }

  /** Returns what all groups that wrote something show. */
  Map<Long, Seen> seen() {
    Map<Long, Seen> seen = new TreeMap<>();
    for (long number : log.groups()) {
      GroupLog group = log.group(number);
      seen.put(
          number,
          new Seen(group.state(), group.entries(group.firstIndex(), group.lastIndex()).toList()));
    }
    return seen;
  }

  void carryAll() {
    while (log.compact()) {
      // Each step has a turn of its own.
    }
  }

  @Override
  public void close() {
    physical.close();
  }
}
