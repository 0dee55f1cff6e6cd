package dev.quoin.kv.client.call;

import static dev.quoin.kv.client.ClientFixture.KEY;
import static dev.quoin.kv.client.ClientFixture.assertAnswered;
import static dev.quoin.kv.client.ClientFixture.assertFailed;
import static dev.quoin.kv.client.ClientFixture.failure;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.client.BulkheadOptions;
import dev.quoin.kv.client.ClientFixture;
import dev.quoin.kv.client.RetryOptions;
import dev.quoin.kv.client.ScriptedCall;
import dev.quoin.kv.internal.call.WorkStart;
import dev.quoin.kv.internal.lease.Leases;
import dev.quoin.kv.internal.store.Decoders;
import dev.quoin.kv.internal.store.Store;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.ProcessMemory;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.tck.internal.ForwardingStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class BulkheadTest {
  private final ClientFixture fixture = new ClientFixture();

  private List<CompletableFuture<?>> gets(int count) {
    List<CompletableFuture<?>> reads = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      reads.add(fixture.keyspace().get(KEY));
    }
    fixture.advanceMillis(10);
    return reads;
  }

  /** Covers every position of a deadline between the periodic checks, in virtual time. */
  @Test
  void everyCallEndsAtMost200MillisecondsLateIfTheTransportIsBlocked() {
    fixture.node.behaviour = ScriptedCall::neverTimeOut;
    List<CompletableFuture<Duration>> lateness = new ArrayList<>();
    for (int millis = 50; millis < 550; millis++) {
      Duration timeout = Duration.ofMillis(millis);
      long deadline = fixture.time.nanos() + timeout.toNanos();
      lateness.add(
          fixture
              .withTimeout(timeout)
              .get(KEY)
              .handle((found, failure) -> {
                assertThat(failure).hasMessageContaining("the transport did not time out the call");
                return Duration.ofNanos(fixture.time.nanos() - deadline);
              }));
    }
    fixture.advanceMillis(2_000);
    for (CompletableFuture<Duration> each : lateness) {
      assertThat(each).isCompleted();
      assertThat(each.join()).isBetween(Duration.ZERO, Duration.ofMillis(200));
    }
  }

  @Test
  void byDefaultABurstWaitsAndIsSentInOrder() {
    fixture.answerAllCalls();
    List<Bytes> keys = IntStream.range(0, 10_000).mapToObj(i -> Bytes.utf8("k" + i)).toList();
    var writes = keys.stream().map(key -> fixture.keyspace().put(key, key)).toList();
    assertThat(fixture.client().status().callsWaiting()).isEqualTo(10_000 - 4096);
    fixture.advanceMillis(1_000);
    writes.forEach(ClientFixture::assertAnswered);
    assertThat(fixture.node.calls.stream().map(call -> call.request.key()).toList())
        .isEqualTo(keys);
  }

  @Test
  void callOfATransactionGoesAheadOfCallsThatWereMadeAfterItBegan() {
    fixture.answerAllCalls();
    List<Bytes> keys = IntStream.range(0, 5_000).mapToObj(i -> Bytes.utf8("k" + i)).toList();
    keys.forEach(key -> ClientFixture.ignore(fixture.keyspace().put(key, key)));
    long began = fixture.time.nanos();
    Bytes own = Bytes.utf8("own");

    ClientFixture.ignore(WorkStart.run(began - 1, () -> fixture.keyspace().put(own, own)));
    ClientFixture.ignore(WorkStart.run(began, () -> fixture.keyspace().put(KEY, KEY)));

    fixture.advanceMillis(1_000);
    List<Bytes> sent = fixture.node.calls.stream().map(call -> call.request.key()).toList();
    assertThat(sent.indexOf(own)).isEqualTo(4096);
    assertThat(sent.indexOf(KEY)).isEqualTo(5_001);
  }

  /** Sends the commit of a transaction that has used 9.6 s of its 10 s. */
  private CompletableFuture<Response> lateCommit() {
    Store store = ForwardingStore.behind(fixture.client());
    long began = fixture.time.nanos() - Duration.ofMillis(9_600).toNanos();
    Request commit =
        new Request.Transact(
            List.of(new Check.Unchanged("users", KEY, null)), List.of(), List.of());
    return WorkStart.run(
        began, () -> store.submit(commit, Duration.ofMillis(400).toNanos(), Decoders.RESPONSE));
  }

  @Test
  void commitOfASlowFunctionWaitsForASlot() {
    fixture.answerAllCalls();
    for (int i = 0; i < 5_000; i++) {
      ClientFixture.ignore(fixture.keyspace().get(KEY));
    }

    CompletableFuture<Response> commit = lateCommit();

    assertThat(fixture.client().status().callsWaiting()).isEqualTo(5_001 - 4096);
    fixture.advanceMillis(100);
    ClientFixture.assertAnswered(commit);
  }

  /** Starts puts of 1 MiB that together fill the memory budget, and returns the last. */
  private static CompletableFuture<?> putMoreThanFits(AsyncKeyspace keyspace) {
    // Values that share an array count as separate ones, and spare the test's heap.
    byte[] value = new byte[1 << 20];
    for (long bytes = 0; bytes < ProcessMemory.limitBytes(); bytes += value.length) {
      ClientFixture.ignore(keyspace.put(KEY, UnsafeBytes.wrap(value)));
    }
    return keyspace.put(KEY, UnsafeBytes.wrap(value));
  }

  @Test
  void byDefaultOnlyAsynchronousCallsAreLimitedInBytes() {
    AsyncKeyspace async = fixture.client().keyspace("users").async();
    assertFailed(putMoreThanFits(async), ErrorCode.OVERLOADED, Outcome.NOT_APPLIED);
    assertThat(fixture.keyspace().get(KEY)).as("a blocking call").isNotDone();
    fixture.answerAllCalls();
    fixture.advanceMillis(1_000);
    assertThat(async.get(KEY)).isNotDone();
  }

  @Test
  void putsOfOneValueAreAcceptedAndWaitWhileTooManyBytesAreInFlight() {
    AsyncKeyspace async = fixture.client().keyspace("users").async();
    Bytes value = Bytes.copyOf(new byte[1 << 20]);
    int fitting = (int) (ProcessMemory.limitBytes() / 4 / value.length());
    List<CompletableFuture<?>> puts = new ArrayList<>();
    for (int i = 0; i < 4 * fitting; i++) {
      puts.add(async.put(KEY, value));
    }
    fixture.advanceMillis(100);
    assertThat(fixture.node.calls).hasSizeBetween(fitting - 1, fitting + 1);

    fixture.answerAllCalls();
    List.copyOf(fixture.node.calls).forEach(ClientFixture::answer);
    fixture.advanceMillis(100);
    puts.forEach(ClientFixture::assertAnswered);
  }

  @Test
  void explicitLimitsCountOnlyCalls() {
    fixture.builder.bulkhead(new BulkheadOptions(1, Integer.MAX_VALUE));
    assertThat(putMoreThanFits(fixture.client().keyspace("users").async())).isNotDone();
  }

  @Test
  void callsOfLeasesGoAheadOfTheQueue() {
    gets(5_000);
    ClientFixture.ignore(fixture.client().keyspace(Leases.KEYSPACE).async().get(KEY));
    fixture.advanceMillis(10);
    assertThat(fixture.client().status().callsInFlight()).isEqualTo(4096 + 1);
  }

  /** The pool's 1,024 slots serve about 10,000 calls a second, and 15,000 are offered. */
  @Test
  void lastingOverloadKeepsTheThroughput() {
    fixture.node.behaviour =
        call -> fixture.time.schedule(() -> ClientFixture.answer(call), Duration.ofMillis(100));
    AsyncKeyspace keyspace = fixture.withTimeout(Duration.ofSeconds(1));
    AtomicInteger served = new AtomicInteger();
    for (int second = 0; second < 4; second++) {
      served.set(0);
      for (int i = 1; i <= 15_000; i++) {
        ClientFixture.ignore(keyspace.get(KEY).thenRun(served::incrementAndGet));
        if (i % 150 == 0) {
          fixture.advanceMillis(10);
        }
      }
    }
    assertThat(served).hasValueGreaterThan(9_000);
  }

  @Test
  void fullBulkheadRejectsCallsImmediately() {
    fixture.builder.bulkhead(new BulkheadOptions(3, 0));
    List<CompletableFuture<?>> reads = gets(3);
    CompletableFuture<?> fourth = fixture.keyspace().get(KEY);
    assertFailed(fourth, ErrorCode.OVERLOADED, Outcome.NOT_APPLIED);
    assertThat(failure(fourth))
        .hasMessage(
            "too many calls: 3 in flight (limit 3) and 0 waiting (limit 0); see BulkheadOptions");
    fixture.node.take().answer(Response.Found.NOTHING);
    assertAnswered(reads.get(0));
    assertThat(fixture.keyspace().get(KEY)).isNotDone();
    assertThat(fixture.client().status().callsInFlight()).isEqualTo(3);
  }

  @Test
  void bulkheadQueuesCallsUntilASlotIsFreeOrTheirDeadlinePasses() {
    fixture.builder.bulkhead(new BulkheadOptions(2, 2));
    List<CompletableFuture<?>> reads = gets(3);
    CompletableFuture<?> shortTimeout = fixture.withTimeout(Duration.ofMillis(100)).get(KEY);
    CompletableFuture<?> fifth = fixture.keyspace().get(KEY);
    assertFailed(fifth, ErrorCode.OVERLOADED, Outcome.NOT_APPLIED);
    assertThat(fixture.client().status().callsWaiting()).isEqualTo(2);
    fixture.advanceMillis(100);
    assertFailed(shortTimeout, ErrorCode.DEADLINE_EXCEEDED, Outcome.NOT_APPLIED);
    assertThat(fixture.node.calls).hasSize(2);
    fixture.node.take().answer(Response.Found.NOTHING);
    fixture.advanceMillis(10);
    assertThat(fixture.node.calls).hasSize(2);
    fixture.node.take().answer(Response.Found.NOTHING);
    fixture.node.take().answer(Response.Found.NOTHING);
    reads.forEach(ClientFixture::assertAnswered);
  }

  @Test
  void cancellingAQueuedCallFreesItsBulkheadSlot() {
    fixture.builder.bulkhead(new BulkheadOptions(1, 1));
    gets(1);
    CompletableFuture<?> queued = fixture.keyspace().get(KEY);
    ((CallFuture<?>) queued).abort();
    assertFailed(queued, ErrorCode.CANCELLED, Outcome.NOT_APPLIED);
    assertThat(fixture.keyspace().get(KEY)).isNotDone();
  }

  @Test
  void failingManyQueuedCallsDoesNotOverflowTheStack() {
    fixture.builder.bulkhead(new BulkheadOptions(1, 100_000)).retry(RetryOptions.never());
    List<CompletableFuture<?>> reads = gets(50_000);
    fixture.node.behaviour = call -> call.fail(ErrorCode.INTERNAL, Outcome.NOT_APPLIED);
    fixture.node.die();
    fixture.advanceMillis(1_000);
    assertThat(reads).allMatch(CompletableFuture::isCompletedExceptionally);
    assertThat(fixture.client().status().callsInFlight()).isZero();
  }

  @Test
  void lastingOverloadOfASmallBulkheadLeavesNoWriteInDoubt() {
    fixture.builder.bulkhead(new BulkheadOptions(1, 10_000));
    Scheduler scheduler = fixture.time.platform().scheduler();
    fixture.node.behaviour =
        call -> scheduler.schedule(() -> ClientFixture.answer(call), Duration.ofMillis(100));
    List<CompletableFuture<?>> writes = new ArrayList<>();
    for (int i = 0; i < 1_800; i++) {
      writes.add(fixture.keyspace().put(KEY, KEY));
      fixture.advanceMillis(33);
    }
    fixture.advanceMillis(11_000);

    assertThat(writes.stream().filter(CompletableFuture::isCompletedExceptionally))
        .hasSizeBetween(1_000, 1_200)
        .allSatisfy(write -> assertFailed(write, ErrorCode.DEADLINE_EXCEEDED, Outcome.NOT_APPLIED));
  }

  @Test
  void burstThatNeedsMostOfItsTimeoutSucceeds() {
    fixture.builder.bulkhead(new BulkheadOptions(1, 100));
    Scheduler scheduler = fixture.time.platform().scheduler();
    fixture.node.behaviour =
        call -> scheduler.schedule(() -> ClientFixture.answer(call), Duration.ofMillis(25));
    AsyncKeyspace keyspace = fixture.withTimeout(Duration.ofSeconds(3));

    var writes = IntStream.range(0, 100).mapToObj(i -> keyspace.put(KEY, KEY)).toList();
    fixture.advanceMillis(2_500);
    assertThat(writes.get(99)).isNotDone();
    fixture.advanceMillis(500);

    writes.forEach(ClientFixture::assertAnswered);
  }
}
