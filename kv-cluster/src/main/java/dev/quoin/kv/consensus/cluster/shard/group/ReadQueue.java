package dev.quoin.kv.consensus.cluster.shard.group;

import dev.quoin.kv.internal.concurrent.Burst;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.SerialTask;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs the gets of one replica in order, on one thread at a time, so that an engine that hangs
 * holds up no other replica. The gets of a quorum round wake that thread once, and their responses
 * leave together, so a get that waits for the disk also delays those just before it. Thread-safe.
 */
final class ReadQueue implements Executor {
  /** How long responses are collected while the following gets run. */
  private static final long BURST_NANOS = 500_000;

  /** The waiting gets, after the one that is running. */
  private final Queue<Runnable> gets = new ConcurrentLinkedQueue<>();

  private final AtomicLong completed = new AtomicLong();
  private final Clock clock;
  private final Runnable wakeUp;

  ReadQueue(Platform platform) {
    this.clock = platform.clock();
    this.wakeUp = new SerialTask(platform.scheduler()::execute, this::drain)::run;
  }

  /** Queues a read of one key or a batch of them, which must handle its own exceptions. */
  @Override
  public void execute(Runnable get) {
    gets.add(get);
    Burst.atEnd(wakeUp);
  }

  /** Returns whether a get is running or waiting. */
  boolean isBusy() {
    return !gets.isEmpty();
  }

  /** Returns the number of gets that have run. */
  long completed() {
    return completed.get();
  }

  private void drain() {
    while (isBusy()) {
      Burst.run(this::runGets);
    }
  }

  private void runGets() {
    long began = clock.nanos();
    do {
      try {
        gets.element().run();
      } finally {
        gets.remove();
        completed.incrementAndGet();
      }
      // Do not let one get's interrupt status leak into the next.
      Thread.interrupted();
    } while (isBusy() && clock.nanos() - began < BURST_NANOS);
  }
}
