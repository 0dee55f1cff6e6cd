package dev.quoin.kv.client.batching;

import static dev.quoin.kv.client.ClientFixture.KEY;
import static dev.quoin.kv.client.ClientFixture.VALUE;
import static dev.quoin.kv.client.ClientFixture.WRITTEN;
import static dev.quoin.kv.client.ClientFixture.assertAnswered;
import static dev.quoin.kv.client.ClientFixture.assertFailed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.client.BatcherOptions;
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
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BatcherTest {
  private final ClientFixture fixture = new ClientFixture();
  private final List<CompletableFuture<?>> calls = new ArrayList<>();

  @BeforeEach
  void oneSendAtATime() {
    fixture.builder.batching(BatcherOptions.defaults().sends(1));
  }

  private void puts(int count) {
    for (int i = 0; i < count; i++) {
      calls.add(fixture.keyspace().put(KEY, VALUE));
    }
  }

  private void gets(int count) {
    for (int i = 0; i < count; i++) {
      calls.add(fixture.keyspace().get(KEY));
    }
  }

  /** Opens the session and leaves one call in flight. */
  private ScriptedCall oneInFlight() {
    puts(1);
    fixture.advanceMillis(10);
    return fixture.node.take();
  }

  private static List<Request> parts(ScriptedCall call) {
    return ((Request.Many) call.request).requests();
  }

  @Test
  void singleCallIsSentUnbatched() {
    gets(1);
    fixture.advanceMillis(10);
    assertThat(fixture.node.calls.get(0).request).isInstanceOf(Request.Get.class);
    gets(1);
    fixture.advanceMillis(10);
    assertThat(fixture.node.calls).as("the second call waits for the first").hasSize(1);
  }

  @Test
  void callsQueuedBehindAnInFlightCallAreSentAsOneBatch() {
    ScriptedCall first = oneInFlight();
    puts(3);
    gets(2);
    puts(1);
    fixture.advanceMillis(10);
    assertThat(fixture.node.calls).isEmpty();
    first.answer(WRITTEN);
    fixture.advanceMillis(10);
    ScriptedCall batch = fixture.node.take();
    assertThat(parts(batch)).hasSize(6);
    assertThat(batch.context.session()).isEqualTo(first.context.session());
    assertThat(batch.context.sequence()).isEqualTo(2);
    assertThat(batch.context.acknowledged()).isEqualTo(0);
    ClientFixture.answer(batch);
    calls.forEach(ClientFixture::assertAnswered);
  }

  @Test
  void batchedCallsCompleteAndRetryIndividually() {
    ScriptedCall first = oneInFlight();
    puts(3);
    first.answer(WRITTEN);
    fixture.advanceMillis(10);
    fixture
        .node
        .take()
        .answer(
            new Response.Many(
                List.of(
                    WRITTEN,
                    new Response.Failed(ErrorCode.OVERLOADED, Outcome.NOT_APPLIED, "overloaded"),
                    new Response.Failed(ErrorCode.NO_SPACE, Outcome.NOT_APPLIED, "full"))));
    assertAnswered(calls.get(1));
    assertThat(calls.get(2)).isNotDone();
    assertFailed(calls.get(3), ErrorCode.NO_SPACE, Outcome.NOT_APPLIED);
    fixture.advanceMillis(100);
    ScriptedCall retry = fixture.node.take();
    assertThat(retry.request).isInstanceOf(Request.Put.class);
    assertThat(retry.context.sequence()).isEqualTo(3);
    retry.answer(WRITTEN);
    assertAnswered(calls.get(2));
  }

  @Test
  void failedBatchLeavesWritesInDoubtAndReadsNotApplied() {
    fixture.builder.retry(RetryOptions.never());
    ScriptedCall first = oneInFlight();
    puts(2);
    gets(1);
    first.answer(WRITTEN);
    fixture.advanceMillis(10);
    fixture.node.take().fail(ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
    assertFailed(calls.get(1), ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
    assertFailed(calls.get(2), ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
    assertFailed(calls.get(3), ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
  }

  @Test
  void inDoubtBatchedWritesAreRetriedWithTheirSequenceNumbers() {
    ScriptedCall first = oneInFlight();
    puts(3);
    first.answer(WRITTEN);
    fixture.advanceMillis(10);
    ScriptedCall batch = fixture.node.take();
    fixture.answerAllCalls();
    batch.fail(ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
    fixture.advanceMillis(1_000);
    assertThat(calls).allMatch(CompletableFuture::isDone);
    calls.forEach(ClientFixture::assertAnswered);
    List<Long> sequences = new ArrayList<>();
    for (ScriptedCall call : fixture.node.calls) {
      int parts = call.request instanceof Request.Many many ? many.requests().size() : 1;
      for (int i = 0; i < parts; i++) {
        sequences.add(call.context.sequence() + i);
      }
    }
    assertThat(sequences).containsExactlyInAnyOrder(2L, 3L, 4L);
  }

  @Test
  void tooLargeBatchIsResentAsSingleCalls() {
    ScriptedCall first = oneInFlight();
    gets(3);
    first.answer(WRITTEN);
    fixture.advanceMillis(10);
    ScriptedCall batch = fixture.node.take();
    fixture.answerAllCalls();
    batch.fail(ErrorCode.TOO_LARGE, Outcome.NOT_APPLIED);
    fixture.advanceMillis(10);
    calls.forEach(ClientFixture::assertAnswered);
    assertThat(fixture.node.calls).hasSize(3);
  }

  @Test
  void inDoubtWritesResentFromAnOversizedBatchFailAsInDoubtIfTheSessionExpires() {
    ScriptedCall first = oneInFlight();
    puts(2);
    first.answer(WRITTEN);
    fixture.advanceMillis(10);
    fixture.node.take().fail(ErrorCode.TOO_LARGE, Outcome.IN_DOUBT);
    fixture.advanceMillis(10);
    while (!fixture.node.calls.isEmpty()) {
      fixture.node.take().fail(ErrorCode.SESSION_EXPIRED, Outcome.IN_DOUBT);
      fixture.advanceMillis(100);
    }
    for (CompletableFuture<?> call : calls.subList(calls.size() - 2, calls.size())) {
      ClientFixture.assertFailed(call, ErrorCode.SESSION_EXPIRED, Outcome.IN_DOUBT);
    }
    assertThat(fixture.node.sessions).hasSize(1);
  }

  @Test
  void writesWithNonConsecutiveSequenceNumbersAreNotBatched() {
    ScriptedCall first = oneInFlight();
    puts(1);
    calls.add(fixture.keyspace().count(KeyRange.all()));
    Bytes large = UnsafeBytes.wrap(new byte[300 << 10]);
    calls.add(fixture.keyspace().put(KEY, large));
    puts(1);
    fixture.advanceMillis(10);
    assertThat(fixture.node.calls).hasSize(2);
    first.answer(WRITTEN);
    fixture.advanceMillis(10);
    ScriptedCall second = fixture.node.calls.get(2);
    assertThat(second.request).isInstanceOf(Request.Put.class);
    assertThat(second.context.sequence()).isEqualTo(2);
    second.answer(WRITTEN);
    fixture.advanceMillis(10);
    ScriptedCall third = fixture.node.calls.get(3);
    assertThat(third.context.sequence()).isEqualTo(4);
  }

  @Test
  void cancellingOneBatchedCallDoesNotAffectTheOthers() {
    ScriptedCall first = oneInFlight();
    puts(3);
    ((CallFuture<?>) calls.get(1)).abort();
    assertFailed(calls.get(1), ErrorCode.CANCELLED, Outcome.NOT_APPLIED);
    first.answer(WRITTEN);
    fixture.advanceMillis(10);
    ScriptedCall batch = fixture.node.take();
    assertThat(parts(batch)).hasSize(2);
    assertThat(batch.context.sequence()).isEqualTo(3);
    ((CallFuture<?>) calls.get(2)).abort();
    assertFailed(calls.get(2), ErrorCode.CANCELLED, Outcome.IN_DOUBT);
    ClientFixture.answer(batch);
    assertAnswered(calls.get(3));
  }

  @Test
  void callWithAMuchShorterTimeoutIsNotBatchedWithOthers() {
    ScriptedCall first = oneInFlight();
    gets(2);
    CompletableFuture<?> shortTimeout = fixture.withTimeout(Duration.ofMillis(100)).get(KEY);
    first.answer(WRITTEN);
    fixture.advanceMillis(10);
    ScriptedCall longTimeout = fixture.node.take();
    assertThat(parts(longTimeout)).hasSize(2);
    ClientFixture.answer(longTimeout);
    fixture.advanceMillis(10);
    fixture.node.take().answer(Response.Found.NOTHING);
    assertAnswered(shortTimeout);
  }

  @Test
  void callsQueuedForABatchFailAtTheirDeadlines() {
    ScriptedCall first = oneInFlight();
    List<CompletableFuture<?>> reads = new ArrayList<>();
    for (int millis = 500; millis >= 100; millis -= 100) {
      reads.add(0, fixture.withTimeout(Duration.ofMillis(millis)).get(KEY));
    }
    for (int i = 0; i < reads.size(); i++) {
      assertThat(reads.get(i)).isNotDone();
      fixture.advanceMillis(100);
      assertFailed(reads.get(i), ErrorCode.DEADLINE_EXCEEDED, Outcome.NOT_APPLIED);
    }
    first.answer(WRITTEN);
    fixture.advanceMillis(10);
    assertThat(fixture.node.calls).isEmpty();
  }

  @Test
  void callsWithinTheLingerTimeAreSentAsOneBatch() {
    fixture.builder.batching(BatcherOptions.defaults().linger(Duration.ofMillis(5)));
    gets(1);
    fixture.advanceMillis(3);
    gets(2);
    assertThat(fixture.node.calls).isEmpty();
    fixture.answerAllCalls();
    fixture.advanceMillis(10);
    calls.forEach(ClientFixture::assertAnswered);
    assertThat(fixture.node.calls).hasSize(1);
    assertThat(parts(fixture.node.calls.get(0))).hasSize(3);
  }

  @Test
  void batchResponseWithTooFewResultsFailsEveryCallWithAnInternalError() {
    ScriptedCall first = oneInFlight();
    puts(1);
    gets(1);
    first.answer(WRITTEN);
    fixture.advanceMillis(10);
    fixture.node.take().answer(new Response.Many(List.of(WRITTEN)));
    assertFailed(calls.get(1), ErrorCode.INTERNAL, Outcome.IN_DOUBT);
    assertFailed(calls.get(2), ErrorCode.INTERNAL, Outcome.NOT_APPLIED);
  }
}
