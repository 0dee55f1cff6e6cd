package dev.quoin.kv.client.pool;

import static dev.quoin.kv.client.ClientFixture.KEY;
import static dev.quoin.kv.client.ClientFixture.assertAnswered;
import static dev.quoin.kv.client.ClientFixture.assertFailed;
import static dev.quoin.kv.client.ClientFixture.failure;
import static dev.quoin.kv.client.ClientFixture.ignored;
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
  private final ClientFixture world = new ClientFixture();

  @BeforeEach
  void oneAttemptPerCall() {
    world
        .builder
        .retry(RetryOptions.never())
        .breaker(BreakerOptions.defaults().calls(20, 10).recovery(Duration.ofMillis(500), 2));
  }

  private BreakerState state() {
    return world.client().status().nodes().get(0).breaker();
  }

  private CompletableFuture<?> get() {
    CompletableFuture<?> read = world.keyspace().get(KEY);
    world.pass(5);
    return read;
  }

  private void nodeFails(ErrorCode code) {
    world.node.behaviour = call -> call.fail(code, Outcome.NOT_APPLIED);
  }

  @ParameterizedTest
  @EnumSource(names = {"UNAVAILABLE", "DEADLINE_EXCEEDED"})
  void anIllNodeIsLeftAlone(ErrorCode code) {
    nodeFails(code);
    for (int i = 0; i < 10; i++) {
      assertThat(state()).isEqualTo(BreakerState.CLOSED);
      assertFailed(get(), code, Outcome.NOT_APPLIED);
    }
    assertThat(state()).isEqualTo(BreakerState.OPEN);
    int sent = world.node.calls.size();
    CompletableFuture<?> refused = get();
    assertFailed(refused, ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
    assertThat(failure(refused))
        .hasMessageContaining("the circuit breaker for one:7400 is open after repeated failures");
    assertThat(failure(refused).getCause())
        .as("what it failed with")
        .hasMessage("the node says " + code);
    assertThat(world.node.calls).hasSize(sent);
    assertThat(world.told.count("breaker OPEN")).isEqualTo(1);
  }

  @Test
  void aFewCallsShowWhetherItHasRecovered() {
    nodeFails(ErrorCode.UNAVAILABLE);
    for (int i = 0; i < 10; i++) {
      ignored(get());
    }
    world.pass(501);
    assertThat(get()).isCompletedExceptionally();
    assertThat(state()).isEqualTo(BreakerState.HALF_OPEN);
    assertThat(get()).isCompletedExceptionally();
    assertThat(state()).as("it has not").isEqualTo(BreakerState.OPEN);
    world.nodeAnswers();
    world.pass(501);
    assertAnswered(get());
    assertAnswered(get());
    assertThat(state()).isEqualTo(BreakerState.CLOSED);
    assertThat(world.told.events)
        .containsExactly(
            "breaker OPEN",
            "breaker HALF_OPEN",
            "breaker OPEN",
            "breaker HALF_OPEN",
            "breaker CLOSED");
  }

  /** Enters so many calls that have left for the node, and returns those that were let in. */
  private static List<Reply> enter(NodeBreaker breaker, int calls) {
    List<Reply> entered = new ArrayList<>();
    for (int i = 0; i < calls; i++) {
      if (breaker.tryEnter()) {
        Reply call = breaker.recording(new Unheard());
        call.sent();
        entered.add(call);
      }
    }
    return entered;
  }

  private NodeBreaker breaker(BreakerOptions options) {
    return new NodeBreaker(
        Endpoint.parse(ClientFixture.NODE), options, world.time, ClientListener.NONE);
  }

  private static void fail(List<Reply> calls, ErrorCode code) {
    calls.forEach(call -> call.failed(KvException.notApplied(code, "no answer")));
  }

  @Test
  void callsFromBeforeItOpenedSayNothingOfItsProbes() {
    BreakerOptions options = BreakerOptions.defaults().recovery(Duration.ofMillis(100), 2);
    for (ErrorCode late : List.of(ErrorCode.DEADLINE_EXCEEDED, ErrorCode.CANCELLED)) {
      NodeBreaker breaker = breaker(options);
      List<Reply> early = enter(breaker, 100);
      Consumer<KvException> connecting = breaker.failureRecorder();
      fail(enter(breaker, 50), ErrorCode.UNAVAILABLE);
      assertThat(breaker.state()).isEqualTo(BreakerState.OPEN);
      world.pass(101);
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
  void probesOfOneTrialSayNothingOfTheNext() {
    NodeBreaker breaker = breaker(BreakerOptions.defaults().recovery(Duration.ofMillis(100), 2));
    fail(enter(breaker, 50), ErrorCode.UNAVAILABLE);
    world.pass(101);
    List<Reply> first = enter(breaker, 2);
    Consumer<KvException> connecting = breaker.failureRecorder();
    for (int i = 0; i < 2; i++) {
      connecting.accept(KvException.notApplied(ErrorCode.UNAVAILABLE, "refused"));
    }
    assertThat(breaker.state()).isEqualTo(BreakerState.OPEN);
    world.pass(101);
    assertThat(enter(breaker, 10)).hasSize(2);
    fail(first, ErrorCode.DEADLINE_EXCEEDED);
    assertThat(breaker.state()).isEqualTo(BreakerState.HALF_OPEN);
  }

  @Test
  void oneCallMayDecide() {
    NodeBreaker breaker =
        breaker(BreakerOptions.defaults().calls(1, 1).recovery(Duration.ofNanos(1), 1));
    for (int i = 0; i < 5; i++) {
      enter(breaker, 1).get(0).answered(Response.Found.NOTHING);
      assertThat(breaker.state()).isEqualTo(BreakerState.CLOSED);
    }
    fail(enter(breaker, 1), ErrorCode.UNAVAILABLE);
    assertThat(breaker.state()).isEqualTo(BreakerState.OPEN);
    world.pass(2);
    enter(breaker, 1).get(0).answered(Response.Found.NOTHING);
    assertThat(breaker.state()).isEqualTo(BreakerState.CLOSED);
  }

  private static final class Unheard implements Reply {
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
  void aNodeThatRefusesIsWell(ErrorCode code) {
    nodeFails(code);
    for (int i = 0; i < 50; i++) {
      assertFailed(get(), code, Outcome.NOT_APPLIED);
    }
    assertThat(state()).isEqualTo(BreakerState.CLOSED);
  }

  @Test
  void failedConditionsAreAnswers() {
    world.node.behaviour = call -> call.answer(new Response.ConditionFailed(new Version(9, 0)));
    for (int i = 0; i < 50; i++) {
      CompletableFuture<?> write = world.keyspace().putIfAbsent(KEY, KEY);
      world.pass(5);
      assertAnswered(write);
    }
    assertThat(state()).isEqualTo(BreakerState.CLOSED);
  }

  @Test
  void overloadIsCountedApart() {
    nodeFails(ErrorCode.OVERLOADED);
    for (int i = 0; i < 50; i++) {
      assertFailed(get(), ErrorCode.OVERLOADED, Outcome.NOT_APPLIED);
    }
    assertThat(state()).isEqualTo(BreakerState.CLOSED);
    assertThat(world.client().status().nodes().get(0).overloads()).isEqualTo(50);
  }

  @Test
  void connectionsThatCannotBeMadeCount() {
    world.node.die();
    ignored(get());
    world.pass(10_000);
    assertThat(state()).isEqualTo(BreakerState.OPEN);
  }

  @Test
  void callsGoToTheNodesThatAreWell() {
    ScriptedNode two = world.transport.node("two:7400");
    ScriptedNode three = world.transport.node("three:7400");
    world.builder.endpoints("two:7400", "three:7400").retry(RetryOptions.defaults());
    world.node.die();
    two.behaviour = ClientFixture::answer;
    three.behaviour = ClientFixture::answer;
    for (int i = 0; i < 60; i++) {
      CompletableFuture<?> read = get();
      world.pass(50);
      assertAnswered(read);
    }
    assertThat(world.node.calls).isEmpty();
    assertThat(two.calls).hasSizeGreaterThan(10);
    assertThat(three.calls).hasSizeGreaterThan(10);
    world.node.comeBack();
    world.nodeAnswers();
    world.pass(2_000);
    for (int i = 0; i < 60; i++) {
      ignored(get());
    }
    assertThat(world.node.calls).as("and to the one that is well again").isNotEmpty();
  }

  @Test
  void aNodeThatIsOverloadedIsAskedLast() {
    ScriptedNode two = world.transport.node("two:7400");
    world.builder.endpoints("two:7400").retry(RetryOptions.defaults());
    nodeFails(ErrorCode.OVERLOADED);
    two.behaviour = ClientFixture::answer;
    for (int i = 0; i < 20; i++) {
      CompletableFuture<?> read = get();
      world.pass(20);
      assertAnswered(read);
    }
    assertThat(world.node.calls).hasSizeLessThan(6);
  }
}
