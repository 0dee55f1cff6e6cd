package dev.quoin.kv.tck.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.transport.Call;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.Workers;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that reported outcomes are accurate while calls and connections end in various ways. Every
 * call must complete, and a write reported as NOT_APPLIED must never reach the handler.
 */
abstract class OutcomeTck extends TransportSuite {
  private static final int THREADS = 3;

  /** The number of a write that the handler does not answer by itself. */
  private static final long WITHHELD = Long.MAX_VALUE;

  private final Set<Long> handled = ConcurrentHashMap.newKeySet();
  private final Map<Long, CallProbe> calls = new ConcurrentHashMap<>();
  private final AtomicLong numbers = new AtomicLong();
  private final CompletableFuture<Runnable> withheldAnswer = new CompletableFuture<>();
  private volatile boolean stopped;

  OutcomeTck(TransportTck kit) {
    super(kit);
  }

  @BeforeEach
  void recordHandledWrites() {
    node.handleWith((context, request, responder) -> {
      if (request.type() == RequestType.PUT) {
        handled.add(numberOf(request));
        if (numberOf(request) == WITHHELD) {
          withheldAnswer.complete(() -> TestNode.echo(context, request, responder));
          return;
        }
      }
      TestNode.echo(context, request, responder);
    });
  }

  /** Starts threads that pipeline writes until the connection closes or the test stops them. */
  private Workers writers(Connection on, Duration time, boolean cancelSome) {
    Workers workers = new Workers();
    for (int i = 0; i < THREADS; i++) {
      workers.start(() -> {
        for (int n = 0; !stopped && n < 200_000; n++) {
          long number = numbers.incrementAndGet();
          CallProbe probe = newProbe();
          calls.put(number, probe);
          Call call = on.call(within(time), write(number), probe);
          if (cancelSome && n % 3 == 0) {
            call.cancel();
          }
          if (on.callsUnderWay() > 100) {
            probe.awaitEnd();
          }
          if (!on.isOpen()) {
            return;
          }
        }
      });
    }
    return workers;
  }

  /** The writers' own cancellations fall into that moment only by chance. */
  private void cancelBetweenHandlingAndAnswer() throws Exception {
    CallProbe probe = newProbe();
    calls.put(WITHHELD, probe);
    Call call = connection.call(within(LONG), write(WITHHELD), probe);
    Awaits.until("the write to reach the handler", withheldAnswer::isDone);
    call.cancel();
    probe.awaitEnd();
    withheldAnswer.join().run();
  }

  private void awaitHandled(int count) throws Exception {
    Awaits.until(count + " writes to reach the handler", () -> handled.size() >= count);
  }

  /** Checks every outcome against what the handler saw, and returns the number of successes. */
  private int assertOutcomesAreAccurate(Set<ErrorCode> codes) throws Exception {
    int answered = 0;
    for (Map.Entry<Long, CallProbe> entry : calls.entrySet()) {
      CallProbe probe = entry.getValue();
      probe.awaitEnd();
      KvException failure = probe.failureIfAny();
      if (failure == null) {
        assertThat(handled).as("writes that reached the handler").contains(entry.getKey());
        answered++;
      } else {
        assertThat(failure.code()).as("%s", failure).isIn(codes);
      }
    }
    if (connection.isOpen()) {
      roundTrips(connection);
    }
    for (Map.Entry<Long, CallProbe> entry : calls.entrySet()) {
      KvException failure = entry.getValue().failureIfAny();
      if (failure != null && failure.outcome() == Outcome.NOT_APPLIED) {
        assertThat(handled.contains(entry.getKey()))
            .as("write %s was handled despite NOT_APPLIED: %s", entry.getKey(), failure)
            .isFalse();
      }
    }
    return answered;
  }

  @Test
  void clientNeverMisreportsWhetherAWriteWasAppliedWhenTheServerStops() throws Exception {
    Workers writers = writers(connection, LONG, false);
    awaitHandled(500);
    listener.close();
    writers.join();
    assertThat(assertOutcomesAreAccurate(Set.of(ErrorCode.UNAVAILABLE))).isPositive();
  }

  @Test
  void clientNeverMisreportsWhetherAWriteWasAppliedWhenItDisconnects() throws Exception {
    Workers writers = writers(connection, LONG, false);
    awaitHandled(500);
    connection.close();
    writers.join();
    assertThat(assertOutcomesAreAccurate(Set.of(ErrorCode.CLOSED))).isPositive();
  }

  @Test
  void clientNeverMisreportsWhetherAWriteWasAppliedDuringAGracefulShutdown() throws Exception {
    Workers writers = writers(connection, LONG, false);
    awaitHandled(500);
    assertThat(listener.drain(LONG)).as("result of drain()").isTrue();
    writers.join();
    int answered = assertOutcomesAreAccurate(Set.of(ErrorCode.UNAVAILABLE));
    assertThat(answered).as("successful writes among those handled").isEqualTo(handled.size());
  }

  @Test
  void clientNeverMisreportsWhetherAWriteWasAppliedWhenCallsAreCancelled() throws Exception {
    Workers writers = writers(connection, LONG, true);
    awaitHandled(1_000);
    cancelBetweenHandlingAndAnswer();
    stopped = true;
    writers.join();
    assertThat(assertOutcomesAreAccurate(Set.of(ErrorCode.CANCELLED))).isPositive();
  }

  @Test
  void clientNeverMisreportsWhetherAWriteWasAppliedWhenCallsTimeOut() throws Exception {
    Workers writers = writers(connection, Duration.ofMillis(2), false);
    Awaits.until("2000 writes to be sent", () -> calls.size() >= 2_000);
    stopped = true;
    writers.join();
    assertOutcomesAreAccurate(Set.of(ErrorCode.DEADLINE_EXCEEDED));
  }
}
