package dev.quoin.kv.storage.mmap;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.storage.mmap.EngineFixture.contents;
import static dev.quoin.kv.storage.mmap.EngineFixture.value;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.EngineDirectory;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import dev.quoin.kv.storage.mmap.index.IndexFile;
import dev.quoin.kv.storage.mmap.segment.KeyHash;
import dev.quoin.kv.storage.mmap.segment.Manifest;
import dev.quoin.kv.storage.mmap.segment.ManifestFile;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.tck.fault.FaultyFiles;
import dev.quoin.kv.tck.fault.FileOperation;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Uses keys whose hashes collide, so that puts displace each other's index entries. */
@Tag("extended")
class HashCollisionTest {

  private static final long SEED = 42;

  /** Groups of three keys with the same partition and tag. */
  private static final List<List<Bytes>> GROUPS = collidingKeys();

  private static final List<Bytes> KEYS = GROUPS.stream().flatMap(List::stream).toList();

  private final CrashableFiles disk = new CrashableFiles();

  @BeforeEach
  void createAStoreWithTheSeed() throws IOException {
    disk.createDirectories(EngineFixture.HOME);
    ManifestFile.create(disk, EngineFixture.HOME, Manifest.first(SEED));
    EngineDirectory.mark(disk, EngineFixture.HOME, MmapEngine.NAME, Manifest.FORMAT);
  }

  private static List<List<Bytes>> collidingKeys() {
    long[] entries = new long[1 << 20];
    Arrays.setAll(
        entries,
        i -> {
          byte[] key = key(i).toByteArray();
          long hash = KeyHash.of(key, 0, key.length, SEED);
          return hash >>> (Long.SIZE - KeyHash.PARTITION_BITS - KeyHash.TAG_BITS) << Integer.SIZE
              | i;
        });
    Arrays.sort(entries);
    return IntStream.range(2, entries.length)
        .filter(i -> entries[i] >>> Integer.SIZE == entries[i - 2] >>> Integer.SIZE)
        .limit(3)
        .mapToObj(
            i -> IntStream.rangeClosed(i - 2, i).mapToObj(j -> key((int) entries[j])).toList())
        .toList();
  }

  private static Bytes key(int number) {
    return utf8("key-" + number);
  }

  private MmapEngine open(Platform platform) {
    return MmapEngine.open(
        MmapOptions.builder(EngineFixture.HOME)
            .segmentBytes(EngineFixture.SEGMENT)
            .platform(platform.withFiles(disk))
            .build());
  }

  @Test
  void engineMatchesAMapModelWhenKeyHashesCollide() {
    assertThat(GROUPS).hasSize(3);
    Random random = new Random(Seeds.next("hash collisions"));
    Map<Bytes, Bytes> model = new TreeMap<>();
    for (int run = 0; run < 10; run++) {
      VirtualTime time = new VirtualTime(run);
      try (MmapEngine engine = open(time.platform())) {
        Table table = engine.table("t");
        for (int i = 0; i < 3_000; i++) {
          change(engine, table, model, random);
          for (Bytes key : KEYS) {
            assertThat(engine.get(table, key)).as("%s", key).isEqualTo(model.get(key));
          }
          switch (random.nextInt(50)) {
            case 0 -> assertThat(engine.statistics().entries()).isEqualTo(model.size());
            case 1 -> assertThat(contents(engine, table)).isEqualTo(model);
            case 2 -> engine.compact();
            default -> time.advance(Duration.ofNanos(random.nextInt(2) * 300_000L));
          }
        }
        engine.compact();
        assertThat(engine.statistics().diskBytes()).isLessThan(3L * EngineFixture.SEGMENT);
        change(engine, table, model, random);
      }
    }
  }

  @Test
  void indexSavedWhileCollidingKeysDisplaceEachOtherIsComplete() throws IOException {
    Random random = new Random(Seeds.next("saving with hash collisions"));
    Map<Bytes, Bytes> model = new TreeMap<>();
    VirtualTime time = new VirtualTime(1);
    FaultyFiles files = new FaultyFiles(disk);
    try (MmapEngine engine = MmapEngine.open(EngineFixture.options(files, time).build())) {
      Table table = engine.table("t");
      files.probe((operation, file) -> {
        if (operation == FileOperation.CREATE && file.endsWith(IndexFile.NAME + ".new")) {
          for (int i = 0; i < 5; i++) {
            change(engine, table, model, random);
            assertThat(engine.statistics().entries()).isEqualTo(model.size());
          }
        }
      });
      for (int round = 0; round < 20; round++) {
        disk.delete(EngineFixture.HOME.resolve(IndexFile.NAME));
        for (int i = 0; i < 100; i++) {
          change(engine, table, model, random);
        }
        time.advance(Duration.ofSeconds(2));
        CrashableFiles killed = disk.snapshot();
        try (MmapEngine recovered = EngineFixture.open(killed)) {
          assertThat(killed.exists(EngineFixture.HOME.resolve(IndexFile.NAME))).isTrue();
          for (Bytes key : KEYS) {
            assertThat(recovered.get(recovered.table("t"), key)).isEqualTo(model.get(key));
          }
        }
      }
      files.heal();
    }
  }

  private static void change(
      MmapEngine engine, Table table, Map<Bytes, Bytes> model, Random random) {
    try (WriteBatch batch = engine.newBatch()) {
      if (random.nextInt(8) == 0) {
        // Leaves the group with at most one entry, which the next puts displace.
        for (Bytes key : GROUPS.get(random.nextInt(GROUPS.size())).subList(random.nextInt(2), 3)) {
          batch.delete(table, key);
          model.remove(key);
        }
      }
      for (int puts = random.nextInt(4); puts > 0; puts--) {
        Bytes key = KEYS.get(random.nextInt(KEYS.size()));
        Bytes value = value(random.nextInt(), 1 + random.nextInt(200));
        batch.put(table, key, value);
        model.put(key, value);
      }
      engine.write(batch, Durability.BUFFERED);
    }
  }

  @Test
  void getReturnsTheLatestValueWhileAnotherKeyWithTheSameHashIsWritten() throws Exception {
    List<Bytes> group = GROUPS.get(0);
    try (MmapEngine engine = open(Platform.system())) {
      Table table = engine.table("t");
      engine.put(table, group.get(0), utf8("0"), Durability.BUFFERED);
      AtomicInteger written = new AtomicInteger();
      CompletableFuture<Void> writer =
          CompletableFuture.runAsync(() -> {
            for (int i = 1; i <= 20_000; i++) {
              engine.put(table, group.get(1), utf8("-1"), Durability.BUFFERED);
              try (WriteBatch batch = engine.newBatch()) {
                batch.put(table, group.get(0), utf8("" + i));
                batch.put(table, group.get(i % 2), utf8(i % 2 == 0 ? "" + i : "-1"));
                engine.write(batch, Durability.BUFFERED);
              }
              written.set(i);
              engine.delete(table, group.get(1), Durability.BUFFERED);
            }
          });
      int seen = 0;
      while (!writer.isDone()) {
        int atLeast = Math.max(seen, written.get());
        seen = Integer.parseInt(engine.get(table, group.get(0)).toUtf8());
        assertThat(seen).isGreaterThanOrEqualTo(atLeast);
      }
      writer.get();
    }
  }
}
