package dev.quoin.kv.cli.admin;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Version;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.EmbeddedOptions;
import dev.quoin.kv.core.Finding;
import dev.quoin.kv.core.Salvage;
import dev.quoin.kv.core.SalvageReport;
import dev.quoin.kv.core.VerifyListener;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.StorageFile;
import dev.quoin.kv.spi.storage.Damage;
import dev.quoin.kv.spi.storage.EngineDirectory;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Damages random mmap stores, then reads, verifies and salvages them. {@code -Dquoin.tck.rounds}
 * sets the number of stores for each kind of damage.
 */
@Tag("extended")
class RandomDamageTest {
  private static final Path HOME = Path.of("/disk/store");
  private static final Path SAVED = Path.of("/disk/saved");
  private static final List<String> KEYSPACES = List.of("short", "long");
  private static final int KEYS = 400;
  private static final int SECTOR = 512;

  enum Fault {
    ONE_BYTE,
    ZEROED_PAGES,
    TRUNCATED_FILE,
    MISSING_FILE
  }

  @ParameterizedTest
  @EnumSource
  void randomFileDamageNeverSilentlyChangesOrLosesASyncedEntry(Fault fault) throws IOException {
    long first = Seeds.next("damage by " + fault);
    for (int i = 0; i < Seeds.rounds(fault == Fault.ONE_BYTE ? 30 : 5); i++) {
      Round round = new Round(fault, first + i);
      try {
        round.run();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError(
            "seed %s: %s, closed %s, %s"
                .formatted(
                    first + i,
                    round.place,
                    round.closed,
                    round.findings.stream().limit(4).toList()),
            e);
      }
    }
  }

  /** The long keys differ only after the bytes that a leaf of the index holds. */
  private static Bytes key(String keyspace, int i) {
    return utf8(keyspace.equals("short") ? "k" + i : i % 7 + "/a-long-shared-part/" + i);
  }

  private static EmbeddedKv open(StorageEngine engine) {
    return EmbeddedKv.open(
        engine, EmbeddedOptions.defaults().platform(new VirtualTime(1).platform()));
  }

  private static final class Round implements VerifyListener, StorageListener {
    private final Fault fault;
    private final SplittableRandom random;
    private final boolean closed;
    private final boolean expiring;
    private final Map<String, TreeMap<Bytes, Entry>> model = new TreeMap<>();
    private final List<Finding> findings = new ArrayList<>();
    private CrashableFiles disk = new CrashableFiles();
    private Version lastVersion = new Version(0, 0);
    private String place = "";
    private boolean warned;
    private boolean rejected;

    Round(Fault fault, long seed) {
      this.fault = fault;
      this.random = new SplittableRandom(seed);
      this.closed = random.nextBoolean();
      this.expiring = random.nextBoolean();
    }

    @Override
    public void found(Finding finding) {
      findings.add(finding);
    }

    @Override
    public void hint(String message) {
      warned = true;
    }

    void run() throws IOException {
      write();
      assertThat(salvage().verify(VerifyListener.NONE).isDamaged()).isFalse();
      damage();
      Map<Path, Bytes> before = files();
      read(true);
      SalvageReport verified = salvage().verify(VerifyListener.NONE);
      assertThat(salvage().to(SAVED, this)).isEqualTo(verified);
      assertThat(files()).isEqualTo(before);
      read(false);
      assertThat(verified.isDamaged() || !rejected).as("verify finds what reads find").isTrue();
      checkSaved(verified);
    }

    private Platform platform() {
      return new VirtualTime(1).platform().withFiles(disk);
    }

    private Salvage salvage() {
      return Salvage.of(new MmapEngineFactory(), HOME)
          .platform(platform())
          .settings(Map.of("segment-bytes", "65536"));
    }

    private MmapOptions.Builder options(Path directory) {
      return MmapOptions.builder(directory).segmentBytes(32 << 10).platform(platform());
    }

