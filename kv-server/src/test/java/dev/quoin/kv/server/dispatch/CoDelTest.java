package dev.quoin.kv.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.api.Test;

class CoDelTest {
  private static final long MILLI = 1_000_000;
  private static final int ROOM = 1024;

  private final CoDel delay = new CoDel(5 * MILLI, 500 * MILLI);
  private final Deque<Long> queue = new ArrayDeque<>();
  private long millis;
  private long accepted;
  private long refused;
  private long longest;

  /** One request a tenth of a millisecond is done, so 10 a millisecond. */
  private void load(int perMilli, int forMillis) {
    accepted = 0;
    refused = 0;
    longest = 0;
    for (long end = millis + forMillis; millis < end; millis++) {
      long now = millis * MILLI;
      for (int i = 0; i < perMilli; i++) {
        if (queue.size() < ROOM) {
          queue.add(now);
        } else {
          delay.recordRejection(now);
          refused++;
        }
      }
      int done = 0;
      while (done < 10 && !queue.isEmpty()) {
        long waited = now - queue.remove();
        if (delay.shouldRun(waited, now)) {
          done++;
          accepted++;
          longest = Math.max(longest, waited);
        } else {
          refused++;
        }
      }
    }
  }

  @Test
  void aRequestMayWaitAsLongAsTheInterval() {
    assertThat(delay.shouldRun(500 * MILLI, 0)).isTrue();
    assertThat(delay.shouldRun(500 * MILLI, 10_000 * MILLI)).as("again and again").isTrue();
    assertThat(delay.shouldRun(501 * MILLI, 10_000 * MILLI)).isFalse();
  }

  @Test
  void onceOneWasTurnedAwayARequestMayWaitAsLongAsTheTarget() {
    delay.recordRejection(0);
    assertThat(delay.shouldRun(5 * MILLI, MILLI)).isTrue();
    assertThat(delay.shouldRun(6 * MILLI, 2 * MILLI)).isFalse();
  }

  @Test
  void aClosedLoopThatHasRoomIsNeverTurnedAwayHoweverLongItStands() {
    // 800 are always under way: as many come as were done.
    load(800, 1);
    for (int i = 0; i < 5_000; i++) {
      load(10, 1);
      assertThat(refused).isZero();
    }
    assertThat(longest).isGreaterThan(70 * MILLI);
  }

  @Test
  void whatIsAcceptedOfThreeTimesTheLoadHasWaitedNoLongerThanTheTarget() {
    load(30, 500);
    load(30, 20_000);
    assertThat(accepted).as("nothing is lost").isEqualTo(200_000);
    assertThat(refused).isBetween(390_000L, 401_000L);
    assertThat(longest).isLessThanOrEqualTo(5 * MILLI);
  }

  @Test
  void afterAnOverloadEverythingIsAcceptedAgain() {
    load(30, 3_000);
    load(8, 1_100);
    load(8, 5_000);
    assertThat(refused).isZero();
    load(600, 1);
    load(8, 300);
    assertThat(refused).as("of a burst").isZero();
    assertThat(longest).isGreaterThan(50 * MILLI);
  }

  @Test
  void aSilenceEndsAnOverload() {
    load(30, 3_000);
    queue.clear();
    millis += 10_000;
    delay.shouldRun(0, millis * MILLI);
    assertThat(delay.shouldRun(100 * MILLI, millis * MILLI)).isTrue();
  }
}
