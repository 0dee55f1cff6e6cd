package dev.quoin.kv.consensus.raft.loop;

import static dev.quoin.kv.consensus.raft.loop.IsolatedReplica.A;
import static dev.quoin.kv.consensus.raft.loop.IsolatedReplica.B;
import static dev.quoin.kv.consensus.raft.loop.IsolatedReplica.C;
import static dev.quoin.kv.consensus.raft.loop.IsolatedReplica.append;
import static dev.quoin.kv.consensus.raft.loop.IsolatedReplica.appended;
import static dev.quoin.kv.consensus.raft.loop.IsolatedReplica.entry;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.consensus.raft.cluster.MemoryLog;
import io.microraft.model.log.LogEntry;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.VoteRequest;
import io.microraft.model.message.VoteResponse;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which messages a loop sends before, during and after a sync. */
class BarrierTest {
  private static RaftMessage voteRequest(boolean sticky) {
    return IsolatedReplica.MODELS
        .createVoteRequestBuilder()
        .setGroupId(1L)
        .setSender(B)
        .setTerm(5)
        .setLastLogTerm(9)
        .setLastLogIndex(99)
        .setSticky(sticky)
        .build();
  }

  private static void syncOnce(IsolatedReplica node) {
    node.syncs.remove().run();
    node.run();
  }

  @Test
  void voteIsSentOnlyAfterTheSync() {
    IsolatedReplica node = new IsolatedReplica(new MemoryLog());
    node.syncsHeld = true;
    node.receive(voteRequest(false));
    assertThat(node.take(VoteResponse.class)).isEmpty();
    assertThat(node.syncs).hasSize(1);
    syncOnce(node);
    assertThat(node.take(VoteResponse.class))
        .extracting(VoteResponse::isGranted)
        .containsOnly(true);
  }

  @Test
  void appendIsAcknowledgedOnlyAfterItsEntriesAreSynced() {
    IsolatedReplica node = new IsolatedReplica(new MemoryLog());
    node.syncsHeld = true;
    node.receive(append(B, 1, 0, 0, 0, entry(1, 1)));
    node.receive(append(B, 1, 1, 1, 0, entry(2, 1)));
    assertThat(node.syncs).as("one at a time").hasSize(1);
    assertThat(node.take(AppendEntriesSuccessResponse.class)).isEmpty();
    syncOnce(node);
    assertThat(node.take(AppendEntriesSuccessResponse.class))
        .extracting(AppendEntriesSuccessResponse::getLastLogIndex)
        .containsExactly(1L);
    assertThat(node.syncs).as("the second sync has begun").hasSize(1);
    syncOnce(node);
    assertThat(node.take(AppendEntriesSuccessResponse.class))
        .extracting(AppendEntriesSuccessResponse::getLastLogIndex)
        .containsExactly(2L);
  }

  @Test
  void followerConfirmsLeadershipForAReadWithoutWaitingForItsPendingFsync() {
    IsolatedReplica node = new IsolatedReplica(new MemoryLog());
    node.syncsHeld = true;
    node.receive(append(B, 1, 0, 0, 0, entry(1, 1)));
    assertThat(node.take(AppendEntriesSuccessResponse.class)).isEmpty();
    node.receive(appendWithQuery(7, 1, entry(2, 1)));
    node.receive(appendWithQuery(7, 2, entry(3, 1)));
    assertThat(node.take(AppendEntriesSuccessResponse.class))
        .as("one response, which acknowledges no entries")
        .singleElement()
        .satisfies(answer -> {
          assertThat(answer.getQuerySequenceNumber()).isEqualTo(7);
          assertThat(answer.getLastLogIndex()).isZero();
          assertThat(answer.getFlowControlSequenceNumber()).isZero();
        });
  }

  private static AppendEntriesRequest appendWithQuery(long query, long previous, LogEntry entry) {
    return IsolatedReplica.MODELS
        .createAppendEntriesRequestBuilder()
        .setGroupId(1L)
        .setSender(B)
        .setTerm(1)
        .setPreviousLogIndex(previous)
        .setPreviousLogTerm(1)
        .setCommitIndex(0)
        .setLogEntries(List.of(entry))
        .setQuerySequenceNumber(query)
        .setFlowControlSequenceNumber(9)
        .build();
  }

