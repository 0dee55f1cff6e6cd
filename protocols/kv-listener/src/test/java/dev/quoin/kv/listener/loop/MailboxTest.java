package dev.quoin.kv.listener.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.internal.concurrent.Burst;
import dev.quoin.kv.tck.Awaits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class MailboxTest {
  private final Queue<Runnable> loop = new ArrayDeque<>();
  private final List<String> delivered = new ArrayList<>();
  private final Mailbox mailbox = new Mailbox(loop::add, () -> delivered.add("flush"));

  private void post(String name) {
    mailbox.postInBurst(
        new Mailbox.Task() {
          @Override
          protected void deliver() {
            delivered.add(name);
          }
        });
  }

  private void runLoop() {
    for (Runnable task = loop.poll(); task != null; task = loop.poll()) {
      task.run();
    }
  }

  @Test
  void postedTasksRunInOrderAndWakeTheEventLoopOnce() {
    post("a");
    post("b");
    assertThat(loop).hasSize(1);
    runLoop();
    post("c");
    runLoop();
    assertThat(delivered).containsExactly("a", "b", "flush", "c", "flush");
  }

  @Test
  void tasksPostedInABatchWakeTheEventLoopOnlyWhenTheBatchEnds() {
    Burst.run(() -> {
      post("a");
      assertThat(loop).isEmpty();
      Burst.run(() -> post("b"));
      post("c");
    });
    runLoop();
    assertThat(delivered).startsWith("a", "b", "c", "flush");
  }

  @Test
  void tasksPostedToTheEventLoopStillRunWhenThePostingCallbackThrows() {
    assertThatThrownBy(() ->
            Burst.run(() -> {
              post("a");
              throw new IllegalStateException("broken on purpose");
            }))
        .hasMessage("broken on purpose");
    runLoop();
    assertThat(delivered).contains("a");
    Burst.run(() -> {});
    assertThat(loop).isEmpty();
  }

  @Test
  void unfinishedBurstDoesNotDelayTheTasksOfAnotherThread() {
    Burst.run(() -> {
      post("a");
      CompletableFuture.runAsync(() -> post("b")).join();
      runLoop();
      assertThat(delivered).containsExactly("a", "b", "flush");
    });
  }

  @Test
  void concurrentBatchedAndSinglePostsAreAllDelivered() throws Exception {
    int threads = 4;
    int rounds = 20_000;
    ExecutorService eventLoop = Executors.newSingleThreadExecutor();
    AtomicInteger deliveries = new AtomicInteger();
    Mailbox shared = new Mailbox(eventLoop, () -> {});
    List<Thread> posters = new ArrayList<>();
    for (int i = 0; i < threads; i++) {
      boolean batches = i % 2 == 0;
      Thread poster =
          new Thread(() -> {
            for (int round = 0; round < rounds; round++) {
              if (batches) {
                Burst.run(() -> shared.postInBurst(new CountingTask(deliveries)));
              } else {
                shared.post(new CountingTask(deliveries));
              }
            }
          });
      posters.add(poster);
      poster.start();
    }
    for (Thread poster : posters) {
      poster.join();
    }
    Awaits.until("all tasks are delivered", () -> deliveries.get() == threads * rounds);
    eventLoop.shutdownNow();
  }

  private static final class CountingTask extends Mailbox.Task {
    private final AtomicInteger deliveries;

    CountingTask(AtomicInteger deliveries) {
      this.deliveries = deliveries;
    }

    @Override
    protected void deliver() {
      deliveries.incrementAndGet();
    }
  }
}
