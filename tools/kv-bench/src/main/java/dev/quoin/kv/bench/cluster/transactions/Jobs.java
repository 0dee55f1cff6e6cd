package dev.quoin.kv.bench.cluster.transactions;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.bench.run.Result;
import dev.quoin.kv.records.WorkQueue;
import java.io.Closeable;
import java.io.IOException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** A workload in which clients add jobs to a queue, and as many workers run them. */
record Jobs(Queue queue, Bytes body, BlockingClients clients) {
  /** How many jobs the clients may be ahead of the workers. */
  private static final int BACKLOG = 200;

  private static final int JOB_TIMEOUT_SECONDS = 60;

  /** A durable queue in one store. */
  interface Queue {
    void add(Bytes body) throws IOException;

    /** Starts workers, which call {@code handler} for each job until they are closed. */
    Closeable start(int workers, Runnable handler);

    static Queue of(WorkQueue<Bytes> queue) {
      return new Queue() {
        @Override
        public void add(Bytes body) {
          queue.add(body);
        }

        @Override
        public Closeable start(int workers, Runnable handler) {
          return queue.start(workers, job -> handler.run())::close;
        }
      };
    }
  }

  /**
   * Each client waits for room in the backlog, so the rate is that of adding, claiming and
   * completing.
   */
  @SuppressWarnings("try") // The workers only need closing.
  Result run(double seconds) throws IOException, InterruptedException {
    Semaphore room = new Semaphore(BACKLOG);
    try (Closeable workers = queue.start(clients.count(), room::release)) {
      return clients.measure(
          seconds,
          client -> {
            acquire(room, 1);
            queue.add(body);
          },
          () -> acquire(room, BACKLOG));
    }
  }

  private static void acquire(Semaphore room, int jobs) throws IOException {
    try {
      if (!room.tryAcquire(jobs, JOB_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        throw new IOException("a job did not run within " + JOB_TIMEOUT_SECONDS + " s");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while waiting for the workers", e);
    }
  }
}
