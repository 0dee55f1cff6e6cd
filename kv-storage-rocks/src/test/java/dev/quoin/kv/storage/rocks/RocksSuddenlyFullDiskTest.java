package dev.quoin.kv.storage.rocks;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.ForwardingFiles;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.internal.PrivateDisk;
import dev.quoin.kv.tck.internal.TestJvm;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Another program fills the disk before the engine measures it, so that RocksDB runs into it. */
@Tag("integration")
class RocksSuddenlyFullDiskTest {
  private static final long DISK_BYTES = 64 << 20;
  private static final Bytes VALUE = Bytes.copyOf(new byte[100_000]);

  @TempDir Path disk;

  @Test
  void writesResumeAlthoughSyncsAndFlushesAreRequestedMeanwhile() throws Exception {
    new TestJvm(List.of(), Child.class, disk, false).withDisk(disk, DISK_BYTES).run(0);
  }

  @Test
  void errorNamesTheFullDiskIfASyncHasOvertakenTheFailedWrite() throws Exception {
    new TestJvm(List.of(), Child.class, disk, true).withDisk(disk, DISK_BYTES).run(0);
  }

  @Test
  void storeClosesWithoutAnErrorIfOnlyAFlushHasFailed() throws Exception {
    new TestJvm(List.of(), FailedFlush.class, disk).withDisk(disk, DISK_BYTES).run(0);
  }

  static final class FailedFlush {
    private FailedFlush() {}

    public static void main(String[] args) throws Exception {
      Path filler = Path.of(args[0], "filler");
      StaleMeasurement files = new StaleMeasurement();
      RocksOptions options =
          RocksOptions.builder(Path.of(args[0], "data"))
              .platform(Platform.system().withFiles(files))
              .syncInterval(Duration.ZERO)
              .build();
      try (RocksEngine engine = RocksEngine.open(options)) {
        engine.put(engine.table("t"), utf8("before"), VALUE, Durability.BUFFERED);
        files.isStale = true;
        PrivateDisk.fill(filler, Long.MAX_VALUE);
        assertFails(ErrorCode.NO_SPACE, engine::compact);
        files.isStale = false;
      }
      Files.delete(filler);
      try (RocksEngine engine = RocksEngine.open(options)) {
        assertThat(engine.get(engine.table("t"), utf8("before"))).isEqualTo(VALUE);
      }
    }
  }

  static final class Child {
    private Child() {}

    public static void main(String[] args) throws Exception {
      Path filler = Path.of(args[0], "filler");
      StaleMeasurement files = new StaleMeasurement();
      RocksOptions options =
          RocksOptions.builder(Path.of(args[0], "data"))
              .platform(Platform.system().withFiles(files))
              .syncInterval(Duration.ZERO)
              .build();
      try (RocksEngine engine = RocksEngine.open(options)) {
        Table table = engine.table("t");
        engine.put(table, utf8("before"), VALUE, Durability.SYNC);
        files.isStale = true;
        PrivateDisk.fill(filler, Long.MAX_VALUE);
        assertFails(
            ErrorCode.NO_SPACE, () -> engine.put(table, utf8("a"), VALUE, Durability.BUFFERED));
        files.isStale = false;

        if (Boolean.parseBoolean(args[1])) {
          assertNeedsReopening(() -> syncWithoutAsking(engine));
          assertNeedsReopening(engine::sync);
          Files.delete(filler);
          assertNeedsReopening(() -> engine.put(table, utf8("a"), VALUE, Durability.SYNC));
        } else {
          assertFails(ErrorCode.NO_SPACE, engine::sync);
          assertThat(engine.get(table, utf8("before"))).isEqualTo(VALUE);
          Files.delete(filler);
          Awaits.until("a flush and a sync", () -> flushesAndSyncs(engine));
          engine.put(table, utf8("a"), VALUE, Durability.SYNC);
        }
      }
      try (RocksEngine engine = RocksEngine.open(options)) {
        assertThat(engine.get(engine.table("t"), utf8("before"))).isEqualTo(VALUE);
        engine.put(engine.table("t"), utf8("after"), VALUE, Durability.SYNC);
      }
    }

    /** Has the effect of a sync that passed its check just before the write failed. */
    private static void syncWithoutAsking(RocksEngine engine) throws ReflectiveOperationException {
      Field db = RocksEngine.class.getDeclaredField("db");
      db.setAccessible(true);
      try {
        ((RocksDB) db.get(engine)).syncWal();
      } catch (RocksDBException e) {
        throw engine.health().syncFailed(e);
      }
    }

    private static void assertNeedsReopening(ThrowingCallable call) {
      assertThatThrownBy(call)
          .isInstanceOfSatisfying(
              KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.IO_ERROR))
          .hasMessageContainingAll("disk was full", "reopen the store");
    }

    private static boolean flushesAndSyncs(RocksEngine engine) {
      try {
        engine.compact();
        engine.sync();
        return true;
      } catch (KvException e) {
        assertThat(e.code()).as("%s", e).isEqualTo(ErrorCode.NO_SPACE);
        return false;
      }
    }
  }

  private static final class StaleMeasurement extends ForwardingFiles {
    volatile boolean isStale;

    StaleMeasurement() {
      super(Platform.system().files());
    }

    @Override
    public long usableBytes(Path path) throws IOException {
      return isStale ? DISK_BYTES : super.usableBytes(path);
    }
  }
}