    private void write() {
      VirtualTime time = new VirtualTime(random.nextLong());
      MmapEngine engine =
          MmapEngine.open(
              options(HOME)
                  .platform(time.platform().withFiles(disk))
                  .compactInBackground(random.nextBoolean())
                  .build());
      EmbeddedKv kv = open(engine);
      kv.keyspace("dropped").put(utf8("a"), utf8("b"));
      kv.dropKeyspace("dropped");
      // In a small store, the damage often hits internal records.
      int writes = random.nextInt(4) == 0 ? 4 : 1200;
      int compactAt = random.nextInt(2 * writes);
      for (int i = 0; i < writes; i++) {
        writeBatch(kv.keyspace(KEYSPACES.get(i % 2)));
        if (i == compactAt) {
          engine.compact();
        }
        if (random.nextInt(200) == 0) {
          time.advance(Duration.ofSeconds(3));
        }
      }
      engine.sync();
      if (closed) {
        kv.close();
      }
      disk = disk.afterKill();
    }

    private void writeBatch(Keyspace keyspace) {
      TreeMap<Bytes, Entry> entries =
          model.computeIfAbsent(keyspace.name(), name -> new TreeMap<>());
      Batch.Builder batch = Batch.builder();
      Map<Bytes, Bytes> puts = new TreeMap<>();
      for (int i : random.ints(random.nextInt(4) == 0 ? 3 : 1, 0, KEYS).distinct().toArray()) {
        Bytes key = key(keyspace.name(), i);
        if (entries.remove(key) != null && random.nextInt(3) == 0) {
          batch.delete(key);
        } else {
          byte[] value = new byte[random.nextInt(50) == 0 ? 700 : random.nextInt(20)];
          random.nextBytes(value);
          puts.put(key, Bytes.copyOf(value));
          batch.put(
              key,
              Bytes.copyOf(value),
              expiring && i % 10 == 0 ? new Expiry.After(Duration.ofDays(1)) : Expiry.NEVER);
        }
      }
      lastVersion = keyspace.batch(batch.build());
      puts.forEach((key, value) -> entries.put(key, new Entry(key, value, lastVersion)));
    }

    private Map<Path, Bytes> files() throws IOException {
      Map<Path, Bytes> files = new TreeMap<>();
      for (Path file : disk.list(HOME)) {
        if (disk.size(file) > 0) {
          files.put(file, Bytes.copyOf(disk.readAll(file)));
        }
      }
      return files;
    }

    private void damage() throws IOException {
      boolean anyFile = random.nextInt(3) == 0;
      List<Path> files =
          files().keySet().stream()
              .filter(file -> anyFile || file.toString().endsWith(".seg"))
              .toList();
      Path path = files.get(random.nextInt(files.size()));
      byte[] content = disk.readAll(path);
      int used = content.length;
      while (used > 1 && content[used - 1] == 0) {
        used--;
      }
      int at = random.nextInt(random.nextInt(10) == 0 ? Math.min(used, 64) : used);
      place = path + " at " + at + " of " + used;
      if (fault == Fault.MISSING_FILE) {
        disk.delete(path);
        return;
      }
      try (StorageFile file = disk.open(path, FileStore.OpenMode.WRITE)) {
        if (fault == Fault.TRUNCATED_FILE) {
          file.resize(at);
        } else if (fault == Fault.ONE_BYTE) {
          file.write(
              ByteBuffer.wrap(new byte[] {(byte) (content[at] ^ random.nextInt(1, 256))}), at);
        } else {
          // Zeros up to the very end of an open log look like writes that never happened.
          int limit = closed ? content.length : Math.max(0, used - 40);
          int from = Math.min(at / SECTOR * SECTOR, limit);
          file.write(
              ByteBuffer.allocate(Math.min(SECTOR * random.nextInt(1, 9), limit - from)), from);
        }
      }
    }

    private void read(boolean readOnly) {
      if (!disk.exists(HOME.resolve(EngineDirectory.MARK))) {
        assertThatThrownBy(() -> MmapEngine.open(options(HOME).readOnly(readOnly).build()))
            .isInstanceOf(KvException.class);
        rejected = true;
        return;
      }
      warned = false;
      assertCorrectOrDamaged(() -> {
        try (EmbeddedKv kv =
            open(MmapEngine.open(options(HOME).readOnly(readOnly).listener(this).build()))) {
          if (!(warned && mayLoseWatermarks())) {
            model.forEach((name, entries) -> read(kv.keyspace(name), entries));
          }
        }
      });
    }

