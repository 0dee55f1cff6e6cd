package dev.quoin.kv.client.retry;

import static dev.quoin.kv.client.ClientFixture.KEY;
import static dev.quoin.kv.client.ClientFixture.VALUE;
import static dev.quoin.kv.client.ClientFixture.assertAnswered;
import static dev.quoin.kv.client.ClientFixture.assertFailed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.client.ClientFixture;
import dev.quoin.kv.client.PoolOptions;
import dev.quoin.kv.client.RetryOptions;
import dev.quoin.kv.client.ScriptedCall;
import dev.quoin.kv.client.ScriptedNode;
import dev.quoin.kv.client.call.CallFuture;
import dev.quoin.kv.spi.message.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HedgeTest {
  private final ClientFixture fixture = new ClientFixture();
  private final ScriptedNode two = fixture.transport.node("two:7400");

  @BeforeEach
  void twoNodes() {
    fixture
        .builder
        .endpoints("two:7400")
        .retry(RetryOptions.never())
        .hedgeReadsAfter(Duration.ofMillis(50));
  }

  private List<ScriptedCall> calls() {
    List<ScriptedCall> calls = new ArrayList<>(fixture.node.calls);
    calls.addAll(two.calls);
    return calls;
  }

  @Test
  void fastReadIsNotHedged() {
    fixture.answerAllCalls();
    two.behaviour = ClientFixture::answer;
    for (int i = 0; i < 10; i++) {
      CompletableFuture<?> read = fixture.keyspace().get(KEY);
      fixture.advanceMillis(100);
      assertAnswered(read);
    }
    assertThat(calls()).hasSize(10);
    assertThat(fixture.listener.events).isEmpty();
  }

  @Test
  void slowReadIsHedgedOnAnotherNodeAndTheFirstResponseWins() {
    CompletableFuture<?> read = fixture.keyspace().get(KEY);
    fixture.advanceMillis(10);
    assertThat(calls()).hasSize(1);
    ScriptedCall slow = calls().get(0);
    fixture.advanceMillis(60);
    assertThat(fixture.node.calls).hasSize(1);
    assertThat(two.calls).hasSize(1);
    ScriptedCall fast = slow == two.calls.get(0) ? fixture.node.calls.get(0) : two.calls.get(0);
    fast.answer(Response.Found.NOTHING);
    assertAnswered(read);
    assertThat(slow.cancelled).isTrue();
    assertThat(fixture.listener.events).containsExactly("hedged", "hedge won");
    assertThat(fixture.client().status().nodes()).allMatch(node -> node.callsInFlight() == 0);
  }

  @Test
  void responseToTheOriginalReadCancelsTheHedge() {
    CompletableFuture<?> read = fixture.keyspace().get(KEY);
    fixture.advanceMillis(10);
    ScriptedCall first = calls().get(0);
    fixture.advanceMillis(60);
    first.answer(Response.Found.NOTHING);
    assertAnswered(read);
    assertThat(calls()).filteredOn(call -> call != first).allMatch(call -> call.cancelled);
    assertThat(fixture.listener.events).containsExactly("hedged");
  }

  @Test
  void hedgedReadWaitsForTheOtherAttemptWhenOneFails() {
    CompletableFuture<?> read = fixture.keyspace().get(KEY);
    fixture.advanceMillis(70);
    fixture.node.take().fail(ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
    assertThat(read).isNotDone();
    two.take().answer(Response.Found.NOTHING);
    assertAnswered(read);
  }

  @Test
  void readThatFailsBeforeTheHedgeDelayFailsImmediately() {
    CompletableFuture<?> read = fixture.keyspace().get(KEY);
    fixture.advanceMillis(10);
    calls().get(0).fail(ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
    assertFailed(read, ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
    fixture.advanceMillis(100);
    assertThat(calls()).hasSize(1);
  }

  @Test
  void hedgedReadFailsWhenBothAttemptsFail() {
    CompletableFuture<?> read = fixture.keyspace().get(KEY);
    fixture.advanceMillis(70);
    calls().forEach(call -> call.fail(ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED));
    assertFailed(read, ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
  }

  @Test
  void writesAreNeverHedged() {
    CompletableFuture<?> write = fixture.keyspace().put(KEY, VALUE);
    fixture.advanceMillis(1_000);
    assertThat(calls()).hasSize(1);
    assertThat(write).isNotDone();
  }

  @Test
  void cancellingAHedgedReadCancelsBothAttempts() {
    CompletableFuture<?> read = fixture.keyspace().get(KEY);
    fixture.advanceMillis(70);
    ((CallFuture<?>) read).abort();
    assertFailed(read, ErrorCode.CANCELLED, Outcome.NOT_APPLIED);
    assertThat(calls()).hasSize(2).allMatch(call -> call.cancelled);
  }

  @Test
  void readIsHedgedOnAnotherConnectionWhenThereIsOnlyOneNode() {
    ClientFixture singleNode = new ClientFixture();
    singleNode
        .builder
        .pool(PoolOptions.defaults().connections(2, 2))
        .hedgeReadsAfter(Duration.ofMillis(50));
    CompletableFuture<?> read = singleNode.keyspace().get(KEY);
    singleNode.advanceMillis(100);
    assertThat(singleNode.node.calls).hasSize(2);
    assertThat(singleNode.node.calls.get(0).connection)
        .isNotSameAs(singleNode.node.calls.get(1).connection);
    singleNode.node.calls.get(1).answer(Response.Found.NOTHING);
    assertAnswered(read);
  }
}
