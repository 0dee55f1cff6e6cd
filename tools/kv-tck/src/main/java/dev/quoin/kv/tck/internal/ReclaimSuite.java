package dev.quoin.kv.tck.internal;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.ForwardingFiles;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that an engine reclaims space. Each test starts on a simulated full disk, whose free space
 * is its size minus the size of the store's files.
 */
@Timeout(120)
public abstract class ReclaimSuite {
  @TempDir Path dir;
  protected final VirtualTime time = new VirtualTime(1);
  private final Random random = new Random(1);
  protected volatile long diskBytes = 16 << 20;
  protected StorageEngine engine;
  protected Table table;
  protected int written;

  /** Returns the factory of the engine under test. */
  protected abstract StorageEngineFactory factory();

  @BeforeEach
  void fillTheDisk() {
    open();
    fill();
  }

  private void open() {
    FileStore files =
        new ForwardingFiles(Platform.system().files()) {
          @Override
          public long usableBytes(Path path) throws IOException {
            return diskBytes - list(dir).stream().mapToLong(file -> file.toFile().length()).sum();
          }
        };
    engine =
        factory()
            .open(
                dir,
                Platform.system().withFiles(files).withScheduler(time),
                StorageListener.NONE,
                Map.of());
    table = engine.table("t");
  }

  @AfterEach
  void close() {
    engine.close();
  }

  @Test
  void writesResumeOnAFullDiskAfterEveryOtherKeyIsDeleted() {
    int full = written;
    deleteEveryOtherKey();
    fill();
    assertThat(written - full).isGreaterThan(full / 4);
    for (int i = 0; i < written; i++) {
      assertThat(engine.get(table, key(i)) == null).isEqualTo(i < full && i % 2 == 0);
    }
    engine.verify();
  }

  @Test
  void writesReclaimDeletedEntriesOnAFullDiskAlthoughNoBackgroundTaskRuns() {
    int full = written;
    deleteEveryOtherKey();
    while (written - full < full / 4) {
      assertThat(tryWrite()).as("a write after %s new entries", written - full).isTrue();
    }
  }

  @Test
  void firstWriteAfterReopeningAFullStoreReclaimsDeletesAmongTheLastKeys() {
    deleteEveryOtherKeyFrom(written / 2);
    engine.close();
    open();
    assertThat(tryWrite()).isTrue();
  }

  @Test
  void engineMarkedAsAReplicaAcceptsWritesOnANearlyFullDisk() {
    engine.markAsReplica();
    for (int i = 0; i < 10; i++) {
      assertThat(tryWrite()).isTrue();
    }
  }

  protected final void deleteEveryOtherKey() {
    deleteEveryOtherKeyFrom(0);
  }

  private void deleteEveryOtherKeyFrom(int first) {
    for (int i = first; i < written; ) {
      try (WriteBatch batch = engine.newBatch()) {
        for (; i < written && batch.count() < 200; i += 2) {
          batch.delete(table, key(i));
        }
        engine.write(batch, Durability.BUFFERED);
      }
    }
  }

  /** Writes until background work frees no more space. */
  private void fill() {
    for (int rejections = 0; rejections < 3; ) {
      rejections = tryWrite() ? 0 : rejections + 1;
      if (rejections > 0) {
        time.advance(Duration.ofSeconds(2));
      }
    }
  }

  /** Writes one batch of new keys. Returns false if the disk is full. */
  protected final boolean tryWrite() {
    try (WriteBatch batch = engine.newBatch()) {
      for (int i = 0; i < 200; i++) {
        byte[] value = new byte[200];
        random.nextBytes(value);
        batch.put(table, key(written + i), Bytes.copyOf(value));
      }
      engine.write(batch, Durability.BUFFERED);
      written += batch.count();
      return true;
    } catch (KvException e) {
      assertThat(e.code()).isEqualTo(ErrorCode.NO_SPACE);
      assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED);
      return false;
    }
  }

  private static Bytes key(int number) {
    return utf8("key-" + (1_000_000 + number));
  }
}
