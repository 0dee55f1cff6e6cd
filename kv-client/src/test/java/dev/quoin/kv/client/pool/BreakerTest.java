package dev.quoin.kv.client.pool;

import static dev.quoin.kv.client.ClientFixture.KEY;
import static dev.quoin.kv.client.ClientFixture.assertAnswered;
import static dev.quoin.kv.client.ClientFixture.assertFailed;
import static dev.quoin.kv.client.ClientFixture.failure;
import static dev.quoin.kv.client.ClientFixture.ignore;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Version;
import dev.quoin.kv.client.BreakerOptions;
import dev.quoin.kv.client.BreakerState;
import dev.quoin.kv.client.ClientFixture;
import dev.quoin.kv.client.ClientListener;
import dev.quoin.kv.client.RetryOptions;
import dev.quoin.kv.client.ScriptedNode;
import dev.quoin.kv.client.call.Reply;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Endpoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class BreakerTest {
  private final ClientFixture fixture = new ClientFixture();

  @BeforeEach
  void oneAttemptPerCall() {
    fixture
        .builder
        .retry(RetryOptions.never())
        .breaker(BreakerOptions.defaults().calls(20, 10).recovery(Duration.ofMillis(500), 2));
  }

  private BreakerState state() {
    return fixture.client().status().nodes().get(0).breaker();
  }

  private CompletableFuture<?> get() {
    CompletableFuture<?> read = fixture.keyspace().get(KEY);
    fixture.advanceMillis(5);
    return read;
  }

  private void nodeFails(ErrorCode code) {
    fixture.node.behaviour = call -> call.fail(code, Outcome.NOT_APPLIED);
  }

  @ParameterizedTest
  @EnumSource(names = {"UNAVAILABLE", "DEADLINE_EXCEEDED"})
  void repeatedFailuresOpenTheBreakerWhichThenRejectsCalls(ErrorCode code) {
    nodeFails(code);
    for (int i = 0; i < 10; i++) {
      assertThat(state()).isEqualTo(BreakerState.CLOSED);
      assertFailed(get(), code, Outcome.NOT_APPLIED);
    }
    assertThat(state()).isEqualTo(BreakerState.OPEN);
    int sent = fixture.node.calls.size();
    CompletableFuture<?> rejected = get();
    assertFailed(rejected, ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
    assertThat(failure(rejected))
        .hasMessageContaining("the circuit breaker for one:7400 is open after repeated failures");
    assertThat(failure(rejected).getCause())
        .as("the failure that opened the breaker")
        .hasMessage("the node says " + code);
    assertThat(fixture.node.calls).hasSize(sent);
    assertThat(fixture.listener.count("breaker OPEN")).isEqualTo(1);
  }

  @Test
  void halfOpenBreakerReopensOnFailedProbesAndClosesOnSuccessfulOnes() {
    nodeFails(ErrorCode.UNAVAILABLE);
    for (int i = 0; i < 10; i++) {
      ignore(get());
    }
    fixture.advanceMillis(501);
    assertThat(get()).isCompletedExceptionally();
    assertThat(state()).isEqualTo(BreakerState.HALF_OPEN);
    assertThat(get()).isCompletedExceptionally();
    assertThat(state()).as("the probes failed").isEqualTo(BreakerState.OPEN);
    fixture.answerAllCalls();
    fixture.advanceMillis(501);
    assertAnswered(get());
    assertAnswered(get());
    assertThat(state()).isEqualTo(BreakerState.CLOSED);
    assertThat(fixture.listener.events)
        .containsExactly(
            "breaker OPEN",
            "breaker HALF_OPEN",
            "breaker OPEN",
            "breaker HALF_OPEN",
            "breaker CLOSED");
  }

  /** Tries to send this many calls through the breaker, and returns the admitted ones. */
  private static List<Reply> enter(NodeBreaker breaker, int calls) {
    List<Reply> entered = new ArrayList<>();
    for (int i = 0; i < calls; i++) {
      if (breaker.tryEnter()) {
        Reply call = breaker.recording(new IgnoredReply());
        call.sent();
        entered.add(call);
      }
    }
    return entered;
  }

  private NodeBreaker breaker(BreakerOptions options) {
    return new NodeBreaker(
        Endpoint.parse(ClientFixture.NODE), options, fixture.time, ClientListener.NONE);
  }

  private static void fail(List<Reply> calls, ErrorCode code) {
    calls.forEach(call -> call.failed(KvException.notApplied(code, "no answer")));
  }

  @Test
  void halfOpenBreakerIgnoresLateResultsOfEarlierCalls() {
    BreakerOptions options = BreakerOptions.defaults().recovery(Duration.ofMillis(100), 2);
    for (ErrorCode late : List.of(ErrorCode.DEADLINE_EXCEEDED, ErrorCode.CANCELLED)) {
      NodeBreaker breaker = breaker(options);
      List<Reply> early = enter(breaker, 100);
      Consumer<KvException> connecting = breaker.failureRecorder();
      fail(enter(breaker, 50), ErrorCode.UNAVAILABLE);
      assertThat(breaker.state()).isEqualTo(BreakerState.OPEN);
      fixture.advanceMillis(101);
      List<Reply> probes = enter(breaker, 1);
      fail(early, late);
      connecting.accept(KvException.notApplied(ErrorCode.UNAVAILABLE, "refused"));
      probes.addAll(enter(breaker, 100));
      assertThat(probes).as("after %s", late).hasSize(2);
      assertThat(breaker.state()).isEqualTo(BreakerState.HALF_OPEN);
      probes.forEach(probe -> probe.answered(Response.Found.NOTHING));
      assertThat(breaker.state()).isEqualTo(BreakerState.CLOSED);
    }
  }

  @Test
  void halfOpenBreakerIgnoresProbesOfAnEarlierRecoveryAttempt() {
    NodeBreaker breaker = breaker(BreakerOptions.defaults().recovery(Duration.ofMillis(100), 2));
    fail(enter(breaker, 50), ErrorCode.UNAVAILABLE);
    fixture.advanceMillis(101);
    List<Reply> first = enter(breaker, 2);
    Consumer<KvException> connecting = breaker.failureRecorder();
    for (int i = 0; i < 2; i++) {
      connecting.accept(KvException.notApplied(ErrorCode.UNAVAILABLE, "refused"));
    }
    assertThat(breaker.state()).isEqualTo(BreakerState.OPEN);
    fixture.advanceMillis(101);
    assertThat(enter(breaker, 10)).hasSize(2);
    fail(first, ErrorCode.DEADLINE_EXCEEDED);
    assertThat(breaker.state()).isEqualTo(BreakerState.HALF_OPEN);
  }

  @Test
  void circuitBreakerWithWindowSizeOneOpensOnOneFailureAndClosesOnOneSuccess() {
    NodeBreaker breaker =
        breaker(BreakerOptions.defaults().calls(1, 1).recovery(Duration.ofNanos(1), 1));
    for (int i = 0; i < 5; i++) {
      enter(breaker, 1).get(0).answered(Response.Found.NOTHING);
      assertThat(breaker.state()).isEqualTo(BreakerState.CLOSED);
    }
    fail(enter(breaker, 1), ErrorCode.UNAVAILABLE);
    assertThat(breaker.state()).isEqualTo(BreakerState.OPEN);
    fixture.advanceMillis(2);
    enter(breaker, 1).get(0).answered(Response.Found.NOTHING);
    assertThat(breaker.state()).isEqualTo(BreakerState.CLOSED);
  }

  private static final class IgnoredReply implements Reply {
    @Override
    public void answered(Response response) {}

    @Override
    public void failed(KvException failure) {}
  }

  @ParameterizedTest
  @EnumSource(
      names = {
        "INVALID_ARGUMENT",
        "TOO_LARGE",
        "NOT_FOUND",
        "CROSS_SHARD",
        "UNSUPPORTED",
        "NO_SPACE",
        "IO_ERROR",
        "DAMAGED",
        "INTERNAL"
      })
  void errorResponsesFromAReachableNodeDoNotOpenTheBreaker(ErrorCode code) {
    nodeFails(code);
    for (int i = 0; i < 50; i++) {
      assertFailed(get(), code, Outcome.NOT_APPLIED);
    }
    assertThat(state()).isEqualTo(BreakerState.CLOSED);
  }

  @Test
  void rejectedConditionalWritesDoNotOpenTheCircuitBreaker() {
    fixture.node.behaviour = call -> call.answer(new Response.ConditionFailed(new Version(9, 0)));
    for (int i = 0; i < 50; i++) {
      CompletableFuture<?> write = fixture.keyspace().putIfAbsent(KEY, KEY);
      fixture.advanceMillis(5);
      assertAnswered(write);
    }
    assertThat(state()).isEqualTo(BreakerState.CLOSED);
  }

  @Test
  void overloadErrorsAreCountedButDoNotOpenTheCircuitBreaker() {
    nodeFails(ErrorCode.OVERLOADED);
    for (int i = 0; i < 50; i++) {
      assertFailed(get(), ErrorCode.OVERLOADED, Outcome.NOT_APPLIED);
    }
    assertThat(state()).isEqualTo(BreakerState.CLOSED);
    assertThat(fixture.client().status().nodes().get(0).overloads()).isEqualTo(50);
  }

  @Test
  void connectFailuresOpenTheBreaker() {
    fixture.node.die();
    ignore(get());
    fixture.advanceMillis(10_000);
    assertThat(state()).isEqualTo(BreakerState.OPEN);
  }

  @Test
  void callsAvoidADeadNodeAndReturnAfterRecovery() {
    ScriptedNode two = fixture.transport.node("two:7400");
    ScriptedNode three = fixture.transport.node("three:7400");
    fixture.builder.endpoints("two:7400", "three:7400").retry(RetryOptions.defaults());
    fixture.node.die();
    two.behaviour = ClientFixture::answer;
    three.behaviour = ClientFixture::answer;
    for (int i = 0; i < 60; i++) {
      CompletableFuture<?> read = get();
      fixture.advanceMillis(50);
      assertAnswered(read);
    }
    assertThat(fixture.node.calls).isEmpty();
    assertThat(two.calls).hasSizeGreaterThan(10);
    assertThat(three.calls).hasSizeGreaterThan(10);
    fixture.node.restart();
    fixture.answerAllCalls();
    fixture.advanceMillis(2_000);
    for (int i = 0; i < 60; i++) {
      ignore(get());
    }
    assertThat(fixture.node.calls).as("calls to the recovered node").isNotEmpty();
  }

  @Test
  void callsPreferANodeThatIsNotOverloaded() {
    ScriptedNode two = fixture.transport.node("two:7400");
    fixture.builder.endpoints("two:7400").retry(RetryOptions.defaults());
    nodeFails(ErrorCode.OVERLOADED);
    two.behaviour = ClientFixture::answer;
    for (int i = 0; i < 20; i++) {
      CompletableFuture<?> read = get();
      fixture.advanceMillis(20);
      assertAnswered(read);
    }
    assertThat(fixture.node.calls).hasSizeLessThan(6);
  }
}
