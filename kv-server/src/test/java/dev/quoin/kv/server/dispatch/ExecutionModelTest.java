package dev.quoin.kv.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.Awaits;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The contract that all execution models share. */
class ExecutionModelTest {
  private static final int THREADS = 3;
  private static final int QUEUE = 8;
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  static Stream<String> models() {
    return DispatchOptions.MODELS.stream();
  }

  static Stream<String> offloadingModels() {
    return models()
        .filter(name -> !name.equals(EventLoopModel.NAME) && !name.equals(AdaptiveModel.NAME));
  }

  static DispatchOptions options(String model) {
    return options(model, QUEUE);
  }

  static DispatchOptions options(String model, int queue) {
    return new DispatchOptions(
        model,
        THREADS,
        queue,
        Duration.ofMillis(20),
        Duration.ofMillis(100),
        2,
        queue,
        false,
        1000,
        1 << 30);
  }

  private static void await(CountDownLatch latch) {
    try {
      assertThat(latch.await(20, TimeUnit.SECONDS)).isTrue();
    } catch (InterruptedException e) {
      throw new AssertionError("interrupted", e);
    }
  }

  @ParameterizedTest
  @MethodSource("models")
  void requestExecutorRunsEveryAcceptedTaskBeforeCloseReturns(String name) {
    ExecutionModel model = options(name).newModel(Platform.system().clock());
    assertThat(model.name()).isEqualTo(name);
    AtomicInteger run = new AtomicInteger();
    int accepted = 0;
    for (int i = 0; i < 1000; i++) {
      accepted += model.execute(run::incrementAndGet) ? 1 : 0;
    }
    assertThat(model.close(TIMEOUT)).isTrue();
    assertThat(accepted).isPositive();
    assertThat(run.get()).isEqualTo(accepted);
    assertThat(model.waiting()).isZero();
    assertThat(model.execute(run::incrementAndGet)).as("execute after close").isFalse();
    assertThat(run.get()).isEqualTo(accepted);
    assertThat(model.close(TIMEOUT)).as("a second close").isTrue();
  }

  @ParameterizedTest
  @MethodSource("offloadingModels")
  void requestExecutorRejectsTasksInsteadOfBlockingWhenItsQueueIsFull(String name)
      throws Exception {
    ExecutionModel model = options(name).newModel(Platform.system().clock());
    CountDownLatch gate = new CountDownLatch(1);
    AtomicInteger run = new AtomicInteger();
    Runnable task =
        () -> {
          await(gate);
          run.incrementAndGet();
        };
    int accepted = 0;
    boolean more = true;
    while (more) {
      more = model.execute(task);
      accepted += more ? 1 : 0;
      assertThat(accepted).isLessThanOrEqualTo(THREADS + QUEUE);
    }
    assertThat(accepted).isGreaterThanOrEqualTo(QUEUE);
    assertThat(model.waiting()).isLessThanOrEqualTo(QUEUE);
    assertThat(model.close(Duration.ofMillis(20))).as("close while tasks are blocked").isFalse();
    gate.countDown();
    int all = accepted;
    Awaits.until(() -> run.get() == all);
    assertThat(model.close(TIMEOUT)).isTrue();
  }

  @ParameterizedTest
  @MethodSource("offloadingModels")
  void requestExecutorRunsTasksConcurrentlyOffTheCallingThread(String name) {
    ExecutionModel model = options(name).newModel(Platform.system().clock());
    CountDownLatch together = new CountDownLatch(THREADS);
    Set<Thread> threads = ConcurrentHashMap.newKeySet();
    for (int i = 0; i < THREADS; i++) {
      assertThat(
              model.execute(() -> {
                threads.add(Thread.currentThread());
                together.countDown();
                await(together);
              }))
          .isTrue();
    }
    await(together);
    assertThat(model.close(TIMEOUT)).isTrue();
    assertThat(threads).hasSize(THREADS).doesNotContain(Thread.currentThread());
  }

  @Test
  void eventLoopExecutorRunsTasksOnTheCallingThread() {
    ExecutionModel model = options(EventLoopModel.NAME).newModel(Platform.system().clock());
    AtomicReference<Thread> ran = new AtomicReference<>();
    model.execute(() -> ran.set(Thread.currentThread()));
    assertThat(ran.get()).isSameAs(Thread.currentThread());
  }

  @Test
  void threadPerRequestModelUsesVirtualThreads() throws Exception {
    ExecutionModel model = options(ThreadPerRequestModel.NAME).newModel(Platform.system().clock());
    AtomicReference<Thread> ran = new AtomicReference<>();
    model.execute(() -> ran.set(Thread.currentThread()));
    assertThat(model.close(TIMEOUT)).isTrue();
    assertThat(ran.get().isVirtual()).isTrue();
  }

  @Test
  void unknownExecutionModelIsRejected() {
    assertThatThrownBy(() -> options("magic").newModel(Platform.system().clock()))
        .hasMessage(
            "model: magic (expected: one of event-loop, pool, work-stealing, thread-per-request,"
                + " adaptive)");
  }
}
