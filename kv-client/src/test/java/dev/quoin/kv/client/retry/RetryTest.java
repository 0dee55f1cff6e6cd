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
  private final ClientFixture fixture = new ClientFixture();

  private CompletableFuture<?> put() {
    return fixture.keyspace().put(KEY, VALUE);
  }

  @ParameterizedTest
  @EnumSource(names = {"UNAVAILABLE", "OVERLOADED", "DEADLINE_EXCEEDED"})
  void readIsRetriedAfterEachRetryableError(ErrorCode code) {
    CompletableFuture<?> read = fixture.keyspace().get(KEY);
    for (int i = 0; i < 3; i++) {
      fixture.advanceMillis(1_000);
      fixture.node.take().fail(code, Outcome.NOT_APPLIED);
      assertThat(read).isNotDone();
    }
    fixture.advanceMillis(1_000);
    fixture.node.take().answer(Response.Found.NOTHING);
    assertAnswered(read);
    assertThat(fixture.listener.count("retried GET " + code)).isEqualTo(3);
  }

  @ParameterizedTest
  @EnumSource(
      names = {"INVALID_ARGUMENT", "TOO_LARGE", "NOT_FOUND", "NO_SPACE", "DAMAGED", "INTERNAL"})
  void nonRetryableErrorsAreNotRetried(ErrorCode code) {
    CompletableFuture<?> read = fixture.keyspace().get(KEY);
    fixture.advanceMillis(10);
    fixture.node.take().fail(code, Outcome.NOT_APPLIED);
    assertFailed(read, code, Outcome.NOT_APPLIED);
    assertThat(failure(read)).hasMessage("the node says " + code);
  }

  @Test
  void inDoubtWriteIsRetriedWithItsSequenceNumber() {
    CompletableFuture<?> write = put();
    fixture.advanceMillis(10);
    ScriptedCall first = fixture.node.take();
    first.fail(ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
    fixture.advanceMillis(1_000);
    ScriptedCall second = fixture.node.take();
    assertThat(second.request).isEqualTo(first.request);
    assertThat(second.context.session()).isNotZero().isEqualTo(first.context.session());
    assertThat(second.context.sequence()).isEqualTo(1).isEqualTo(first.context.sequence());
    assertThat(second.context.deadlineNanos()).isEqualTo(first.context.deadlineNanos());
    second.answer(WRITTEN);
    assertAnswered(write);
  }

  @Test
  void inDoubtWriteWithoutASessionIsNotRetried() {
    fixture.builder.sessions(false);
    CompletableFuture<?> write = put();
    fixture.advanceMillis(10);
    ScriptedCall call = fixture.node.take();
    assertThat(call.context.session()).isZero();
    call.fail(ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
    assertFailed(write, ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
  }

  @Test
  void writeWithoutASessionIsRetriedIfItWasDefinitelyNotApplied() {
    fixture.builder.sessions(false);
    CompletableFuture<?> write = put();
    fixture.advanceMillis(10);
    fixture.node.take().fail(ErrorCode.OVERLOADED, Outcome.NOT_APPLIED);
    fixture.advanceMillis(1_000);
    fixture.node.take().answer(WRITTEN);
    assertAnswered(write);
  }

  @Test
  void inDoubtWriteStaysInDoubtWhenItsRetryIsRejected() {
    CompletableFuture<?> write = put();
    fixture.advanceMillis(10);
    fixture.node.take().fail(ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
    fixture.advanceMillis(1_000);
    fixture.node.take().fail(ErrorCode.INVALID_ARGUMENT, Outcome.NOT_APPLIED);
    assertFailed(write, ErrorCode.INVALID_ARGUMENT, Outcome.IN_DOUBT);
    assertThat(failure(write)).hasMessageContaining("attempt 2 of this call");
  }

  @Test
  void retriesStopAtTheDeadline() {
    fixture.node.die();
    long began = fixture.time.nanos();
    CompletableFuture<?> write = fixture.withTimeout(Duration.ofSeconds(2)).put(KEY, VALUE);
    long[] ended = new long[1];
    CompletableFuture<?> seen =
        write.whenComplete((answer, thrown) -> ended[0] = fixture.time.nanos());
    fixture.advanceMillis(5_000);
    assertFailed(write, ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
    assertThat(seen).isDone();
    assertThat(Duration.ofNanos(ended[0] - began)).isLessThanOrEqualTo(Duration.ofSeconds(2));
    assertThat(failure(write)).hasMessageContaining("connection refused");
  }

  @Test
  void retriesStopAtTheAttemptLimit() {
    fixture.builder.retry(RetryOptions.defaults().attempts(3));
    CompletableFuture<?> read = fixture.keyspace().get(KEY);
    for (int i = 0; i < 3; i++) {
      fixture.advanceMillis(1_000);
      fixture.node.take().fail(ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
    }
    assertFailed(read, ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
  }

  @Test
  void writeIsRetriedAfterTheAttemptTimeout() {
    fixture.builder.retry(RetryOptions.defaults().attemptTimeout(Duration.ofMillis(100)));
    CompletableFuture<?> write = put();
    fixture.advanceMillis(10);
    long sequence = fixture.node.take().context.sequence();
    fixture.advanceMillis(120);
    ScriptedCall second = fixture.node.take();
    assertThat(second.context.sequence()).isEqualTo(sequence);
    second.answer(WRITTEN);
    assertAnswered(write);
  }

  @Test
  void writeWithoutASessionWaitsUntilItsDeadlineDespiteThePerAttemptTimeout() {
    fixture
        .builder
        .sessions(false)
        .retry(RetryOptions.defaults().attemptTimeout(Duration.ofMillis(100)));
    CompletableFuture<?> write = put();
    fixture.advanceMillis(9_000);
    assertThat(write).isNotDone();
    fixture.advanceMillis(1_000);
    assertFailed(write, ErrorCode.DEADLINE_EXCEEDED, Outcome.IN_DOUBT);
    assertThat(fixture.node.calls).hasSize(1);
  }

  @Test
  void retryBackoffGrowsUpToTheMaximum() {
    List<Long> times = new ArrayList<>();
    fixture.node.behaviour =
        call -> {
          times.add(fixture.time.nanos() / 1_000_000);
          call.fail(ErrorCode.OVERLOADED, Outcome.NOT_APPLIED);
        };
    CompletableFuture<?> read = fixture.keyspace().get(KEY);
    fixture.advanceMillis(10_000);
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
  void cancellingACallDuringBackoffStopsItsRetries() {
    CompletableFuture<?> write = put();
    fixture.advanceMillis(10);
    fixture.node.take().fail(ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
    ((CallFuture<?>) write).abort();
    assertFailed(write, ErrorCode.CANCELLED, Outcome.IN_DOUBT);
    fixture.advanceMillis(10_000);
    assertThat(fixture.node.calls).isEmpty();
  }

  @Test
  void cancellingAnInFlightCallCancelsTheTransportRequest() {
    CompletableFuture<?> read = fixture.keyspace().get(KEY);
    fixture.advanceMillis(10);
    ScriptedCall call = fixture.node.take();
    assertThat(read.cancel(false)).isTrue();
    assertThat(call.cancelled).isTrue();
    assertThat(call.request).isInstanceOf(Request.Get.class);
    assertThat(fixture.client().status().callsInFlight()).isZero();
  }

  @ParameterizedTest
  @EnumSource(names = {"OVERLOADED", "CONFLICT"})
  void writeThatANodeRejectsLateIsNotSentAgainButAReadIs(ErrorCode code) {
    fixture.advanceMillis(10);
    CompletableFuture<?> write = put();
    CompletableFuture<?> read = fixture.keyspace().get(KEY);
    fixture.advanceMillis(9_550);

    fixture.node.take().fail(code, Outcome.NOT_APPLIED);
    fixture.node.take().fail(code, Outcome.NOT_APPLIED);
    fixture.advanceMillis(400);

    assertFailed(write, code, Outcome.NOT_APPLIED);
    fixture.node.take().answer(Response.Found.NOTHING);
    assertAnswered(read);
  }
}
