package dev.quoin.kv.client.pool;

import static dev.quoin.kv.client.ClientFixture.KEY;
import static dev.quoin.kv.client.ClientFixture.VALUE;
import static dev.quoin.kv.client.ClientFixture.WRITTEN;
import static dev.quoin.kv.client.ClientFixture.assertAnswered;
import static dev.quoin.kv.client.ClientFixture.assertFailed;
import static dev.quoin.kv.client.ClientFixture.failure;
import static dev.quoin.kv.client.ClientFixture.ignored;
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
  private final ClientFixture world = new ClientFixture();

  private CompletableFuture<?> get() {
    return world.keyspace().get(KEY);
  }

  private NodeStatus node() {
    return world.client().status().nodes().get(0);
  }

  @Test
  void connectsWhenItIsFirstCalledAndThenStaysConnected() {
    world.client();
    world.pass(60_000);
    assertThat(world.node.connects).isZero();
    world.nodeAnswers();
    for (int i = 0; i < 3; i++) {
      CompletableFuture<?> read = get();
      world.pass(10);
      assertAnswered(read);
    }
    assertThat(world.node.connects).isEqualTo(1);
    assertThat(node().connections()).isEqualTo(1);
  }

  @Test
  void keepsTheMinimumAndGrowsToTheMaximumWhenAllAreFull() {
    world.builder.pool(PoolOptions.defaults().connections(2, 3).callsPerConnection(2));
    List<CompletableFuture<?>> reads = new ArrayList<>();
    reads.add(get());
    world.pass(10);
    assertThat(node().connections()).isEqualTo(2);
    for (int i = 0; i < 7; i++) {
      reads.add(get());
    }
    world.pass(10);
    assertThat(node())
        .isEqualTo(new NodeStatus(world.node.endpoint, BreakerState.CLOSED, 3, 6, 2, 0));
    assertThat(world.node.connections).allMatch(connection -> connection.callsUnderWay() == 2);
    world.nodeAnswers();
    List.copyOf(world.node.calls).forEach(ClientFixture::answer);
    world.pass(10);
    assertThat(reads).allMatch(CompletableFuture::isDone);
    assertThat(node().callsWaiting()).isZero();
  }

  @Test
  void idleConnectionsBeyondTheMinimumAreClosed() {
    world.builder.pool(PoolOptions.defaults().connections(1, 3).callsPerConnection(1));
    world.nodeAnswers();
    for (int i = 0; i < 3; i++) {
      assertThat(get()).isNotDone();
      world.pass(0);
    }
    world.pass(10);
    assertThat(node().connections()).isGreaterThan(1);
    world.pass(30_000);
    assertThat(node().connections()).isEqualTo(1);
    assertThat(node().breaker()).isEqualTo(BreakerState.CLOSED);
  }

  @Test
  void aCallThatWaitsForAConnectionFailsAtItsDeadline() {
    world.node.mute = true;
    CompletableFuture<?> read = world.within(Duration.ofSeconds(1)).get(KEY);
    world.pass(1_000);
    assertFailed(read, ErrorCode.DEADLINE_EXCEEDED, Outcome.NOT_APPLIED);
    assertThat(failure(read)).hasMessageContaining("a connection to one:7400");
  }

  @Test
  void saysWhyItCannotConnect() {
    world.node.refusal =
        KvException.notApplied(
            ErrorCode.UNSUPPORTED, "one:7400 speaks TLS (expected: the native protocol)");
    CompletableFuture<?> write = world.keyspace().put(KEY, VALUE);
    CompletableFuture<?> read = get();
    world.pass(10);
    assertFailed(read, ErrorCode.UNSUPPORTED, Outcome.NOT_APPLIED);
    assertThat(failure(read)).hasMessage("one:7400 speaks TLS (expected: the native protocol)");
    assertFailed(write, ErrorCode.UNSUPPORTED, Outcome.NOT_APPLIED);
    CompletableFuture<?> next = get();
    assertFailed(next, ErrorCode.UNSUPPORTED, Outcome.NOT_APPLIED);
  }

  @Test
  void pausesBetweenAttemptsToConnectGrowUpToTheLongest() {
    world.builder.retry(RetryOptions.never());
    world.node.die();
    ignored(get());
    world.pass(1_000);
    assertThat(world.node.connects).isBetween(4, 8);
    world.pass(30_000);
    int before = world.node.connects;
    world.pass(10_000);
    assertThat(world.node.connects - before).isBetween(9, 21);
  }

  @Test
  void healsByItselfWithinTwoSecondsOfTheNodesReturn() {
    world.nodeAnswers();
    ignored(get());
    world.pass(10);
    world.node.die();
    List<CompletableFuture<?>> writes = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      writes.add(world.keyspace().put(KEY, VALUE));
      world.pass(100);
    }
    assertThat(writes).noneMatch(CompletableFuture::isDone);
    world.node.comeBack();
    world.pass(2_000);
    assertThat(writes).allMatch(write -> write.isDone() && !write.isCompletedExceptionally());
    assertThat(node().breaker()).isEqualTo(BreakerState.CLOSED);
  }

  @Test
  void callsOnABrokenConnectionAreRepeatedOnANewOne() {
    CompletableFuture<?> read = get();
    CompletableFuture<?> write = world.keyspace().put(KEY, VALUE);
    world.pass(10);
    world.node.calls.clear();
    world.nodeAnswers();
    world.node.breakConnections();
    world.pass(100);
    assertAnswered(read);
    assertAnswered(write);
    assertThat(world.node.connects).isEqualTo(2);
  }

  @Test
  void aNodeThatDrainsAnswersWhatIsUnderWayAndGetsNothingMore() {
    CompletableFuture<?> read = get();
    world.pass(10);
    ScriptedCall call = world.node.take();
    world.node.drain();
    CompletableFuture<?> next = get();
    world.pass(100);
    assertThat(world.node.take().connection).isNotSameAs(call.connection);
    assertThat(call.connection.closedByClient).isFalse();
    call.answer(Response.Found.NOTHING);
    assertAnswered(read);
    assertThat(call.connection.closedByClient).isTrue();
    assertThat(next).isNotDone();
  }

  @Test
  void aSilentConnectionIsAskedAndKeptIfItAnswers() {
    world.nodeAnswers();
    ignored(get());
    world.pass(10);
    world.pass(60_000);
    assertThat(world.node.pings).isBetween(3, 6);
    assertThat(world.node.connects).isEqualTo(1);
  }

  @Test
  void aConnectionThatDoesNotAnswerPingsIsGivenUpAndItsCallsAreRepeated() {
    world.nodeAnswers();
    ignored(get());
    world.pass(10);
    world.node.answersPings = false;
    world.node.behaviour = call -> {};
    CompletableFuture<?> write = world.within(Duration.ofSeconds(60)).put(KEY, VALUE);
    CompletableFuture<?> unanswered = world.within(Duration.ofSeconds(60)).get(KEY);
    world.pass(10);
    world.node.answersPings = true;
    world.node.behaviour =
        call -> {
          if (call.connection == world.node.connections.get(0)) {
            return;
          }
          ClientFixture.answer(call);
        };
    ScriptedConnection first = world.node.connections.get(0);
    world.node.answersPings = false;
    world.pass(30_000);
    assertThat(first.closedByClient).isTrue();
    assertAnswered(write);
    assertAnswered(unanswered);
  }

  /** One that is held still, or cut off, without its connections breaking. */
  @Test
  void aNodeThatFallsSilentUnderACallIsNoticedSoon() {
    world.nodeAnswers();
    ignored(get());
    world.pass(10);
    ScriptedConnection first = world.node.connections.get(0);
    world.node.answersPings = false;
    world.node.behaviour =
        call -> {
          if (call.connection != first) {
            ClientFixture.answer(call);
          }
        };
    CompletableFuture<?> write = world.keyspace().put(KEY, VALUE);
    world.pass(3_500);
    assertThat(first.closedByClient).isTrue();
    assertAnswered(write);
  }

  @Test
  void whoClosesConnectionsUnheardIsNotAskedWithoutAPause() {
    world.builder.retry(RetryOptions.never());
    ignored(get());
    for (int i = 0; i < 1_000; i++) {
      world.pass(10);
      world.node.breakConnections();
    }
    assertThat(world.node.connects).isBetween(8, 30);
    CompletableFuture<?> read = get();
    assertFailed(read, ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
    assertThat(failure(read))
        .hasMessageContaining("closed the connection before sending any response");
  }

  @Test
  void aClosedNodeIsNoClosedClient() {
    CompletableFuture<?> read = get();
    world.pass(10);
    world.node.take().fail(ErrorCode.CLOSED, Outcome.NOT_APPLIED);
    world.pass(1_000);
    world.node.take().answer(Response.Found.NOTHING);
    assertAnswered(read);
  }

  @Test
  void aWriteUnderWayInANodeThatClosesIsRepeated() {
    CompletableFuture<?> write = world.keyspace().put(KEY, VALUE);
    world.pass(10);
    ScriptedCall first = world.node.take();
    first.fail(ErrorCode.CLOSED, Outcome.IN_DOUBT);
    world.pass(1_000);
    ScriptedCall again = world.node.take();
    assertThat(again.context.session()).isEqualTo(first.context.session());
    assertThat(again.context.sequence()).isEqualTo(first.context.sequence());
    again.answer(WRITTEN);
    assertAnswered(write);
  }
}
