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
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.VoteResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the workarounds of {@link MicroRaftFixes}, and the fixes in MicroRaft that Quoin relies on.
 * With {@code bypassFixes} set, a test bypasses the workarounds to show that they are still needed.
 */
class MicroRaftFixesTest {
  /**
   * The leader of term 3 receives an acknowledgement from term 1, for entries that were replaced in
   * term 2.
   */
  @Test
  void acknowledgementFromAnOlderTermCommitsNothing() {
    IsolatedReplica node = new IsolatedReplica(new MemoryLog());
    node.elect(B);
    for (int i = 2; i <= 5; i++) {
      var _ = node.propose("old" + i);
    }
    node.run();
    node.receive(append(B, 2, 1, 1, 0, entry(2, 2)));
    assertThat(node.term()).isEqualTo(2);
    node.elect(C);
    assertThat(node.term()).isEqualTo(3);
    var fourth = node.propose("new4");
    var fifth = node.propose("new5");
    node.receive(appended(B, 3, 2, flow(node, B)));
    assertThat(node.commitIndex()).as("only the leader has the new entries").isLessThan(3);

    node.receive(appended(C, 1, 5, 1));

    assertThat(node.commitIndex()).isLessThan(3);
    assertThat(fourth).isNotDone();
    assertThat(fifth).isNotDone();
  }

  private static long flow(IsolatedReplica node, Object target) {
    return node.sent.stream()
        .filter(one -> one.target().equals(target))
        .map(IsolatedReplica.Sent::message)
        .filter(AppendEntriesRequest.class::isInstance)
        .map(AppendEntriesRequest.class::cast)
        .reduce((first, last) -> last)
        .orElseThrow()
        .getFlowControlSequenceNumber();
  }

  private static IsolatedReplica restartedWithSuffix() throws IOException {
    return new IsolatedReplica(IsolatedReplica.snapshot(IsolatedReplica.written(A, 12), 10));
  }

