package dev.quoin.kv.consensus.raft.loop;

import static dev.quoin.kv.consensus.raft.loop.Lab.A;
import static dev.quoin.kv.consensus.raft.loop.Lab.B;
import static dev.quoin.kv.consensus.raft.loop.Lab.C;
import static dev.quoin.kv.consensus.raft.loop.Lab.append;
import static dev.quoin.kv.consensus.raft.loop.Lab.appended;
import static dev.quoin.kv.consensus.raft.loop.Lab.entry;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.consensus.raft.cluster.MemoryLog;
import io.microraft.model.log.LogEntry;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.VoteResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the workarounds of {@link MicroRaftFixes}, and the fixes in MicroRaft that Quoin relies on.
 * With {@code bare} set, a test bypasses the workarounds to show that they are still needed.
 */
class MicroRaftFixesTest {
  /**
   * A leader of term 1 hears, as leader of term 3, what a follower said in term 1 of entries that
   * were replaced in term 2.
   */
  @Test
  void anAcknowledgementOfAnOlderTermCommitsNothing() {
    Lab lab = new Lab(new MemoryLog());
    lab.elect(B);
    for (int i = 2; i <= 5; i++) {
      var unused = lab.propose("old" + i);
    }
    lab.run();
    lab.tell(append(B, 2, 1, 1, 0, entry(2, 2)));
    assertThat(lab.term()).isEqualTo(2);
    lab.elect(C);
    assertThat(lab.term()).isEqualTo(3);
    var fourth = lab.propose("new4");
    var fifth = lab.propose("new5");
    lab.tell(appended(B, 3, 2, flow(lab, B)));
    assertThat(lab.commitIndex()).as("only this node has what it proposed").isLessThan(3);

    lab.tell(appended(C, 1, 5, 1));

    assertThat(lab.commitIndex()).isLessThan(3);
    assertThat(fourth).isNotDone();
    assertThat(fifth).isNotDone();
  }

  private static long flow(Lab lab, Object target) {
    return lab.sent.stream()
        .filter(one -> one.target().equals(target))
        .map(Lab.Sent::message)
        .filter(AppendEntriesRequest.class::isInstance)
        .map(AppendEntriesRequest.class::cast)
        .reduce((first, last) -> last)
        .orElseThrow()
        .getFlowControlSequenceNumber();
  }

  private static Lab restartedWithSuffix() {
    return new Lab(Lab.snapshot(Lab.written(A, 12), 10));
  }

