package dev.quoin.kv.bench.cluster.transactions;

import dev.quoin.kv.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;

/**
 * A queue of jobs in a table of SQLite. Workers are notified in memory, so none polls. As in Quoin,
 * a worker completes a job and claims the next in one transaction.
 */
final class SqliteJobs implements Jobs.Queue {
  private static final String CLAIM =
      "update jobs set claimed = 1 where id = (select min(id) from jobs where not claimed) returning id, body";

  private record Job(long id, Bytes body) {}

  private final Sqlite sqlite;

  /** One permit for each job that no worker is about to claim, and at the end for each worker. */
  private final Semaphore wakeUps = new Semaphore(0);

  /** Creates the table. */
  SqliteJobs(Sqlite sqlite) throws IOException {
    this.sqlite = sqlite;
    sqlite.execute(
        "create table jobs (id integer primary key, claimed integer not null, body blob)");
    sqlite.execute("create index jobs_waiting on jobs (id) where not claimed");
  }

  @Override
  public void add(Bytes body) throws IOException {
    byte[] bytes = body.toByteArray();
    sqlite.commit(
        () -> sqlite.write(sqlite.writer, "insert into jobs (claimed, body) values (0, ?)", bytes));
    wakeUps.release();
  }

  @Override
  public Closeable start(int workers, Runnable handler) {
    ExecutorService threads = Executors.newFixedThreadPool(workers);
    List<Future<?>> running = new ArrayList<>();
    for (int i = 0; i < workers; i++) {
      running.add(threads.submit(() -> work(handler)));
    }
    return () -> {
      wakeUps.release(workers);
      threads.close();
      for (Future<?> worker : running) {
        if (worker.state() == Future.State.FAILED) {
          throw new IOException("a worker failed: " + worker.exceptionNow(), worker.exceptionNow());
        }
      }
    };
  }

  /** Runs jobs until a wake-up finds none. */
  private boolean work(Runnable handler) throws IOException, InterruptedException {
    List<Job> held = new ArrayList<>();
    while (true) {
      boolean claims = held.isEmpty() || wakeUps.tryAcquire();
      if (held.isEmpty()) {
        wakeUps.acquire();
      }
      sqlite.commit(() -> {
        for (Job done : held) {
          sqlite.write(sqlite.writer, "delete from jobs where id = ?", done.id());
        }
        held.clear();
        if (claims) {
          held.addAll(
              sqlite.query(
                  sqlite.writer,
                  CLAIM,
                  row -> new Job(row.getLong(1), Bytes.copyOf(row.getBytes(2)))));
        }
        return true;
      });
      if (!held.isEmpty()) {
        handler.run();
      } else if (claims) {
        return true;
      }
    }
  }
}
