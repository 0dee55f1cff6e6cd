package dev.quoin.kv.testkit.simulation;

import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * What a process lives by from its start to its end: a clock of its own, which runs a little fast
 * or slow, and the work it does, all of which stands still while the process is paused and never
 * happens once it is over. Work that is due at the same time is done in any order.
 */
final class Life implements Clock, Scheduler {
  /** How long a thread may take to begin with what it is to do. */
  private static final int LATEST_NANOS = 40_000;

  /** How much faster or slower than others a clock may run. */
  private static final double DRIFT = 0.02;

  private static final long LARGEST_SKEW_MILLIS = 2_000;
  private static final long EPOCH_MILLIS = 1_700_000_000_000L;

  private final VirtualTime time;
  private final SplittableRandom random;
  private final Consumer<Throwable> defects;
  private final long beganNanos;
  private final double rate;
  private final long skewMillis;
  private final List<Runnable> held = new ArrayList<>();
  private long errorMillis;
  private boolean paused;
  private boolean over;

  /**
   * Begins a life.
   *
   * @param defects is told what tasks throw, which they never should
   */
  Life(VirtualTime time, SplittableRandom random, Consumer<Throwable> defects) {
    this.time = time;
    this.random = random;
    this.defects = defects;
    this.beganNanos = time.nanos();
    this.rate = 1 + DRIFT * (2 * random.nextDouble() - 1);
    this.skewMillis = random.nextLong(2 * LARGEST_SKEW_MILLIS) - LARGEST_SKEW_MILLIS;
  }

  @Override
  public long nanos() {
    return (long) ((time.nanos() - beganNanos) * rate) + 1;
  }

  @Override
  public long wallMillis() {
    return EPOCH_MILLIS + skewMillis + errorMillis + time.nanos() / 1_000_000;
  }

  /** Sets the wall clock off by {@code error}; zero sets it right again. */
  void setClock(Duration error) {
    errorMillis = error.toMillis();
  }

  /** Returns when it will be this time on the clock of everybody. */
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
    long nanos = (long) (delay.toNanos() / rate) + random.nextInt(LATEST_NANOS);
    made.due = time.schedule(() -> run(made), Duration.ofNanos(nanos));
    return made;
  }

  /** Does something now, or when the process goes on, or never. */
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

  void pause() {
    paused = true;
  }

  void resume() {
    paused = false;
    List<Runnable> late = List.copyOf(held);
    held.clear();
    late.forEach(this::run);
  }

  /** Ends it: nothing happens any more. */
  void end() {
    over = true;
    held.clear();
  }

  boolean isPaused() {
    return paused;
  }

  boolean isOver() {
    return over;
  }

  /** Something that is to be done, unless it is cancelled. */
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
