package dev.quoin.kv.internal.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CallbacksTest {
  private static final int TASKS = 2_000;

  private final Callbacks callbacks = new Callbacks(Platform.system());

  private static void await(CountDownLatch latch) {
    try {
      assertThat(latch.await(20, TimeUnit.SECONDS)).isTrue();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void callbackExecutorRunsCallbacksOffTheSubmittingThread() {
    CompletableFuture<Thread> runner = new CompletableFuture<>();
    callbacks.execute(() -> runner.complete(Thread.currentThread()));
    assertThat(runner.orTimeout(20, TimeUnit.SECONDS).join()).isNotSameAs(Thread.currentThread());
  }

  @Test
  void blockedCallbacksDoNotBlockOtherCallbacks() {
    CountDownLatch end = new CountDownLatch(1);
    CountDownLatch blocked = new CountDownLatch(20);
    for (int i = 0; i < 20; i++) {
      callbacks.execute(() -> {
        blocked.countDown();
        await(end);
      });
    }
    CompletableFuture<Boolean> other = new CompletableFuture<>();
    callbacks.execute(() -> other.complete(true));
    assertThat(other.orTimeout(20, TimeUnit.SECONDS).join()).isTrue();
    await(blocked);
    end.countDown();
  }

  @Test
  void callbackExecutorRunsEveryCallbackSubmittedByConcurrentThreads() {
    CountDownLatch done = new CountDownLatch(4 * TASKS);
    IntStream.range(0, 4)
        .mapToObj(number ->
            new Thread(() -> {
              for (int i = 0; i < TASKS; i++) {
                callbacks.execute(done::countDown);
                if (i % 100 == 0) {
                  LockSupport.parkNanos(1_000);
                }
              }
            }))
        .toList()
        .forEach(Thread::start);
    await(done);
  }

  @Test
  void callbackRunsAlthoughItsFirstThreadCannotStart() {
    Scheduler system = Platform.system().scheduler();
    AtomicBoolean isExhausted = new AtomicBoolean(true);
    Scheduler scheduler =
        new Scheduler() {
          @Override
          public void execute(Runnable task) {
            if (isExhausted.getAndSet(false)) {
              throw new OutOfMemoryError("unable to create native thread");
            }
            system.execute(task);
          }

          @Override
          public Cancellable schedule(Runnable task, Duration delay) {
            return system.schedule(task, delay);
          }
        };
    CountDownLatch ran = new CountDownLatch(1);
    new Callbacks(Platform.system().withScheduler(scheduler)).execute(ran::countDown);
    await(ran);
  }
}
