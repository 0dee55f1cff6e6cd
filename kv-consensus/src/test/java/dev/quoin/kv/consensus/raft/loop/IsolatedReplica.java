package dev.quoin.kv.consensus.raft.loop;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.consensus.raft.cluster.ListMachine;
import dev.quoin.kv.consensus.raft.cluster.MemoryLog;
import dev.quoin.kv.consensus.raft.codec.Operation;
import dev.quoin.kv.consensus.raft.codec.RaftCodec;
import dev.quoin.kv.consensus.raft.codec.RaftId;
import dev.quoin.kv.tck.internal.FakeClock;
import io.microraft.Ordered;
import io.microraft.RaftEndpoint;
import io.microraft.model.RaftModelFactory;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.log.LogEntry;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.VoteRequest;
import io.microraft.report.RaftLogStats;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/** One replica of group 1, run on the test's thread. The test plays its peers. */
final class IsolatedReplica implements Outbox {
  /** A message that the replica has sent. */
  record Sent(RaftEndpoint target, RaftMessage message) {}

  static final RaftId A = new RaftId("a");
  static final RaftId B = new RaftId("b");
  static final RaftId C = new RaftId("c");
  static final RaftModelFactory MODELS = new DefaultRaftModelFactory();

  final FakeClock clock = new FakeClock();
  final MemoryLog log;
  final ListMachine machine = new ListMachine();
  final List<Sent> unflushed = new ArrayList<>();
  final List<Sent> sent = new ArrayList<>();
  final List<Throwable> halts = new ArrayList<>();
  final Queue<Runnable> syncs = new ArrayDeque<>();
  boolean syncsHeld;
  final RaftLoop loop;
  final RaftGroup group;
  private final CompletableFuture<?> started;

  /** Whether messages go straight to MicroRaft, bypassing {@link MicroRaftFixes}. */
  boolean bypassFixes;

  IsolatedReplica(MemoryLog log, RaftId self, List<RaftEndpoint> members, int snapshotEvery) {
    this.log = log;
    loop = new RaftLoop(clock, 10, log, syncs::add, this, halts::add);
    RaftGroup.Parts parts = new RaftGroup.Parts(log.store(1), machine, () -> 42, report -> {});
    GroupOptions options = GroupOptions.defaults().snapshotEvery(snapshotEvery);
    var restored = log.restore(1);
    group =
        restored == null
            ? RaftGroup.create(1, loop, options, parts, self, members)
            : RaftGroup.restore(1, loop, options, parts, restored);
    started = group.start();
    run();
  }

  IsolatedReplica(MemoryLog log) {
    this(log, A, List.of(A, B, C), 10_000);
  }

  @Override
  public void send(RaftEndpoint target, RaftMessage message) {
    unflushed.add(new Sent(target, message));
  }

  @Override
  public void flush() {
    sent.addAll(unflushed);
    unflushed.clear();
  }

  @Override
  public boolean isReachable(RaftEndpoint target) {
    return true;
  }

  /** Runs turns and syncs until there is nothing to do. */
  void run() {
    while (loop.runTurn() || !(syncsHeld || syncs.isEmpty())) {
      while (!(syncsHeld || syncs.isEmpty())) {
        syncs.remove().run();
      }
    }
  }

  void advance(Duration time) {
    clock.advance(time);
    run();
  }

  void receive(RaftMessage message) {
    if (bypassFixes) {
      group.node().handle(message);
    } else {
      loop.execute(() -> group.receive(message));
    }
    run();
  }

  boolean hasStarted() {
    return started.isDone() && !started.isCompletedExceptionally();
  }

  CompletableFuture<Ordered<Object>> propose(String word) {
    return group.node().replicate(Operation.of(Bytes.utf8(word)));
  }

  int term() {
    return group.node().getTerm().getTerm();
  }

  boolean leads() {
    return group.node().getLocalEndpoint().equals(group.node().getTerm().getLeaderEndpoint());
  }

  private RaftLogStats log() {
    var report = group.node().getReport();
    run();
    return report.join().getResult().getLog();
  }

  long commitIndex() {
    return log().getCommitIndex();
  }

  long lastIndex() {
    return log().getLastLogOrSnapshotIndex();
  }

