package dev.quoin.kv.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class AdaptiveModelTest {
  private static final Duration QUICK = Duration.ofNanos(10_000);
  private static final Duration SLOW = Duration.ofMillis(10);

  private final FakeClock clock = new FakeClock();
  private double load = 0.3;
  private final ExecutionModel model =
      new AdaptiveModel(new PoolModel("test", 2, 1_000), clock, () -> load);

  @AfterEach
  void close() {
    assertThat(model.close(Duration.ofSeconds(20))).isTrue();
  }

  /** Returns whether a task that takes so long ran on this thread. */
  private boolean runsHere(Duration time) {
    Thread caller = Thread.currentThread();
    boolean[] eventLoop = new boolean[1];
    assertThat(
            model.execute(
                () -> {
                  if (Thread.currentThread() == caller) {
                    eventLoop[0] = true;
                    clock.pass(time);
                  }
                }))
        .isTrue();
    return eventLoop[0];
  }

  /** Returns how many slow tasks ran here until one did not. */
  private int untilAway() {
    int eventLoop = 0;
    while (runsHere(SLOW)) {
      eventLoop++;
      assertThat(eventLoop).isLessThan(100);
    }
    return eventLoop;
  }

  @Test
  void shortTasksStayAndOneThatWaitsDoesNotDriveThemAway() {
    for (int i = 0; i < 1_000; i++) {
      assertThat(runsHere(i % 100 == 0 ? SLOW : QUICK)).isTrue();
      clock.pass(Duration.ofMillis(1));
    }
  }

  @Test
  void whatWaitsMuchGoesToThePoolAndComesBackLaterAndLater() {
    assertThat(untilAway()).isBetween(5, 20);
    clock.pass(Duration.ofMillis(900));
    assertThat(runsHere(QUICK)).isFalse();
    clock.pass(Duration.ofMillis(200));
    assertThat(runsHere(QUICK)).isTrue();
    untilAway();
    clock.pass(Duration.ofMillis(1_500));
    assertThat(runsHere(QUICK)).isFalse();
    clock.pass(Duration.ofMinutes(2));
    assertThat(runsHere(SLOW)).isTrue();
    untilAway();
    clock.pass(Duration.ofMillis(1_100));
    assertThat(runsHere(QUICK)).as("after a long calm").isTrue();
  }

  @Test
  void whatWaitsForAProcessorStays() {
    load = 1;
    for (int i = 0; i < 1_000; i++) {
      assertThat(runsHere(SLOW)).isTrue();
    }
    load = 0.5;
    assertThat(untilAway()).isLessThan(20);
  }

  @Test
  void whatWaitsForADeviceNeverRunsHere() {
    CompletableFuture<Thread> ran = new CompletableFuture<>();
    assertThat(model.executeBlocking(() -> ran.complete(Thread.currentThread()))).isTrue();
    assertThat(ran.join()).isNotSameAs(Thread.currentThread());
  }
}
