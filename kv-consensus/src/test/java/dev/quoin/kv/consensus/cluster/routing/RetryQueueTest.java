package dev.quoin.kv.consensus.cluster.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.consensus.cluster.Failure;
import dev.quoin.kv.consensus.replica.Applied;
import dev.quoin.kv.consensus.replica.Worlds.HandClock;
import dev.quoin.kv.core.operation.Result;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RetryQueueTest {
  private final HandClock clock = new HandClock();
  private final RetryQueue attempts = new RetryQueue(clock, Duration.ofMillis(500));
  private CompletableFuture<String> answer = Failure.unavailable("nobody");
  private @Nullable KvException obstacle;
  private boolean isRepeatable;
  private int tries;
  private Duration timeout = Duration.ZERO;

  private CompletableFuture<String> run(int deadlineMillis) {
    return attempts.run(
        new RetryQueue.Task<>(
            (waitedNanos, earlier) -> {
              timeout =
                  Duration.ofNanos(
                      attempts.attemptDeadline(
                              waitedNanos, attempts.deadlineAfter(Duration.ofHours(1)))
                          - clock.nanos());
              tries++;
              return answer;
            },
            isRepeatable,
            () -> obstacle),
        clock.nanos() + TimeUnit.MILLISECONDS.toNanos(deadlineMillis));
  }

  private static void failed(CompletableFuture<?> call, ErrorCode code) {
    assertThat(call).isCompletedExceptionally();
    assertThatThrownBy(call::join)
        .cause()
        .isInstanceOf(KvException.class)
        .extracting(e -> ((KvException) e).code())
        .isEqualTo(code);
  }

  @Test
  void aSlowAttemptExtendsTheNextButWaitingForALeaderDoesNot() {
    CompletableFuture<String> call = run(10_000);
    answer = new CompletableFuture<>();
    clock.forwardMillis(2_000);
    attempts.tick();
    assertThat(timeout).hasMillis(500);
    clock.forwardMillis(500);
    answer.completeExceptionally(KvException.notApplied(ErrorCode.DEADLINE_EXCEEDED, "timed out"));
    attempts.tick();
    assertThat(timeout).hasMillis(1_000);
    assertThat(call).isNotDone();
  }

  @Test
  void whatFoundNobodyIsTriedAgainUntilSomebodyIsThere() {
    CompletableFuture<String> call = run(1_000);
    attempts.tick();
    assertThat(call).isNotDone();
    answer = CompletableFuture.completedFuture("done");
    attempts.tick();
    assertThat(call).isCompletedWithValue("done");
    attempts.tick();
    assertThat(tries).isEqualTo(3);
  }

  @Test
  void anExpiredSessionIsReportedOnlyIfNoEarlierAttemptMayHaveApplied() {
    assertThat(expireAfter(Outcome.NOT_APPLIED))
        .isCompletedWithValueMatching(applied -> applied.result() instanceof Result.Refused);
    assertThat(
            expireAfter(Outcome.IN_DOUBT).handle((applied, failure) -> Failure.of(failure)).join())
        .returns(ErrorCode.UNAVAILABLE, KvException::code)
        .returns(Outcome.IN_DOUBT, KvException::outcome);
  }

  private CompletableFuture<Applied> expireAfter(Outcome first) {
    tries = 0;
    Result expired = new Result.Refused(ErrorCode.SESSION_EXPIRED, Outcome.IN_DOUBT, "expired");
    List<CompletableFuture<Applied>> results =
        List.of(
            CompletableFuture.failedFuture(
                new KvException(ErrorCode.UNAVAILABLE, first, "no leader")),
            CompletableFuture.completedFuture(new Applied(1, expired)));
    CompletableFuture<Applied> call =
        attempts.run(
            new RetryQueue.Task<>((waitedNanos, earlier) -> results.get(tries++), true, () -> null),
            attempts.deadlineAfter(Duration.ofSeconds(1)));
    attempts.tick();
    return call;
  }

  /** An answer has to come before the caller gives up. */
  @Test
  void whoeverWaitsIsToldShortlyBeforeHisTimeIsUp() {
    CompletableFuture<String> brief = run(80);
    CompletableFuture<String> patient = run(10_000);
    clock.forwardMillis(69);
    attempts.tick();
    assertThat(brief).isNotDone();
    clock.forwardMillis(1);
    attempts.tick();
    failed(brief, ErrorCode.UNAVAILABLE);
    clock.forwardMillis(9_729);
    attempts.tick();
    assertThat(patient).isNotDone();
    clock.forwardMillis(1);
    attempts.tick();
    failed(patient, ErrorCode.UNAVAILABLE);
  }

  @Test
  void patienceEndsWhereWaitingIsInVain() {
    obstacle = KvException.notApplied(ErrorCode.UNAVAILABLE, "no majority");
    CompletableFuture<String> call = run(10_000);
    clock.forwardMillis(124);
    attempts.tick();
    assertThat(call).isNotDone();
    clock.forwardMillis(1);
    attempts.tick();
    assertThatThrownBy(call::join).hasRootCauseMessage("no majority");
  }

  @Test
  void whatCanBeAskedAgainIsThoughItMayHaveHappened() {
    isRepeatable = true;
    answer =
        CompletableFuture.failedFuture(
            KvException.inDoubt(ErrorCode.UNAVAILABLE, "gone", new IllegalStateException()));
    CompletableFuture<String> repeated = run(1_000);
    answer = CompletableFuture.completedFuture("done");
    attempts.tick();
    assertThat(repeated).isCompletedWithValue("done");
  }

  @Test
  void whatMayHaveHappenedStaysInDoubt() {
    isRepeatable = true;
    answer =
        CompletableFuture.failedFuture(
            KvException.inDoubt(ErrorCode.UNAVAILABLE, "gone", new IllegalStateException()));
    CompletableFuture<String> call = run(1_000);
    answer = Failure.unavailable("nobody");
    clock.forwardMillis(1_000);
    attempts.tick();
    assertThatThrownBy(call::join)
        .cause()
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.outcome()).isEqualTo(Outcome.IN_DOUBT));
  }

  @Test
  void whatMayHaveHappenedIsNotTriedAgain() {
    answer =
        CompletableFuture.failedFuture(
            KvException.inDoubt(ErrorCode.UNAVAILABLE, "gone", new IllegalStateException()));
    failed(run(1_000), ErrorCode.UNAVAILABLE);
    answer =
        CompletableFuture.failedFuture(KvException.notApplied(ErrorCode.OVERLOADED, "too much"));
    failed(run(1_000), ErrorCode.OVERLOADED);
    assertThat(tries).isEqualTo(2);
  }

  @Test
  void whoHasGivenUpIsForgotten() {
    CompletableFuture<String> call = run(1_000);
    call.cancel(false);
    attempts.tick();
    assertThat(tries).isEqualTo(1);
  }

  @Test
  void nobodyWaitsWhenItIsClosed() {
    CompletableFuture<String> call = run(1_000);
    attempts.close();
    failed(call, ErrorCode.UNAVAILABLE);
    failed(run(1_000), ErrorCode.UNAVAILABLE);
  }

  @Test
  void aLeaderThatWasReplacedIsNotWaitedFor() {
    AtomicBoolean isReplaced = new AtomicBoolean();
    CompletableFuture<String> call =
        attempts.abandonIf(isReplaced::get, Outcome.IN_DOUBT, new CompletableFuture<>());
    attempts.tick();
    assertThat(call).isNotDone();
    isReplaced.set(true);
    attempts.tick();
    failed(call, ErrorCode.UNAVAILABLE);
  }
}
