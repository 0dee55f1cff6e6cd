package dev.quoin.kv.core;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Lease;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.core.entry.ExpiryIndex;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.tck.internal.Stores;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how an embedded store reclaims expired entries and stale expiry index records. */
class ExpiriesTest {
  private static final Bytes VALUE = utf8("x");
  private static final PutOptions HOUR = PutOptions.ALWAYS.expiresAfter(Duration.ofHours(1));
  private static final Bytes LONG_KEY = utf8("k".repeat(480));

  private final VirtualTime time = new VirtualTime(1);
  private StorageEngine engine;
  private EmbeddedKv kv;

  @BeforeEach
  void open(@TempDir Path directory) {
    engine = Stores.engine(directory);
    kv = open();
    time.advance(Duration.ofMinutes(1));
  }

  private EmbeddedKv open() {
    return open(time);
  }

  private EmbeddedKv open(VirtualTime scheduler) {
    Platform platform = Platform.system().withClock(time).withScheduler(scheduler);
    // These tests write hundreds of thousands of single entries, and none cuts the power.
    EmbeddedOptions options = EmbeddedOptions.defaults().durability(Durability.BUFFERED);
    return EmbeddedKv.open(engine, options.keepEngineOpen().platform(platform));
  }

  @AfterEach
  void close() {
    kv.close();
    engine.close();
  }

  private int recordCount(int keyspace) {
    return Stores.countRecords(engine, StoreLayout.table(keyspace));
  }

  @Test
  void expiredEntriesAreDeletedFromTheEngineWithinSeconds() {
    Keyspace users = kv.keyspace("users");
    PutOptions minute = PutOptions.ALWAYS.expiresAfter(Duration.ofMinutes(1));
    for (int i = 0; i < 3_000; i++) {
      users.put(utf8("user:" + i), utf8("x"), minute);
    }
    users.put(LONG_KEY, utf8("x"), minute);
    users.put(utf8("stays"), utf8("x"));
    users.put(utf8("prolonged"), utf8("x"), minute);
    users.expire(utf8("prolonged"), Expiry.after(Duration.ofMinutes(10)));
    time.advance(Duration.ofSeconds(59));
    assertThat(recordCount(1)).isEqualTo(3_003);
    time.advance(Duration.ofSeconds(5));
    assertThat(recordCount(1)).isEqualTo(2);
    assertThat(recordCount(ExpiryIndex.KEYSPACE)).isOne();
    time.advance(Duration.ofMinutes(11));
    assertThat(recordCount(1)).isOne();
    assertThat(recordCount(ExpiryIndex.KEYSPACE)).isZero();
  }

  @Test
  void expirySweepResumesAfterReopeningAndCleansUpDroppedKeyspaces() {
    PutOptions second = PutOptions.ALWAYS.expiresAfter(Duration.ofSeconds(1));
    kv.keyspace("one").put(utf8("a"), utf8("x"), second);
    kv.keyspace("two").put(utf8("a"), utf8("x"), second);
    kv.dropKeyspace("two");
    kv.close();
    time.advance(Duration.ofMinutes(2));
    kv = open();
    assertThat(kv.keyspace("one").get(utf8("a"))).isEmpty();
    time.advance(Duration.ofSeconds(3));
    assertThat(recordCount(1)).isZero();
    assertThat(recordCount(ExpiryIndex.KEYSPACE)).isZero();
  }

  @Test
  void openingAStoreDeletesExpiredEntriesWithoutBackgroundWork() {
    kv.keyspace("users").put(utf8("a"), VALUE, HOUR);
    kv.close();
    time.advance(Duration.ofHours(2));
    assertThat(recordCount(1)).isOne();
    kv = open();
    assertThat(recordCount(1)).isZero();
  }

  @Test
  void openingAStoreDeletesMoreExpiredEntriesThanFitInOneStep() {
    putMoreExpiringEntriesThanFitInTwoSteps();
    kv.close();
    time.advance(Duration.ofHours(2));
    kv = open();
    assertThat(recordCount(1)).isZero();
  }

  @Test
  void compactDeletesAllExpiredEntriesWithoutBackgroundWork() {
    putMoreExpiringEntriesThanFitInTwoSteps();
    kv.close();
    kv = open(new VirtualTime(1));
    time.advance(Duration.ofHours(2));
    assertThat(recordCount(1)).isPositive();
    kv.compact();
    assertThat(recordCount(1)).isZero();
  }

  private void putMoreExpiringEntriesThanFitInTwoSteps() {
    for (int i = 0; i <= 2 * ExpirySweeper.RECORDS_PER_STEP; i++) {
      kv.keyspace("users").put(utf8("user-" + i), VALUE, HOUR);
    }
  }

  @Test
  void expiredEntriesDoNotAccumulateWhenEachProcessEndsBeforeBackgroundWorkRuns() {
    int perRun = ExpirySweeper.RECORDS_PER_STEP + 1_000;
    for (int run = 0; run < 3; run++) {
      Keyspace users = kv.keyspace("users");
      for (int i = 0; i < perRun; i++) {
        users.put(utf8(run + "/" + i), VALUE, HOUR);
      }
      kv.close();
      assertThat(recordCount(1)).as("entries after run %s", run).isEqualTo(perRun);
      time.advance(Duration.ofHours(2));
      kv = open();
    }
  }

