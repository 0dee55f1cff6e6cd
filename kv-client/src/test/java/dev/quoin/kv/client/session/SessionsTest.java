package dev.quoin.kv.client.session;

import static dev.quoin.kv.client.ClientFixture.KEY;
import static dev.quoin.kv.client.ClientFixture.VALUE;
import static dev.quoin.kv.client.ClientFixture.WRITTEN;
import static dev.quoin.kv.client.ClientFixture.assertAnswered;
import static dev.quoin.kv.client.ClientFixture.assertFailed;
import static dev.quoin.kv.client.ClientFixture.ignored;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.client.ClientFixture;
import dev.quoin.kv.client.PoolOptions;
import dev.quoin.kv.client.ScriptedCall;
import dev.quoin.kv.client.call.CallFuture;
import dev.quoin.kv.spi.internal.retry.SequenceWindow;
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
  private final ClientFixture world = new ClientFixture();

  private CompletableFuture<?> put() {
    return world.keyspace().put(KEY, VALUE);
  }

  private List<CompletableFuture<?>> puts(int count) {
    List<CompletableFuture<?>> writes = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      writes.add(put());
    }
    return writes;
  }

  @Test
  void readsNeedNoSession() {
    CompletableFuture<?> read = world.keyspace().get(KEY);
    world.pass(10);
    ScriptedCall call = world.node.take();
    assertThat(call.context.session()).isZero();
    assertThat(call.context.sequence()).isZero();
    call.answer(Response.Found.NOTHING);
    assertAnswered(read);
    assertThat(world.node.sessions).isEmpty();
  }

  @Test
  void aSessionIsOpenedOnceBeforeTheFirstWrites() {
    puts(5);
    world.pass(10);
    assertThat(world.node.sessions).hasSize(1).doesNotContain(0L);
    assertThat(world.node.calls)
        .extracting(call -> call.context.sequence())
        .containsExactly(1L, 2L, 3L, 4L, 5L);
    assertThat(world.node.calls)
        .allMatch(call -> call.context.session() == world.node.sessions.get(0));
  }

  @Test
  void stepsOfARemovalHaveSequencesOfTheirOwn() {
    CompletableFuture<Long> removal = world.keyspace().deleteRange(KeyRange.all());
    world.pass(10);
    ScriptedCall first = world.node.take();
    first.answer(new Response.Removed(7, true));
    world.pass(10);
    ScriptedCall second = world.node.take();
    assertThat(second.context.sequence()).isEqualTo(first.context.sequence() + 1);
    assertThat(second.context.deadlineNanos()).isEqualTo(first.context.deadlineNanos());
    second.answer(new Response.Removed(2, false));
    assertThat(removal).isCompletedWithValue(9L);
  }

  @Test
  void whatWasAnsweredWithoutAGapIsAcknowledged() {
    List<CompletableFuture<?>> writes = puts(4);
    world.pass(10);
    List<ScriptedCall> calls = new ArrayList<>(world.node.calls);
    world.node.calls.clear();
    calls.get(0).answer(WRITTEN);
    calls.get(1).answer(WRITTEN);
    calls.get(3).answer(WRITTEN);
    ignored(put());
    world.pass(10);
    assertThat(world.node.take().context.acknowledged()).isEqualTo(2);
    calls.get(2).fail(ErrorCode.INVALID_ARGUMENT, Outcome.NOT_APPLIED);
    ignored(put());
    world.pass(10);
    assertThat(world.node.take().context.acknowledged()).isEqualTo(4);
    assertThat(writes).allMatch(CompletableFuture::isDone);
  }

  @Test
  void noMoreWritesAreOpenThanANodeRemembers() {
    world.builder.pool(PoolOptions.defaults().callsPerConnection(10_000));
    List<CompletableFuture<?>> writes = puts(SequenceWindow.SIZE + 10);
    CompletableFuture<?> impatient = world.within(Duration.ofMillis(500)).put(KEY, VALUE);
    world.pass(10);
    assertThat(world.node.calls).hasSize(SequenceWindow.SIZE);
    ScriptedCall second = world.node.calls.get(1);
    second.answer(WRITTEN);
    world.pass(10);
    assertThat(world.node.calls).as("the first is still open").hasSize(SequenceWindow.SIZE);
    world.node.calls.get(0).answer(WRITTEN);
    world.pass(10);
    assertThat(world.node.calls).hasSize(SequenceWindow.SIZE + 2);
    world.pass(500);
    assertFailed(impatient, ErrorCode.DEADLINE_EXCEEDED, Outcome.NOT_APPLIED);
    world.nodeAnswers();
    List.copyOf(world.node.calls).forEach(call -> call.answer(WRITTEN));
    world.pass(10);
    assertThat(writes).allMatch(write -> write.isDone() && !write.isCompletedExceptionally());
  }

  @Test
  void aWriteThatIsGivenUpDoesNotHoldUpTheOthers() {
    CompletableFuture<?> lost = world.within(Duration.ofSeconds(1)).put(KEY, VALUE);
    world.pass(10);
    world.pass(1_000);
    assertFailed(lost, ErrorCode.DEADLINE_EXCEEDED, Outcome.IN_DOUBT);
    ignored(put());
    world.pass(10);
    ScriptedCall next = world.node.calls.get(1);
    assertThat(next.context.sequence()).isEqualTo(2);
    assertThat(next.context.acknowledged()).isEqualTo(1);
  }

  private void expire(ScriptedCall call) {
    call.fail(ErrorCode.SESSION_EXPIRED, Outcome.IN_DOUBT);
    world.pass(10);
  }

  @Test
  void writesThatWereSentOnceOnlyGoToTheNextSessionWhenTheirsHasExpired() {
    List<CompletableFuture<?>> writes = puts(2);
    world.pass(10);
    long session = world.node.calls.get(0).context.session();
    expire(world.node.take());
    expire(world.node.take());
    assertThat(writes).noneMatch(CompletableFuture::isDone);
    assertThat(world.node.calls).hasSize(2);
    for (int i = 0; i < 2; i++) {
      ScriptedCall again = world.node.take();
      assertThat(again.context.session()).isNotZero().isNotEqualTo(session);
      assertThat(again.context.sequence()).isEqualTo(i + 1);
      again.answer(WRITTEN);
      assertAnswered(writes.get(i));
    }
    assertThat(world.told.count("session expired")).isEqualTo(1);
  }

  @Test
  void aWriteThatWasSentBeforeIsInDoubtWhenItsSessionHasExpired() {
    CompletableFuture<?> write = put();
    world.pass(10);
    ScriptedCall first = world.node.take();
    first.fail(ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
    world.pass(100);
    expire(world.node.take());
    assertFailed(write, ErrorCode.SESSION_EXPIRED, Outcome.IN_DOUBT);
    CompletableFuture<?> later = put();
    world.pass(10);
    ScriptedCall next = world.node.take();
    assertThat(next.context.session()).isNotZero().isNotEqualTo(first.context.session());
    next.answer(WRITTEN);
    assertAnswered(later);
    assertThat(world.node.calls).as("the one in doubt is not sent again").isEmpty();
  }

  @Test
  void anAttemptThatChangedNothingForCertainLeavesNoDoubt() {
    CompletableFuture<?> write = put();
    world.pass(10);
    world.node.take().fail(ErrorCode.OVERLOADED, Outcome.NOT_APPLIED);
    world.pass(300);
    expire(world.node.take());
    world.node.take().answer(WRITTEN);
    assertAnswered(write);
  }

  @Test
  void aNodeThatKeepsNoSessionIsNotAskedForEver() {
    CompletableFuture<?> write = put();
    world.pass(10);
    expire(world.node.take());
    expire(world.node.take());
    assertFailed(write, ErrorCode.SESSION_EXPIRED, Outcome.NOT_APPLIED);
    assertThat(world.node.sessions).hasSize(2);
    assertThat(world.node.calls).isEmpty();
  }

  @Test
  void aWriteMayBeGivenUpInItsSecondSessionToo() {
    CompletableFuture<?> write = put();
    world.pass(10);
    expire(world.node.take());
    ((CallFuture<?>) write).abort();
    world.pass(10);
    assertFailed(write, ErrorCode.CANCELLED, Outcome.IN_DOUBT);
  }

  @Test
  void writesThatWaitedInAnExpiredSessionGoToTheNext() {
    world.builder.pool(PoolOptions.defaults().callsPerConnection(10_000));
    puts(SequenceWindow.SIZE);
    CompletableFuture<?> waited = put();
    world.pass(10);
    expire(world.node.calls.get(0));
    assertThat(world.node.sessions).hasSize(2);
    List<ScriptedCall> next =
        world.node.calls.subList(SequenceWindow.SIZE, SequenceWindow.SIZE + 2);
    assertThat(next)
        .as("the one that waited, and the one that was refused")
        .allMatch(call -> call.context.session() == world.node.sessions.get(1));
    List.copyOf(next).forEach(call -> call.answer(WRITTEN));
    assertAnswered(waited);
  }

  @Test
  void anIdleSessionIsNotTrusted() {
    world.nodeAnswers();
    assertThat(put()).isNotDone();
    world.pass(10);
    world.pass(Sessions.MAX_IDLE.toMillis() - 1_000);
    ignored(put());
    world.pass(10);
    assertThat(world.node.sessions).hasSize(1);
    world.pass(Sessions.MAX_IDLE.toMillis());
    CompletableFuture<?> late = put();
    world.pass(10);
    assertAnswered(late);
    assertThat(world.node.sessions).hasSize(2).doesNotHaveDuplicates();
  }

  @Test
  void aSessionThatCannotBeOpenedFailsItsWrites() {
    world.node.opensSessions = false;
    List<CompletableFuture<?>> writes = puts(2);
    world.pass(10);
    ScriptedCall opening = world.node.take();
    assertThat(opening.request).isInstanceOf(Request.OpenSession.class);
    opening.fail(ErrorCode.UNSUPPORTED, Outcome.NOT_APPLIED);
    for (CompletableFuture<?> write : writes) {
      assertFailed(write, ErrorCode.UNSUPPORTED, Outcome.NOT_APPLIED);
    }
    world.node.opensSessions = true;
    CompletableFuture<?> later = put();
    world.pass(10);
    world.node.take().answer(WRITTEN);
    assertAnswered(later);
  }

  @Test
  void aRetriedRegistrationUsesANewNumber() {
    world.node.opensSessions = false;
    CompletableFuture<?> write = put();
    world.pass(10);
    ScriptedCall first = world.node.take();
    first.fail(ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
    world.pass(100);
    ScriptedCall second = world.node.take();
    assertThat(second.request).isNotEqualTo(first.request);
    second.answer(Response.Done.INSTANCE);
    world.pass(10);
    assertThat(second.request)
        .isEqualTo(new Request.OpenSession(world.node.calls.get(0).context.session()));
    world.node.take().answer(WRITTEN);
    assertAnswered(write);
  }

  @Test
  void aWriteThatIsGivenUpWhileItWaitsIsNeverSent() {
    world.node.opensSessions = false;
    CompletableFuture<?> write = put();
    world.pass(10);
    ((CallFuture<?>) write).abort();
    assertFailed(write, ErrorCode.CANCELLED, Outcome.NOT_APPLIED);
    world.node.take().answer(Response.Done.INSTANCE);
    world.pass(10);
    assertThat(world.node.calls).isEmpty();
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
  void noShortSequenceOfFailuresRenumbersOrDeniesAWriteThatMayHaveApplied() {
    for (Attempt first : ATTEMPTS) {
      for (Attempt second : ATTEMPTS) {
        for (Attempt third : ATTEMPTS) {
          failWith(List.of(first, second, third, ATTEMPTS.get(ATTEMPTS.size() - 1)));
        }
      }
    }
  }

  private static void failWith(List<Attempt> attempts) {
    ClientFixture fixture = new ClientFixture();
    CompletableFuture<?> write = fixture.keyspace().put(KEY, VALUE);
    Set<List<Long>> numbersInDoubt = new HashSet<>();
    for (int i = 0; !write.isDone(); i++) {
      fixture.pass(500);
      ScriptedCall call = fixture.node.take();
      if (attempts.get(i).mayApply() || !numbersInDoubt.isEmpty()) {
        numbersInDoubt.add(List.of(call.context.session(), call.context.sequence()));
      }
      call.fail(attempts.get(i).code(), attempts.get(i).outcome());
      fixture.pass(1);
    }
    assertThat(numbersInDoubt)
        .as("%s", attempts)
        .hasSize(ClientFixture.failure(write).outcome() == Outcome.NOT_APPLIED ? 0 : 1);
  }
}
