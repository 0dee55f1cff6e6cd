package dev.quoin.kv.storage.mmap;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.storage.mmap.EngineFixture.contents;
import static dev.quoin.kv.storage.mmap.EngineFixture.key;
import static dev.quoin.kv.storage.mmap.EngineFixture.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.DiskFullException;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import dev.quoin.kv.spi.runtime.ForwardingFile;
import dev.quoin.kv.spi.runtime.ForwardingFiles;
import dev.quoin.kv.spi.runtime.StorageFile;
import dev.quoin.kv.spi.storage.Damage;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.WriteBatch;
import dev.quoin.kv.storage.mmap.segment.SegmentFiles;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DamagedLogTest {
  private static final Path FIRST = EngineFixture.HOME.resolve(SegmentFiles.name(1));
  private final List<String> hints = new ArrayList<>();
  private final List<Damage> findings = new ArrayList<>();
  private final StorageListener listener =
      new StorageListener() {
        @Override
        public void hint(String message) {
          hints.add(message);
        }
      };

  /** Writes entries without a sync, and returns the disk after a kill. */
  private static CrashableFiles killed(CrashableFiles disk, int entries) {
    MmapEngine engine = EngineFixture.open(disk);
    for (int i = 0; i < entries; i++) {
      engine.put(engine.table("t"), key(i), utf8("value-" + i + "."), Durability.BUFFERED);
    }
    return disk.afterKill();
  }

  private static String text(FileStore disk, Path file) throws IOException {
    return new String(disk.readAll(file), StandardCharsets.ISO_8859_1);
  }

  private static CrashableFiles damaged(CrashableFiles disk, String value, int bytes)
      throws IOException {
    try (StorageFile file = disk.open(FIRST, OpenMode.WRITE)) {
      file.write(ByteBuffer.allocate(bytes), text(disk, FIRST).lastIndexOf(value));
    }
    return disk;
  }

  private static List<Path> cuts(FileStore disk) throws IOException {
    return disk.list(EngineFixture.HOME).stream()
        .filter(file -> file.toString().contains("cut"))
        .toList();
  }

  private Map<Bytes, Bytes> salvaged(FileStore disk) {
    try (StorageEngine engine =
        new MmapEngineFactory()
            .openDamaged(
                EngineFixture.HOME,
                new VirtualTime(1).platform().withFiles(disk),
                Map.of(),
                findings::add)) {
      Map<Bytes, Bytes> contents = contents(engine, engine.table("t"));
      engine.verify();
      return contents;
    }
  }

  @Test
  void crashRecoveryBacksUpTheDiscardedLogTailAndKeepsTheLatestFourBackups() throws IOException {
    CrashableFiles disk = new CrashableFiles();
    for (int crash = 1; crash <= 6; crash++) {
      disk = damaged(killed(disk, 200), "value-1.", 1);
      EngineFixture.open(disk, listener).close();
      List<Path> cuts = cuts(disk);
      assertThat(cuts).hasSize(Math.min(crash, 4));
      Path newest = cuts.getLast();
      assertThat(text(disk, newest)).contains("value-2.", "value-199.");
      assertThat(hints).last().asString().contains(newest.toString());
    }
  }

  @Test
  void engineOpensEvenIfBackingUpTheDiscardedLogTailFails() throws IOException {
    FileStore full =
        new ForwardingFiles(damaged(killed(new CrashableFiles(), 9), "value-1.", 1)) {
          @Override
          public void rename(Path from, Path to) throws IOException {
            if (to.toString().endsWith(".cut")) {
              throw new DiskFullException("no space for " + to);
            }
            super.rename(from, to);
          }
        };
    EngineFixture.open(full, listener).close();
    assertThat(hints).anyMatch(hint -> hint.startsWith("Cannot keep"));
    assertThat(cuts(full)).isEmpty();
  }

  @Test
  void salvageRecoversTheUnsyncedWritesThatFollowACorruptRecord() throws IOException {
    assertThat(salvaged(damaged(killed(new CrashableFiles(), 200), "value-1.", 1))).hasSize(199);
    assertThat(findings).extracting(Damage::key).containsExactly(key(1));
  }

  @Test
  void salvageReportsAnIncompleteLastWriteAsTorn() throws IOException {
    assertThat(salvaged(damaged(killed(new CrashableFiles(), 9), "value-8.", 8))).hasSize(8);
    assertThat(findings).extracting(Damage::effect).containsExactly(Damage.Effect.TORN);
  }

  @Test
  void salvageAndRecoveryFindTheSameEntriesAfterAKillAtAnyPoint() {
    boolean finished = false;
    for (int step = 1; !finished; step++) {
      CrashableFiles disk = killed(new CrashableFiles(), 1);
      disk.losePowerAt(disk.operations() + step);
      try (MmapEngine engine = EngineFixture.open(disk)) {
        for (int i = 0; i < 12; i++) {
          try (WriteBatch batch = engine.newBatch()) {
            batch.put(engine.table("t"), key(i), value(i, 900));
            batch.delete(engine.table("t"), key(i / 3 + 1));
            engine.write(batch, i % 4 == 0 ? Durability.SYNC : Durability.BUFFERED);
          }
          if (i == 7) {
            engine.compact();
          }
        }
      } catch (KvException e) {
        assertThat(disk.isLost()).as("%s", e).isTrue();
      }
      finished = !disk.isLost();
      CrashableFiles after = disk.afterKill();
      Map<Bytes, Bytes> salvaged = salvaged(after);
      assertThat(findings)
          .as("step %s", step)
          .allMatch(found -> found.effect() == Damage.Effect.TORN);
      try (MmapEngine engine = EngineFixture.open(after)) {
        assertThat(salvaged).isEqualTo(contents(engine, engine.table("t")));
      }
    }
  }

  @Test
  void salvageSkipsAnUnreadableSector() {
    FileStore failing =
        new ForwardingFiles(killed(new CrashableFiles(), 200)) {
          @Override
          public StorageFile open(Path path, OpenMode mode) throws IOException {
            return new ForwardingFile(super.open(path, mode)) {
              @Override
              public int read(ByteBuffer target, long position) throws IOException {
                if (path.endsWith(SegmentFiles.name(2))) {
                  throw new IOException("bad sector");
                }
                return super.read(target, position);
              }
            };
          }
        };
    assertThat(salvaged(failing)).containsKeys(key(0), key(199)).doesNotContainKey(key(100));
    assertThat(findings)
        .extracting(Damage::effect)
        .contains(Damage.Effect.LOST, Damage.Effect.STALE);
  }

  @Test
  void mmapCheckpointCanBeOpenedReadOnlyWithAllItsEntries() {
    CrashableFiles disk = killed(new CrashableFiles(), 9);
    Path copy = Path.of("/disk/copy");
    try (MmapEngine engine = EngineFixture.open(disk)) {
      engine.checkpoint(copy);
    }
    try (MmapEngine engine =
        MmapEngine.open(
            MmapOptions.builder(copy)
                .platform(new VirtualTime(1).platform().withFiles(disk))
                .readOnly(true)
                .build())) {
      engine.verify();
      engine.sync();
      assertThat(engine.statistics().entries()).isEqualTo(9);
      assertThatThrownBy(engine::compact).hasMessageContaining("read-only");
    }
  }
}
