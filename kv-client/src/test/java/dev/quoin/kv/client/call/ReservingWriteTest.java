package dev.quoin.kv.client.call;

import static dev.quoin.kv.client.ClientFixture.KEY;
import static dev.quoin.kv.client.ClientFixture.VALUE;
import static dev.quoin.kv.client.ClientFixture.assertFailed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Version;
import dev.quoin.kv.client.BulkheadOptions;
import dev.quoin.kv.client.ClientFixture;
import dev.quoin.kv.client.ScriptedCall;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.ProcessMemory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReservingWriteTest {
  /** The number of the largest results that fit in a quarter of the budget. */
  private static final int FITTING = 4;

  private static final Entry REMOVED =
      new Entry(KEY, Bytes.copyOf(new byte[256 << 10]), new Version(1, 0));

  private final long budgetBytes = ProcessMemory.limitBytes();
  private final ClientFixture fixture = new ClientFixture();
  private final AsyncKeyspace users = fixture.client().keyspace("users").async();
  private final List<CompletableFuture<Optional<Entry>>> calls = new ArrayList<>();

  @BeforeEach
  void fillTheRoom() {
    ProcessMemory.setLimitBytes(4 << 20);
    for (int i = 0; i < FITTING; i++) {
      calls.add(users.getAndDelete(KEY));
    }
    fixture.advanceMillis(10);
  }

  @AfterEach
  void restoreBudget() {
    ProcessMemory.setLimitBytes(budgetBytes);
  }

  /** Answers all that is sent, and returns the number of requests. */
  private int answerAll() {
    int sent = 0;
    for (; !fixture.node.calls.isEmpty(); sent++) {
      List<Response> parts = List.of(new Response.Found(REMOVED), new Response.Counted(1));
      fixture.node.take().answer(new Response.Transacted(Response.Transacted.SUCCEEDED, parts));
      fixture.advanceMillis(1);
    }
    return sent;
  }

  @Test
  void furtherWritesThatReturnValuesAreSentOnceWhenThereIsRoom() {
    for (int i = 0; i < 20; i++) {
      calls.add(users.getAndDelete(KEY));
    }
    fixture.advanceMillis(10);
    assertThat(fixture.node.calls).hasSize(FITTING);

    assertThat(answerAll()).isEqualTo(calls.size());
    assertThat(calls).allMatch(call -> call.getNow(Optional.empty()).equals(Optional.of(REMOVED)));
  }

  @Test
  void otherCallsDoNotWait() {
    ClientFixture.ignore(users.put(KEY, VALUE));
    ClientFixture.ignore(users.get(KEY));
    fixture.advanceMillis(10);

    assertThat(fixture.node.calls.stream().map((ScriptedCall call) -> call.request))
        .hasAtLeastOneElementOfType(Request.Put.class)
        .hasAtLeastOneElementOfType(Request.Get.class);
  }

  @Test
  void writeThatTimesOutOrIsCancelledWhileItWaitsIsNeverSent() {
    CompletableFuture<?> late = users.withTimeout(Duration.ofMillis(50)).getAndDelete(KEY);
    users.getAndDelete(KEY).cancel(false);
    fixture.advanceMillis(60);

    assertFailed(late, ErrorCode.DEADLINE_EXCEEDED, Outcome.NOT_APPLIED);
    assertThat(answerAll()).isEqualTo(FITTING);
  }

  @Test
  void lastingOverloadLeavesNoWriteInDoubt() {
    List<Response> parts = List.of(new Response.Found(REMOVED), new Response.Counted(1));
    Response removed = new Response.Transacted(Response.Transacted.SUCCEEDED, parts);
    AtomicInteger applied = new AtomicInteger(answerAll());
    // Four calls of 400 ms at a time serve 10 a second, and 30 arrive for a minute.
    fixture.node.behaviour =
        call -> {
          applied.incrementAndGet();
          fixture
              .time
              .platform()
              .scheduler()
              .schedule(() -> call.answer(removed), Duration.ofMillis(400));
        };
    for (int i = 0; i < 1_800; i++) {
      calls.add(users.getAndDelete(KEY));
      fixture.advanceMillis(33);
    }
    fixture.advanceMillis(11_000);

    List<CompletableFuture<Optional<Entry>>> failed =
        calls.stream().filter(CompletableFuture::isCompletedExceptionally).toList();
    assertThat(failed)
        .hasSizeBetween(1_000, 1_200)
        .allSatisfy(call -> assertFailed(call, ErrorCode.DEADLINE_EXCEEDED, Outcome.NOT_APPLIED));
    assertThat(calls).allMatch(CompletableFuture::isDone).hasSize(failed.size() + applied.get());
  }

  @Test
  void burstMayWaitForMostOfItsTimeout() {
    CompletableFuture<?> hurried = users.withTimeout(Duration.ofSeconds(2)).getAndDelete(KEY);
    CompletableFuture<?> patient = users.withTimeout(Duration.ofSeconds(9)).getAndDelete(KEY);

    fixture.advanceMillis(1_749);
    assertThat(hurried).isNotDone();
    fixture.advanceMillis(2);
    assertFailed(hurried, ErrorCode.DEADLINE_EXCEEDED, Outcome.NOT_APPLIED);

    fixture.advanceMillis(6_300);
    answerAll();
    ClientFixture.assertAnswered(patient);
  }

  @Test
  void waitingWritesAreCountedAndEachIsReportedOnce() {
    calls.add(users.getAndDelete(KEY));
    calls.add(users.withTimeout(Duration.ofMillis(50)).getAndDelete(KEY));
    CompletableFuture<?> cancelled = users.getAndDelete(KEY);
    assertThat(fixture.client().status().callsInFlight()).isEqualTo(FITTING);
    assertThat(fixture.client().status().callsWaiting()).isEqualTo(3);

    cancelled.cancel(false);
    fixture.advanceMillis(60);
    answerAll();

    assertThat(fixture.client().status().callsWaiting()).isZero();
    assertThat(fixture.listener.calls)
        .containsExactly("CANCELLED", "DEADLINE_EXCEEDED", "OK", "OK", "OK", "OK", "OK");
  }

  @Test
  void waitingWritesAreLimitedInBytesEvenIfTheApplicationLimitsCalls() {
    ClientFixture own = new ClientFixture();
    own.builder.bulkhead(new BulkheadOptions(100, 5));
    AsyncKeyspace pages = own.client().keyspace("pages").async();
    CompletableFuture<?> last = null;
    // Twice the share of unfinished calls.
    for (int i = 0; i < 40; i++) {
      last = pages.getAndPut(KEY, Bytes.copyOf(new byte[100_000]), Expiry.NEVER);
    }

    assertFailed(last, ErrorCode.OVERLOADED, Outcome.NOT_APPLIED);
    assertThat(own.client().status().callsWaiting()).isBetween(10, 20);
  }

  @Test
  void asManyWritesMayWaitAsTheApplicationAllows() {
    ClientFixture own = new ClientFixture();
    own.builder.bulkhead(new BulkheadOptions(100, 100));
    AsyncKeyspace pages = own.client().keyspace("pages").async();

    for (int i = 0; i < 40; i++) {
      assertThat(pages.getAndPut(KEY, Bytes.copyOf(new byte[100_000]), Expiry.NEVER)).isNotDone();
    }
  }

  @Test
  void readsThatWaitForRoomAreCountedAndEachIsReportedOnce() {
    answerAll();
    fixture.listener.calls.clear();
    List<CompletableFuture<?>> reads = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      reads.add(users.get(Bytes.utf8("page " + i)));
    }
    fixture.advanceMillis(10);

    // No continuation runs until time advances, so the last two results have no room.
    answerReads();
    assertThat(fixture.client().status().callsWaiting()).isEqualTo(2);
    reads.get(5).cancel(false);
    fixture.advanceMillis(10);
    answerReads();
    fixture.advanceMillis(10);

    reads.subList(0, 5).forEach(ClientFixture::assertAnswered);
    assertThat(fixture.listener.calls)
        .containsExactlyInAnyOrder("CANCELLED", "OK", "OK", "OK", "OK", "OK");
  }

  private void answerReads() {
    while (!fixture.node.calls.isEmpty()) {
      Bytes value = Bytes.copyOf(new byte[256 << 10]);
      fixture.node.take().answer(new Response.Found(new Entry(KEY, value, new Version(1, 0))));
    }
  }
}
