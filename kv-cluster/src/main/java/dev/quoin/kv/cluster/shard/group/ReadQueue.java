package dev.quoin.kv.cluster.shard.group;

import dev.quoin.kv.internal.concurrent.Burst;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.runtime.SerialTask;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs the gets of one replica on threads of its own, so that an engine that hangs holds up no
 * other replica. The gets of a quorum round wake one thread once, and their responses leave
 * together. While gets are slow, as when they read from the disk, further threads let them overlap.
 * Thread-safe.
 */
final class ReadQueue implements Executor {
  /** How long responses are collected while the following gets run. */
  private static final long BURST_NANOS = 500_000;

  /** A burst that ends after fewer gets is slow. A get from memory takes a few microseconds. */
  private static final int FEW_GETS = 16;

  private static final int MAX_HELPERS = 15;

  private final Queue<Runnable> gets = new ConcurrentLinkedQueue<>();

  private final AtomicLong completed = new AtomicLong();
  private final AtomicInteger runningBursts = new AtomicInteger();
  private final Semaphore helpers = new Semaphore(MAX_HELPERS);
  private final Scheduler scheduler;
  private final Clock clock;
  private final Runnable wakeUp;

  ReadQueue(Platform platform) {
    this.scheduler = platform.scheduler();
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
    return !gets.isEmpty() || runningBursts.get() > 0;
  }

  /** Returns the number of gets that have run. */
  long completed() {
    return completed.get();
  }

  private void drain() {
    while (!gets.isEmpty()) {
      if (runBurst()) {
        addHelper();
      }
    }
  }

  private void addHelper() {
    if (!gets.isEmpty() && helpers.tryAcquire()) {
      try {
        scheduler.execute(this::help);
      } catch (RuntimeException | Error e) {
        helpers.release();
        throw e;
      }
    }
  }

  private void help() {
    try {
      while (runBurst()) {
        addHelper();
      }
    } finally {
      helpers.release();
    }
  }

  /** Runs gets and sends their responses. Returns whether the gets were slow. */
  private boolean runBurst() {
    AtomicBoolean isSlow = new AtomicBoolean();
    runningBursts.incrementAndGet();
    try {
      Burst.run(() -> isSlow.set(runGets()));
    } finally {
      runningBursts.decrementAndGet();
    }
    return isSlow.get();
  }

  private boolean runGets() {
    long began = clock.nanos();
    int count = 0;
    for (Runnable get = gets.poll(); get != null; get = gets.poll()) {
      try {
        get.run();
      } finally {
        completed.incrementAndGet();
      }
      // Do not let one get's interrupt status leak into the next.
      Thread.interrupted();
      count++;
      if (clock.nanos() - began >= BURST_NANOS) {
        return count < FEW_GETS;
      }
    }
    return false;
  }
}
