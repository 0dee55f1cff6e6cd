package dev.quoin.kv.tck.aging;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs numbered steps, and times a sample of them.
 *
 * @param threads the number of threads that share the steps
 * @param afterEach runs after each step, for example to advance a fake clock
 */
public record Steps(int threads, Runnable afterEach) {
  /** Runs the steps. Those with the same remainder modulo {@code slots} run in order. */
  Timing run(long from, long to, int slots, LongConsumer step) throws InterruptedException {
    // Coprime to the periods of the activities, so that the sample has its share of each.
    long stride = (to - from) / 700_000 * 70 + 1;
    long[] nanos = new long[(int) (Math.max(0, to - from - 1) / stride + 1)];
    AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    List<Thread> workers = new ArrayList<>();
    long began = System.nanoTime();
    for (int number = 0; number < threads; number++) {
      int lane = number;
      Runnable work =
          () -> {
            for (long i = from; i < to && failure.get() == null; i++) {
              if (threads == 1 || i % slots % threads == lane) {
                if ((i - from) % stride == 0) {
                  nanos[(int) ((i - from) / stride)] = timed(step, i);
                } else {
                  step.accept(i);
                }
                afterEach.run();
              }
            }
          };
      if (threads == 1) {
        // Keeps one thread for the whole run, so that per-thread buffers do not look like a leak.
        work.run();
        break;
      }
      Thread worker = new Thread(work, "aging-" + lane);
      worker.setDaemon(true);
      worker.setUncaughtExceptionHandler((thread, e) -> failure.compareAndSet(null, e));
      worker.start();
      workers.add(worker);
    }
    for (Thread worker : workers) {
      worker.join();
    }
    if (failure.get() != null) {
      throw new AssertionError(
          "a step between %s and %s failed: %s".formatted(from, to, failure.get()), failure.get());
    }
    long rate = Math.round((to - from) * 1e9 / (System.nanoTime() - began));
    Arrays.sort(nanos);
    int count = nanos.length;
    return new Timing(rate, nanos[count / 2], nanos[count * 95 / 100], nanos[count * 99 / 100]);
  }

  private static long timed(LongConsumer step, long number) {
    long began = System.nanoTime();
    step.accept(number);
    return System.nanoTime() - began;
  }
}
