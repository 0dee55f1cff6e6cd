package dev.quoin.kv.cli.bounded;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Capacity;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Page;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.Watch;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.tck.Awaits;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that scans and background work stay bounded on each engine, also beside damage. */
@Tag("integration")
class BoundedStepsTest {
  private static final String MARK = "qzjx-0192837465";

  @TempDir Path directory;

  private EmbeddedKv open(String engine) {
    return EmbeddedKv.open(EmbeddedCalls.engine(engine, directory));
  }

  @ParameterizedTest
  @ValueSource(strings = {"mmap", "rocks", "lmdb"})
  void keysOnlyPageNeitherRetainsValuesNorReadsAllOfThem(String engine) {
    try (EmbeddedKv kv = open(engine)) {
      RangeCalls calls = new RangeCalls(kv, Shape.LARGE, 20 << 20);
      int count = calls.fill("data", Expiry.NEVER);
      Page page = kv.keyspace("data").scan(Scan.all().keysOnly());
      assertThat(page.entries())
          .hasSizeBetween(30, count - 1)
          .extracting(Entry::key)
          .allMatch(key -> UnsafeBytes.array(key).length == key.length());
      calls.read("data", count);
    }
  }

  @Test
  void pageOfTinyEntriesHasOneEntryForEvery64Bytes() {
    try (EmbeddedKv kv = open("mmap")) {
      RangeCalls calls = new RangeCalls(kv, Shape.TINY, 1 << 20);
      int count = calls.fill("data", Expiry.NEVER);
      assertThat(kv.keyspace("data").scan(Scan.all()).entries()).hasSize(16_384);
      calls.read("data", count);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"mmap", "lmdb"})
  void evictionContinuesPastADamagedValue(String engine) throws Exception {
    createDamagedCache(engine);
    try (EmbeddedKv kv = open(engine)) {
      Keyspace pages = kv.keyspace("pages");
      IntStream.range(0, 2_000).forEach(i -> pages.put(utf8("new" + i), utf8("page")));
      Awaits.until("the eviction", () -> newEntries(pages) <= 200);
      assertThat(pages.deleteRange(KeyRange.all())).isPositive();
      assertThat(pages.scan(Scan.all()).entries()).isEmpty();
    }
  }

  /** RocksDB cannot list the keys around a damaged block. */
  @Test
  void keyspaceWhoseKeysAreUnreadableRejectsPutsUntilItsCapacityIsRemoved() throws Exception {
    createDamagedCache("rocks");
    try (EmbeddedKv kv = open("rocks")) {
      Keyspace pages = kv.keyspace("pages");
      assertThatThrownBy(
              () -> IntStream.range(0, 250).forEach(i -> pages.put(utf8("new" + i), utf8("page"))))
          .isInstanceOfSatisfying(
              KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.DAMAGED))
          .hasMessageContaining("kv salvage");
      assertThat(pages.delete(utf8("new0"))).isTrue();
      kv.setCapacity("pages", Capacity.UNLIMITED);
      pages.put(utf8("new0"), utf8("page"));
    }
  }

  @Test
  void expiryContinuesPastADamagedRecordOfItsIndex() throws Exception {
    // The index record of so long a key holds the key as its value.
    Bytes longKey = utf8("k".repeat(480 - MARK.length()) + MARK);
    try (EmbeddedKv kv = open("lmdb")) {
      kv.keyspace("pages")
          .put(longKey, Bytes.EMPTY, PutOptions.ALWAYS.expiresAfter(Duration.ofSeconds(1)));
    }
    damage();
    try (EmbeddedKv kv = open("lmdb");
        Watch watch = kv.keyspace("pages").watch(KeyRange.single(utf8("later")))) {
      kv.keyspace("pages")
          .put(
              utf8("later"), Bytes.EMPTY, PutOptions.ALWAYS.expiresAfter(Duration.ofMillis(1_500)));
      assertThat(watch.next(Duration.ofSeconds(30)).orElseThrow().isExpiry()).isFalse();
      assertThat(watch.next(Duration.ofSeconds(30)).orElseThrow().isExpiry()).isTrue();
    }
  }

  private static long newEntries(Keyspace pages) {
    // With LMDB, the lookup of an absent key next to the damaged entry would fail.
    return pages.count(KeyRange.prefix(utf8("new")));
  }

  private void createDamagedCache(String engine) throws IOException {
    try (EmbeddedKv kv = open(engine)) {
      kv.setCapacity("pages", Capacity.ofEntries(200));
      for (int i = 0; i < 100; i++) {
        kv.keyspace("pages").put(utf8("old" + i), utf8(i == 50 ? MARK : "page"));
      }
    }
    damage();
  }

  /** Changes a byte in every copy of the mark. */
  private void damage() throws IOException {
    int changed = 0;
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        try (InputStream in = Files.newInputStream(file);
            RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
          String text = new String(in.readNBytes(1 << 20), StandardCharsets.ISO_8859_1);
          for (int at = text.indexOf(MARK); at >= 0; at = text.indexOf(MARK, at + 1)) {
            out.seek(at);
            out.write('X');
            changed++;
          }
        }
      }
    }
    assertThat(changed).isPositive();
  }
}
