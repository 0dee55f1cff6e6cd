package dev.quoin.kv.client.pool;

import static dev.quoin.kv.client.ClientFixture.KEY;
import static dev.quoin.kv.client.ClientFixture.VALUE;
import static dev.quoin.kv.client.ClientFixture.WRITTEN;
import static dev.quoin.kv.client.ClientFixture.assertAnswered;
import static dev.quoin.kv.client.ClientFixture.assertFailed;
import static dev.quoin.kv.client.ClientFixture.failure;
import static dev.quoin.kv.client.ClientFixture.ignore;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.client.BreakerState;
import dev.quoin.kv.client.ClientFixture;
import dev.quoin.kv.client.NodeStatus;
import dev.quoin.kv.client.PoolOptions;
import dev.quoin.kv.client.RetryOptions;
import dev.quoin.kv.client.ScriptedCall;
import dev.quoin.kv.client.ScriptedConnection;
import dev.quoin.kv.spi.message.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PoolTest {
  private final ClientFixture fixture = new ClientFixture();

  private CompletableFuture<?> get() {
    return fixture.keyspace().get(KEY);
  }

  private NodeStatus node() {
    return fixture.client().status().nodes().get(0);
  }

  @Test
  void poolConnectsOnTheFirstCallAndReusesTheConnection() {
    fixture.client();
    fixture.advanceMillis(60_000);
    assertThat(fixture.node.connects).isZero();
    fixture.answerAllCalls();
    for (int i = 0; i < 3; i++) {
      CompletableFuture<?> read = get();
      fixture.advanceMillis(10);
      assertAnswered(read);
    }
    assertThat(fixture.node.connects).isEqualTo(1);
    assertThat(node().connections()).isEqualTo(1);
  }

  @Test
  void poolOpensTheMinimumConnectionsAndGrowsToTheMaximumUnderLoad() {
    fixture.builder.pool(PoolOptions.defaults().connections(2, 3).callsPerConnection(2));
    List<CompletableFuture<?>> reads = new ArrayList<>();
    reads.add(get());
    fixture.advanceMillis(10);
    assertThat(node().connections()).isEqualTo(2);
    for (int i = 0; i < 7; i++) {
      reads.add(get());
    }
    fixture.advanceMillis(10);
    assertThat(node())
        .isEqualTo(new NodeStatus(fixture.node.endpoint, BreakerState.CLOSED, 3, 6, 2, 0));
    assertThat(fixture.node.connections).allMatch(connection -> connection.callsUnderWay() == 2);
    fixture.answerAllCalls();
    List.copyOf(fixture.node.calls).forEach(ClientFixture::answer);
    fixture.advanceMillis(10);
    assertThat(reads).allMatch(CompletableFuture::isDone);
    assertThat(node().callsWaiting()).isZero();
  }

  @Test
  void idleConnectionsBeyondTheMinimumAreClosed() {
    fixture.builder.pool(PoolOptions.defaults().connections(1, 3).callsPerConnection(1));
    fixture.answerAllCalls();
    for (int i = 0; i < 3; i++) {
      assertThat(get()).isNotDone();
      fixture.advanceMillis(0);
    }
    fixture.advanceMillis(10);
    assertThat(node().connections()).isGreaterThan(1);
    fixture.advanceMillis(30_000);
    assertThat(node().connections()).isEqualTo(1);
    assertThat(node().breaker()).isEqualTo(BreakerState.CLOSED);
  }

  @Test
  void aCallThatWaitsForAConnectionFailsAtItsDeadline() {
    fixture.node.ignoresConnects = true;
    CompletableFuture<?> read = fixture.withTimeout(Duration.ofSeconds(1)).get(KEY);
    fixture.advanceMillis(1_000);
    assertFailed(read, ErrorCode.DEADLINE_EXCEEDED, Outcome.NOT_APPLIED);
    assertThat(failure(read)).hasMessageContaining("a connection to one:7400");
  }

  @Test
  void nonRetryableConnectFailureIsReportedToEveryCall() {
    fixture.node.connectFailure =
        KvException.notApplied(
            ErrorCode.UNSUPPORTED, "one:7400 speaks TLS (expected: the native protocol)");
    CompletableFuture<?> write = fixture.keyspace().put(KEY, VALUE);
    CompletableFuture<?> read = get();
    fixture.advanceMillis(10);
    assertFailed(read, ErrorCode.UNSUPPORTED, Outcome.NOT_APPLIED);
    assertThat(failure(read)).hasMessage("one:7400 speaks TLS (expected: the native protocol)");
    assertFailed(write, ErrorCode.UNSUPPORTED, Outcome.NOT_APPLIED);
    CompletableFuture<?> next = get();
    assertFailed(next, ErrorCode.UNSUPPORTED, Outcome.NOT_APPLIED);
  }

  @Test
  void reconnectBackoffGrowsUpToTheMaximum() {
    fixture.builder.retry(RetryOptions.never());
    fixture.node.die();
    ignore(get());
    fixture.advanceMillis(1_000);
    assertThat(fixture.node.connects).isBetween(4, 8);
    fixture.advanceMillis(30_000);
    int before = fixture.node.connects;
    fixture.advanceMillis(10_000);
    assertThat(fixture.node.connects - before).isBetween(9, 21);
  }

  @Test
  void pendingWritesSucceedWithinTwoSecondsOfANodeRestart() {
    fixture.answerAllCalls();
    ignore(get());
    fixture.advanceMillis(10);
    fixture.node.die();
    List<CompletableFuture<?>> writes = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      writes.add(fixture.keyspace().put(KEY, VALUE));
      fixture.advanceMillis(100);
    }
    assertThat(writes).noneMatch(CompletableFuture::isDone);
    fixture.node.restart();
    fixture.advanceMillis(2_000);
    assertThat(writes).allMatch(write -> write.isDone() && !write.isCompletedExceptionally());
    assertThat(node().breaker()).isEqualTo(BreakerState.CLOSED);
  }

  @Test
  void callsOnABrokenConnectionAreRetriedOnANewOne() {
    CompletableFuture<?> read = get();
    CompletableFuture<?> write = fixture.keyspace().put(KEY, VALUE);
    fixture.advanceMillis(10);
    fixture.node.calls.clear();
    fixture.answerAllCalls();
    fixture.node.breakConnections();
    fixture.advanceMillis(100);
    assertAnswered(read);
    assertAnswered(write);
    assertThat(fixture.node.connects).isEqualTo(2);
  }

  @Test
  void drainingConnectionFinishesInFlightCallsAndGetsNoNewOnes() {
    CompletableFuture<?> read = get();
    fixture.advanceMillis(10);
    ScriptedCall call = fixture.node.take();
    fixture.node.drain();
    CompletableFuture<?> next = get();
    fixture.advanceMillis(100);
    assertThat(fixture.node.take().connection).isNotSameAs(call.connection);
    assertThat(call.connection.closedByClient).isFalse();
    call.answer(Response.Found.NOTHING);
    assertAnswered(read);
    assertThat(call.connection.closedByClient).isTrue();
    assertThat(next).isNotDone();
  }

  @Test
  void idleConnectionIsPingedAndKeptIfTheNodeResponds() {
    fixture.answerAllCalls();
    ignore(get());
    fixture.advanceMillis(10);
    fixture.advanceMillis(60_000);
    assertThat(fixture.node.pings).isBetween(3, 6);
    assertThat(fixture.node.connects).isEqualTo(1);
  }

  @Test
  void unansweredPingsCloseTheConnectionAndItsCallsAreRetried() {
    fixture.answerAllCalls();
    ignore(get());
    fixture.advanceMillis(10);
    fixture.node.answersPings = false;
    fixture.node.behaviour = call -> {};
    CompletableFuture<?> write = fixture.withTimeout(Duration.ofSeconds(60)).put(KEY, VALUE);
    CompletableFuture<?> unanswered = fixture.withTimeout(Duration.ofSeconds(60)).get(KEY);
    fixture.advanceMillis(10);
    fixture.node.answersPings = true;
    fixture.node.behaviour =
        call -> {
          if (call.connection == fixture.node.connections.get(0)) {
            return;
          }
          ClientFixture.answer(call);
        };
    ScriptedConnection first = fixture.node.connections.get(0);
    fixture.node.answersPings = false;
    fixture.advanceMillis(30_000);
    assertThat(first.closedByClient).isTrue();
    assertAnswered(write);
    assertAnswered(unanswered);
  }

  /** The node is paused or partitioned, so its connections stay open. */
  @Test
  void unresponsiveConnectionWithAnInFlightCallIsReplacedWithinSeconds() {
    fixture.answerAllCalls();
    ignore(get());
    fixture.advanceMillis(10);
    ScriptedConnection first = fixture.node.connections.get(0);
    fixture.node.answersPings = false;
    fixture.node.behaviour =
        call -> {
          if (call.connection != first) {
            ClientFixture.answer(call);
          }
        };
    CompletableFuture<?> write = fixture.keyspace().put(KEY, VALUE);
    fixture.advanceMillis(3_500);
    assertThat(first.closedByClient).isTrue();
    assertAnswered(write);
  }

  @Test
  void poolBacksOffWhenANodeClosesConnectionsWithoutResponding() {
    fixture.builder.retry(RetryOptions.never());
    ignore(get());
    for (int i = 0; i < 1_000; i++) {
      fixture.advanceMillis(10);
      fixture.node.breakConnections();
    }
    assertThat(fixture.node.connects).isBetween(8, 30);
    CompletableFuture<?> read = get();
    assertFailed(read, ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
    assertThat(failure(read))
        .hasMessageContaining("closed the connection before sending any response");
  }

  @Test
  void readIsRetriedWhenTheNodeReportsThatItIsClosed() {
    CompletableFuture<?> read = get();
    fixture.advanceMillis(10);
    fixture.node.take().fail(ErrorCode.CLOSED, Outcome.NOT_APPLIED);
    fixture.advanceMillis(1_000);
    fixture.node.take().answer(Response.Found.NOTHING);
    assertAnswered(read);
  }

  @Test
  void inDoubtWriteOnAClosingNodeIsRetriedWithItsSequenceNumber() {
    CompletableFuture<?> write = fixture.keyspace().put(KEY, VALUE);
    fixture.advanceMillis(10);
    ScriptedCall first = fixture.node.take();
    first.fail(ErrorCode.CLOSED, Outcome.IN_DOUBT);
    fixture.advanceMillis(1_000);
    ScriptedCall again = fixture.node.take();
    assertThat(again.context.session()).isEqualTo(first.context.session());
    assertThat(again.context.sequence()).isEqualTo(first.context.sequence());
    again.answer(WRITTEN);
    assertAnswered(write);
  }

  /** Starts reads at intervals on a link that takes 3 s for each of three at a time. */
  private List<CompletableFuture<?>> readOverASlowLink(int count, int intervalMillis) {
    fixture.builder.pool(
        PoolOptions.defaults()
            .connections(1, 1)
            .callsPerConnection(3)
            .ping(Duration.ofHours(1), Duration.ofHours(1)));
    fixture.node.behaviour =
        call -> fixture.time.schedule(() -> ClientFixture.answer(call), Duration.ofSeconds(3));
    List<CompletableFuture<?>> reads = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      reads.add(get());
      fixture.advanceMillis(intervalMillis);
    }
    fixture.advanceMillis(11_000);
    return reads;
  }

  @Test
  void overloadedPoolKeepsSendingCallsThatHaveTimeForTheirResponses() {
    List<CompletableFuture<?>> reads = readOverASlowLink(240, 250);

    assertThat(reads.subList(120, 240))
        .filteredOn(read -> !read.isCompletedExceptionally())
        .hasSizeGreaterThan(25);
  }

  @Test
  void burstThatBarelyFitsItsTimeoutIsSentInOrder() {
    assertThat(readOverASlowLink(12, 300)).allSatisfy(read -> assertThat(read).isCompleted());
  }
}
