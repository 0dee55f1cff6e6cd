package dev.quoin.kv.cluster.raft;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.tck.internal.FailureAssertions.assertThrown;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.log.GroupLog;
import dev.quoin.kv.cluster.shard.log.StoredGroup;
import dev.quoin.kv.cluster.shard.log.TestLog;
import dev.quoin.kv.consensus.raft.codec.Operation;
import dev.quoin.kv.consensus.raft.codec.RaftCodec;
import dev.quoin.kv.consensus.raft.codec.RaftId;
import dev.quoin.kv.consensus.raft.store.GroupStore;
import dev.quoin.kv.consensus.raft.store.PayloadBudget;
import dev.quoin.kv.consensus.raft.store.RestoredGroup;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.tck.fault.FaultyFiles;
import dev.quoin.kv.tck.fault.FileOperation;
import io.microraft.MembershipChangeMode;
import io.microraft.RaftEndpoint;
import io.microraft.model.RaftModelFactory;
import io.microraft.model.groupop.UpdateRaftGroupMembersOp;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.log.SnapshotEntry;
import io.microraft.model.persistence.RaftEndpointPersistentState;
import io.microraft.model.persistence.RaftTermPersistentState;
import io.microraft.persistence.RestoredRaftState;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class GroupStoreTest {
  private static final RaftModelFactory MODELS = new DefaultRaftModelFactory();
  private static final RaftId A = new RaftId("a/1");
  private static final RaftId B = new RaftId("b/1");

  private final CrashableFiles disk = new CrashableFiles();
  private final FaultyFiles files = new FaultyFiles(disk);
  private TestLog shared = new TestLog(files);
  private GroupStore store =
      new GroupStore(new StoredGroup(shared.log.group(7)), new PayloadBudget(() -> 100));

  @AfterEach
  void close() {
    files.heal();
    shared.close();
  }

  private @Nullable RestoredRaftState reopenAndRestore() {
    close();
    shared = new TestLog(files);
    store = new GroupStore(new StoredGroup(shared.log.group(7)), new PayloadBudget(() -> 100));
    return RestoredGroup.of(7, new StoredGroup(shared.log.group(7)));
  }

  private void begin() throws IOException {
    store.persistAndFlushLocalEndpoint(identity(true));
    store.persistAndFlushInitialGroupMembers(members(0));
  }

  private static RaftEndpointPersistentState identity(boolean voting) {
    return MODELS
        .createRaftEndpointPersistentStateBuilder()
        .setLocalEndpoint(A)
        .setVoting(voting)
        .build();
  }

  private static RaftGroupMembersView members(long index) {
    return MODELS
        .createRaftGroupMembersViewBuilder()
        .setLogIndex(index)
        .setMembers(List.of(A, B))
        .setVotingMembers(List.of(B))
        .build();
  }

  private static RaftTermPersistentState term(int term, @Nullable RaftEndpoint vote) {
    return MODELS.createRaftTermPersistentStateBuilder().setTerm(term).setVotedFor(vote).build();
  }

  private static LogEntry entry(long index, int term) {
    return RaftCodec.logEntry(index, term, Operation.of(utf8("entry " + index)));
  }

  private static SnapshotChunk chunk(long index, int term, int number, int count) {
    return MODELS
        .createSnapshotChunkBuilder()
        .setIndex(index)
        .setTerm(term)
        .setOperation(Operation.of(utf8(index + ":" + number)))
        .setSnapshotChunkIndex(number)
        .setSnapshotChunkCount(count)
        .setGroupMembersView(members(3))
        .build();
  }

  private static Bytes payload(Object operation) {
    return ((Operation) operation).payload();
  }

  @Test
  void raftStoreRestoresNothingIfTheInitialMembersWereNeverSaved() throws IOException {
    assertThat(RestoredGroup.of(7, new StoredGroup(shared.log.group(7)))).isNull();
    store.persistAndFlushLocalEndpoint(identity(true));
    assertThat(reopenAndRestore()).isNull();
  }

  /** Power is lost after a snapshot makes the replica a voter, but before it saves that flag. */
  @Test
  void raftStoreRestoresALearnerAsAVoterIfItsSnapshotListsItAsOne() throws IOException {
    store.persistAndFlushLocalEndpoint(identity(false));
    store.persistAndFlushInitialGroupMembers(members(0));
    RaftGroupMembersView both =
        MODELS
            .createRaftGroupMembersViewBuilder()
            .setLogIndex(3)
            .setMembers(List.of(A, B))
            .setVotingMembers(List.of(A, B))
            .build();
    store.persistSnapshotChunk(
        MODELS
            .createSnapshotChunkBuilder()
            .setIndex(9)
            .setTerm(1)
            .setOperation(Operation.of(utf8("handle")))
            .setSnapshotChunkIndex(0)
            .setSnapshotChunkCount(1)
            .setGroupMembersView(both)
            .build());
    RestoredRaftState state = requireNonNull(reopenAndRestore());
    assertThat(state.getLocalEndpointPersistentState().isVoting()).isTrue();
  }

  @Test
  void newGroupIsRestoredWithTermZeroAndItsInitialMembers() throws IOException {
    begin();
    RestoredRaftState state = requireNonNull(reopenAndRestore());
    assertThat(state.getTermPersistentState().getTerm()).isZero();
    assertThat(state.getTermPersistentState().getVotedFor()).isNull();
    assertThat(state.getSnapshotEntry()).isNull();
    assertThat(state.getLogEntries()).isEmpty();
    assertThat(state.getLocalEndpointPersistentState().getLocalEndpoint()).isEqualTo(A);
    assertThat(state.getLocalEndpointPersistentState().isVoting())
        .as("the membership overrides the stored voting flag")
        .isFalse();
    assertThat(state.getInitialGroupMembers().getLogIndex()).isZero();
    assertThat(state.getInitialGroupMembers().getMembers()).containsExactly(A, B);
    assertThat(state.getInitialGroupMembers().getVotingMembers()).containsExactly(B);
  }

  @Test
  void raftStoreRestoresTheTermTheVoteAndTheLogAfterReopening() throws IOException {
    begin();
    store.persistAndFlushLocalEndpoint(identity(false));
    store.persistAndFlushTerm(term(3, null));
    store.persistAndFlushTerm(term(3, B));
    store.persistLogEntries(List.of(entry(1, 1), entry(2, 1), entry(3, 2)));
    store.truncateLogEntriesFrom(3);
    UpdateRaftGroupMembersOp change =
        MODELS
            .createUpdateRaftGroupMembersOpBuilder()
            .setMembers(List.of(A))
            .setVotingMembers(List.of(A))
            .setEndpoint(B)
            .setMode(MembershipChangeMode.REMOVE_MEMBER)
            .build();
    store.persistLogEntries(List.of(RaftCodec.logEntry(3, 3, change)));
    store.flush();
    RestoredRaftState state = requireNonNull(reopenAndRestore());
    assertThat(state.getLocalEndpointPersistentState().isVoting())
        .as("the last membership change overrides the stored voting flag")
        .isTrue();
    assertThat(state.getTermPersistentState().getTerm()).isEqualTo(3);
    assertThat(state.getTermPersistentState().getVotedFor()).isEqualTo(B);
    assertThat(state.getLogEntries()).extracting(LogEntry::getIndex).containsExactly(1L, 2L, 3L);
    assertThat(state.getLogEntries()).extracting(LogEntry::getTerm).containsExactly(1, 1, 3);
    assertThat(payload(state.getLogEntries().get(1).getOperation())).isEqualTo(utf8("entry 2"));
    UpdateRaftGroupMembersOp found =
        (UpdateRaftGroupMembersOp) state.getLogEntries().get(2).getOperation();
    assertThat(found.getEndpoint()).isEqualTo(B);
    assertThat(RaftCodec.encode(found)).isEqualTo(RaftCodec.encode(change));
  }

  @Test
  void snapshotTakesEffectOnlyWhenAllChunksAreStored() throws IOException {
    begin();
    store.persistAndFlushTerm(term(1, null));
    for (long index = 1; index <= 8; index++) {
      store.persistLogEntries(List.of(entry(index, 1)));
    }
    store.persistSnapshotChunk(chunk(20, 2, 1, 2));
    store.persistSnapshotChunk(chunk(5, 1, 0, 3));
    store.persistSnapshotChunk(chunk(5, 1, 2, 3));
    store.persistSnapshotChunk(chunk(5, 1, 2, 3));
    assertThat(shared.log.group(7).state().snapshot().index()).isZero();
    store.persistSnapshotChunk(chunk(5, 1, 1, 3));
    store.truncateLogEntriesUntil(5);
    assertThat(shared.log.group(7).firstIndex()).isEqualTo(1);
    store.persistSnapshotChunk(chunk(20, 2, 0, 2));
    assertThat(shared.log.group(7).lastIndex()).isEqualTo(20);
    store.persistLogEntries(List.of(entry(21, 2)));
    SnapshotEntry snapshot = requireNonNull(requireNonNull(reopenAndRestore()).getSnapshotEntry());
    assertThat(snapshot.getIndex()).isEqualTo(20);
    assertThat(snapshot.getTerm()).isEqualTo(2);
    assertThat(snapshot.getSnapshotChunkCount()).isEqualTo(2);
    assertThat(snapshot.getGroupMembersView().getLogIndex()).isEqualTo(3);
    assertThat((List<?>) snapshot.getOperation())
        .extracting(one -> payload(((SnapshotChunk) one).getOperation()))
        .containsExactly(utf8("20:0"), utf8("20:1"));
    assertThat(requireNonNull(reopenAndRestore()).getLogEntries())
        .extracting(LogEntry::getIndex)
        .containsExactly(21L);
  }

  @Test
  void incompleteSnapshotIsDiscardedWhenItsChunksAreDeletedOrTheRaftStoreReopens()
      throws IOException {
    begin();
    store.persistSnapshotChunk(chunk(20, 2, 0, 2));
    store.deleteSnapshotChunks(20, 2);
    store.persistSnapshotChunk(chunk(20, 2, 1, 2));
    assertThat(requireNonNull(reopenAndRestore()).getSnapshotEntry()).isNull();
    store.persistSnapshotChunk(chunk(20, 2, 0, 2));
    assertThat(requireNonNull(reopenAndRestore()).getSnapshotEntry()).isNull();
  }

  @Test
  void logEntriesCoveredByASnapshotStayReadableWhileTheyAreUnapplied() throws IOException {
    begin();
    for (long index = 1; index <= 8; index++) {
      store.persistLogEntries(List.of(entry(index, 1)));
    }
    shared.log.group(7).appliedDurably(3);
    store.persistSnapshotChunk(chunk(6, 1, 0, 1));
    RestoredRaftState state = requireNonNull(reopenAndRestore());
    assertThat(state.getLogEntries()).extracting(LogEntry::getIndex).containsExactly(7L, 8L);
    GroupLog log = shared.log.group(7);
    assertThat(log.entries(4, 6).map(one -> one.data()))
        .containsExactly(utf8("entry 4"), utf8("entry 5"), utf8("entry 6"));
  }

  @Test
  void raftStoreThrowsIoExceptionOnInvalidInputOrAFailedWrite() throws IOException {
    begin();
    assertThatThrownBy(() -> store.persistSnapshotChunk(chunk(5, 1, 3, 3)))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("chunk 3 of 3");
    assertThatThrownBy(() -> store.persistLogEntries(List.of(RaftCodec.logEntry(1, 1, "text"))))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("java.lang.String");
    store.persistLogEntries(List.of(entry(1, 1)));
    files.fail(FileOperation.WRITE);
    assertThatThrownBy(() -> store.persistAndFlushTerm(term(1, A)))
        .isInstanceOf(IOException.class)
        .hasCauseInstanceOf(KvException.class);
    files.heal();
    assertThatThrownBy(() -> store.persistLogEntries(List.of(entry(2, 1))))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("an earlier write failed");
    assertThat(requireNonNull(reopenAndRestore()).getTermPersistentState().getTerm()).isZero();
  }

  @Test
  void restoreReportsMissingOrMalformedMembersAsDamage() {
    GroupLog log = shared.log.group(7);
    log.saveTerm(1, null);
    assertDamaged(log, "identity or initial members are missing");
    new StoredGroup(log).saveIdentity(new NodeId("a"), true);
    log.saveMembers(utf8("?"));
    assertDamaged(log, "malformed members");
  }

  private static void assertDamaged(GroupLog log, String why) {
    assertThrown(ErrorCode.DAMAGED, () -> RestoredGroup.of(log.group(), new StoredGroup(log)), why);
  }
}
