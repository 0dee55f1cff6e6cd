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
  private final ClientFixture world = new ClientFixture();
  private final ScriptedNode two = world.transport.node("two:7400");

  @BeforeEach
  void twoNodes() {
    world
        .builder
        .endpoints("two:7400")
        .retry(RetryOptions.never())
        .hedgeReadsAfter(Duration.ofMillis(50));
  }

  private List<ScriptedCall> calls() {
    List<ScriptedCall> calls = new ArrayList<>(world.node.calls);
    calls.addAll(two.calls);
    return calls;
  }

  @Test
  void aFastReadIsAskedOnce() {
    world.nodeAnswers();
    two.behaviour = ClientFixture::answer;
    for (int i = 0; i < 10; i++) {
      CompletableFuture<?> read = world.keyspace().get(KEY);
      world.pass(100);
      assertAnswered(read);
    }
    assertThat(calls()).hasSize(10);
    assertThat(world.told.events).isEmpty();
  }

  @Test
  void aSlowReadIsAskedOfAnotherNodeAndTheFirstAnswerWins() {
    CompletableFuture<?> read = world.keyspace().get(KEY);
    world.pass(10);
    assertThat(calls()).hasSize(1);
    ScriptedCall slow = calls().get(0);
    world.pass(60);
    assertThat(world.node.calls).hasSize(1);
    assertThat(two.calls).hasSize(1);
    ScriptedCall fast = slow == two.calls.get(0) ? world.node.calls.get(0) : two.calls.get(0);
    fast.answer(Response.Found.NOTHING);
    assertAnswered(read);
    assertThat(slow.cancelled).isTrue();
    assertThat(world.told.events).containsExactly("hedged", "hedge won");
    assertThat(world.client().status().nodes()).allMatch(node -> node.callsUnderWay() == 0);
  }

  @Test
  void theFirstOneMayStillWin() {
    CompletableFuture<?> read = world.keyspace().get(KEY);
    world.pass(10);
    ScriptedCall first = calls().get(0);
    world.pass(60);
    first.answer(Response.Found.NOTHING);
    assertAnswered(read);
    assertThat(calls()).filteredOn(call -> call != first).allMatch(call -> call.cancelled);
    assertThat(world.told.events).containsExactly("hedged");
  }

  @Test
  void oneFailureWaitsForTheOtherAnswer() {
    CompletableFuture<?> read = world.keyspace().get(KEY);
    world.pass(70);
    world.node.take().fail(ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
    assertThat(read).isNotDone();
    two.take().answer(Response.Found.NOTHING);
    assertAnswered(read);
  }

  @Test
  void aFailureBeforeTheDelayIsToldAtOnce() {
    CompletableFuture<?> read = world.keyspace().get(KEY);
    world.pass(10);
    calls().get(0).fail(ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
    assertFailed(read, ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
    world.pass(100);
    assertThat(calls()).hasSize(1);
  }

  @Test
  void bothFailuresAreAFailure() {
    CompletableFuture<?> read = world.keyspace().get(KEY);
    world.pass(70);
    calls().forEach(call -> call.fail(ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED));
    assertFailed(read, ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
  }

  @Test
  void writesAreNeverAskedTwice() {
    CompletableFuture<?> write = world.keyspace().put(KEY, VALUE);
    world.pass(1_000);
    assertThat(calls()).hasSize(1);
    assertThat(write).isNotDone();
  }

  @Test
  void givingUpGivesUpBoth() {
    CompletableFuture<?> read = world.keyspace().get(KEY);
    world.pass(70);
    ((CallFuture<?>) read).abort();
    assertFailed(read, ErrorCode.CANCELLED, Outcome.NOT_APPLIED);
    assertThat(calls()).hasSize(2).allMatch(call -> call.cancelled);
  }

  @Test
  void aSingleNodeIsAskedOnAnotherConnection() {
    ClientFixture alone = new ClientFixture();
    alone
        .builder
        .pool(PoolOptions.defaults().connections(2, 2))
        .hedgeReadsAfter(Duration.ofMillis(50));
    CompletableFuture<?> read = alone.keyspace().get(KEY);
    alone.pass(100);
    assertThat(alone.node.calls).hasSize(2);
    assertThat(alone.node.calls.get(0).connection).isNotSameAs(alone.node.calls.get(1).connection);
    alone.node.calls.get(1).answer(Response.Found.NOTHING);
    assertAnswered(read);
  }
}
