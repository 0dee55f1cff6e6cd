package dev.quoin.kv.tck;

import static dev.quoin.kv.tck.Refusals.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.log.PhysicalLog;
import dev.quoin.kv.spi.runtime.FileStore.OpenMode;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.StorageFile;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.tck.fault.FileOperation;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests a log under power loss, full disks, device failures and bit flips. */
abstract class LogCrashTck extends LogSuite {
  private static final Path DIRECTORY = Path.of("/disk/log");

  LogCrashTck(Opener opener) {
    super(opener);
  }

  private PhysicalLog openOn(CrashableFiles disk) {
    return opener.open(DIRECTORY, Platform.system().withFiles(disk), FILE_BYTES);
  }

  /** The state that the log is expected to recover after a crash. */
  private static final class ExpectedState {
    final List<StoredRecord> appended = new ArrayList<>();
    long synced;
    long droppedBefore;
    int number;

    /** Checks a recovered log, and makes its contents the new expected state. */
    void check(PhysicalLog log, String description) {
      List<StoredRecord> found = all(log, 0);
      // The log may start later than this only if nothing was synced and all records were lost.
      long first = Math.min(log.firstPosition(), Math.max(droppedBefore, firstOf(appended, log)));
      List<StoredRecord> expected =
          appended.stream().filter(stored -> stored.position() >= first).toList();
      // The append that the crash interrupted may have survived, but only as a whole.
      int common = Math.min(found.size(), expected.size());
      assertThat(found.subList(0, common)).as(description).isEqualTo(expected.subList(0, common));
      assertThat(found.size()).as(description).isLessThanOrEqualTo(expected.size() + 1);
      if (found.size() > expected.size()) {
        assertThat(found.get(common).record()).as(description).isEqualTo(record(number));
      }
      for (StoredRecord stored : expected) {
        if (stored.position() < synced) {
          assertThat(found).as("%s: synced up to %s", description, synced).contains(stored);
        }
      }
      appended.clear();
      appended.addAll(found);
      number += 1000;
      synced = log.syncedPosition();
    }

    private static long firstOf(List<StoredRecord> records, PhysicalLog log) {
      return records.isEmpty() ? log.endPosition() : records.get(0).position();
    }
  }

  /** Appends, syncs and drops at random until the power fails. */
  private static void writeUntilCrash(
      PhysicalLog log, ExpectedState state, Random random, int steps) {
    for (int step = 0; step < steps; step++) {
      int roll = random.nextInt(100);
      if (roll < 80) {
        Bytes record = record(state.number);
        state.appended.add(new StoredRecord(append(log, record), record));
        state.number++;
      } else if (roll < 96) {
        long end = log.endPosition();
        log.sync();
        state.synced = end;
      } else if (!state.appended.isEmpty()) {
        long position = state.appended.get(random.nextInt(state.appended.size())).position();
        state.droppedBefore = Math.max(state.droppedBefore, position);
        log.dropBefore(position);
      }
    }
  }

  private void crashRepeatedly(boolean withPowerLoss, long seed, int runs) {
    Random random = new Random(seed);
    CrashableFiles disk = new CrashableFiles();
    ExpectedState state = new ExpectedState();
    for (int run = 0; run < runs; run++) {
      disk.losePowerAt(1 + random.nextInt(run % 4 == 3 ? 30 : 400));
      @Nullable PhysicalLog current = null;
      try {
        current = openOn(disk);
        state.check(current, "seed " + seed + ", run " + run);
        writeUntilCrash(current, state, random, 10_000);
      } catch (KvException e) {
        assertThat(e.code()).as("seed %s, run %s", seed, run).isEqualTo(ErrorCode.IO_ERROR);
      }
      assertThat(disk.isLost()).as("seed %s, run %s: the power failed", seed, run).isTrue();
      // Sometimes only kill the process, so that the next run must sync inherited writes.
      boolean losePower = withPowerLoss && random.nextInt(4) > 0;
      CrashableFiles next = losePower ? disk.afterPowerLoss(random.nextLong()) : disk.afterKill();
      closeQuietly(current);
      disk = next;
    }
    try (PhysicalLog last = openOn(disk)) {
      state.check(last, "seed " + seed + ", at the end");
    }
  }

