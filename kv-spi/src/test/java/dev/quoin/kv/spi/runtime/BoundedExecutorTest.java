package dev.quoin.kv.spi.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class BoundedExecutorTest {
  @Test
  void boundedExecutorWithALimitOfOneRunsAllQueuedTasksOnOneWorker() {
    Queue<Runnable> threads = new ArrayDeque<>();
    BoundedExecutor executor = new BoundedExecutor(threads::add, 1);
    AtomicInteger ran = new AtomicInteger();
    for (int i = 0; i < 5; i++) {
      executor.execute(ran::incrementAndGet);
    }
    assertThat(threads).hasSize(1);
    threads.remove().run();
    assertThat(ran).hasValue(5);
    executor.execute(ran::incrementAndGet);
    assertThat(threads).hasSize(1);
  }

  @Test
  void boundedExecutorRunsEveryTaskWithinItsConcurrencyLimit() throws Exception {
    int tasks = 20_000;
    BoundedExecutor executor = new BoundedExecutor(Platform.system().scheduler()::execute, 2);
    AtomicInteger running = new AtomicInteger();
    AtomicInteger maxRunning = new AtomicInteger();
    CountDownLatch done = new CountDownLatch(tasks);
    for (int i = 0; i < tasks; i++) {
      executor.execute(() -> {
        maxRunning.accumulateAndGet(running.incrementAndGet(), Math::max);
        running.decrementAndGet();
        done.countDown();
      });
    }
    assertThat(done.await(60, TimeUnit.SECONDS)).isTrue();
    assertThat(maxRunning.get()).isBetween(1, 2);
  }
}