  @Test
  void repeatedlyExtendingTheTtlOfAKeyKeepsTheExpiryIndexSmall() {
    Keyspace sessions = kv.keyspace("sessions");
    for (int i = 0; i < 10_000; i++) {
      sessions.put(utf8("s"), utf8("x"), PutOptions.ALWAYS.expiresAfter(Duration.ofMinutes(30)));
      time.advance(Duration.ofMillis(100));
    }
    assertThat(recordCount(ExpiryIndex.KEYSPACE)).isLessThan(70);
  }

  @Test
  void expiryIndexDropsRecordsOfDeletedAndOverwrittenEntries() {
    Keyspace users = kv.keyspace("users");
    for (String key : List.of("deleted", "range", "plain", "longer", "shorter", "appended")) {
      users.put(utf8(key), VALUE, HOUR);
    }
    Bytes otherLongKey = utf8("k".repeat(479) + "2");
    users.put(LONG_KEY, VALUE, HOUR);
    users.put(otherLongKey, VALUE, HOUR);
    kv.keyspace("dropped").put(utf8("a"), VALUE, HOUR);
    time.advance(Duration.ofMinutes(40));
    assertThat(recordCount(ExpiryIndex.KEYSPACE)).isEqualTo(9);

    users.delete(utf8("deleted"));
    users.delete(otherLongKey);
    users.deleteRange(KeyRange.prefix(utf8("r")));
    users.put(utf8("plain"), VALUE);
    users.put(utf8("longer"), VALUE, HOUR);
    users.expire(utf8("shorter"), Expiry.after(Duration.ofMinutes(1)));
    users.append(utf8("appended"), VALUE);
    kv.dropKeyspace("dropped");
    time.advance(Duration.ofSeconds(2));
    assertThat(recordCount(ExpiryIndex.KEYSPACE)).isEqualTo(4);

    time.advance(Duration.ofMinutes(65));
    assertThat(recordCount(1)).as("the remaining records removed their entries").isOne();
    assertThat(recordCount(ExpiryIndex.KEYSPACE)).isZero();
  }

  @Test
  void expiryIndexDropsRecordsOfClosedLeasesAndDeletedLeasedKeys() {
    try (Lease lease = kv.lease(Duration.ofHours(1))) {
      lease.put("users", LONG_KEY, VALUE);
      for (int i = 0; i < 200; i++) {
        lease.put("users", utf8("k" + i), VALUE);
        kv.keyspace("users").delete(utf8("k" + i));
        try (Lease brief = kv.lease(Duration.ofHours(1))) {
          brief.lock("lock" + i).tryLock().orElseThrow().close();
        }
      }
      time.advance(Duration.ofSeconds(3));
      assertThat(recordCount(ExpiryIndex.KEYSPACE))
          .as("the lease, its expiry, its entry and the last fencing token")
          .isEqualTo(4);
    }
  }

  @Test
  @Tag("integration")
  void expiryIndexStaysBoundedEvenIfTheBackgroundCleanupNeverRuns() {
    Keyspace users = kv.keyspace("users");
    PutOptions past = PutOptions.ALWAYS.expiresAt(Instant.ofEpochSecond(1));
    for (int i = 0; i < 100_000; i++) {
      users.put(utf8("deleted" + i), VALUE, HOUR);
      users.delete(utf8("deleted" + i));
      users.put(utf8("expired" + i), VALUE, past);
    }
    assertThat(recordCount(1)).isLessThan(5_000);
    assertThat(recordCount(ExpiryIndex.KEYSPACE)).isLessThan(30_000);
  }

  @Test
  @Tag("campaign")
  void expiryIndexStaysBoundedUnderALongFifoQueueWorkload() {
    Keyspace jobs = kv.keyspace("jobs");
    int live = 60_000;
    for (int i = 1_000_000; i < 1_000_000 + 6 * live; i++) {
      jobs.put(utf8("job" + i), VALUE, HOUR);
      jobs.delete(utf8("job" + (i - live)));
    }
    assertThat(recordCount(ExpiryIndex.KEYSPACE)).isLessThan(3 * live);
  }

  @Test
  void reopenedStoreRemovesExpiryIndexRecordsOfDeletedKeysAndKeepsLiveOnes() {
    kv.close();
    // Like a killed process, this store runs no background task and is never closed.
    Keyspace users = open(new VirtualTime(1)).keyspace("users");
    for (int i = 0; i < 10_000; i++) {
      users.put(utf8("live" + i), VALUE, HOUR);
      users.put(utf8("stale" + i), VALUE, HOUR);
    }
    users.deleteRange(KeyRange.prefix(utf8("stale")));
    assertThat(recordCount(ExpiryIndex.KEYSPACE)).isEqualTo(20_000);
    kv = open();
    time.advance(Duration.ofSeconds(3));
    assertThat(recordCount(ExpiryIndex.KEYSPACE)).isEqualTo(10_000);
  }

  /** Earlier releases would return expired entries; the new format makes them reject the store. */
  @Test
  void writingTheFirstEntryWithATtlRaisesTheOnDiskFormatVersion() {
    assertThat(formatOfLayout()).isEqualTo(1);
    kv.keyspace("users").put(utf8("stays"), utf8("x"));
    assertThat(formatOfLayout()).isEqualTo(1);
    kv.keyspace("users")
        .put(utf8("a"), utf8("x"), PutOptions.ALWAYS.expiresAfter(Duration.ofHours(1)));
    assertThat(formatOfLayout()).isEqualTo(2);
    kv.close();
    kv = open();
    assertThat(kv.keyspace("users").get(utf8("a"))).isPresent();
  }

  private int formatOfLayout() {
    return Objects.requireNonNull(engine.get(engine.table("meta"), utf8("layout")))
        .toByteArray()[0];
  }
}