  private static void closeQuietly(@Nullable PhysicalLog dead) {
    if (dead != null) {
      Throwable thrown = catchThrowable(dead::close);
      assertThat(thrown == null || thrown instanceof KvException).as("%s", thrown).isTrue();
    }
  }

  @Test
  void syncedRecordsSurvivePowerLossAtAnyMoment() {
    long seed = Seeds.next("syncedRecordsSurvivePowerLossAtAnyMoment");
    for (int round = 0; round < Seeds.rounds(40); round++) {
      crashRepeatedly(true, seed + round, 8);
    }
  }

  @Test
  void logRecoversSyncedRecordsAfterAProcessKillAtAnyMoment() {
    long seed = Seeds.next("logRecoversSyncedRecordsAfterAProcessKillAtAnyMoment");
    for (int round = 0; round < Seeds.rounds(10); round++) {
      crashRepeatedly(false, seed + round, 8);
    }
  }

  @Test
  void unsyncedAppendsSurviveAProcessKill() {
    CrashableFiles disk = new CrashableFiles();
    List<StoredRecord> records = new ArrayList<>();
    for (int run = 0; run < 5; run++) {
      PhysicalLog current = openOn(disk);
      assertThat(all(current, 0)).isEqualTo(records);
      for (int i = 0; i < 60; i++) {
        Bytes record = record(run * 100 + i);
        records.add(new StoredRecord(append(current, record), record));
      }
      disk = disk.afterKill();
      closeQuietly(current);
    }
    try (PhysicalLog last = openOn(disk)) {
      assertThat(all(last, 0)).isEqualTo(records);
    }
  }

  @Test
  void logRecoversRecordsWithoutGapsAtLeastUpToTheLastSyncAfterAPowerLoss() {
    long seed = Seeds.next("logRecoversRecordsWithoutGapsAtLeastUpToTheLastSyncAfterAPowerLoss");
    CrashableFiles disk = new CrashableFiles();
    PhysicalLog current = openOn(disk);
    for (int i = 0; i < 90; i++) {
      append(current, record(i));
    }
    current.sync();
    List<StoredRecord> synced = all(current, 0);
    for (int i = 90; i < 130; i++) {
      append(current, record(i));
    }
    List<StoredRecord> everything = all(current, 0);
    for (int round = 0; round < Seeds.rounds(100); round++) {
      try (PhysicalLog found = openOn(disk.afterPowerLoss(seed + round))) {
        List<StoredRecord> recovered = all(found, 0);
        assertThat(recovered.size())
            .as("seed %s", seed + round)
            .isGreaterThanOrEqualTo(synced.size());
        assertThat(recovered)
            .as("seed %s", seed + round)
            .isEqualTo(everything.subList(0, recovered.size()));
      }
    }
    closeQuietly(current);
  }

  @Test
  void damageToSyncedRecordsIsReportedAndNeverTruncated() throws Exception {
    List<StoredRecord> records = appendAll(0, 60);
    log.sync();
    records.addAll(appendAll(60, 70));
    log.close();
    assertDamageIsReported(records.get(20).record());
  }

  @Test
  void corruptLastRecordOfACleanlyClosedLogIsReportedAsDamage() throws Exception {
    List<StoredRecord> records = appendAll(0, 10);
    log.close();
    assertDamageIsReported(records.get(9).record());
  }

  private void assertDamageIsReported(Bytes record) throws Exception {
    Path file = damage(record);
    Throwable thrown = catchThrowable(this::open);
    assertThat(thrown).isInstanceOf(KvException.class);
    assertThat(((KvException) thrown).code()).isEqualTo(ErrorCode.DAMAGED);
    assertThat(thrown).hasMessageContaining(file.getFileName().toString());
    assertThat(((KvException) thrown).outcome()).isEqualTo(Outcome.NOT_APPLIED);
    assertRefused(ErrorCode.DAMAGED, this::open);
  }

  @Test
  void readingALogRecordCorruptedWhileTheLogIsOpenFailsWithACorruptionError() throws Exception {
    List<StoredRecord> records = appendAll(0, 60);
    StoredRecord damaged = records.get(20);
    damage(damaged.record());
    assertRefused(ErrorCode.DAMAGED, () -> log.read(damaged.position()));
    assertRefused(ErrorCode.DAMAGED, () -> all(log, damaged.position()));
    assertReadable(log, records.subList(21, 60));
  }

