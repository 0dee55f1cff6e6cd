package dev.quoin.kv.cluster.shard.group;

import dev.quoin.kv.spi.runtime.BoundedExecutor;
import dev.quoin.kv.spi.runtime.SerialTask;
import dev.quoin.kv.tck.internal.TestJvm;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jetbrains.lincheck.Lincheck;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Searches the interleavings of the executors that a replica's work runs on, for a lost wake-up or
 * too many threads. Lincheck instruments every loaded class, and so gets a JVM of its own.
 */
@Tag("campaign")
class ExecutorInterleavingsTest {
  private static final int INTERLEAVINGS = 1_500;
  private static final int CALLERS = 3;

  @Test
  void noRequestIsLostAndNoLimitExceeded() throws Exception {
    new TestJvm(List.of("-Xmx512m"), ExecutorInterleavingsTest.class).run(0);
  }

  public static void main(String[] args) {
    search(run -> new SerialTask(run::serve)::run, 1);
    search(run -> new SerialTask(run, run::serve)::run, 1);
    for (int limit = 1; limit < CALLERS; limit++) {
      int threads = limit;
      search(run -> run.submitter(new BoundedExecutor(run, threads)), limit);
    }
  }

  /** {@code subject} returns the call with which each caller asks for its request to be served. */
  private static void search(Function<Run, Runnable> subject, int limit) {
    Lincheck.runConcurrentTest(
        INTERLEAVINGS,
        () -> {
          Run run = new Run(limit);
          Runnable call = subject.apply(run);
          for (int i = 0; i < CALLERS; i++) {
            run.execute(() -> {
              run.unserved.incrementAndGet();
              call.run();
            });
          }
          run.check();
        });
  }

  /** One interleaving. As an executor, it starts a thread for each task. */
  private static final class Run implements Executor {
    private final Queue<Thread> threads = new ConcurrentLinkedQueue<>();
    private final AtomicInteger unserved = new AtomicInteger();
    private final AtomicInteger running = new AtomicInteger();
    private final int limit;
    private volatile boolean hasExceededLimit;

    Run(int limit) {
      this.limit = limit;
    }

    @Override
    public void execute(Runnable task) {
      Thread thread = new Thread(task);
      thread.start();
      threads.add(thread);
    }

    /** Serves all requests so far. */
    void serve() {
      counted(() -> unserved.set(0));
    }

    /** Returns a call that submits a task, which serves one request. */
    Runnable submitter(Executor executor) {
      return () -> executor.execute(() -> counted(unserved::decrementAndGet));
    }

    private void counted(Runnable work) {
      if (running.incrementAndGet() > limit) {
        hasExceededLimit = true;
      }
      work.run();
      running.decrementAndGet();
    }

    void check() {
      try {
        for (Thread next = threads.poll(); next != null; next = threads.poll()) {
          next.join();
        }
      } catch (InterruptedException e) {
        throw new AssertionError(e);
      }
      if (hasExceededLimit || unserved.get() != 0) {
        throw new AssertionError(
            hasExceededLimit ? "too many tasks ran at once" : "a request was not served");
      }
    }
  }
}