  @Test
  void followerRespondsWithoutAcknowledgingNewEntriesWhileItsFsyncIsSlow() {
    IsolatedReplica node = new IsolatedReplica(new MemoryLog());
    node.syncsHeld = true;
    node.receive(append(B, 1, 0, 0, 0, entry(1, 1)));
    node.advance(Duration.ofMillis(49));
    assertThat(node.take(AppendEntriesSuccessResponse.class)).isEmpty();
    node.advance(Duration.ofMillis(1));
    assertThat(node.take(AppendEntriesSuccessResponse.class))
        .extracting(AppendEntriesSuccessResponse::getLastLogIndex)
        .containsExactly(0L);
    syncOnce(node);
    assertThat(node.take(AppendEntriesSuccessResponse.class))
        .extracting(AppendEntriesSuccessResponse::getLastLogIndex)
        .containsExactly(1L);
  }

  @Test
  void followerWhoseSyncHangsNeitherQueuesNorSendsEverMoreResponses() {
    IsolatedReplica node = new IsolatedReplica(new MemoryLog());
    node.syncsHeld = true;
    for (int heartbeat = 0; heartbeat < 200; heartbeat++) {
      node.receive(append(B, 1, 0, 0, 0, entry(1, 1), entry(2, 1)));
      node.advance(Duration.ofMillis(50));
      assertThat(node.take(AppendEntriesSuccessResponse.class))
          .extracting(AppendEntriesSuccessResponse::getLastLogIndex)
          .containsExactly(0L);
    }
    node.syncsHeld = false;
    node.run();
    assertThat(node.take(AppendEntriesSuccessResponse.class))
        .hasSizeBetween(1, 20)
        .allMatch(response -> response.getLastLogIndex() == 2);
  }

  @Test
  void heartbeatsWithoutEntriesCauseNoSync() {
    IsolatedReplica node = new IsolatedReplica(new MemoryLog());
    node.receive(append(B, 1, 0, 0, 0, entry(1, 1)));
    node.take(RaftMessage.class);
    int syncs = node.log.syncs();
    node.syncsHeld = true;
    for (int i = 0; i < 10; i++) {
      node.receive(append(B, 1, 1, 1, 0));
    }
    assertThat(node.take(AppendEntriesSuccessResponse.class)).hasSize(10);
    assertThat(node.log.syncs()).isEqualTo(syncs);
    assertThat(node.syncs).isEmpty();
  }

  @Test
  void leaderReplicatesAnEntryBeforeItsOwnFsyncButCommitsItOnlyAfterwards() {
    IsolatedReplica node = new IsolatedReplica(new MemoryLog());
    node.elect(B);
    node.receive(appended(B, 1, 1, 1));
    assertThat(node.commitIndex()).isEqualTo(1);
    node.take(RaftMessage.class);
    node.syncsHeld = true;
    var word = node.propose("word");
    node.run();
    List<AppendEntriesRequest> requests = node.take(AppendEntriesRequest.class);
    assertThat(requests).anyMatch(request -> request.getLogEntries().size() == 1);
    assertThat(word).isNotDone();
    node.receive(appended(B, 1, 2, 3));
    assertThat(word).as("the leader's own copy is not durable yet").isNotDone();
    node.syncsHeld = false;
    node.run();
    assertThat(word).isDone();
  }

  @Test
  void entryAppendedDuringASyncWaitsForTheNextSync() {
    IsolatedReplica node = new IsolatedReplica(new MemoryLog(), A, List.of(A), 10_000);
    node.advance(Duration.ofSeconds(1));
    assertThat(node.leads()).isTrue();
    node.syncsHeld = true;
    var first = node.propose("first");
    node.run();
    var second = node.propose("second");
    node.run();
    assertThat(node.syncs).hasSize(1);
    syncOnce(node);
    assertThat(first).isDone();
    assertThat(second).as("appended during the sync").isNotDone();
    syncOnce(node);
    assertThat(second).isDone();
    assertThat(node.machine.words()).containsExactly("first", "second");
  }

  @Test
  void leaderSendsHeartbeatsDuringASync() {
    IsolatedReplica node = new IsolatedReplica(new MemoryLog());
    node.elect(B);
    node.receive(appended(B, 1, 1, 1));
    node.receive(appended(C, 1, 1, 1));
    node.syncsHeld = true;
    var word = node.propose("word");
    node.run();
    node.receive(appended(B, 1, 2, 2));
    node.take(RaftMessage.class);
    for (int i = 0; i < 5; i++) {
      node.advance(Duration.ofMillis(100));
      assertThat(node.take(AppendEntriesRequest.class)).isNotEmpty();
      node.receive(appended(B, 1, 2, 2));
    }
    assertThat(node.leads()).isTrue();
    assertThat(word).isNotDone();
  }