  @ParameterizedTest
  @CsvSource({"10, 2", "8, 2", "0, 2", "10, 1", "3, 1"})
  void restartedFollowerAcceptsEntriesAfterItsSnapshot(int previous, int suffixTerm)
      throws IOException {
    IsolatedReplica node = restartedWithSuffix();
    List<LogEntry> entries = new ArrayList<>();
    for (int index = previous + 1; index <= 14; index++) {
      entries.add(entry(index, index <= 10 ? 1 : suffixTerm));
    }
    int previousTerm = previous == 0 ? 0 : 1;
    var array = entries.toArray(LogEntry[]::new);
    node.receive(append(B, 2, previous, previousTerm, 13, array));
    // The node skips a request that starts below its commit index, and reports that index.
    int acknowledged = previous < 10 ? 10 : 14;
    assertThat(node.take(AppendEntriesSuccessResponse.class))
        .extracting(AppendEntriesSuccessResponse::getLastLogIndex)
        .containsExactly((long) acknowledged);

    var rest = entries.subList(acknowledged - previous, entries.size()).toArray(LogEntry[]::new);
    node.receive(append(B, 2, acknowledged, previous < 10 ? 1 : suffixTerm, 14, rest));

    assertThat(node.commitIndex()).isEqualTo(14);
    String term = "t" + suffixTerm;
    assertThat(node.machine.words())
        .containsExactly("snapshot", "w11" + term, "w12" + term, "w13" + term, "w14" + term);
    assertThat(node.halts).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"10, 0", "5, 3", "5, 5", "0, 4"})
  void restartedFollowerAcknowledgesEntriesCoveredByItsSnapshot(int previous, int count)
      throws IOException {
    for (int last : new int[] {10, 12}) {
      IsolatedReplica node =
          new IsolatedReplica(IsolatedReplica.snapshot(IsolatedReplica.written(A, last), 10));
      var entries = new LogEntry[count];
      for (int i = 0; i < count; i++) {
        entries[i] = entry(previous + i + 1, 1);
      }
      node.receive(append(B, 2, previous, previous == 0 ? 0 : 1, 12, entries));
      assertThat(node.take(AppendEntriesSuccessResponse.class))
          .extracting(AppendEntriesSuccessResponse::getLastLogIndex)
          .containsExactly(10L);
      assertThat(node.commitIndex()).isEqualTo(10);
    }
  }

  @Test
  void restartedFollowerRejectsAnAppendFromAnOlderTerm() throws IOException {
    IsolatedReplica node = restartedWithSuffix();
    node.receive(append(B, 2, 10, 1, 10));
    node.take(AppendEntriesSuccessResponse.class);
    node.receive(append(C, 1, 10, 1, 10, entry(11, 1)));
    assertThat(node.take(AppendEntriesSuccessResponse.class)).isEmpty();
    assertThat(node.take(AppendEntriesFailureResponse.class))
        .extracting(RaftMessage::getTerm)
        .containsExactly(2);
  }

  /** This node has the longer log, the second has the higher term, and the third is down. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void rejectedPreVoteMakesTheNodeAdoptTheHigherTerm(boolean bypassFixes) throws IOException {
    IsolatedReplica node = new IsolatedReplica(IsolatedReplica.written(A, 3));
    node.bypassFixes = bypassFixes;
    int term = node.term();
    node.advance(Duration.ofSeconds(1));
    node.take(PreVoteRequest.class);
    node.receive(IsolatedReplica.preVote(B, term + 5, false));
    assertThat(node.term()).isEqualTo(bypassFixes ? term : term + 5);
  }

  @Test
  void nodeWithAnEmptyLogAdoptsATermWithoutVoting() {
    IsolatedReplica node = new IsolatedReplica(new MemoryLog());
    node.advance(Duration.ofSeconds(1));
    node.receive(IsolatedReplica.preVote(B, 5, false));
    assertThat(node.term()).isEqualTo(5);
    assertThat(node.group.node().getTerm().getVotedEndpoint()).isNull();
    assertThat(node.take(VoteResponse.class)).noneMatch(VoteResponse::isGranted);
  }

  @Test
  void restartedFollowerRequestsPreVotesWhenItsLeaderDies() throws IOException {
    IsolatedReplica node = new IsolatedReplica(IsolatedReplica.written(A, 3));
    assertThat(node.take(PreVoteRequest.class)).as("pre-vote requests at startup").isNotEmpty();
    node.receive(append(B, 1, 3, 1, 3));
    node.advance(Duration.ofMillis(200));
    node.take(PreVoteRequest.class);
    for (int i = 0; i < 20; i++) {
      node.advance(Duration.ofMillis(100));
    }
    assertThat(node.take(PreVoteRequest.class)).isNotEmpty();
    assertThat(node.term()).isEqualTo(1);
  }

  /**
   * A node becomes a candidate and then a follower five times within one election timeout, and then
   * receives no more messages.
   */
  @Test
  void candidateWaitsAFullElectionTimeoutEvenAfterSeveralRapidElections() throws IOException {
    IsolatedReplica node = new IsolatedReplica(IsolatedReplica.written(A, 3));
    for (int i = 0; i < 5; i++) {
      int term = node.term() + 1;
      node.receive(append(B, term, 3, 1, 3));
      node.receive(
          IsolatedReplica.MODELS
              .createTriggerLeaderElectionRequestBuilder()
              .setGroupId(1L)
              .setSender(B)
              .setTerm(term)
              .setLastLogTerm(1)
              .setLastLogIndex(3)
              .build());
      assertThat(node.term()).as("the term of its own election").isEqualTo(term + 1);
      node.advance(Duration.ofMillis(10));
    }
    int term = node.term();
    node.take(PreVoteRequest.class);
    node.advance(Duration.ofMillis(150));
    assertThat(node.take(PreVoteRequest.class)).as("the last election has not timed out").isEmpty();
    for (int i = 0; i < 100; i++) {
      node.advance(Duration.ofMillis(10));
    }
    assertThat(node.take(PreVoteRequest.class)).isNotEmpty();
    assertThat(node.term()).as("no pre-vote was granted").isEqualTo(term);
  }

  @ParameterizedTest
  @CsvSource({"true, 3, 300", "false, 3, 300", "true, 0, 300", "false, 0, 300"})
  void leaderFindsALaggingFollowersMatchIndexInFewRoundTrips(
      boolean bypassFixes, int followerEntries, int leaderEntries) throws IOException {
    IsolatedReplica leader = new IsolatedReplica(IsolatedReplica.written(A, leaderEntries));
    IsolatedReplica follower = new IsolatedReplica(IsolatedReplica.written(B, followerEntries));
    leader.elect(C);
    leader.bypassFixes = bypassFixes;
    follower.take(RaftMessage.class);
    int rejections = catchUp(leader, follower, leaderEntries + 1);
    if (bypassFixes) {
      assertThat(rejections)
          .as("one for each entry")
          .isGreaterThanOrEqualTo(leaderEntries - followerEntries - 1);
    } else {
      assertThat(rejections).isLessThanOrEqualTo(2);
    }
  }

  @Test
  void followerThatRestartsFromAnOldCopyOfItsLogGetsItsEntriesAgain() throws IOException {
    IsolatedReplica leader = new IsolatedReplica(IsolatedReplica.written(A, 50));
    leader.elect(C);
    IsolatedReplica follower = new IsolatedReplica(IsolatedReplica.written(B, 20));
    catchUp(leader, follower, 51);

    IsolatedReplica reverted = new IsolatedReplica(IsolatedReplica.written(B, 20));
    leader.advance(Duration.ofMillis(100));
    catchUp(leader, reverted, 51);

    assertThat(reverted.lastIndex()).isEqualTo(51);
  }

  @Test
  void laggingFollowerThatHoldsUncommittedEntriesCatchesUpWithinTwoRoundTrips() throws IOException {
    IsolatedReplica leader = new IsolatedReplica(IsolatedReplica.written(A, 100));
    leader.elect(C);
    IsolatedReplica follower = new IsolatedReplica(IsolatedReplica.written(B, 20));
    var others = new LogEntry[60];
    for (int i = 0; i < others.length; i++) {
      others[i] = entry(21 + i, 1);
    }
    follower.receive(append(C, 1, 20, 1, 20, others));
    follower.take(RaftMessage.class);
    assertThat(follower.commitIndex()).isEqualTo(20);
    assertThat(catchUp(leader, follower, 101)).isLessThanOrEqualTo(2);
  }

  @Test
  void rejectedAppendNeverMakesTheLeaderResendEntriesTheFollowerHasAcknowledged()
      throws IOException {
    IsolatedReplica leader = new IsolatedReplica(IsolatedReplica.written(A, 100));
    leader.elect(C);
    leader.take(RaftMessage.class);
    leader.receive(appended(B, 2, 50, 1));
    assertThat(previous(leader)).isEqualTo(50);
    for (long hint : new long[] {49, 50, 51, 200, 3}) {
      // A lower hint is a late rejection of an earlier request, unless the follower has lost data.
      leader.receive(new RejectedAppend(1L, B, 2, hint < 50 ? 101 : 51, 0, 2, hint));
      assertThat(leader.take(AppendEntriesRequest.class))
          .allMatch(request -> request.getPreviousLogIndex() >= 50);
    }
    assertThat(leader.halts).isEmpty();
  }

  private static long previous(IsolatedReplica leader) {
    List<AppendEntriesRequest> requests = leader.take(AppendEntriesRequest.class);
    return requests.getLast().getPreviousLogIndex();
  }

  /** Relays messages until the follower has caught up, and returns the number of rejections. */
  private static int catchUp(IsolatedReplica leader, IsolatedReplica follower, long last) {
    int rejections = 0;
    for (int round = 0; round < 2_000; round++) {
      List<IsolatedReplica.Sent> requests = List.copyOf(leader.sent);
      leader.sent.clear();
      requests.stream()
          .filter(one -> one.target().equals(B))
          .map(IsolatedReplica.Sent::message)
          .filter(AppendEntriesRequest.class::isInstance)
          .forEach(follower::receive);
      List<IsolatedReplica.Sent> answers = List.copyOf(follower.sent);
      follower.sent.clear();
      for (IsolatedReplica.Sent answer : answers) {
        if (answer.message() instanceof AppendEntriesFailureResponse) {
          rejections++;
        }
        if (answer.message() instanceof AppendEntriesSuccessResponse success
            && success.getLastLogIndex() >= last) {
          return rejections;
        }
        if (answer.target().equals(A)) {
          leader.receive(answer.message());
        }
      }
      if (answers.isEmpty()) {
        leader.advance(Duration.ofMillis(100));
      }
    }
    throw new AssertionError("the follower did not catch up; rejections: " + rejections);
  }
}
