package dev.quoin.kv.cluster.shard.log;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.tck.internal.FailureAssertions.assertThrown;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.cluster.shard.log.TestLog.Contents;
import dev.quoin.kv.spi.consensus.LoggedEntry;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.tck.fault.FileOperation;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class SharedLogTest extends SharedLogFixture {
  @Test
  void groupStateAndEntriesSurviveReopening() {
    group(1).saveIdentity(utf8("me"));
    group(1).saveMembers(utf8("we"));
    group(1).saveTerm(3, utf8("you"));
    append(group(1), 3, 1, 20);
    group(1).saveSnapshotMetadata(snapshot(12, 3));
    group(1).appliedDurably(7);
    append(group(-2), 1, 1, 3);
    group(-2).truncateFrom(2);
    group(-2).append(2, 2, 255, Bytes.EMPTY);
    Map<Long, Contents> contents = store.contents();
    assertThat(contents.keySet()).containsExactly(-2L, 1L);
    assertThat(contents.get(1L).state())
        .isEqualTo(new GroupState(3, utf8("you"), utf8("me"), utf8("we"), snapshot(12, 3), 0, 7));
    assertThat(contents.get(1L).entries()).hasSize(13);
    assertThat(contents.get(1L).entries().get(0)).isEqualTo(new LoggedEntry(8, 3, 1, data(8)));
    assertThat(contents.get(-2L).entries())
        .containsExactly(
            new LoggedEntry(1, 1, 1, data(1)), new LoggedEntry(2, 2, 255, Bytes.EMPTY));
    for (int i = 0; i < 3; i++) {
      reopen();
      assertThat(store.contents()).isEqualTo(contents);
      assertThat(group(1).lastIndex()).isEqualTo(20);
      assertThat(group(1).term(20)).isEqualTo(3);
    }
  }

  @Test
  void raftLogKeepsEntriesCoveredByASnapshotUntilTheyAreDurablyApplied() {
    append(group(1), 1, 1, 10);
    group(1).saveSnapshotMetadata(snapshot(8, 1));
    assertThat(group(1).firstIndex()).isEqualTo(1);
    assertThat(group(1).entries(1, 8).map(LoggedEntry::index))
        .containsExactly(1L, 2L, 3L, 4L, 5L, 6L, 7L, 8L);
    group(1).appliedDurably(3);
    assertThat(group(1).firstIndex()).isEqualTo(4);
    group(1).appliedDurably(30);
    assertThat(group(1).firstIndex()).isEqualTo(9);
    assertThrown(ErrorCode.NOT_FOUND, () -> group(1).entry(8), "has entries 9 to 10");
    assertThrown(ErrorCode.NOT_FOUND, () -> group(1).entry(11), "has entries 9 to 10");
    group(1).appliedDurably(20);
    assertThat(group(1).state().applied()).isEqualTo(30);
    append(group(1), 1, 11, 12);
    reopen();
    assertThat(group(1).firstIndex()).isEqualTo(9);
    assertThat(group(1).lastIndex()).isEqualTo(12);
  }

  @Test
  void raftLogDiscardsEntriesUpToTheIndexOfAConflictingSnapshot() {
    append(group(1), 1, 1, 10);
    group(1).saveSnapshotMetadata(snapshot(8, 2));
    assertThat(group(1).firstIndex()).isEqualTo(9);
    assertThat(group(1).lastIndex()).isEqualTo(10);
    group(1).saveSnapshotMetadata(snapshot(50, 2));
    assertThat(group(1).firstIndex()).isEqualTo(51);
    assertThat(group(1).lastIndex()).isEqualTo(50);
    append(group(1), 2, 51, 52);
    Map<Long, Contents> contents = store.contents();
    reopen();
    assertThat(store.contents()).isEqualTo(contents);
    assertThrown(ErrorCode.NOT_FOUND, () -> group(1).entry(50), "has entries 51 to 52");
  }

  @Test
  void logRejectsFurtherWritesAfterARaftInvariantIsViolated() {
    List<ThrowingCallable> violations =
        List.of(
            () -> group(1).append(5, 1, 1, Bytes.EMPTY),
            () -> group(1).append(3, 1, 1, Bytes.EMPTY),
            () -> group(1).truncateFrom(2),
            () -> group(1).saveTerm(1, null),
            () -> group(1).saveTerm(2, utf8("another")),
            () -> group(1).saveTerm(2, null),
            () -> group(1).saveSnapshotMetadata(snapshot(2, 1)));
    append(group(1), 1, 1, 3);
    group(1).saveSnapshotMetadata(snapshot(2, 1));
    group(1).saveTerm(2, utf8("one"));
    Map<Long, Contents> contents = store.contents();
    for (ThrowingCallable violation : violations) {
      assertThrown(ErrorCode.INTERNAL, violation, "group 1");
      assertThrown(ErrorCode.INTERNAL, () -> append(group(2), 1, 1, 1), "an earlier write failed");
      assertThatThrownBy(store.log::sync)
          .extracting(e -> ((KvException) e).outcome())
          .isEqualTo(Outcome.IN_DOUBT);
      assertThat(store.contents()).isEqualTo(contents);
      reopen();
      assertThat(store.contents()).isEqualTo(contents);
    }
  }

  @Test
  void savingUnchangedRaftStateWritesNothingToTheLog() {
    group(1).saveIdentity(utf8("me"));
    group(1).saveMembers(utf8("we"));
    group(1).saveTerm(3, null);
    group(1).saveTerm(3, utf8("you"));
    group(1).appliedDurably(7);
    reopen();
    long written = store.log.written();
    group(1).saveIdentity(utf8("me"));
    group(1).saveMembers(utf8("we"));
    group(1).saveTerm(3, utf8("you"));
    group(1).appliedDurably(7);
    group(1).truncateFrom(1);
    assertThat(store.log.written()).isEqualTo(written);
  }

  @Test
  void failedSyncBlocksWritesUntilReopening() {
    append(group(1), 1, 1, 3);
    files.fail(FileOperation.SYNC);
    assertThrown(ErrorCode.IO_ERROR, store.log::sync, "injected");
    files.heal();
    assertStopped();
  }

  @Test
  void failedAppendBlocksWritesOfAllGroupsUntilReopening() {
    append(group(1), 1, 1, 3);
    store.log.sync();
    files.fail(FileOperation.WRITE);
    assertThrown(ErrorCode.IO_ERROR, () -> group(2).saveTerm(1, null), "injected");
    files.heal();
    assertThat(group(2).state()).isEqualTo(GroupState.EMPTY);
    assertStopped();
  }

  private void assertStopped() {
    assertThrown(ErrorCode.IO_ERROR, () -> append(group(1), 1, 4, 4), "an earlier write failed");
    assertThrown(ErrorCode.IO_ERROR, () -> group(1).truncateFrom(2), "an earlier write failed");
    assertThrown(ErrorCode.IO_ERROR, () -> group(1).saveTerm(9, null), "an earlier write failed");
    assertThrown(ErrorCode.IO_ERROR, () -> store.log.forget(1), "an earlier write failed");
    assertThrown(ErrorCode.IO_ERROR, store.log::compact, "an earlier write failed");
    assertThrown(ErrorCode.IO_ERROR, store.log::sync, "an earlier write failed");
    assertThrown(ErrorCode.IO_ERROR, store.log::written, "an earlier write failed");
    assertThat(group(1).entries(1, 3)).hasSize(3);
    reopen();
    assertThat(group(1).lastIndex()).isEqualTo(3);
    append(group(1), 1, 4, 4);
    store.log.sync();
  }

  @Test
  void oversizedRecordIsRejectedWithoutStoppingTheLog() {
    byte[] tooLong = new byte[store.physical.maxRecordBytes()];
    assertThrown(
        ErrorCode.TOO_LARGE, () -> group(1).append(1, 1, 1, Bytes.copyOf(tooLong)), "record: ");
    Bytes field = Bytes.copyOf(new byte[LogRecord.MAX_FIELD_BYTES + 1]);
    assertThrown(ErrorCode.TOO_LARGE, () -> group(1).saveIdentity(field), "65537");
    assertThrown(ErrorCode.TOO_LARGE, () -> group(1).saveTerm(1, field), "65537");
    Bytes chunk = Bytes.copyOf(new byte[SnapshotMetadata.MAX_CHUNKS_BYTES + 1]);
    assertThrown(
        ErrorCode.TOO_LARGE,
        () -> new SnapshotMetadata(1, 1, Bytes.EMPTY, List.of(chunk)),
        "1 chunks totaling 4194305 bytes");
    assertThatCode(store.log::sync).doesNotThrowAnyException();
    assertThat(group(1).isFresh()).isTrue();
    append(group(1), 1, 1, 1);
    assertThatCode(store.log::sync).doesNotThrowAnyException();
  }

  @Test
  void raftGroupDeletedFromTheLogRestartsWithEmptyState() {
    GroupLog former = group(1);
    former.saveTerm(7, utf8("x"));
    append(former, 7, 1, 5);
    append(group(2), 1, 1, 1);
    store.log.forget(1);
    store.log.forget(3);
    assertThrown(
        ErrorCode.CLOSED, () -> former.append(6, 7, 1, Bytes.EMPTY), "removed from the shared log");
    assertThrown(ErrorCode.NOT_FOUND, () -> former.entry(5), "entry 5");
    assertThatCode(store.log::sync).doesNotThrowAnyException();
    assertThat(store.log.groups()).containsExactly(2L);
    reopen();
    assertThat(store.log.groups()).containsExactly(2L);
    group(1).saveTerm(1, null);
    append(group(1), 1, 1, 2);
    reopen();
    assertThat(group(1).state().term()).isEqualTo(1);
    assertThat(group(1).lastIndex()).isEqualTo(2);
  }

  @Test
  void openRejectsMalformedRecordsAndUnknownRecordTypes() {
    append(group(1), 1, 1, 2);
    for (String malformed : List.of("", "\u0000\u0001", "\u0002\u0001\u0000", "\u0004\u0001x")) {
      CrashableFiles disk = new CrashableFiles();
      try (TestLog other = new TestLog(disk)) {
        other.physical.append(ByteBuffer.wrap(utf8(malformed).toByteArray()));
      }
      assertThrown(ErrorCode.DAMAGED, () -> new TestLog(disk.afterKill()), "at position");
    }
    CrashableFiles newer = new CrashableFiles();
    try (TestLog other = new TestLog(newer)) {
      other.physical.append(ByteBuffer.wrap(new byte[] {5, 1}));
    }
    assertThrown(ErrorCode.FORMAT_TOO_NEW, () -> new TestLog(newer.afterKill()), "type: 5");
  }

  @Test
  void openReportsAMissingEntryAsDamage() {
    CrashableFiles disk = new CrashableFiles();
    try (TestLog other = new TestLog(disk)) {
      other.log.group(1).append(1, 1, 1, data(1));
      other.physical.append(LogRecord.entry(1, new LoggedEntry(3, 1, 1, data(3))));
    }
    assertThrown(ErrorCode.DAMAGED, () -> new TestLog(disk.afterKill()), "entry 2 is missing");
    CrashableFiles truncated = new CrashableFiles();
    try (TestLog other = new TestLog(truncated)) {
      GroupState state = GroupState.EMPTY.withSnapshotMetadata(snapshot(4, 1), 0).withApplied(2);
      other.physical.append(LogRecord.state(1, state));
      other.physical.append(LogRecord.entry(1, new LoggedEntry(3, 1, 1, data(3))));
    }
    assertThrown(ErrorCode.DAMAGED, () -> new TestLog(truncated.afterKill()), "entry 4 is missing");
  }

  @Test
  void openingTheRaftLogRejectsATargetSizeBelowTheMinimum() {
    assertThrown(
        ErrorCode.INVALID_ARGUMENT, () -> SharedLog.open(store.physical, 100), "targetBytes: 100");
  }
}
