package dev.quoin.kv.testkit.simulation.internal;

import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The clock and scheduler of one simulated process, from its start to its exit. The clock has a
 * small random drift and skew. Tasks are deferred while the process is paused and dropped after it
 * exits, and tasks that are due at the same time run in random order.
 */
public final class SimulatedProcess implements Clock, Scheduler {
  /** The maximum scheduling latency of a task. */
  private static final int MAX_LATENCY_NANOS = 40_000;

  /** The maximum deviation of the clock rate from simulated time. */
  static final double DRIFT = 0.02;

  public static final long MAX_SKEW_MILLIS = 2_000;

  /** The wall time, without skew, at which a simulation starts. */
  public static final long EPOCH_MILLIS = 1_700_000_000_000L;

  private final VirtualTime time;
  private final SplittableRandom random;
  private final Consumer<Throwable> defects;
  private final long beganNanos;
  private final double rate;
  private long skewMillis;
  private final List<Runnable> held = new ArrayList<>();
  private final List<SimulatedThread> threads = new ArrayList<>();
  private long errorMillis;
  private boolean paused;
  private boolean over;

  /**
   * Starts a process.
   *
   * @param defects receives exceptions thrown by tasks, which indicate bugs
   */
  public SimulatedProcess(VirtualTime time, SplittableRandom random, Consumer<Throwable> defects) {
    this.time = time;
    this.random = random;
    this.defects = defects;
    this.beganNanos = time.nanos();
    this.rate = 1 + DRIFT * (2 * random.nextDouble() - 1);
    this.skewMillis = random.nextLong(2 * MAX_SKEW_MILLIS) - MAX_SKEW_MILLIS;
  }

  @Override
  public long nanos() {
    return (long) ((time.nanos() - beganNanos) * rate) + 1;
  }

  @Override
  public long wallMillis() {
    return EPOCH_MILLIS + skewMillis + errorMillis + time.nanos() / 1_000_000;
  }

  long skewMillis() {
    return skewMillis;
  }

  public void setSkew(long millis) {
    skewMillis = millis;
  }

  /** Offsets the wall clock by {@code error}. Zero removes the offset. */
  void setClock(Duration error) {
    errorMillis = error.toMillis();
  }

  /** Converts a time on the simulation's clock to this process's clock. */
  long nanosAt(long worldNanos) {
    return nanos() + (worldNanos - time.nanos());
  }

  @Override
  public void execute(Runnable task) {
    schedule(task, Duration.ZERO);
  }

  @Override
  public Cancellable schedule(Runnable task, Duration delay) {
    Task made = new Task(task);
    long nanos = (long) (delay.toNanos() / rate) + random.nextInt(MAX_LATENCY_NANOS);
    made.due = time.schedule(() -> run(made), Duration.ofNanos(nanos));
    return made;
  }

  @Override
  public void executeBlocking(Runnable task) {
    threads.removeIf(SimulatedThread::hasEnded);
    SimulatedThread thread =
        new SimulatedThread(
            this::execute,
            "blocking task",
            () -> {
              try {
                task.run();
              } catch (RuntimeException e) {
                if (!over) {
                  defects.accept(e);
                }
              }
            });
    threads.add(thread);
    execute(thread::resume);
  }

  @Override
  public void await(CompletableFuture<?> future) throws InterruptedException {
    SimulatedThread thread = SimulatedThread.current();
    if (!future.isDone()
        && !Objects.requireNonNull(thread, "only a simulated thread can wait").tryAwait(future)) {
      throw new InterruptedException("the process has ended");
    }
  }

  /** Runs a task now, defers it if the process is paused, or drops it if the process has exited. */
  void run(Runnable task) {
    if (over) {
      return;
    }
    if (paused) {
      held.add(task);
      return;
    }
    try {
      task.run();
    } catch (RuntimeException | Error e) {
      defects.accept(e);
    }
  }

  public void pause() {
    paused = true;
  }

  public void resume() {
    paused = false;
    List<Runnable> late = List.copyOf(held);
    held.clear();
    late.forEach(this::run);
  }

  /** Ends the process and drops its remaining tasks. */
  public void end() {
    over = true;
    held.clear();
    List.copyOf(threads).forEach(SimulatedThread::end);
  }

  boolean isPaused() {
    return paused;
  }

  boolean isOver() {
    return over;
  }

  /** A cancellable task. */
  private static final class Task implements Runnable, Cancellable {
    private final Runnable body;
    private Cancellable due = () -> {};
    private boolean cancelled;

    Task(Runnable body) {
      this.body = body;
    }

    @Override
    public void run() {
      if (!cancelled) {
        body.run();
      }
    }

    @Override
    public void cancel() {
      cancelled = true;
      due.cancel();
    }
  }
}
