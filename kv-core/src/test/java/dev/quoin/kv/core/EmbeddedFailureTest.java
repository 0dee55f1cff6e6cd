package dev.quoin.kv.core;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.tck.internal.Failures.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Version;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.core.meta.RevisionSource;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.tck.internal.EngineDecorator;
import dev.quoin.kv.tck.internal.FakeClock;
import dev.quoin.kv.tck.internal.Stores;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EmbeddedFailureTest {
  @TempDir Path directory;

  /** An engine whose writes fail with IN_DOUBT for a chosen table name, or for "batch". */
  private static final class FailingEngine extends EngineDecorator {
    Predicate<String> failsFor = name -> false;

    FailingEngine(StorageEngine inner) {
      super(inner);
    }

    @Override
    protected void beforeWrite(@Nullable Table table) {
      if (failsFor.test(table == null ? "batch" : table.name())) {
        throw new KvException(ErrorCode.IO_ERROR, Outcome.IN_DOUBT, "no more disk");
      }
    }

    @Override
    public @Nullable Bytes get(Table table, Bytes key) {
      if (key.equals(utf8("damaged"))) {
        throw KvException.notApplied(ErrorCode.DAMAGED, "bad checksum");
      }
      if (key.equals(utf8("unreadable"))) {
        throw KvException.notApplied(ErrorCode.IO_ERROR, "read error");
      }
      return super.get(table, key);
    }
  }

  @Test
  void putIsInDoubtIfItsDataWriteFailsButNotAppliedIfItsMetadataWriteFails() {
    FailingEngine engine = new FailingEngine(Stores.engine(directory.resolve("e")));
    try (EmbeddedKv kv = EmbeddedKv.open(engine)) {
      Keyspace keyspace = kv.keyspace("k");
      engine.failsFor = "batch"::equals;
      KvException creation = failureOf(() -> keyspace.put(utf8("a"), utf8("1")));
      assertThat(creation).hasMessage("cannot create keyspace k: no more disk");
      assertThat(creation.outcome()).isEqualTo(Outcome.NOT_APPLIED);
      engine.failsFor = "meta"::equals;
      KvException reservation = failureOf(() -> keyspace.put(utf8("a"), utf8("1")));
      assertThat(reservation).hasMessageContaining("cannot reserve revisions");
      assertThat(reservation.outcome()).isEqualTo(Outcome.NOT_APPLIED);
      assertThat(reservation.code()).isEqualTo(ErrorCode.IO_ERROR);
      engine.failsFor = "d1"::equals;
      assertThat(failureOf(() -> keyspace.put(utf8("a"), utf8("1"))).outcome())
          .as("the data write, after revisions were reserved")
          .isEqualTo(Outcome.IN_DOUBT);
      engine.failsFor = name -> false;
      keyspace.put(utf8("a"), utf8("1"));
      engine.failsFor = "batch"::equals;
      Batch batch = Batch.builder().put(utf8("a"), utf8("2")).build();
      assertThat(failureOf(() -> keyspace.batch(batch)).outcome()).isEqualTo(Outcome.IN_DOUBT);
      engine.failsFor = name -> false;
      assertThat(keyspace.get(utf8("a")).orElseThrow().value()).isEqualTo(utf8("1"));
      keyspace.batch(batch);
      assertThat(keyspace.count(KeyRange.all())).isEqualTo(1);
    }
  }

  @Test
  void deleteRemovesADamagedEntryButFailsOnAnIoError() {
    try (EmbeddedKv kv =
        EmbeddedKv.open(new FailingEngine(Stores.engine(directory.resolve("e"))))) {
      Keyspace keyspace = kv.keyspace("k");
      keyspace.put(utf8("damaged"), utf8("1"));
      keyspace.put(utf8("unreadable"), utf8("1"));
      assertThat(failureOf(() -> keyspace.get(utf8("damaged"))).code())
          .isEqualTo(ErrorCode.DAMAGED);
      assertThat(keyspace.delete(utf8("damaged"))).isTrue();
      assertThat(failureOf(() -> keyspace.delete(utf8("unreadable"))).code())
          .isEqualTo(ErrorCode.IO_ERROR);
      assertThat(keyspace.count(KeyRange.all())).isEqualTo(1);
    }
  }

  @Test
  void rangeDeletionThatFailsHalfwayReportsThatItWasPartlyApplied() {
    FailingEngine engine = new FailingEngine(Stores.engine(directory.resolve("e")));
    try (EmbeddedKv kv = EmbeddedKv.open(engine)) {
      Keyspace keyspace = kv.keyspace("k");
      fill(keyspace, KeyspaceWrites.REMOVED_PER_STEP + 10);
      int[] batches = new int[1];
      engine.failsFor = name -> name.equals("batch") && ++batches[0] == 2;
      KvException failed = failureOf(() -> keyspace.deleteRange(KeyRange.all()));
      assertThat(failed.outcome()).isEqualTo(Outcome.PARTIAL);
      assertThat(failed).hasMessageContaining("failed after deleting 4096 entries: no more disk");
      assertThat(keyspace.deleteRange(KeyRange.all())).isEqualTo(10);
      fill(keyspace, 1);
      engine.failsFor = "batch"::equals;
      assertThat(failureOf(() -> keyspace.deleteRange(KeyRange.all())).outcome())
          .isEqualTo(Outcome.IN_DOUBT);
    }
  }

  private static void fill(Keyspace keyspace, int count) {
    Batch.Builder batch = Batch.builder();
    for (int i = 0; i < count; i++) {
      batch.put(utf8("k%06d".formatted(i)), Bytes.EMPTY);
    }
    keyspace.batch(batch.build());
  }

  @Test
  void multiKeyOperationsFailWhenTheirDeadlinePasses() {
    FakeClock clock = new FakeClock();
    EmbeddedOptions options =
        EmbeddedOptions.defaults().platform(Platform.system().withClock(clock));
    try (EmbeddedKv kv = EmbeddedKv.open(Stores.engine(directory.resolve("e")), options)) {
      Keyspace keyspace = kv.keyspace("k");
      fill(keyspace, 2 * KeyspaceWrites.REMOVED_PER_STEP);
      List<Bytes> keys = new ArrayList<>();
      for (int i = 0; i < 1000; i++) {
        keys.add(utf8("k" + i));
      }
      clock.advanceOnEachRead(Duration.ofSeconds(4));
      for (ThrowingCallable call :
          List.<ThrowingCallable>of(
              () -> keyspace.count(KeyRange.all()),
              () -> keyspace.scan(Scan.all()),
              () -> keyspace.getAll(keys))) {
        KvException failed = failureOf(call);
        assertThat(failed.code()).isEqualTo(ErrorCode.DEADLINE_EXCEEDED);
        assertThat(failed.outcome()).isEqualTo(Outcome.NOT_APPLIED);
        assertThat(failed).hasMessage("the call timed out after PT10S");
      }
      clock.advanceOnEachRead(Duration.ofSeconds(6));
      KvException partial = failureOf(() -> keyspace.deleteRange(KeyRange.all()));
      assertThat(partial.code()).isEqualTo(ErrorCode.DEADLINE_EXCEEDED);
      assertThat(partial.outcome()).isEqualTo(Outcome.PARTIAL);
      clock.advanceOnEachRead(Duration.ofSeconds(11));
      assertThat(failureOf(() -> keyspace.deleteRange(KeyRange.all())).outcome())
          .isEqualTo(Outcome.NOT_APPLIED);
      clock.advanceOnEachRead(Duration.ZERO);
      assertThat(keyspace.count(KeyRange.all())).isEqualTo(KeyspaceWrites.REMOVED_PER_STEP);
    }
  }

  /** Simulates each crash by abandoning the store without closing it. */
  @Test
  void revisionsAreNeverReusedAfterACrash() {
    StorageEngine engine = Stores.engine(directory.resolve("e"));
    try (engine) {
      Version last = new Version(0, 0);
      for (int crash = 0; crash < 5; crash++) {
        EmbeddedKv kv = EmbeddedKv.open(engine);
        for (int i = 0; i < 3; i++) {
          Version version = kv.keyspace("k").put(utf8("a"), utf8("1"));
          assertThat(version).isGreaterThan(last);
          last = version;
        }
      }
      assertThat(last.index()).isGreaterThan(4 * RevisionSource.RESERVED);
    }
  }

  @Test
  void revisionNumbersNeverExceedThePersistedHighWaterMark() {
    StorageEngine engine = Stores.engine(directory.resolve("e"));
    try (engine) {
      FakeClock clock = new FakeClock();
      RevisionSource source =
          new RevisionSource(
              engine, engine.table(MetaRecord.TABLE), Platform.system().withClock(clock));
      for (long i = 1; i <= 2 * RevisionSource.RESERVED; i++) {
        long revision = source.next();
        if (revision != i) {
          throw new AssertionError("revision " + revision + ", expected " + i);
        }
        if (i % 100_000 == 0 || i % RevisionSource.RESERVED < 3) {
          Bytes record = engine.get(engine.table(MetaRecord.TABLE), RevisionSource.KEY);
          assertThat(MetaRecord.open(RevisionSource.KEY, record).getLong())
              .isGreaterThanOrEqualTo(revision);
        }
      }
      long time = source.timestamp();
      clock.setWallMillis(0);
      RevisionSource next =
          new RevisionSource(
              engine, engine.table(MetaRecord.TABLE), Platform.system().withClock(clock));
      assertThat(next.next()).isGreaterThan(2 * RevisionSource.RESERVED);
      assertThat(next.timestamp()).as("timestamp after a restart").isGreaterThanOrEqualTo(time);
    }
  }
}
