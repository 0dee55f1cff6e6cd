package dev.quoin.kv.consensus.group;

import dev.quoin.kv.spi.internal.Burst;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.SerialTask;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;

/**
 * Runs the short reads of one replica in order, on one thread at a time, so that an engine that
 * hangs holds up no other replica. The reads of a quorum round wake that thread once, and their
 * responses leave together. Thread-safe.
 */
final class ReadQueue implements Executor {
  /** How long responses are collected while the following reads run. */
  private static final long BURST_NANOS = 500_000;

  private final Queue<Runnable> reads = new ConcurrentLinkedQueue<>();
  private final Clock clock;
  private final Runnable wakeUp;

  ReadQueue(Platform platform) {
    this.clock = platform.clock();
    this.wakeUp = new SerialTask(platform.scheduler()::execute, this::drain)::run;
  }

  /** Queues a read, which must handle its own exceptions. */
  @Override
  public void execute(Runnable read) {
    reads.add(read);
    Burst.atEnd(wakeUp);
  }

  private void drain() {
    while (!reads.isEmpty()) {
      Burst.run(this::runSome);
    }
  }

  private void runSome() {
    long began = clock.nanos();
    do {
      reads.remove().run();
    } while (!reads.isEmpty() && clock.nanos() - began < BURST_NANOS);
  }
}
