package dev.quoin.kv.tck;

import static dev.quoin.kv.tck.Refusals.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.spi.log.LogCursor;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests reopening and dropping records, alone and in random sequences with other calls. */
abstract class LogHistoryTck extends LogSuite {
  LogHistoryTck(Opener opener) {
    super(opener);
  }

  @Test
  void allRecordsSurviveAReopen() {
    List<StoredRecord> records = appendAll(0, 150);
    for (int i = 0; i < 4; i++) {
      reopen();
      assertThat(all(log, 0)).isEqualTo(records);
      assertReadable(log, records);
      assertThat(log.syncedPosition()).isEqualTo(log.endPosition());
      records.addAll(appendAll(1000 * (i + 1), 1000 * (i + 1) + 10));
    }
  }

  @Test
  void logRecordPositionsKeepIncreasingAcrossReopens() {
    long last = 0;
    for (int i = 0; i < 20; i++) {
      for (StoredRecord stored : appendAll(i * 100, i * 100 + 60)) {
        assertThat(stored.position()).isGreaterThan(last);
        last = stored.position();
      }
      log.dropBefore(log.endPosition());
      reopen();
      assertThat(log.endPosition()).isGreaterThan(last);
    }
  }

  @Test
  void reopeningALogManyTimesKeepsItsDiskUsageBounded() {
    append(log, record(1));
    reopen();
    long bytes = log.diskBytes();
    for (int i = 0; i < 200; i++) {
      reopen();
    }
    assertThat(log.diskBytes()).isLessThanOrEqualTo(bytes + FILE_BYTES);
    assertThat(all(log, 0)).hasSize(1);
    assertThat(log.firstPosition()).isLessThan(log.endPosition());
  }

  @Test
  void truncatingTheLogBeforeAPositionKeepsTheRecordsFromThatPositionOn() {
    List<StoredRecord> records = appendAll(0, 400);
    for (int i = 0; i < records.size(); i += 13) {
      log.dropBefore(records.get(i).position());
      List<StoredRecord> rest = records.subList(i, records.size());
      assertThat(all(log, records.get(i).position())).isEqualTo(rest);
      assertThat(log.firstPosition()).isLessThanOrEqualTo(records.get(i).position());
      assertThat(all(log, 0).get(0).position()).isEqualTo(log.firstPosition());
    }
  }

  @Test
  void droppedRecordsStayDroppedAfterAReopen() {
    List<StoredRecord> records = appendAll(0, 400);
    log.dropBefore(records.get(300).position());
    long first = log.firstPosition();
    assertThat(first).isGreaterThan(records.get(0).position());
    for (int opening = 0; opening < 2; opening++) {
      assertThat(log.firstPosition()).isEqualTo(first);
      for (StoredRecord stored : records) {
        if (stored.position() < first) {
          assertRefused(ErrorCode.NOT_FOUND, () -> log.read(stored.position()));
        } else {
          assertThat(log.read(stored.position())).isEqualTo(stored.record());
        }
      }
      reopen();
    }
  }

  @Test
  void logDiskUsageStaysBoundedWhenOldRecordsAreRegularlyDropped() {
    for (int i = 0; i < 100; i++) {
      appendAll(i * 50, i * 50 + 50);
      log.dropBefore(log.endPosition());
    }
    assertThat(log.diskBytes()).isLessThan(12 * FILE_BYTES);
  }

  @Test
  void reusedLogFileDoesNotExposeTheRecordsThatItHeldBefore() {
    List<StoredRecord> former = appendAll(0, 400);
    log.dropBefore(log.endPosition());
    List<StoredRecord> later = appendAll(1000, 1150);
    long first = log.firstPosition();
    for (StoredRecord stored : former) {
      if (stored.position() < first) {
        assertRefused(ErrorCode.NOT_FOUND, () -> log.read(stored.position()));
      }
    }
    reopen();
    assertThat(all(log, later.get(0).position())).isEqualTo(later);
  }

  @Test
  void truncatingTheLogBeforeItsFirstRecordRemovesNothing() {
    log.dropBefore(log.endPosition());
    List<StoredRecord> records = appendAll(0, 50);
    log.dropBefore(0);
    log.dropBefore(-5);
    log.dropBefore(log.firstPosition());
    assertThat(all(log, 0)).isEqualTo(records);
  }

  @Test
  void logCursorFailsWithANotFoundErrorWhenItsNextRecordHasBeenTruncatedAway() {
    appendAll(0, 400);
    try (LogCursor cursor = log.cursor(0);
        LogCursor ahead = log.cursor(log.endPosition())) {
      assertThat(cursor.next()).isTrue();
      Bytes kept = cursor.record();
      log.dropBefore(log.endPosition());
      appendAll(400, 500);
      assertRefused(ErrorCode.NOT_FOUND, cursor::next);
      assertThat(kept).isEqualTo(record(0));
      assertThat(ahead.next()).isTrue();
      assertThat(ahead.record()).isEqualTo(record(400));
    }
  }

  @Test
  void logBehavesLikeAnInMemoryListUnderRandomOperations() {
    long seed = Seeds.next("logBehavesLikeAnInMemoryListUnderRandomOperations");
    Random random = new Random(seed);
    List<StoredRecord> model = new ArrayList<>();
    long dropped = 0;
    int number = 0;
    for (int step = 0; step < Seeds.rounds(3000); step++) {
      int roll = random.nextInt(100);
      if (roll < 70) {
        Bytes record = record(number++);
        model.add(new StoredRecord(append(log, record), record));
      } else if (roll < 78) {
        log.sync();
        assertThat(log.syncedPosition()).isEqualTo(log.endPosition());
      } else if (roll < 81 && !model.isEmpty()) {
        dropped = model.get(random.nextInt(model.size())).position();
        log.dropBefore(dropped);
      } else if (roll < 82) {
        reopen();
      } else if (!model.isEmpty()) {
        StoredRecord stored = model.get(random.nextInt(model.size()));
        assertThat(log.read(stored.position())).as("seed %s", seed).isEqualTo(stored.record());
      }
      long first = log.firstPosition();
      assertThat(model.isEmpty() || first <= Math.max(dropped, model.get(0).position()))
          .as("seed %s: first position %s, dropped before %s", seed, first, dropped)
          .isTrue();
      model.removeIf(stored -> stored.position() < first);
    }
    assertThat(all(log, 0)).as("seed %s", seed).isEqualTo(model);
  }
}
