package dev.quoin.kv.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.api.Test;

class CoDelTest {
  private static final long MILLI = 1_000_000;
  private static final int CAPACITY = 1024;

  private final CoDel delay = new CoDel(5 * MILLI, 500 * MILLI);
  private final Deque<Long> queue = new ArrayDeque<>();
  private long millis;
  private long accepted;
  private long rejected;
  private long longestWait;

  /** Simulates arrivals at a server that completes 10 requests per millisecond. */
  private void load(int perMilli, int forMillis) {
    accepted = 0;
    rejected = 0;
    longestWait = 0;
    for (long end = millis + forMillis; millis < end; millis++) {
      long now = millis * MILLI;
      for (int i = 0; i < perMilli; i++) {
        if (queue.size() < CAPACITY) {
          queue.add(now);
        } else {
          delay.recordRejection(now);
          rejected++;
        }
      }
      int done = 0;
      while (done < 10 && !queue.isEmpty()) {
        long waited = now - queue.remove();
        if (delay.shouldRun(waited, now)) {
          done++;
          accepted++;
          longestWait = Math.max(longestWait, waited);
        } else {
          rejected++;
        }
      }
    }
  }

  @Test
  void loadShedderAllowsQueueDelaysUpToTheCoDelIntervalWhenNotOverloaded() {
    assertThat(delay.shouldRun(500 * MILLI, 0)).isTrue();
    assertThat(delay.shouldRun(500 * MILLI, 10_000 * MILLI)).as("a second long wait").isTrue();
    assertThat(delay.shouldRun(501 * MILLI, 10_000 * MILLI)).isFalse();
  }

  @Test
  void loadShedderShortensTheAllowedQueueDelayAfterARequestIsRejected() {
    delay.recordRejection(0);
    assertThat(delay.shouldRun(5 * MILLI, MILLI)).isTrue();
    assertThat(delay.shouldRun(6 * MILLI, 2 * MILLI)).isFalse();
  }

  @Test
  void queuedRequestsAreNeverShedWhileLoadIsBelowCapacity() {
    // Keeps 800 requests in flight: each completed request is replaced.
    load(800, 1);
    for (int i = 0; i < 5_000; i++) {
      load(10, 1);
      assertThat(rejected).isZero();
    }
    assertThat(longestWait).isGreaterThan(70 * MILLI);
  }

  @Test
  void loadShedderKeepsQueueDelayWithin5MillisWhenLoadIsThreeTimesCapacity() {
    load(30, 500);
    load(30, 20_000);
    assertThat(accepted).as("throughput stays at capacity").isEqualTo(200_000);
    assertThat(rejected).isBetween(390_000L, 401_000L);
    assertThat(longestWait).isLessThanOrEqualTo(5 * MILLI);
  }

  @Test
  void loadSheddingStopsWhenTheOverloadEnds() {
    load(30, 3_000);
    load(8, 1_100);
    load(8, 5_000);
    assertThat(rejected).isZero();
    load(600, 1);
    load(8, 300);
    assertThat(rejected).as("rejections during a burst").isZero();
    assertThat(longestWait).isGreaterThan(50 * MILLI);
  }

  @Test
  void loadShedderAllowsLongQueueDelaysAgainAfterAnIdlePeriod() {
    load(30, 3_000);
    queue.clear();
    millis += 10_000;
    delay.shouldRun(0, millis * MILLI);
    assertThat(delay.shouldRun(100 * MILLI, millis * MILLI)).isTrue();
  }
}