  @ParameterizedTest
  @CsvSource({"10, 2", "8, 2", "0, 2", "10, 1", "3, 1"})
  void aRestartedNodeTakesWhatFollowsItsSnapshot(int previous, int suffixTerm) {
    Lab lab = restartedWithSuffix();
    List<LogEntry> entries = new ArrayList<>();
    for (int index = previous + 1; index <= 14; index++) {
      entries.add(entry(index, index <= 10 ? 1 : suffixTerm));
    }
    int previousTerm = previous == 0 ? 0 : 1;
    var array = entries.toArray(LogEntry[]::new);
    lab.tell(append(B, 2, previous, previousTerm, 13, array));
    // The node skips a request that starts below its commit index, and reports that index.
    int acknowledged = previous < 10 ? 10 : 14;
    assertThat(lab.take(AppendEntriesSuccessResponse.class))
        .extracting(AppendEntriesSuccessResponse::getLastLogIndex)
        .containsExactly((long) acknowledged);

    var rest = entries.subList(acknowledged - previous, entries.size()).toArray(LogEntry[]::new);
    lab.tell(append(B, 2, acknowledged, previous < 10 ? 1 : suffixTerm, 14, rest));

    assertThat(lab.commitIndex()).isEqualTo(14);
    String term = "t" + suffixTerm;
    assertThat(lab.machine.words())
        .containsExactly("snapshot", "w11" + term, "w12" + term, "w13" + term, "w14" + term);
    assertThat(lab.halts).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"10, 0", "5, 3", "5, 5", "0, 4"})
  void aRestartedNodeAcknowledgesWhatItsSnapshotCovers(int previous, int count) {
    for (int last : new int[] {10, 12}) {
      Lab lab = new Lab(Lab.snapshot(Lab.written(A, last), 10));
      var entries = new LogEntry[count];
      for (int i = 0; i < count; i++) {
        entries[i] = entry(previous + i + 1, 1);
      }
      lab.tell(append(B, 2, previous, previous == 0 ? 0 : 1, 12, entries));
      assertThat(lab.take(AppendEntriesSuccessResponse.class))
          .extracting(AppendEntriesSuccessResponse::getLastLogIndex)
          .containsExactly(10L);
      assertThat(lab.commitIndex()).isEqualTo(10);
    }
  }

  @Test
  void aRequestOfAnOlderTermIsStillRefused() {
    Lab lab = restartedWithSuffix();
    lab.tell(append(B, 2, 10, 1, 10));
    lab.take(AppendEntriesSuccessResponse.class);
    lab.tell(append(C, 1, 10, 1, 10, entry(11, 1)));
    assertThat(lab.take(AppendEntriesSuccessResponse.class)).isEmpty();
    assertThat(lab.take(AppendEntriesFailureResponse.class))
        .extracting(RaftMessage::getTerm)
        .containsExactly(2);
  }

  /** The log of this node is longer, the term of the other one later, and the third is gone. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void whoIsRefusedForItsTermAsksWithALaterOne(boolean bare) {
    Lab lab = new Lab(Lab.written(A, 3));
    lab.bare = bare;
    int term = lab.term();
    lab.advance(Duration.ofSeconds(1));
    lab.take(PreVoteRequest.class);
    lab.tell(Lab.preVote(B, term + 5, false));
    assertThat(lab.term()).isEqualTo(bare ? term : term + 5);
  }

  @Test
  void nodeWithAnEmptyLogAdoptsATermWithoutVoting() {
    Lab lab = new Lab(new MemoryLog());
    lab.advance(Duration.ofSeconds(1));
    lab.tell(Lab.preVote(B, 5, false));
    assertThat(lab.term()).isEqualTo(5);
    assertThat(lab.group.node().getTerm().getVotedEndpoint()).isNull();
    assertThat(lab.take(VoteResponse.class)).noneMatch(VoteResponse::isGranted);
  }

  /** A node is restarted, hears of the leader it had, and then of nobody. */
  @Test
  void aRestartedNodeAsksForVotesWhenItsLeaderDies() {
    Lab lab = new Lab(Lab.written(A, 3));
    assertThat(lab.take(PreVoteRequest.class)).as("asked when it starts").isNotEmpty();
    lab.tell(append(B, 1, 3, 1, 3));
    lab.advance(Duration.ofMillis(200));
    lab.take(PreVoteRequest.class);
    for (int i = 0; i < 20; i++) {
      lab.advance(Duration.ofMillis(100));
    }
    assertThat(lab.take(PreVoteRequest.class)).isNotEmpty();
    assertThat(lab.term()).isEqualTo(1);
  }

  /**
   * A node stands for election, is told to follow, and is asked to stand again, five times within
   * one time-out; and then hears of nobody.
   */
  @Test
  void aCandidateWaitsForItsVotesAndStandsOnce() {
    Lab lab = new Lab(Lab.written(A, 3));
    for (int i = 0; i < 5; i++) {
      int term = lab.term() + 1;
      lab.tell(append(B, term, 3, 1, 3));
      lab.tell(
          Lab.MODELS
              .createTriggerLeaderElectionRequestBuilder()
              .setGroupId(1L)
              .setSender(B)
              .setTerm(term)
              .setLastLogTerm(1)
              .setLastLogIndex(3)
              .build());
      assertThat(lab.term()).as("the term of its own election").isEqualTo(term + 1);
      lab.advance(Duration.ofMillis(10));
    }
    int term = lab.term();
    lab.take(PreVoteRequest.class);
    lab.advance(Duration.ofMillis(150));
    assertThat(lab.take(PreVoteRequest.class)).as("the last election still lasts").isEmpty();
    for (int i = 0; i < 100; i++) {
      lab.advance(Duration.ofMillis(10));
    }
    assertThat(lab.take(PreVoteRequest.class)).isNotEmpty();
    assertThat(lab.term()).as("nobody said that it would vote").isEqualTo(term);
  }

  /** A follower that has little, or something else, of what the leader has. */
  @ParameterizedTest
  @CsvSource({"true, 3, 300", "false, 3, 300", "true, 0, 300", "false, 0, 300"})
  void aFollowerThatLagsIsFoundInAFewRoundTrips(boolean bare, int has, int leaderHas) {
    Lab leader = new Lab(Lab.written(A, leaderHas));
    Lab follower = new Lab(Lab.written(B, has));
    leader.elect(C);
    leader.bare = bare;
    follower.take(RaftMessage.class);
    int rejections = catchUp(leader, follower, leaderHas + 1);
    if (bare) {
      assertThat(rejections).as("one for each entry").isGreaterThanOrEqualTo(leaderHas - has - 1);
    } else {
      assertThat(rejections).isLessThanOrEqualTo(2);
    }
  }

  @Test
  void aFollowerWithOtherEntriesIsFoundInAFewRoundTrips() {
    Lab leader = new Lab(Lab.written(A, 100));
    leader.elect(C);
    Lab follower = new Lab(Lab.written(B, 20));
    var others = new LogEntry[60];
    for (int i = 0; i < others.length; i++) {
      others[i] = entry(21 + i, 1);
    }
    follower.tell(append(C, 1, 20, 1, 20, others));
    follower.take(RaftMessage.class);
    assertThat(follower.commitIndex()).isEqualTo(20);
    assertThat(catchUp(leader, follower, 101)).isLessThanOrEqualTo(2);
  }

  @Test
  void aHintThatIsNoStepBackOrBelowWhatIsKnownIsNotFollowed() {
    Lab leader = new Lab(Lab.written(A, 100));
    leader.elect(C);
    leader.take(RaftMessage.class);
    leader.tell(appended(B, 2, 50, 1));
    assertThat(previous(leader)).isEqualTo(50);
    for (long hint : new long[] {49, 50, 51, 200, 3}) {
      leader.tell(new RejectedAppend(1L, B, 2, 51, 0, 2, hint));
      assertThat(leader.take(AppendEntriesRequest.class))
          .allMatch(request -> request.getPreviousLogIndex() >= 50);
    }
    assertThat(leader.halts).isEmpty();
  }

  private static long previous(Lab leader) {
    List<AppendEntriesRequest> requests = leader.take(AppendEntriesRequest.class);
    return requests.get(requests.size() - 1).getPreviousLogIndex();
  }

  /** Carries messages between the two until the follower has it all; returns the rejections. */
  private static int catchUp(Lab leader, Lab follower, long last) {
    int rejections = 0;
    for (int round = 0; round < 2_000; round++) {
      List<Lab.Sent> requests = List.copyOf(leader.sent);
      leader.sent.clear();
      requests.stream()
          .filter(one -> one.target().equals(B))
          .map(Lab.Sent::message)
          .filter(AppendEntriesRequest.class::isInstance)
          .forEach(follower::tell);
      List<Lab.Sent> answers = List.copyOf(follower.sent);
      follower.sent.clear();
      for (Lab.Sent answer : answers) {
        if (answer.message() instanceof AppendEntriesFailureResponse) {
          rejections++;
        }
        if (answer.message() instanceof AppendEntriesSuccessResponse success
            && success.getLastLogIndex() >= last) {
          return rejections;
        }
        if (answer.target().equals(A)) {
          leader.tell(answer.message());
        }
      }
      if (answers.isEmpty()) {
        leader.advance(Duration.ofMillis(100));
      }
    }
    throw new AssertionError("the follower did not catch up; rejections: " + rejections);
  }
}
