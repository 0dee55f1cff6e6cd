package dev.quoin.kv.bench.engines;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.bench.CommandRunner;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.ForwardingStorageEngine;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An engine that saves work by breaking its contract fails the benchmark instead of winning it. */
@Tag("integration")
class FaultyEnginesTest {
  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "drops-batches|batch|was written, but has no value",
        "ignores-deletes|delete|was deleted, but has a value",
        "ignores-overwrites|overwrite|it is stale",
        "ignores-overwrites|mixed|it is stale",
        "scans-deleted-keys|delete|the scan skipped, repeated or invented",
        "loses-last-write|get|kept only 9 of 10 entries",
        "skips-in-scans|scan|the scan skipped",
        "skips-in-scans|short-scan|the scan skipped"
      })
  void faultEndsTheRunWithItsCause(String fault, String workload, String cause) {
    CommandRunner bench = new CommandRunner(EnginesCommand::new);

    int code =
        bench.execute(
            "--quick",
            "--repeats=1",
            "--heap=64m",
            "--keys=200",
            "--data=" + directory,
            "--contenders=faulty",
            "--engine=" + Faulty.class.getName(),
            "--jvm-option=-Dfault=" + fault,
            "--workloads=" + workload);

    assertThat(code).as(bench.output()).isEqualTo(3);
    assertThat(bench.err()).contains("error: faulty: ", cause);
  }

  /** An engine with the fault that the system property {@code fault} names. */
  public static final class Faulty implements StorageEngineFactory {
    @Override
    public String name() {
      return "faulty";
    }

    private static boolean has(String fault) {
      return fault.equals(System.getProperty("fault"));
    }

    private static boolean isData(Table table) {
      return table.name().startsWith("d");
    }

    @Override
    public StorageEngine open(
        Path directory, Platform platform, StorageListener listener, Map<String, String> settings) {
      return new ForwardingStorageEngine(
          new MmapEngineFactory().open(directory, platform, listener, settings)) {
        private final Set<Bytes> hidden = ConcurrentHashMap.newKeySet();
        private volatile Runnable undoLastPut = () -> {};

        @Override
        public @Nullable Bytes get(Table table, Bytes key) {
          return hidden.contains(key) ? null : super.get(table, key);
        }

        @Override
        public void close() {
          if (has("loses-last-write")) {
            undoLastPut.run();
          }
          super.close();
        }

        @Override
        public void write(WriteBatch batch, Durability durability) {
          if (!has("drops-batches") || durability == Durability.SYNC) {
            super.write(batch, durability);
          }
        }

        @Override
        public void put(Table table, Bytes key, Bytes head, Bytes body, Durability durability) {
          if (!has("ignores-overwrites") || !isData(table) || get(table, key) == null) {
            super.put(table, key, head, body, durability);
            undoLastPut = isData(table) ? () -> delete(table, key, durability) : undoLastPut;
          }
        }

        @Override
        public void delete(Table table, Bytes key, Durability durability) {
          if (has("scans-deleted-keys")) {
            hidden.add(key);
          } else if (!has("ignores-deletes")) {
            super.delete(table, key, durability);
          }
        }

        @Override
        public Cursor scan(Table table, ScanRange range) {
          Cursor cursor = super.scan(table, range);
          if (has("skips-in-scans") && isData(table)) {
            var _ = cursor.next();
          }
          return cursor;
        }
      };
    }
  }
}