    private void read(Keyspace keyspace, NavigableMap<Bytes, Entry> entries) {
      List<Entry> all = List.copyOf(entries.values());
      assertCorrectOrDamaged(() -> assertThat(keyspace.scan(Scan.all()).entries()).isEqualTo(all));
      assertCorrectOrDamaged(
          () -> assertThat(keyspace.count(KeyRange.all())).isEqualTo(all.size()));
      for (int i = 0; i < KEYS; i++) {
        Bytes key = key(keyspace.name(), i);
        Entry entry = entries.get(key);
        assertCorrectOrDamaged(() -> assertThat(keyspace.get(key).orElse(null)).isEqualTo(entry));
        assertCorrectOrDamaged(
            () -> assertThat(keyspace.getAll(List.of(key)).get(key)).isEqualTo(entry));
        Scan up = Scan.range(new KeyRange(key, null)).keysOnly();
        Scan down = Scan.range(new KeyRange(null, key)).reversed();
        assertCorrectOrDamaged(
            () -> assertThat(first(keyspace, up)).isEqualTo(entries.ceilingKey(key)));
        assertCorrectOrDamaged(
            () -> assertThat(first(keyspace, down)).isEqualTo(entries.lowerKey(key)));
        Bytes to = key.concat(utf8("~"));
        assertCorrectOrDamaged(() ->
            assertThat(keyspace.count(KeyRange.of(key, to)))
                .isEqualTo(entries.subMap(key, to).size()));
      }
    }

    private static Bytes first(Keyspace keyspace, Scan scan) {
      return keyspace.scan(scan.limit(1)).entries().stream()
          .map(Entry::key)
          .findFirst()
          .orElse(null);
    }

    /** A truncated open log looks like a crash, so it gives a warning instead of an error. */
    private boolean mayLoseWatermarks() {
      return !closed && fault == Fault.TRUNCATED_FILE;
    }

    private void assertCorrectOrDamaged(Runnable check) {
      try {
        check.run();
      } catch (KvException e) {
        if (e.code() != ErrorCode.DAMAGED) {
          throw e;
        }
        rejected = true;
      }
    }

    private void checkSaved(SalvageReport report) {
      if (fault == Fault.ONE_BYTE) {
        assertThat(report.lost()).isLessThanOrEqualTo(1);
        assertThat(report.stale()).isZero();
      }
      boolean torn =
          mayLoseWatermarks()
              && findings.stream().anyMatch(finding -> finding.effect() == Damage.Effect.TORN);
      if (torn) {
        return;
      }
      boolean unnamedLosses = fault != Fault.ONE_BYTE && report.unidentified() > 0;
      try (EmbeddedKv kv = open(MmapEngine.open(options(SAVED).build()))) {
        assertThat(kv.verify(VerifyListener.NONE).entries()).isEqualTo(report.entries());
        if (!unnamedLosses) {
          assertThat(kv.keyspaces()).isEqualTo(model.keySet());
          assertThat(report.entries() + report.lost())
              .isGreaterThanOrEqualTo(model.values().stream().mapToInt(Map::size).sum());
        }
        for (String name : KEYSPACES) {
          for (int i = 0; i < KEYS; i++) {
            Bytes key = key(name, i);
            Entry saved = kv.keyspace(name).get(key).orElse(null);
            if (!Objects.equals(saved, model.get(name).get(key))
                && !(saved == null && unnamedLosses)) {
              Damage.Effect effect = saved == null ? Damage.Effect.LOST : Damage.Effect.STALE;
              assertThat(
                      findings.stream()
                          .anyMatch(finding ->
                              finding.effect() == effect
                                  && name.equals(finding.keyspace())
                                  && key.equals(finding.key())))
                  .as("%s is reported as %s", key, effect)
                  .isTrue();
            }
          }
        }
        assertThat(kv.keyspace("new").put(utf8("a"), utf8("b"))).isGreaterThan(lastVersion);
      }
    }
  }
}
