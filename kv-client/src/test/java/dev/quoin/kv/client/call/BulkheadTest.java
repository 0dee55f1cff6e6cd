package dev.quoin.kv.client.call;

import static dev.quoin.kv.client.ClientFixture.KEY;
import static dev.quoin.kv.client.ClientFixture.assertAnswered;
import static dev.quoin.kv.client.ClientFixture.assertFailed;
import static dev.quoin.kv.client.ClientFixture.failure;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.client.BulkheadOptions;
import dev.quoin.kv.client.ClientFixture;
import dev.quoin.kv.client.RetryOptions;
import dev.quoin.kv.client.ScriptedCall;
import dev.quoin.kv.spi.message.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class BulkheadTest {
  private final ClientFixture world = new ClientFixture();

  private List<CompletableFuture<?>> gets(int count) {
    List<CompletableFuture<?>> reads = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      reads.add(world.keyspace().get(KEY));
    }
    world.pass(10);
    return reads;
  }

  /** Covers every position of a deadline between the periodic checks, in virtual time. */
  @Test
  void everyCallEndsAtMost200MillisecondsLateIfTheTransportIsBlocked() {
    world.node.behaviour = ScriptedCall::neverTimeOut;
    List<CompletableFuture<Duration>> lateness = new ArrayList<>();
    for (int millis = 50; millis < 550; millis++) {
      Duration timeout = Duration.ofMillis(millis);
      long deadline = world.time.nanos() + timeout.toNanos();
      lateness.add(
          world
              .within(timeout)
              .get(KEY)
              .handle(
                  (found, failure) -> {
                    assertThat(failure)
                        .hasMessageContaining("the transport did not time out the call");
                    return Duration.ofNanos(world.time.nanos() - deadline);
                  }));
    }
    world.pass(2_000);
    for (CompletableFuture<Duration> each : lateness) {
      assertThat(each).isCompleted();
      assertThat(each.join()).isBetween(Duration.ZERO, Duration.ofMillis(200));
    }
  }

  @Test
  void whatIsTooMuchIsRefusedAtOnce() {
    world.builder.bulkhead(new BulkheadOptions(3, 0));
    List<CompletableFuture<?>> reads = gets(3);
    CompletableFuture<?> fourth = world.keyspace().get(KEY);
    assertFailed(fourth, ErrorCode.OVERLOADED, Outcome.NOT_APPLIED);
    assertThat(failure(fourth))
        .hasMessage(
            "too many calls: 3 in flight (limit 3) and 0 waiting (limit 0); see BulkheadOptions");
    world.node.take().answer(Response.Found.NOTHING);
    assertAnswered(reads.get(0));
    assertThat(world.keyspace().get(KEY)).isNotDone();
    assertThat(world.client().status().callsUnderWay()).isEqualTo(3);
  }

  @Test
  void someWaitWithinTheirDeadlineIfThatIsAskedFor() {
    world.builder.bulkhead(new BulkheadOptions(2, 2));
    List<CompletableFuture<?>> reads = gets(3);
    CompletableFuture<?> impatient = world.within(Duration.ofMillis(100)).get(KEY);
    CompletableFuture<?> fifth = world.keyspace().get(KEY);
    assertFailed(fifth, ErrorCode.OVERLOADED, Outcome.NOT_APPLIED);
    assertThat(world.client().status().callsWaiting()).isEqualTo(2);
    world.pass(100);
    assertFailed(impatient, ErrorCode.DEADLINE_EXCEEDED, Outcome.NOT_APPLIED);
    assertThat(world.node.calls).hasSize(2);
    world.node.take().answer(Response.Found.NOTHING);
    world.pass(10);
    assertThat(world.node.calls).hasSize(2);
    world.node.take().answer(Response.Found.NOTHING);
    world.node.take().answer(Response.Found.NOTHING);
    reads.forEach(ClientFixture::assertAnswered);
  }

  @Test
  void aCallThatIsGivenUpWhileItWaitsMakesRoom() {
    world.builder.bulkhead(new BulkheadOptions(1, 1));
    gets(1);
    CompletableFuture<?> waits = world.keyspace().get(KEY);
    ((CallFuture<?>) waits).abort();
    assertFailed(waits, ErrorCode.CANCELLED, Outcome.NOT_APPLIED);
    assertThat(world.keyspace().get(KEY)).isNotDone();
  }

  @Test
  void manyThatWaitAndFailAtOnceDoNotPileUpOnTheStack() {
    world.builder.bulkhead(new BulkheadOptions(1, 100_000)).retry(RetryOptions.never());
    List<CompletableFuture<?>> reads = gets(50_000);
    world.node.behaviour = call -> call.fail(ErrorCode.INTERNAL, Outcome.NOT_APPLIED);
    world.node.die();
    world.pass(1_000);
    assertThat(reads).allMatch(CompletableFuture::isCompletedExceptionally);
    assertThat(world.client().status().callsUnderWay()).isZero();
  }
}
