package dev.quoin.kv.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.tck.internal.FakeClock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.api.Test;

class OpenLoadTest {
  private static final int LIMIT = 8;
  private static final long MICRO = 1_000;

  private final FakeClock clock = new FakeClock();
  private final long start = clock.nanos();

  /** Requests that the test has not answered yet. */
  private final Deque<Caller.Callback> calls = new ArrayDeque<>();

  private OpenLoad load(long fromNanos) {
    return new OpenLoad((key, callback) -> calls.add(callback), 10, clock, LIMIT, fromNanos, 1);
  }

  @Test
  void loadGeneratorMeasuresLatencyFromTheScheduledNotTheActualSendTime() {
    OpenLoad load = load(start);
    load.due(start);
    clock.advance(Duration.ofNanos(300 * MICRO));
    // Sent 200 µs after it was due.
    load.due(start + 100 * MICRO);
    load.due(clock.nanos());
    assertThat(load.inFlight()).isEqualTo(3);
    clock.advance(Duration.ofNanos(400 * MICRO));
    calls.remove().accepted();
    calls.remove().accepted();
    clock.advance(Duration.ofNanos(100 * MICRO));
    calls.remove().refused();
    assertThat(load.inFlight()).isZero();
    assertThat(load.accepted().getTotalCount()).isEqualTo(2);
    assertThat(load.accepted().getMinValue()).isBetween(590 * MICRO, 610 * MICRO);
    assertThat(load.accepted().getMaxValue()).isBetween(690 * MICRO, 710 * MICRO);
    assertThat(load.refused().getTotalCount()).isEqualTo(1);
    assertThat(load.refused().getMaxValue()).isBetween(490 * MICRO, 510 * MICRO);
    assertThat(load.firstProblem()).isNull();
  }

  @Test
  void loadGeneratorCountsFailedRequestsAsNeitherAcceptedNorRefused() throws Exception {
    OpenLoad load = load(start);
    for (int i = 0; i < 3; i++) {
      load.due(start);
    }
    calls.remove().failed("torn");
    calls.remove().failed("burnt");
    calls.remove().accepted();
    load.awaitResponses();
    assertThat(load.failed()).isEqualTo(2);
    assertThat(load.firstProblem()).isEqualTo("torn");
    assertThat(load.accepted().getTotalCount()).isEqualTo(1);
    assertThat(load.refused().getTotalCount()).isZero();
  }

  @Test
  void loadGeneratorDropsAndCountsRequestsBeyondItsInFlightLimit() {
    OpenLoad load = load(start);
    for (int i = 0; i < LIMIT + 5; i++) {
      load.due(start);
    }
    assertThat(load.inFlight()).isEqualTo(LIMIT);
    assertThat(calls).hasSize(LIMIT);
    calls.remove().refused();
    load.due(start);
    assertThat(load.dropped()).isEqualTo(5);
  }

  @Test
  void warmUpRequestsAreSentButNotCounted() {
    OpenLoad load = load(start + 1_000 * MICRO);
    load.due(start);
    load.due(start + 1_000 * MICRO);
    calls.remove().accepted();
    calls.remove().accepted();
    assertThat(load.accepted().getTotalCount()).isEqualTo(1);
  }
}