  @Test
  void failedFsyncHaltsTheRaftEventLoopSoThatItSendsNoMoreMessages() {
    IsolatedReplica node = new IsolatedReplica(new MemoryLog());
    node.elect(B);
    node.receive(appended(B, 1, 1, 1));
    node.log.failSyncs();
    var word = node.propose("word");
    node.run();
    assertThat(node.halts).singleElement().hasToString(node.loop.haltedBy().toString());
    assertThat(node.halts.get(0)).hasMessageContaining("broken");
    node.take(RaftMessage.class);
    node.receive(appended(B, 1, 2, 2));
    node.receive(appended(C, 1, 2, 2));
    node.receive(voteRequest(true));
    node.advance(Duration.ofSeconds(5));
    assertThat(node.sent).isEmpty();
    assertThat(word).isNotDone();
    assertThat(node.loop.nanosUntilWork()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void taskThatThrowsHaltsTheRaftEventLoopAndDiscardsUnsentMessages() {
    IsolatedReplica node = new IsolatedReplica(new MemoryLog());
    node.take(RaftMessage.class);
    node.loop.execute(() -> {
      node.loop.send(B, append(A, 1, 0, 0, 0), false);
      throw new IllegalStateException("half done");
    });
    node.run();
    assertThat(node.halts)
        .singleElement()
        .hasToString("java.lang.IllegalStateException: half done");
    assertThat(node.sent).isEmpty();
  }

  @Test
  void candidateRequestsVotesOnlyAfterSyncingItsOwnVote() {
    IsolatedReplica node = new IsolatedReplica(new MemoryLog());
    node.syncsHeld = true;
    node.advance(Duration.ofSeconds(1));
    node.receive(
        IsolatedReplica.MODELS
            .createPreVoteResponseBuilder()
            .setGroupId(1L)
            .setSender(B)
            .setTerm(1)
            .setGranted(true)
            .build());
    assertThat(node.term()).isEqualTo(1);
    assertThat(node.take(VoteRequest.class)).isEmpty();
    node.syncsHeld = false;
    node.run();
    assertThat(node.take(VoteRequest.class)).hasSize(2);
    assertThat(node.take(PreVoteResponse.class)).isEmpty();
  }

  @Test
  void readsArrivingDuringALeadershipCheckAreAllConfirmedByTheNextCheck() {
    IsolatedReplica node = new IsolatedReplica(new MemoryLog());
    node.elect(B);
    node.receive(appended(B, 1, 1, 1));
    assertThat(node.commitIndex()).isEqualTo(1);
    node.take(RaftMessage.class);
    var first = node.group.readIndex();
    node.run();
    var second = node.group.readIndex();
    var third = node.group.readIndex();
    node.run();
    answerQueries(node);
    assertThat(first).isCompletedWithValue(1L);
    assertThat(second).as("requested after the round began").isNotDone();
    answerQueries(node);
    assertThat(second).isCompletedWithValue(1L);
    assertThat(third).isCompletedWithValue(1L);
  }

  /** Responds as node b to the last request that was sent to it. */
  private static void answerQueries(IsolatedReplica node) {
    var last =
        node.sent.stream()
            .filter(one -> one.target().equals(B))
            .map(IsolatedReplica.Sent::message)
            .map(AppendEntriesRequest.class::cast)
            .reduce((one, other) -> other)
            .orElseThrow();
    node.sent.clear();
    node.receive(
        IsolatedReplica.MODELS
            .createAppendEntriesSuccessResponseBuilder()
            .setGroupId(1L)
            .setSender(B)
            .setTerm(1)
            .setLastLogIndex(1)
            .setQuerySequenceNumber(last.getQuerySequenceNumber())
            .setFlowControlSequenceNumber(last.getFlowControlSequenceNumber())
            .build());
  }

  @Test
  void readIndexFailsOnANonLeader() {
    IsolatedReplica node = new IsolatedReplica(new MemoryLog());
    var index = node.group.readIndex();
    node.run();
    assertThat(index).isCompletedExceptionally();
    assertThat(node.hasStarted()).isTrue();
  }
}