  long snapshotIndex() {
    return log().getLastSnapshotIndex();
  }

  /** Removes and returns the sent messages of a type. */
  <T extends RaftMessage> List<T> take(Class<T> kind) {
    List<T> found = new ArrayList<>();
    sent.removeIf(one -> {
      if (kind.isInstance(one.message)) {
        found.add(kind.cast(one.message));
        return true;
      }
      return false;
    });
    return found;
  }

  /** Makes this node the leader by the vote of {@code voter}. */
  void elect(RaftId voter) {
    advance(Duration.ofSeconds(1));
    int term = term();
    while (!leads()) {
      if (!take(PreVoteRequest.class).isEmpty()) {
        receive(preVote(voter, term + 1, true));
      }
      if (!take(VoteRequest.class).isEmpty()) {
        receive(grantedVote(voter, term()));
      }
      advance(Duration.ofMillis(50));
    }
  }

  static RaftMessage preVote(RaftId sender, int term, boolean granted) {
    return MODELS
        .createPreVoteResponseBuilder()
        .setGroupId(1L)
        .setSender(sender)
        .setTerm(term)
        .setGranted(granted)
        .build();
  }

  static RaftMessage grantedVote(RaftId sender, int term) {
    return MODELS
        .createVoteResponseBuilder()
        .setGroupId(1L)
        .setSender(sender)
        .setTerm(term)
        .setGranted(true)
        .build();
  }

  static RaftMessage append(
      RaftId leader, int term, long previous, int previousTerm, long commit, LogEntry... entries) {
    return MODELS
        .createAppendEntriesRequestBuilder()
        .setGroupId(1L)
        .setSender(leader)
        .setTerm(term)
        .setPreviousLogIndex(previous)
        .setPreviousLogTerm(previousTerm)
        .setCommitIndex(commit)
        .setLogEntries(List.of(entries))
        .setQuerySequenceNumber(0)
        .setFlowControlSequenceNumber(1)
        .build();
  }

  static RaftMessage appended(RaftId follower, int term, long last, long flow) {
    return MODELS
        .createAppendEntriesSuccessResponseBuilder()
        .setGroupId(1L)
        .setSender(follower)
        .setTerm(term)
        .setLastLogIndex(last)
        .setQuerySequenceNumber(0)
        .setFlowControlSequenceNumber(flow)
        .build();
  }

  static LogEntry entry(long index, int term) {
    return RaftCodec.logEntry(index, term, Operation.of(Bytes.utf8("w" + index + "t" + term)));
  }

  /** Returns the log of a node that has written entries 1 to {@code last} in term 1. */
  static MemoryLog written(RaftId self, int last) throws IOException {
    MemoryLog log = new MemoryLog();
    var store = log.store(1);
    store.persistAndFlushLocalEndpoint(
        MODELS
            .createRaftEndpointPersistentStateBuilder()
            .setLocalEndpoint(self)
            .setVoting(true)
            .build());
    store.persistAndFlushInitialGroupMembers(
        MODELS
            .createRaftGroupMembersViewBuilder()
            .setLogIndex(0)
            .setMembers(List.of(A, B, C))
            .setVotingMembers(List.of(A, B, C))
            .build());
    store.persistAndFlushTerm(MODELS.createRaftTermPersistentStateBuilder().setTerm(1).build());
    for (int index = 1; index <= last; index++) {
      store.persistLogEntries(List.of(entry(index, 1)));
    }
    return log;
  }

  /** Compacts a log from {@link #written} with a snapshot at {@code index}. */
  static MemoryLog snapshot(MemoryLog log, long index) throws IOException {
    var store = log.store(1);
    store.persistSnapshotChunk(
        MODELS
            .createSnapshotChunkBuilder()
            .setIndex(index)
            .setTerm(1)
            .setSnapshotChunkIndex(0)
            .setSnapshotChunkCount(1)
            .setOperation(Operation.of(Bytes.utf8("snapshot")))
            .setGroupMembersView(
                MODELS
                    .createRaftGroupMembersViewBuilder()
                    .setLogIndex(0)
                    .setMembers(List.of(A, B, C))
                    .setVotingMembers(List.of(A, B, C))
                    .build())
            .build());
    store.truncateLogEntriesUntil(index);
    return log;
  }
}