  /** Flips one bit in the middle of a record, and returns the file that contains it. */
  private Path damage(Bytes record) throws Exception {
    String wanted = new String(record.toByteArray(), java.nio.charset.StandardCharsets.ISO_8859_1);
    for (Path file : files.list(home())) {
      String content =
          new String(files.readAll(file), java.nio.charset.StandardCharsets.ISO_8859_1);
      int at = content.indexOf(wanted);
      if (at >= 0) {
        int middle = at + wanted.length() / 2;
        byte[] flipped = {(byte) (content.charAt(middle) ^ 0x10)};
        try (StorageFile opened = files.open(file, OpenMode.WRITE)) {
          opened.write(ByteBuffer.wrap(flipped), middle);
        }
        return file;
      }
    }
    throw new AssertionError("no file holds the record " + record);
  }

  @Test
  void logRejectsAppendsAndSyncsAfterAFailedSyncUntilReopened() {
    List<StoredRecord> records = appendAll(0, 30);
    log.sync();
    long synced = log.syncedPosition();
    records.addAll(appendAll(30, 40));
    files.fail(FileOperation.SYNC);
    KvException failure = (KvException) catchThrowable(() -> log.sync());
    assertThat(failure).isNotNull();
    assertThat(failure.code()).isEqualTo(ErrorCode.IO_ERROR);
    assertThat(failure.outcome()).isEqualTo(Outcome.IN_DOUBT);
    files.heal();
    assertRefused(ErrorCode.IO_ERROR, () -> append(log, record(99)));
    assertThat(catchThrowable(() -> log.sync())).isInstanceOf(KvException.class);
    assertThat(log.syncedPosition()).isEqualTo(synced);
    assertReadable(log, records);
    assertThat(all(log, 0)).isEqualTo(records);
    reopen();
    assertThat(all(log, 0)).isEqualTo(records);
    assertThat(log.read(append(log, record(100)))).isEqualTo(record(100));
    log.sync();
  }

  @Test
  void logRejectsAppendsAndSyncsAfterAFailedAppendUntilReopened() {
    List<StoredRecord> records = appendAll(0, 30);
    files.fail(FileOperation.WRITE);
    KvException failure = (KvException) catchThrowable(() -> append(log, record(30)));
    assertThat(failure).isNotNull();
    assertThat(failure.code()).isEqualTo(ErrorCode.IO_ERROR);
    files.heal();
    assertRefused(ErrorCode.IO_ERROR, () -> append(log, record(99)));
    assertThat(catchThrowable(() -> log.sync())).isInstanceOf(KvException.class);
    assertReadable(log, records);
    reopen();
    assertThat(all(log, 0)).startsWith(records.toArray(StoredRecord[]::new));
    append(log, record(100));
    log.sync();
  }

  @Test
  void aFullDiskFailsAppendsAndLosesNoRecords() {
    List<StoredRecord> records = appendAll(0, 30);
    log.sync();
    files.limitSpace(FILE_BYTES / 2);
    KvException failure = null;
    for (int i = 30; failure == null && i < 1000; i++) {
      try {
        records.add(new StoredRecord(append(log, record(i)), record(i)));
      } catch (KvException e) {
        failure = e;
      }
    }
    assertThat(failure).isNotNull();
    assertThat(failure.code()).isEqualTo(ErrorCode.NO_SPACE);
    assertThat(failure.outcome()).isEqualTo(Outcome.NOT_APPLIED);
    assertRefused(ErrorCode.NO_SPACE, () -> append(log, record(99)));
    assertReadable(log, records);
    log.sync();
    reopen();
    assertThat(all(log, 0)).as("records after reopening on a full disk").isEqualTo(records);
    log.dropBefore(records.getLast().position());
    records = all(log, 0);
    files.heal();
    records.add(new StoredRecord(append(log, record(100)), record(100)));
    log.sync();
    assertThat(all(log, 0)).isEqualTo(records);
  }

  @Test
  void appendsUseThePreallocatedSpaceWhenTheDiskIsFull() {
    appendAll(0, 30);
    files.limitSpace(0);
    long room = log.roomBytes();
    assumeTrue(room < Long.MAX_VALUE, "the log does not reserve disk space");
    int number = 30;
    while (room > FILE_BYTES / 4) {
      append(log, record(number++));
      room = log.roomBytes();
    }
    assertThat(all(log, 0)).hasSize(number);
  }
}
