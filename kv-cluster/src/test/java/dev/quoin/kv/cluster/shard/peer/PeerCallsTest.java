package dev.quoin.kv.cluster.shard.peer;

import static dev.quoin.kv.tck.internal.FailureAssertions.assertFailed;
import static dev.quoin.kv.tck.internal.FailureAssertions.failure;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.transport.PeerLink;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PeerCallsTest {
  private static final int ECHO = 100;
  private static final Bytes HELLO = Bytes.utf8("hello");

  private final PeerPair pair = new PeerPair();
  private final long soon = pair.deadlineIn(Duration.ofSeconds(1));

  @Test
  void concurrentCallsEachReceiveTheirOwnResponse() {
    pair.a.serve(ECHO, (from, request) -> completedFuture(Bytes.utf8(from).concat(request)));
    pair.b.serve(ECHO, (from, request) -> completedFuture(Bytes.utf8(from).concat(request)));
    Bytes large = Bytes.copyOf(new byte[PeerCalls.MAX_BYTES - 1]);
    CompletableFuture<Bytes> first = pair.a.call("b", ECHO, HELLO, soon);
    CompletableFuture<Bytes> second = pair.a.call("b", ECHO, large, soon);
    CompletableFuture<Bytes> back = pair.b.call("a", ECHO, Bytes.EMPTY, soon);
    assertThat(first).isNotDone();
    pair.time.run();
    assertThat(first).isCompletedWithValue(Bytes.utf8("ahello"));
    assertThat(second).isCompletedWithValue(Bytes.utf8("a").concat(large));
    assertThat(back).isCompletedWithValue(Bytes.utf8("b"));
  }

  @Test
  void remoteFailureReachesTheCallerWithCodeAndOutcome() {
    pair.b.serve(
        ECHO,
        (from, request) ->
            failedFuture(new KvException(ErrorCode.NO_SPACE, Outcome.IN_DOUBT, "disk: full")));
    pair.b.serve(
        ECHO + 1,
        (from, request) -> {
          throw KvException.notApplied(ErrorCode.DAMAGED, "too short");
        });
    pair.b.serve(
        ECHO + 2,
        (from, request) -> {
          throw new IllegalStateException("oops");
        });
    CompletableFuture<Bytes> full = pair.a.call("b", ECHO, HELLO, soon);
    CompletableFuture<Bytes> damaged = pair.a.call("b", ECHO + 1, HELLO, soon);
    CompletableFuture<Bytes> defect = pair.a.call("b", ECHO + 2, HELLO, soon);
    CompletableFuture<Bytes> unknown = pair.a.call("b", ECHO + 3, HELLO, soon);
    pair.time.run();
    assertFailed(full, ErrorCode.NO_SPACE, Outcome.IN_DOUBT);
    assertThat(failure(full)).hasMessage("disk: full");
    assertFailed(damaged, ErrorCode.DAMAGED, Outcome.NOT_APPLIED);
    assertFailed(defect, ErrorCode.INTERNAL, Outcome.IN_DOUBT);
    assertFailed(unknown, ErrorCode.UNSUPPORTED, Outcome.NOT_APPLIED);
  }

  @Test
  void callToAClosedPeerFailsWithAnUnavailableError() {
    pair.b.serve(
        ECHO,
        (from, request) ->
            failedFuture(KvException.inDoubt(ErrorCode.CLOSED, "the replica is closed", null)));
    CompletableFuture<Bytes> toClosedReplica = pair.a.call("b", ECHO, HELLO, soon);
    pair.time.run();
    assertFailed(toClosedReplica, ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);

    pair.b.close();
    CompletableFuture<Bytes> toClosedNode = pair.a.call("b", ECHO, HELLO, soon);
    pair.time.run();
    assertFailed(toClosedNode, ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
  }

  @Test
  void callThatWasNeverSentFailsAsNotApplied() {
    Bytes tooLarge = Bytes.copyOf(new byte[PeerCalls.MAX_BYTES + 1]);
    assertFailed(pair.a.call("c", ECHO, HELLO, soon), ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
    assertFailed(pair.a.call("b", ECHO, tooLarge, soon), ErrorCode.TOO_LARGE, Outcome.NOT_APPLIED);
    assertFailed(
        pair.a.call("b", ECHO, HELLO, pair.time.nanos()),
        ErrorCode.DEADLINE_EXCEEDED,
        Outcome.NOT_APPLIED);
    pair.listenerOfB.close();
    assertFailed(pair.a.call("b", ECHO, HELLO, soon), ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
    pair.a.close();
    assertFailed(pair.a.call("b", ECHO, HELLO, soon), ErrorCode.CLOSED, Outcome.NOT_APPLIED);
  }

  @Test
  void sentCallThatTimesOutFailsAsInDoubt() {
    List<CompletableFuture<Bytes>> answers = new ArrayList<>();
    pair.b.serve(
        ECHO,
        (from, request) -> {
          answers.add(new CompletableFuture<>());
          return answers.getLast();
        });
    CompletableFuture<Bytes> late = pair.a.call("b", ECHO, HELLO, soon);
    CompletableFuture<Bytes> longTimeout =
        pair.a.call("b", ECHO, HELLO, pair.deadlineIn(Duration.ofSeconds(9)));
    pair.time.advance(Duration.ofMillis(999));
    pair.a.tick();
    assertThat(late).isNotDone();
    pair.time.advance(Duration.ofMillis(1));
    pair.a.tick();
    assertFailed(late, ErrorCode.DEADLINE_EXCEEDED, Outcome.IN_DOUBT);
    assertThat(longTimeout).isNotDone();
    answers.forEach(answer -> answer.complete(HELLO));
    pair.time.run();
    assertThat(longTimeout).isCompletedWithValue(HELLO);
  }

  @Test
  void peerCallKeepsWaitingForASlowPeerButFailsOnceThePeerStopsListening() {
    advance(Duration.ofMillis(50));
    CompletableFuture<Bytes> answer = new CompletableFuture<>();
    pair.b.serve(ECHO, (from, request) -> answer);
    CompletableFuture<Bytes> slow =
        pair.a.call("b", ECHO, HELLO, pair.deadlineIn(Duration.ofMinutes(1)));
    advance(Duration.ofSeconds(10));
    assertThat(slow).isNotDone();
    answer.complete(HELLO);
    advance(Duration.ofSeconds(10));
    assertThat(slow).isCompletedWithValue(HELLO);

    pair.b.serve(ECHO, (from, request) -> new CompletableFuture<>());
    CompletableFuture<Bytes> lost =
        pair.a.call("b", ECHO, HELLO, pair.deadlineIn(Duration.ofMinutes(1)));
    advance(Duration.ofSeconds(10));
    pair.listenerOfB.close();
    advance(Duration.ofSeconds(1));
    assertThat(lost).isNotDone();
    advance(Duration.ofMillis(700));
    assertFailed(lost, ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
  }

  @Test
  void peerCallFailsAsInDoubtIfThePeerRestartsBeforeTheFirstLivenessProbe() {
    pair.b.serve(ECHO, (from, request) -> new CompletableFuture<>());
    CompletableFuture<Bytes> lost =
        pair.a.call("b", ECHO, HELLO, pair.deadlineIn(Duration.ofMinutes(1)));
    // To the caller, a node that only answers probes looks the same as one that has restarted.
    advance(Duration.ofSeconds(1));
    assertThat(lost).isNotDone();
    advance(Duration.ofSeconds(1));
    assertFailed(lost, ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
  }

  @Test
  void pendingCallFailsWhenAProbeShowsThatThePeerRestarted() {
    advance(Duration.ofMillis(50));
    pair.b.serve(ECHO, (from, request) -> new CompletableFuture<>());
    CompletableFuture<Bytes> lost =
        pair.a.call("b", ECHO, HELLO, pair.deadlineIn(Duration.ofMinutes(1)));
    advance(Duration.ofSeconds(2));
    assertThat(lost).isNotDone();
    pair.a.received(
        "b", PeerPair.CHANNEL, CallMessage.liveness(CallMessage.PROBE_ACK, 42).encode());
    assertFailed(lost, ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
    CompletableFuture<Bytes> next =
        pair.a.call("b", ECHO, HELLO, pair.deadlineIn(Duration.ofSeconds(1)));
    pair.a.received(
        "b", PeerPair.CHANNEL, CallMessage.liveness(CallMessage.PROBE_ACK, 42).encode());
    assertThat(next).isNotDone();
  }

  private void advance(Duration time) {
    for (long millis = 0; millis < time.toMillis(); millis += 50) {
      pair.time.advance(Duration.ofMillis(50));
      pair.a.tick();
      pair.b.tick();
    }
    pair.time.run();
  }

  @Test
  void disconnectAndCloseFailPendingCallsAsInDoubt() {
    pair.b.serve(ECHO, (from, request) -> new CompletableFuture<>());
    CompletableFuture<Bytes> call = pair.a.call("b", ECHO, HELLO, soon);
    pair.a.disconnect("c");
    assertThat(call).isNotDone();
    pair.a.disconnect("b");
    assertFailed(call, ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
    assertFailed(pair.a.call("b", ECHO, HELLO, soon), ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
    CompletableFuture<Bytes> other = pair.b.call("a", ECHO, HELLO, soon);
    pair.b.close();
    assertFailed(other, ErrorCode.CLOSED, Outcome.IN_DOUBT);
  }

  @Test
  void callerAndReceiverBothRejectPeerCallsBeyondTheInFlightLimit() {
    List<CompletableFuture<Bytes>> answers = new ArrayList<>();
    pair.b.serve(
        ECHO,
        (from, request) -> {
          answers.add(new CompletableFuture<>());
          return answers.getLast();
        });
    for (int i = 0; i < PeerCalls.MAX_CALLS; i++) {
      assertThat(pair.a.call("b", ECHO, HELLO, soon)).isNotDone();
    }
    assertFailed(pair.a.call("b", ECHO, HELLO, soon), ErrorCode.OVERLOADED, Outcome.NOT_APPLIED);
    pair.time.advance(Duration.ofSeconds(1));
    pair.a.tick();
    long later = pair.deadlineIn(Duration.ofSeconds(1));
    CompletableFuture<Bytes> rejected = pair.a.call("b", ECHO, HELLO, later);
    pair.time.run();
    assertFailed(rejected, ErrorCode.OVERLOADED, Outcome.NOT_APPLIED);
    answers.get(0).complete(HELLO);
    CompletableFuture<Bytes> served = pair.a.call("b", ECHO, HELLO, later);
    pair.time.run();
    answers.getLast().complete(HELLO);
    pair.time.run();
    assertThat(served).isCompletedWithValue(HELLO);
  }

  @Test
  void largePeerRequestIsSentOnTheConnectionReservedForBulkData() {
    List<String> sent = new ArrayList<>();
    pair.a.connect("c", link("urgent", sent), link("bulk", sent));
    assertThat(pair.a.call("c", ECHO, HELLO, soon)).isNotDone();
    assertThat(pair.a.call("c", ECHO, Bytes.copyOf(new byte[20_000]), soon)).isNotDone();
    assertThat(sent).containsExactly("urgent 7", "bulk 7");
  }

  private static PeerLink link(String name, List<String> sent) {
    return new PeerLink() {
      @Override
      public boolean send(long group, Bytes payload) {
        return sent.add(name + " " + group);
      }

      @Override
      public void close() {}
    };
  }

  @Test
  void malformedMessagesAndUnmatchedRepliesAreDropped() {
    pair.a.received("b", PeerPair.CHANNEL, Bytes.EMPTY);
    pair.a.received("b", PeerPair.CHANNEL, Bytes.utf8("what is this?"));
    Bytes newer = Bytes.copyOf(new byte[] {9, 1, 1, 1});
    pair.a.received("b", PeerPair.CHANNEL, newer);
    Bytes unmatchedReply = Bytes.copyOf(new byte[] {1, 2, 1, 1});
    pair.a.received("b", PeerPair.CHANNEL, unmatchedReply);
    assertThat(pair.time.waiting()).isZero();
  }

  @Test
  void replyIsSentAfterTheLinkReconnects() {
    pair.b.serve(ECHO, (from, request) -> completedFuture(request));
    pair.b.disconnect("a");
    CompletableFuture<Bytes> call = pair.a.call("b", ECHO, HELLO, soon);
    advance(Duration.ofMillis(200));
    assertThat(call).isNotDone();

    PeerLink link = pair.transport.link(pair.listenerOfA.endpoint(), "", "b");
    pair.b.connect("a", link, link);
    advance(Duration.ofMillis(50));

    assertThat(call).isCompletedWithValue(HELLO);
  }
}
