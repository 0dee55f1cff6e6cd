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
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Threads write while the connection ends in one way or another. Whatever a caller is told must be
 * true: a write that was NOT_APPLIED never came to the handler, then or later, and every call ends.
 */
abstract class CertaintyTck extends TransportSuite {
  private static final int THREADS = 3;

  private final Set<Long> handled = ConcurrentHashMap.newKeySet();
  private final Map<Long, Heard> made = new ConcurrentHashMap<>();
  private final AtomicLong numbers = new AtomicLong();
  private volatile boolean stopped;

  CertaintyTck(TransportTck kit) {
    super(kit);
  }

  @BeforeEach
  void noteWhatIsHandled() {
    node.does(
        (context, request, responder) -> {
          if (RequestType.of(request) == RequestType.PUT) {
            handled.add(numberOf(request));
          }
          TestNode.echo(context, request, responder);
        });
  }

  /** Starts threads that write, some calls ahead, until the connection takes no more. */
  private Workers writers(Connection on, Duration time, boolean cancelSome) {
    Workers workers = new Workers();
    for (int i = 0; i < THREADS; i++) {
      workers.start(
          () -> {
            for (int n = 0; !stopped && n < 200_000; n++) {
              long number = numbers.incrementAndGet();
              Heard heard = newHeard();
              made.put(number, heard);
              Call call = on.call(within(time), write(number), heard);
              if (cancelSome && n % 3 == 0) {
                call.cancel();
              }
              if (on.callsUnderWay() > 100) {
                heard.awaitEnd();
              }
              if (!on.isOpen()) {
                return;
              }
            }
          });
    }
    return workers;
  }

  private void awaitHandled(int count) throws Exception {
    Awaits.until(count + " writes handled", () -> handled.size() >= count);
  }

  /** Returns how many were answered. */
  private int assertTrueToldTo(Set<ErrorCode> codes) throws Exception {
    int answered = 0;
    for (Map.Entry<Long, Heard> entry : made.entrySet()) {
      Heard heard = entry.getValue();
      heard.awaitEnd();
      KvException failure = heard.failureIfAny();
      if (failure == null) {
        assertThat(handled).as("writes handled").contains(entry.getKey());
        answered++;
      } else {
        assertThat(failure.code()).as("%s", failure).isIn(codes);
      }
    }
    if (connection.isOpen()) {
      roundTrips(connection);
    }
    for (Map.Entry<Long, Heard> entry : made.entrySet()) {
      KvException failure = entry.getValue().failureIfAny();
      if (failure != null && failure.outcome() == Outcome.NOT_APPLIED) {
        assertThat(handled.contains(entry.getKey()))
            .as("write %s was handled, and its caller told: %s", entry.getKey(), failure)
            .isFalse();
      }
    }
    return answered;
  }

  @Test
  void whenTheNodeDies() throws Exception {
    Workers writers = writers(connection, LONG, false);
    awaitHandled(500);
    listener.close();
    writers.join();
    assertThat(assertTrueToldTo(Set.of(ErrorCode.UNAVAILABLE))).isPositive();
  }

  @Test
  void whenTheCallerClosesTheConnection() throws Exception {
    Workers writers = writers(connection, LONG, false);
    awaitHandled(500);
    connection.close();
    writers.join();
    assertThat(assertTrueToldTo(Set.of(ErrorCode.CLOSED))).isPositive();
  }

  @Test
  void whenTheNodeDrains() throws Exception {
    Workers writers = writers(connection, LONG, false);
    awaitHandled(500);
    assertThat(listener.drain(LONG)).as("all was answered").isTrue();
    writers.join();
    int answered = assertTrueToldTo(Set.of(ErrorCode.UNAVAILABLE));
    assertThat(answered).as("answered, of those that were handled").isEqualTo(handled.size());
  }

  @Test
  void whenCallsAreCancelled() throws Exception {
    Workers writers = writers(connection, LONG, true);
    awaitHandled(1_000);
    stopped = true;
    writers.join();
    assertThat(assertTrueToldTo(Set.of(ErrorCode.CANCELLED))).isPositive();
  }

  @Test
  void whenTimeIsUp() throws Exception {
    Workers writers = writers(connection, Duration.ofMillis(2), false);
    Awaits.until("2000 writes made", () -> made.size() >= 2_000);
    stopped = true;
    writers.join();
    assertTrueToldTo(Set.of(ErrorCode.DEADLINE_EXCEEDED));
  }
}
