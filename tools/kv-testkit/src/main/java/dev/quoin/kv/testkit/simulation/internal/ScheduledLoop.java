package dev.quoin.kv.testkit.simulation.internal;

import dev.quoin.kv.consensus.raft.MicroRaftConsensus;
import dev.quoin.kv.consensus.raft.loop.LoopDriver;
import dev.quoin.kv.consensus.raft.loop.RaftLoop;
import dev.quoin.kv.spi.consensus.Consensus;
import dev.quoin.kv.spi.consensus.ConsensusContext;
import dev.quoin.kv.spi.consensus.ConsensusFactory;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.runtime.Scheduler.Cancellable;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** Drives a Raft loop with one scheduler task per turn, and simulates the duration of syncs. */
final class ScheduledLoop implements LoopDriver {
  /** The number of turns after which a wait counts as a livelock. */
  private static final int MAX_TURNS = 100_000;

  private final Scheduler scheduler;
  private final Executor applying;
  private final RaftLoop loop;
  private Cancellable timer = () -> {};
  private boolean due;
  private boolean closed;

  ScheduledLoop(
      Scheduler scheduler,
      LongSupplier syncNanos,
      Executor applying,
      Function<Executor, RaftLoop> maker) {
    this.applying = applying;
    this.scheduler = scheduler;
    this.loop =
        maker.apply(sync -> scheduler.schedule(sync, Duration.ofNanos(syncNanos.getAsLong())));
    loop.onWork(this::wake);
    loop.onAwait(this::turnUntil);
    wake();
  }

  /**
   * Returns the default consensus, with a loop that runs on a simulated process.
   *
   * @param applying runs each task of the threads that apply the writes of all shards, inline
   */
  static ConsensusFactory consensus(Scheduler process, LongSupplier syncNanos, Executor applying) {
    return new ConsensusFactory() {
      @Override
      public String name() {
        return DEFAULT_NAME;
      }

      @Override
      public Consensus start(ConsensusContext context) {
        return new MicroRaftConsensus(
            context, (name, maker) -> new ScheduledLoop(process, syncNanos, applying, maker));
      }
    };
  }

  /** Runs the loop on behalf of a waiting caller, because the simulation has only one thread. */
  private void turnUntil(CompletableFuture<?> done) {
    for (int turns = 0; !done.isDone(); turns++) {
      boolean worked = loop.runTurn();
      if (!worked || turns == MAX_TURNS) {
        throw new IllegalStateException(
            "a caller is waiting for the Raft loop, which is %s"
                .formatted(worked ? "livelocked" : "idle"));
      }
    }
  }

  @Override
  public RaftLoop loop() {
    return loop;
  }

  @Override
  public Executor afterTurn(Executor pool) {
    return task -> pool.execute(() -> applying.execute(task));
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
