package dev.quoin.kv.client.retry;

import static dev.quoin.kv.client.ClientFixture.KEY;
import static dev.quoin.kv.client.ClientFixture.VALUE;
import static dev.quoin.kv.client.ClientFixture.WRITTEN;
import static dev.quoin.kv.client.ClientFixture.assertAnswered;
import static dev.quoin.kv.client.ClientFixture.assertFailed;
import static dev.quoin.kv.client.ClientFixture.failure;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.client.ClientFixture;
import dev.quoin.kv.client.RetryOptions;
import dev.quoin.kv.client.ScriptedCall;
import dev.quoin.kv.client.call.CallFuture;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RetryTest {
  private final ClientFixture world = new ClientFixture();

  private CompletableFuture<?> put() {
    return world.keyspace().put(KEY, VALUE);
  }

  @ParameterizedTest
  @EnumSource(names = {"UNAVAILABLE", "OVERLOADED", "DEADLINE_EXCEEDED"})
  void readsAreRepeatedUntilTheyAreAnswered(ErrorCode code) {
    CompletableFuture<?> read = world.keyspace().get(KEY);
    for (int i = 0; i < 3; i++) {
      world.pass(1_000);
      world.node.take().fail(code, Outcome.NOT_APPLIED);
      assertThat(read).isNotDone();
    }
    world.pass(1_000);
    world.node.take().answer(Response.Found.NOTHING);
    assertAnswered(read);
    assertThat(world.told.count("retried GET " + code)).isEqualTo(3);
  }

  @ParameterizedTest
  @EnumSource(
      names = {"INVALID_ARGUMENT", "TOO_LARGE", "NOT_FOUND", "NO_SPACE", "DAMAGED", "INTERNAL"})
  void whatCannotHelpIsNotRepeated(ErrorCode code) {
    CompletableFuture<?> read = world.keyspace().get(KEY);
    world.pass(10);
    world.node.take().fail(code, Outcome.NOT_APPLIED);
    assertFailed(read, code, Outcome.NOT_APPLIED);
    assertThat(failure(read)).hasMessage("the node says " + code);
  }

  @Test
  void aWriteInDoubtIsRepeatedWithItsSequence() {
    CompletableFuture<?> write = put();
    world.pass(10);
    ScriptedCall first = world.node.take();
    first.fail(ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
    world.pass(1_000);
    ScriptedCall second = world.node.take();
    assertThat(second.request).isEqualTo(first.request);
    assertThat(second.context.session()).isNotZero().isEqualTo(first.context.session());
    assertThat(second.context.sequence()).isEqualTo(1).isEqualTo(first.context.sequence());
    assertThat(second.context.deadlineNanos()).isEqualTo(first.context.deadlineNanos());
    second.answer(WRITTEN);
    assertAnswered(write);
  }

  @Test
  void withoutASessionAWriteInDoubtIsNotRepeated() {
    world.builder.sessions(false);
    CompletableFuture<?> write = put();
    world.pass(10);
    ScriptedCall call = world.node.take();
    assertThat(call.context.session()).isZero();
    call.fail(ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
    assertFailed(write, ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
  }

  @Test
  void withoutASessionAWriteThatWasNotAppliedIsRepeated() {
    world.builder.sessions(false);
    CompletableFuture<?> write = put();
    world.pass(10);
    world.node.take().fail(ErrorCode.OVERLOADED, Outcome.NOT_APPLIED);
    world.pass(1_000);
    world.node.take().answer(WRITTEN);
    assertAnswered(write);
  }

  @Test
  void aWriteThatWasInDoubtOnceStaysSo() {
    CompletableFuture<?> write = put();
    world.pass(10);
    world.node.take().fail(ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
    world.pass(1_000);
    world.node.take().fail(ErrorCode.INVALID_ARGUMENT, Outcome.NOT_APPLIED);
    assertFailed(write, ErrorCode.INVALID_ARGUMENT, Outcome.IN_DOUBT);
    assertThat(failure(write)).hasMessageContaining("attempt 2 of this call");
  }

  @Test
  void nothingIsRepeatedBeyondTheDeadline() {
    world.node.die();
    long began = world.time.nanos();
    CompletableFuture<?> write = world.within(Duration.ofSeconds(2)).put(KEY, VALUE);
    long[] ended = new long[1];
    CompletableFuture<?> seen =
        write.whenComplete((answer, thrown) -> ended[0] = world.time.nanos());
    world.pass(5_000);
    assertFailed(write, ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
    assertThat(seen).isDone();
    assertThat(Duration.ofNanos(ended[0] - began)).isLessThanOrEqualTo(Duration.ofSeconds(2));
    assertThat(failure(write)).hasMessageContaining("connection refused");
  }

  @Test
  void attemptsAreBounded() {
    world.builder.retry(RetryOptions.defaults().attempts(3));
    CompletableFuture<?> read = world.keyspace().get(KEY);
    for (int i = 0; i < 3; i++) {
      world.pass(1_000);
      world.node.take().fail(ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
    }
    assertFailed(read, ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
  }

  @Test
  void silenceIsFollowedByAnotherAttemptIfThatIsAskedFor() {
    world.builder.retry(RetryOptions.defaults().attemptTimeout(Duration.ofMillis(100)));
    CompletableFuture<?> write = put();
    world.pass(10);
    long sequence = world.node.take().context.sequence();
    world.pass(120);
    ScriptedCall second = world.node.take();
    assertThat(second.context.sequence()).isEqualTo(sequence);
    second.answer(WRITTEN);
    assertAnswered(write);
  }

  @Test
  void withoutASessionSilenceOfAWriteLastsUntilItsDeadline() {
    world
        .builder
        .sessions(false)
        .retry(RetryOptions.defaults().attemptTimeout(Duration.ofMillis(100)));
    CompletableFuture<?> write = put();
    world.pass(9_000);
    assertThat(write).isNotDone();
    world.pass(1_000);
    assertFailed(write, ErrorCode.DEADLINE_EXCEEDED, Outcome.IN_DOUBT);
    assertThat(world.node.calls).hasSize(1);
  }

  @Test
  void pausesGrowAndAreNotTheSame() {
    List<Long> times = new ArrayList<>();
    world.node.behaviour =
        call -> {
          times.add(world.time.nanos() / 1_000_000);
          call.fail(ErrorCode.OVERLOADED, Outcome.NOT_APPLIED);
        };
    CompletableFuture<?> read = world.keyspace().get(KEY);
    world.pass(10_000);
    assertFailed(read, ErrorCode.OVERLOADED, Outcome.NOT_APPLIED);
    long first = times.get(1) - times.get(0);
    long sixth = times.get(6) - times.get(5);
    assertThat(first).isBetween(5L, 12L);
    assertThat(sixth).isBetween(160L, 330L);
    int last = times.size() - 1;
    assertThat(times.get(last) - times.get(last - 1)).isBetween(250L, 502L);
    assertThat(times).hasSizeGreaterThan(20);
  }

  @Test
  void aCallGivenUpInAPauseEnds() {
    CompletableFuture<?> write = put();
    world.pass(10);
    world.node.take().fail(ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
    ((CallFuture<?>) write).abort();
    assertFailed(write, ErrorCode.CANCELLED, Outcome.IN_DOUBT);
    world.pass(10_000);
    assertThat(world.node.calls).isEmpty();
  }

  @Test
  void aCallGivenUpUnderWayIsToldToTheNode() {
    CompletableFuture<?> read = world.keyspace().get(KEY);
    world.pass(10);
    ScriptedCall call = world.node.take();
    assertThat(read.cancel(false)).isTrue();
    assertThat(call.cancelled).isTrue();
    assertThat(call.request).isInstanceOf(Request.Get.class);
    assertThat(world.client().status().callsUnderWay()).isZero();
  }
}
