package dev.quoin.kv.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.tck.internal.FakeClock;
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

  /** Returns whether a task of this duration ran on the calling thread. */
  private boolean runsInline(Duration time) {
    Thread caller = Thread.currentThread();
    boolean[] eventLoop = new boolean[1];
    assertThat(
            model.execute(() -> {
              if (Thread.currentThread() == caller) {
                eventLoop[0] = true;
                clock.advance(time);
              }
            }))
        .isTrue();
    return eventLoop[0];
  }

  /** Runs slow tasks until one is offloaded, and returns how many ran inline. */
  private int runUntilOffloaded() {
    int eventLoop = 0;
    while (runsInline(SLOW)) {
      eventLoop++;
      assertThat(eventLoop).isLessThan(100);
    }
    return eventLoop;
  }

  @Test
  void adaptiveExecutorKeepsTasksOnTheEventLoopWhenOnlyAFewAreSlow() {
    for (int i = 0; i < 1_000; i++) {
      assertThat(runsInline(i % 100 == 0 ? SLOW : QUICK)).isTrue();
      clock.advance(Duration.ofMillis(1));
    }
  }

  @Test
  void adaptiveExecutorOffloadsToAThreadPoolForLongerEachTimeTasksAreSlow() {
    assertThat(runUntilOffloaded()).isBetween(5, 20);
    clock.advance(Duration.ofMillis(900));
    assertThat(runsInline(QUICK)).isFalse();
    clock.advance(Duration.ofMillis(200));
    assertThat(runsInline(QUICK)).isTrue();
    runUntilOffloaded();
    clock.advance(Duration.ofMillis(1_500));
    assertThat(runsInline(QUICK)).isFalse();
    clock.advance(Duration.ofMinutes(2));
    assertThat(runsInline(SLOW)).isTrue();
    runUntilOffloaded();
    clock.advance(Duration.ofMillis(1_100));
    assertThat(runsInline(QUICK)).as("the backoff is reset after a quiet period").isTrue();
  }

  @Test
  void adaptiveExecutorKeepsSlowTasksOnTheEventLoopWhileTheCpuIsSaturated() {
    load = 1;
    for (int i = 0; i < 1_000; i++) {
      assertThat(runsInline(SLOW)).isTrue();
    }
    load = 0.5;
    assertThat(runUntilOffloaded()).isLessThan(20);
  }

  @Test
  void adaptiveExecutorRunsABlockingTaskOffTheEventLoop() {
    CompletableFuture<Thread> ran = new CompletableFuture<>();
    assertThat(model.executeBlocking(() -> ran.complete(Thread.currentThread()))).isTrue();
    assertThat(ran.join()).isNotSameAs(Thread.currentThread());
  }
}
