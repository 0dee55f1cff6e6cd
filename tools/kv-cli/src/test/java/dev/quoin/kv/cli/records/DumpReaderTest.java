package dev.quoin.kv.cli.records;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.records.Index;
import dev.quoin.kv.records.RecordStore;
import dev.quoin.kv.records.Table;
import dev.quoin.kv.spi.message.Response.Lifetime;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DumpReaderTest {
  private static final Expiry LATER = Expiry.at(Instant.parse("2900-01-31T12:00:00.123Z"));

  @TempDir Path directory;

  private EmbeddedKv store;
  private Keyspace keyspace;

  @BeforeEach
  void open() {
    store = EmbeddedKv.open(MmapEngine.open(MmapOptions.at(directory)));
    keyspace = store.keyspace("default");
    keyspace.put(utf8("a"), utf8("1"), PutOptions.ALWAYS.expires(LATER));
    keyspace.put(utf8("b"), utf8("2"));
    keyspace.put(utf8("c"), utf8("3"));
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void dumpedRecordsIncludeTheirExpiry() {
    assertThat(read(keyspace.async()::expiry))
        .containsExactly(
            new FileRecord(utf8("a"), utf8("1"), LATER),
            new FileRecord(utf8("b"), utf8("2")),
            new FileRecord(utf8("c"), utf8("3")));
    assertThat(read(null)).noneMatch(FileRecord::expires).hasSize(3);
  }

  /** A deleted entry has no expiry, so a later load would make it permanent. */
  @Test
  void dumpOmitsAnEntryThatIsDeletedBetweenTheScanAndItsTtlLookup() {
    List<FileRecord> records =
        read(
            key -> {
              keyspace.delete(utf8("b"));
              return keyspace.async().expiry(key);
            });
    assertThat(records).extracting(FileRecord::key).containsExactly(utf8("a"), utf8("c"));
  }

  @Test
  void dumpExportsAllEntriesWithoutTtlsWhenTheStoreDoesNotSupportTtlLookups() {
    for (int i = 0; i < 3; i++) {
      keyspace.put(utf8("large" + i), utf8("v".repeat(1_000_000)));
    }
    AtomicInteger lookups = new AtomicInteger();
    List<FileRecord> records =
        read(
            key -> {
              lookups.incrementAndGet();
              return CompletableFuture.failedFuture(
                  KvException.notApplied(ErrorCode.UNSUPPORTED, "unknown operation"));
            });
    assertThat(records).noneMatch(FileRecord::expires).hasSize(6);
    assertThat(lookups).hasValueLessThan(6);
  }

  private List<FileRecord> read(
      @Nullable Function<Bytes, CompletableFuture<Optional<Instant>>> expiry) {
    DumpReader dumped =
        new DumpReader(keyspace::scan, KeyRange.all(), expiry == null ? null : lookups(expiry));
    List<FileRecord> records = new ArrayList<>();
    for (List<FileRecord> page = dumped.next(); page != null; page = dumped.next()) {
      records.addAll(page);
    }
    return records;
  }

  @Test
  void dumpEndsBesideAWriterThatAppendsFasterThanItReads() {
    Bytes large = utf8("v".repeat(600_000));
    AtomicInteger events = new AtomicInteger(100);
    Runnable appendFour =
        () -> {
          for (int i = 0; i < 4; i++) {
            keyspace.put(utf8("event" + events.incrementAndGet()), large);
          }
        };
    appendFour.run();
    DumpReader dumped = new DumpReader(keyspace::scan, KeyRange.all(), null);
    List<FileRecord> records = new ArrayList<>();

    for (List<FileRecord> page = dumped.next(); page != null; page = dumped.next()) {
      records.addAll(page);
      assertThat(records).hasSizeLessThan(20);
      appendFour.run();
    }

    assertThat(records).hasSize(7).last().extracting(FileRecord::key).isEqualTo(utf8("event104"));
  }

  @Test
  void dumpMissesNoRowThatIsRewrittenOrMovesWithinAnIndex() {
    Index<String, String> byState = Index.of("state", String.class, row -> row.substring(0, 1));
    Table<Long, String> rows =
        RecordStore.of(store, "shop").table("rows", Long.class, Codec.utf8(), byState);
    LongStream.range(0, 12).forEach(id -> rows.put(id, "a".repeat(300_000)));
    DumpReader dumped = new DumpReader(store.keyspace("shop")::scan, KeyRange.all(), null);
    char state = 'a';

    for (List<FileRecord> page = dumped.next(); page != null; page = dumped.next()) {
      page.forEach(record -> store.keyspace("copy").put(record.key(), record.value()));
      String row = String.valueOf(++state).repeat(300_000);
      LongStream.range(0, 12).forEach(id -> rows.put(id, row));
    }

    assertThat(state).isGreaterThan('c');
    assertThat(
            RecordStore.of(store, "copy", "shop")
                .table("rows", Long.class, Codec.utf8())
                .byKey()
                .all()
                .stream())
        .hasSize(12);
  }

  private DumpReader.Lookups lookups(Function<Bytes, CompletableFuture<Optional<Instant>>> expiry) {
    return new DumpReader.Lookups(
        key ->
            expiry
                .apply(key)
                .thenApply(
                    end ->
                        new Lifetime(
                            keyspace.get(key).isPresent(),
                            end.map(Instant::toEpochMilli).orElse(0L))),
        keyspace.async()::get,
        true);
  }

  @Test
  void entryThatIsRefilledAfterEachLookupFoundNoneIsNotDumpedAsPermanent() {
    Function<Bytes, CompletableFuture<Lifetime>> refilling =
        key -> {
          keyspace.put(key, utf8("refilled"), PutOptions.ALWAYS.expires(LATER));
          return CompletableFuture.completedFuture(Lifetime.NOTHING);
        };
    DumpReader.Lookups lookups = new DumpReader.Lookups(refilling, keyspace.async()::get, true);

    assertThat(new DumpReader(keyspace::scan, KeyRange.all(), lookups).next()).isEmpty();
  }

  @Test
  void valueIsNotDumpedWithTheExpiryOfTheOneThatReplacedIt() {
    List<FileRecord> records =
        read(
            key -> {
              if (keyspace.expiry(key).isPresent()) {
                keyspace.put(key, utf8("permanent"));
              }
              return keyspace.async().expiry(key);
            });

    assertThat(records).contains(new FileRecord(utf8("a"), utf8("permanent")));
  }

  @Test
  void entriesThatNeverStopChangingAreDumpedWithOrWithoutTheirExpiry() {
    AtomicInteger lookups = new AtomicInteger();
    List<FileRecord> records =
        read(
            key -> {
              lookups.incrementAndGet();
              keyspace.increment(key, 1);
              return CompletableFuture.completedFuture(keyspace.expiry(key));
            });

    assertThat(records)
        .extracting(FileRecord::expiry)
        .containsExactly(LATER, Expiry.NEVER, Expiry.NEVER);
    assertThat(lookups).hasValue(6);
  }
}
