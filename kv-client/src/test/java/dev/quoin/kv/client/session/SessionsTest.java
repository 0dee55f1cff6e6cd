package dev.quoin.kv.client.session;

import static dev.quoin.kv.client.ClientFixture.KEY;
import static dev.quoin.kv.client.ClientFixture.VALUE;
import static dev.quoin.kv.client.ClientFixture.WRITTEN;
import static dev.quoin.kv.client.ClientFixture.assertAnswered;
import static dev.quoin.kv.client.ClientFixture.assertFailed;
import static dev.quoin.kv.client.ClientFixture.ignore;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.client.ClientFixture;
import dev.quoin.kv.client.PoolOptions;
import dev.quoin.kv.client.ScriptedCall;
import dev.quoin.kv.client.call.CallFuture;
import dev.quoin.kv.internal.call.SequenceWindow;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SessionsTest {
  private final ClientFixture fixture = new ClientFixture();

  private CompletableFuture<?> put() {
    return fixture.keyspace().put(KEY, VALUE);
  }

  private List<CompletableFuture<?>> puts(int count) {
    List<CompletableFuture<?>> writes = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      writes.add(put());
    }
    return writes;
  }

  @Test
  void readsDoNotOpenASession() {
    CompletableFuture<?> read = fixture.keyspace().get(KEY);
    fixture.advanceMillis(10);
    ScriptedCall call = fixture.node.take();
    assertThat(call.context.session()).isZero();
    assertThat(call.context.sequence()).isZero();
    call.answer(Response.Found.NOTHING);
    assertAnswered(read);
    assertThat(fixture.node.sessions).isEmpty();
  }

  @Test
  void aSessionIsOpenedOnceBeforeTheFirstWrites() {
    puts(5);
    fixture.advanceMillis(10);
    assertThat(fixture.node.sessions).hasSize(1).doesNotContain(0L);
    assertThat(fixture.node.calls)
        .extracting(call -> call.context.sequence())
        .containsExactly(1L, 2L, 3L, 4L, 5L);
    assertThat(fixture.node.calls)
        .allMatch(call -> call.context.session() == fixture.node.sessions.get(0));
  }

  @Test
  void eachRequestOfARangeDeletionHasItsOwnSequenceNumber() {
    CompletableFuture<Long> deletion = fixture.keyspace().deleteRange(KeyRange.all());
    fixture.advanceMillis(10);
    ScriptedCall first = fixture.node.take();
    first.answer(new Response.Removed(7, true));
    fixture.advanceMillis(10);
    ScriptedCall second = fixture.node.take();
    assertThat(second.context.sequence()).isEqualTo(first.context.sequence() + 1);
    assertThat(second.context.deadlineNanos()).isEqualTo(first.context.deadlineNanos());
    second.answer(new Response.Removed(2, false));
    assertThat(deletion).isCompletedWithValue(9L);
  }

  @Test
  void clientAcknowledgesWriteResponsesOnlyUpToTheFirstPendingWrite() {
    List<CompletableFuture<?>> writes = puts(4);
    fixture.advanceMillis(10);
    List<ScriptedCall> calls = new ArrayList<>(fixture.node.calls);
    fixture.node.calls.clear();
    calls.get(0).answer(WRITTEN);
    calls.get(1).answer(WRITTEN);
    calls.get(3).answer(WRITTEN);
    ignore(put());
    fixture.advanceMillis(10);
    assertThat(fixture.node.take().context.acknowledged()).isEqualTo(2);
    calls.get(2).fail(ErrorCode.INVALID_ARGUMENT, Outcome.NOT_APPLIED);
    ignore(put());
    fixture.advanceMillis(10);
    assertThat(fixture.node.take().context.acknowledged()).isEqualTo(4);
    assertThat(writes).allMatch(CompletableFuture::isDone);
  }

  @Test
  void writesWaitWhileTheSessionHasTheMaximumNumberOfUnacknowledgedWrites() {
    fixture.builder.pool(PoolOptions.defaults().callsPerConnection(10_000));
    List<CompletableFuture<?>> writes = puts(SequenceWindow.SIZE + 10);
    CompletableFuture<?> shortTimeout = fixture.withTimeout(Duration.ofMillis(500)).put(KEY, VALUE);
    fixture.advanceMillis(10);
    assertThat(fixture.node.calls).hasSize(SequenceWindow.SIZE);
    ScriptedCall second = fixture.node.calls.get(1);
    second.answer(WRITTEN);
    fixture.advanceMillis(10);
    assertThat(fixture.node.calls)
        .as("the first write is still unacknowledged")
        .hasSize(SequenceWindow.SIZE);
    fixture.node.calls.get(0).answer(WRITTEN);
    fixture.advanceMillis(10);
    assertThat(fixture.node.calls).hasSize(SequenceWindow.SIZE + 2);
    fixture.advanceMillis(500);
    assertFailed(shortTimeout, ErrorCode.DEADLINE_EXCEEDED, Outcome.NOT_APPLIED);
    fixture.answerAllCalls();
    List.copyOf(fixture.node.calls).forEach(call -> call.answer(WRITTEN));
    fixture.advanceMillis(10);
    assertThat(writes).allMatch(write -> write.isDone() && !write.isCompletedExceptionally());
  }

  @Test
  void clientAcknowledgesTheSequenceNumberOfATimedOutWriteInItsNextWrite() {
    CompletableFuture<?> lost = fixture.withTimeout(Duration.ofSeconds(1)).put(KEY, VALUE);
    fixture.advanceMillis(10);
    fixture.advanceMillis(1_000);
    assertFailed(lost, ErrorCode.DEADLINE_EXCEEDED, Outcome.IN_DOUBT);
    ignore(put());
    fixture.advanceMillis(10);
    ScriptedCall next = fixture.node.calls.get(1);
    assertThat(next.context.sequence()).isEqualTo(2);
    assertThat(next.context.acknowledged()).isEqualTo(1);
  }

  private void expire(ScriptedCall call) {
    call.fail(ErrorCode.SESSION_EXPIRED, Outcome.IN_DOUBT);
    fixture.advanceMillis(10);
  }

  @Test
  void writesWhoseFirstAttemptFindsTheSessionExpiredAreResentInANewSession() {
    List<CompletableFuture<?>> writes = puts(2);
    fixture.advanceMillis(10);
    long session = fixture.node.calls.get(0).context.session();
    expire(fixture.node.take());
    expire(fixture.node.take());
    assertThat(writes).noneMatch(CompletableFuture::isDone);
    assertThat(fixture.node.calls).hasSize(2);
    for (int i = 0; i < 2; i++) {
      ScriptedCall again = fixture.node.take();
      assertThat(again.context.session()).isNotZero().isNotEqualTo(session);
      assertThat(again.context.sequence()).isEqualTo(i + 1);
      again.answer(WRITTEN);
      assertAnswered(writes.get(i));
    }
    assertThat(fixture.listener.count("session expired")).isEqualTo(1);
  }

  @Test
  void retriedWriteFailsInDoubtWhenItsSessionExpires() {
    CompletableFuture<?> write = put();
    fixture.advanceMillis(10);
    ScriptedCall first = fixture.node.take();
    first.fail(ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
    fixture.advanceMillis(100);
    expire(fixture.node.take());
    assertFailed(write, ErrorCode.SESSION_EXPIRED, Outcome.IN_DOUBT);
    CompletableFuture<?> later = put();
    fixture.advanceMillis(10);
    ScriptedCall next = fixture.node.take();
    assertThat(next.context.session()).isNotZero().isNotEqualTo(first.context.session());
    next.answer(WRITTEN);
    assertAnswered(later);
    assertThat(fixture.node.calls).as("the in-doubt write is not resent").isEmpty();
  }

  @Test
  void writeKnownToBeUnappliedIsRetriedInANewSessionWhenItsSessionExpires() {
    CompletableFuture<?> write = put();
    fixture.advanceMillis(10);
    fixture.node.take().fail(ErrorCode.OVERLOADED, Outcome.NOT_APPLIED);
    fixture.advanceMillis(300);
    expire(fixture.node.take());
    fixture.node.take().answer(WRITTEN);
    assertAnswered(write);
  }

  @Test
  void writeFailsOnlyAfterFourReplacementSessionsHaveExpiredToo() {
    CompletableFuture<?> write = put();
    fixture.advanceMillis(10);
    for (int session = 0; session < 5; session++) {
      assertThat(write).isNotDone();
      expire(fixture.node.take());
    }
    assertFailed(write, ErrorCode.SESSION_EXPIRED, Outcome.NOT_APPLIED);
    assertThat(fixture.node.sessions).hasSize(5);
    assertThat(fixture.node.calls).isEmpty();
  }

  @Test
  void writeCanBeCancelledAfterMovingToANewSession() {
    CompletableFuture<?> write = put();
    fixture.advanceMillis(10);
    expire(fixture.node.take());
    ((CallFuture<?>) write).abort();
    fixture.advanceMillis(10);
    assertFailed(write, ErrorCode.CANCELLED, Outcome.IN_DOUBT);
  }

  @Test
  void queuedWritesMoveToANewSessionWhenTheSessionExpires() {
    fixture.builder.pool(PoolOptions.defaults().callsPerConnection(10_000));
    puts(SequenceWindow.SIZE);
    CompletableFuture<?> queued = put();
    fixture.advanceMillis(10);
    expire(fixture.node.calls.get(0));
    assertThat(fixture.node.sessions).hasSize(2);
    List<ScriptedCall> next =
        fixture.node.calls.subList(SequenceWindow.SIZE, SequenceWindow.SIZE + 2);
    assertThat(next)
        .as("the queued write and the rejected write")
        .allMatch(call -> call.context.session() == fixture.node.sessions.get(1));
    List.copyOf(next).forEach(call -> call.answer(WRITTEN));
    assertAnswered(queued);
  }

  @Test
  void clientReplacesASessionAfterTheMaximumIdleTime() {
    fixture.answerAllCalls();
    assertThat(put()).isNotDone();
    fixture.advanceMillis(10);
    fixture.advanceMillis(Sessions.MAX_IDLE.toMillis() - 1_000);
    ignore(put());
    fixture.advanceMillis(10);
    assertThat(fixture.node.sessions).hasSize(1);
    fixture.advanceMillis(Sessions.MAX_IDLE.toMillis());
    CompletableFuture<?> late = put();
    fixture.advanceMillis(10);
    assertAnswered(late);
    assertThat(fixture.node.sessions).hasSize(2).doesNotHaveDuplicates();
  }

  @Test
  void failureToOpenASessionFailsTheWaitingWrites() {
    fixture.node.opensSessions = false;
    List<CompletableFuture<?>> writes = puts(2);
    fixture.advanceMillis(10);
    ScriptedCall opening = fixture.node.take();
    assertThat(opening.request).isInstanceOf(Request.OpenSession.class);
    opening.fail(ErrorCode.UNSUPPORTED, Outcome.NOT_APPLIED);
    for (CompletableFuture<?> write : writes) {
      assertFailed(write, ErrorCode.UNSUPPORTED, Outcome.NOT_APPLIED);
    }
    fixture.node.opensSessions = true;
    CompletableFuture<?> later = put();
    fixture.advanceMillis(10);
    fixture.node.take().answer(WRITTEN);
    assertAnswered(later);
  }

  @Test
  void retriedSessionRegistrationUsesANewSessionId() {
    fixture.node.opensSessions = false;
    CompletableFuture<?> write = put();
    fixture.advanceMillis(10);
    ScriptedCall first = fixture.node.take();
    first.fail(ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
    fixture.advanceMillis(100);
    ScriptedCall second = fixture.node.take();
    assertThat(second.request).isNotEqualTo(first.request);
    second.answer(Response.Done.INSTANCE);
    fixture.advanceMillis(10);
    assertThat(second.request)
        .isEqualTo(new Request.OpenSession(fixture.node.calls.get(0).context.session()));
    fixture.node.take().answer(WRITTEN);
    assertAnswered(write);
  }

  @Test
  void writeCancelledWhileItsSessionOpensIsNeverSent() {
    fixture.node.opensSessions = false;
    CompletableFuture<?> write = put();
    fixture.advanceMillis(10);
    ((CallFuture<?>) write).abort();
    assertFailed(write, ErrorCode.CANCELLED, Outcome.NOT_APPLIED);
    fixture.node.take().answer(Response.Done.INSTANCE);
    fixture.advanceMillis(10);
    assertThat(fixture.node.calls).isEmpty();
  }

  /** What a node reports for one attempt, and whether that attempt may have been applied. */
  private record Attempt(ErrorCode code, Outcome outcome, boolean mayApply) {}

  private static final List<Attempt> ATTEMPTS =
      List.of(
          new Attempt(ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED, false),
          new Attempt(ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT, true),
          new Attempt(ErrorCode.UNAVAILABLE, Outcome.PARTIAL, true),
          new Attempt(ErrorCode.SESSION_EXPIRED, Outcome.IN_DOUBT, false),
          new Attempt(ErrorCode.SESSION_EXPIRED, Outcome.PARTIAL, true),
          new Attempt(ErrorCode.NO_SPACE, Outcome.NOT_APPLIED, false));

  @Test
  void possiblyAppliedWriteKeepsItsSequenceNumberAndIsNeverReportedAsNotApplied() {
    for (Attempt first : ATTEMPTS) {
      for (Attempt second : ATTEMPTS) {
        for (Attempt third : ATTEMPTS) {
          failWith(List.of(first, second, third, ATTEMPTS.getLast()));
        }
      }
    }
  }

  private static void failWith(List<Attempt> attempts) {
    ClientFixture fixture = new ClientFixture();
    CompletableFuture<?> write = fixture.keyspace().put(KEY, VALUE);
    Set<List<Long>> numbersInDoubt = new HashSet<>();
    for (int i = 0; !write.isDone(); i++) {
      fixture.advanceMillis(500);
      ScriptedCall call = fixture.node.take();
      if (attempts.get(i).mayApply() || !numbersInDoubt.isEmpty()) {
        numbersInDoubt.add(List.of(call.context.session(), call.context.sequence()));
      }
      call.fail(attempts.get(i).code(), attempts.get(i).outcome());
      fixture.advanceMillis(1);
    }
    assertThat(numbersInDoubt)
        .as("%s", attempts)
        .hasSize(ClientFixture.failure(write).outcome() == Outcome.NOT_APPLIED ? 0 : 1);
  }
}
