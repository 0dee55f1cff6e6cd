package dev.quoin.kv.cluster.routing;

import static dev.quoin.kv.tck.internal.FailureAssertions.assertFailed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.cluster.Failure;
import dev.quoin.kv.cluster.shard.replica.Applied;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.tck.internal.FakeClock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RetryQueueTest {
  private final FakeClock clock = new FakeClock();
  private final RetryQueue queue = new RetryQueue(clock, Duration.ofMillis(500));
  private CompletableFuture<String> answer = Failure.unavailable("no leader");
  private @Nullable KvException obstacle;
  private boolean isRepeatable;
  private int attemptCount;
  private Duration timeout = Duration.ZERO;

  private CompletableFuture<String> run(int deadlineMillis) {
    return queue.run(
        new RetryQueue.Task<>(
            (waitedNanos, earlier) -> {
              timeout =
                  Duration.ofNanos(
                      queue.attemptDeadline(waitedNanos, queue.deadlineAfter(Duration.ofHours(1)))
                          - clock.nanos());
              attemptCount++;
              return answer;
            },
            isRepeatable,
            () -> obstacle),
        clock.nanos() + TimeUnit.MILLISECONDS.toNanos(deadlineMillis));
  }

  @Test
  void perAttemptTimeoutDoublesAfterATimeoutButNotWhileWaitingForALeader() {
    CompletableFuture<String> call = run(10_000);
    answer = new CompletableFuture<>();
    clock.advance(Duration.ofSeconds(2));
    queue.tick();
    assertThat(timeout).hasMillis(500);
    clock.advance(Duration.ofMillis(500));
    answer.completeExceptionally(KvException.notApplied(ErrorCode.DEADLINE_EXCEEDED, "timed out"));
    queue.tick();
    assertThat(timeout).hasMillis(1_000);
    assertThat(call).isNotDone();
  }

  @Test
  void unavailableCallIsRetriedUntilSuccess() {
    CompletableFuture<String> call = run(1_000);
    queue.tick();
    assertThat(call).isNotDone();
    answer = CompletableFuture.completedFuture("done");
    queue.tick();
    assertThat(call).isCompletedWithValue("done");
    queue.tick();
    assertThat(attemptCount).isEqualTo(3);
  }

  @Test
  void sessionExpiryIsReportedOnlyIfNoEarlierAttemptMayHaveBeenApplied() {
    assertThat(expireAfter(Outcome.NOT_APPLIED))
        .isCompletedWithValueMatching(applied -> applied.result() instanceof Result.Refused);
    assertThat(
            expireAfter(Outcome.IN_DOUBT).handle((applied, failure) -> Failure.of(failure)).join())
        .returns(ErrorCode.UNAVAILABLE, KvException::code)
        .returns(Outcome.IN_DOUBT, KvException::outcome);
  }

  private CompletableFuture<Applied> expireAfter(Outcome first) {
    attemptCount = 0;
    Result expired = new Result.Refused(ErrorCode.SESSION_EXPIRED, Outcome.IN_DOUBT, "expired");
    List<CompletableFuture<Applied>> results =
        List.of(
            CompletableFuture.failedFuture(
                new KvException(ErrorCode.UNAVAILABLE, first, "no leader")),
            CompletableFuture.completedFuture(new Applied(1, expired)));
    CompletableFuture<Applied> call =
        queue.run(
            new RetryQueue.Task<>(
                (waitedNanos, earlier) -> results.get(attemptCount++), true, () -> null),
            queue.deadlineAfter(Duration.ofSeconds(1)));
    queue.tick();
    return call;
  }

  /** The failure must reach the caller before the caller times out. */
  @Test
  void retriesStopShortlyBeforeTheCallersDeadline() {
    CompletableFuture<String> brief = run(80);
    CompletableFuture<String> lengthy = run(10_000);
    clock.advance(Duration.ofMillis(69));
    queue.tick();
    assertThat(brief).isNotDone();
    clock.advance(Duration.ofMillis(1));
    queue.tick();
    assertFailed(brief, ErrorCode.UNAVAILABLE);
    clock.advance(Duration.ofMillis(9_729));
    queue.tick();
    assertThat(lengthy).isNotDone();
    clock.advance(Duration.ofMillis(1));
    queue.tick();
    assertFailed(lengthy, ErrorCode.UNAVAILABLE);
  }

  @Test
  void callFailsEarlyWhenNoMajorityIsAvailable() {
    obstacle = KvException.notApplied(ErrorCode.UNAVAILABLE, "no majority");
    CompletableFuture<String> call = run(10_000);
    clock.advance(Duration.ofMillis(124));
    queue.tick();
    assertThat(call).isNotDone();
    clock.advance(Duration.ofMillis(1));
    queue.tick();
    assertThatThrownBy(call::join).hasRootCauseMessage("no majority");
  }

  @Test
  void repeatableCallIsRetriedAfterAnInDoubtFailure() {
    isRepeatable = true;
    answer =
        CompletableFuture.failedFuture(
            KvException.inDoubt(
                ErrorCode.UNAVAILABLE, "connection lost", new IllegalStateException()));
    CompletableFuture<String> repeated = run(1_000);
    answer = CompletableFuture.completedFuture("done");
    queue.tick();
    assertThat(repeated).isCompletedWithValue("done");
  }

  @Test
  void callWithOneInDoubtAttemptFailsAsInDoubtEvenIfItsRetriesAreRejected() {
    isRepeatable = true;
    answer =
        CompletableFuture.failedFuture(
            KvException.inDoubt(
                ErrorCode.UNAVAILABLE, "connection lost", new IllegalStateException()));
    CompletableFuture<String> call = run(1_000);
    answer = Failure.unavailable("no leader");
    clock.advance(Duration.ofSeconds(1));
    queue.tick();
    assertThatThrownBy(call::join)
        .cause()
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.outcome()).isEqualTo(Outcome.IN_DOUBT));
  }

  @Test
  void nonRepeatableCallIsNotRetriedWhenInDoubtOrOverloaded() {
    answer =
        CompletableFuture.failedFuture(
            KvException.inDoubt(
                ErrorCode.UNAVAILABLE, "connection lost", new IllegalStateException()));
    assertFailed(run(1_000), ErrorCode.UNAVAILABLE);
    answer =
        CompletableFuture.failedFuture(KvException.notApplied(ErrorCode.OVERLOADED, "overloaded"));
    assertFailed(run(1_000), ErrorCode.OVERLOADED);
    assertThat(attemptCount).isEqualTo(2);
  }

  @Test
  void cancelledCallIsNotRetried() {
    CompletableFuture<String> call = run(1_000);
    call.cancel(false);
    queue.tick();
    assertThat(attemptCount).isEqualTo(1);
  }

  @Test
  void closingTheRetryQueueFailsPendingAndSubsequentCalls() {
    CompletableFuture<String> call = run(1_000);
    queue.close();
    assertFailed(call, ErrorCode.UNAVAILABLE);
    assertFailed(run(1_000), ErrorCode.UNAVAILABLE);
  }

  @Test
  void pendingCallFailsWithAnUnavailableErrorWhenTheLeaderChanges() {
    AtomicBoolean isReplaced = new AtomicBoolean();
    CompletableFuture<String> call =
        queue.abandonIf(isReplaced::get, Outcome.IN_DOUBT, new CompletableFuture<>());
    queue.tick();
    assertThat(call).isNotDone();
    isReplaced.set(true);
    queue.tick();
    assertFailed(call, ErrorCode.UNAVAILABLE);
  }
}
