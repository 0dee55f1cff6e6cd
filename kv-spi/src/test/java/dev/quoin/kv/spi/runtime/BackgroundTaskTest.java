package dev.quoin.kv.spi.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.spi.runtime.Scheduler.Cancellable;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class BackgroundTaskTest implements Scheduler {
  private final Queue<Runnable> queued = new ArrayDeque<>();
  private final List<Throwable> failures = new ArrayList<>();
  private final BackgroundTask task =
      new BackgroundTask(this, Duration.ZERO, this::work, failures::add);
  private Runnable duringFirstRun = () -> {};
  private int rejections;
  private int runs;

  @Override
  public void execute(Runnable runnable) {
    if (rejections-- > 0) {
      throw new OutOfMemoryError("unable to create native thread");
    }
    queued.add(runnable);
  }

  @Override
  public Cancellable schedule(Runnable runnable, Duration delay) {
    execute(runnable);
    return () -> queued.remove(runnable);
  }

  private void work() {
    if (++runs == 1) {
      duringFirstRun.run();
    }
  }

  private int runAll() {
    while (!queued.isEmpty()) {
      queued.remove().run();
    }
    return runs;
  }

  @Test
  void backgroundTaskTriggeredTwiceBeforeItStartsRunsOnce() {
    task.request();
    task.request();
    assertThat(runAll()).isOne();
  }

  @Test
  void backgroundTaskTriggeredWhileRunningRunsAgain() {
    duringFirstRun = task::request;
    task.request();
    assertThat(runAll()).isEqualTo(2);
  }

  @Test
  void backgroundTaskThatThrowsIsReportedAndRetried() {
    duringFirstRun =
        () -> {
          throw new StackOverflowError();
        };
    task.request();
    assertThat(runAll()).isEqualTo(2);
    assertThat(failures).singleElement().isInstanceOf(StackOverflowError.class);
  }

  @Test
  void backgroundTaskRejectedByTheSchedulerRunsWhenTriggeredAgain() {
    rejections = 3;
    task.request();
    assertThat(runAll()).isZero();
    task.request();
    assertThat(runAll()).isOne();
    assertThat(failures).hasSize(3);
  }

  @Test
  void scheduledBackgroundTaskDoesNotRunAfterItIsClosed() {
    task.request();
    task.close();
    assertThat(runAll()).isZero();
  }

  @Test
  void backgroundTaskIsRescheduledAfterARejectionEvenIfItsErrorHandlerThrows() {
    rejections = 1;
    new BackgroundTask(
            this,
            Duration.ZERO,
            this::work,
            failure -> {
              throw new NoClassDefFoundError();
            })
        .request();
    assertThat(runAll()).isOne();
  }

  @Test
  void executorsRunLaterTasksAfterTheSchedulerRejectsOne() {
    SerialTask serial = new SerialTask(this::execute, this::work);
    BoundedExecutor bounded = new BoundedExecutor(this::execute, 1);
    for (Runnable request : List.<Runnable>of(serial::run, () -> bounded.execute(this::work))) {
      rejections = 1;
      assertThatThrownBy(request::run).isInstanceOf(OutOfMemoryError.class);
      request.run();
    }
    assertThat(runAll()).isEqualTo(2);
  }
}
