package dev.quoin.kv.testkit.simulation;

import dev.quoin.kv.consensus.raft.loop.LoopDriver;
import dev.quoin.kv.consensus.raft.loop.RaftLoop;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.runtime.Scheduler.Cancellable;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** Drives a loop by tasks of a scheduler, a turn each. Syncs take the time they are told to. */
final class ScheduledLoop implements LoopDriver {
  /** Whoever waits is served after a few turns, or never. */
  private static final int MAX_TURNS = 100_000;

  private final Scheduler scheduler;
  private final RaftLoop loop;
  private Cancellable timer = () -> {};
  private boolean due;
  private boolean closed;

  ScheduledLoop(Scheduler scheduler, LongSupplier syncNanos, Function<Executor, RaftLoop> maker) {
    this.scheduler = scheduler;
    this.loop =
        maker.apply(sync -> scheduler.schedule(sync, Duration.ofNanos(syncNanos.getAsLong())));
    loop.onWork(this::wake);
    loop.onAwait(this::turnUntil);
    wake();
  }

  /** There is one thread for everything: who waits for the loop runs it. */
  private void turnUntil(CompletableFuture<?> done) {
    for (int turns = 0; !done.isDone(); turns++) {
      boolean worked = loop.runTurn();
      if (!worked || turns == MAX_TURNS) {
        throw new IllegalStateException(
            "the loop has %s to do, and somebody waits for it"
                .formatted(worked ? "always something" : "nothing"));
      }
    }
  }

  @Override
  public RaftLoop loop() {
    return loop;
  }

  private void wake() {
    if (!due && !closed) {
      due = true;
      timer.cancel();
      scheduler.execute(this::turn);
    }
  }

  private void turn() {
    due = false;
    if (closed) {
      return;
    }
    loop.runTurn();
    long nanos = loop.nanosUntilWork();
    if (nanos == 0) {
      wake();
    } else if (!due && nanos < Long.MAX_VALUE) {
      timer = scheduler.schedule(this::wake, Duration.ofNanos(nanos));
    }
  }

  @Override
  public void close() {
    closed = true;
    timer.cancel();
  }
}
