package dev.quoin.kv.consensus.group;

import dev.quoin.kv.spi.internal.Burst;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.SerialTask;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;

/**
 * Runs the reads of one replica in order, on one thread at a time, so that an engine that hangs
 * holds up no other replica. The gets of a quorum round wake that thread once, and their responses
 * leave together, so a get that waits for the disk also delays those just before it. Thread-safe.
 */
final class ReadQueue {
  /** How long responses are collected while the following gets run. */
  private static final long BURST_NANOS = 500_000;

  /** A read for which no earlier response may wait. */
  private record LongRead(Runnable read) implements Runnable {
    @Override
    public void run() {
      read.run();
    }
  }

  private final Queue<Runnable> reads = new ConcurrentLinkedQueue<>();
  private final Clock clock;
  private final Runnable wakeUp;

  /** Runs reads of one key, which must handle their own exceptions. */
  final Executor gets = this::add;

  /** Runs reads of a range, which must handle their own exceptions. */
  final Executor ranges = read -> add(new LongRead(read));

  ReadQueue(Platform platform) {
    this.clock = platform.clock();
    this.wakeUp = new SerialTask(platform.scheduler()::execute, this::drain)::run;
  }

  private void add(Runnable read) {
    reads.add(read);
    Burst.atEnd(wakeUp);
  }

  private void drain() {
    for (Runnable next = reads.peek(); next != null; next = reads.peek()) {
      if (next instanceof LongRead) {
        runNext();
      } else {
        Burst.run(this::runGets);
      }
    }
  }

  private void runGets() {
    long began = clock.nanos();
    Runnable next;
    do {
      runNext();
      next = reads.peek();
    } while (next != null && !(next instanceof LongRead) && clock.nanos() - began < BURST_NANOS);
  }

  private void runNext() {
    reads.remove().run();
    // Do not let one read's interrupt status leak into the next.
    Thread.interrupted();
  }
}
