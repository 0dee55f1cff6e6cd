package dev.quoin.kv.bench.cluster.transactions;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Transaction;
import dev.quoin.kv.bench.run.Metric;
import dev.quoin.kv.bench.run.Phase;
import dev.quoin.kv.bench.run.Result;
import java.io.IOException;
import java.util.Arrays;
import java.util.LongSummaryStatistics;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** A contention workload: many clients increment one key in back-to-back transactions. */
final class HotKey {

  /** A way to increment the key inside a transaction. */
  interface Step {
    void count(Transaction tx, Bytes key);
  }

  private final Kv kv;
  private final Bytes key;
  private final Step step;
  private final AtomicLong committed = new AtomicLong();
  private final AtomicLong errors = new AtomicLong();
  private final AtomicReference<@Nullable String> problem = new AtomicReference<>();

  HotKey(Kv kv, String key, Step step) {
    this.kv = kv;
    this.key = utf8(key);
    this.step = step;
  }

  static void byReading(Transaction tx, Bytes key) {
    long before =
        tx.get(Kv.DEFAULT_KEYSPACE, key)
            .map(entry -> Long.parseLong(entry.value().toUtf8()))
            .orElse(0L);
    tx.put(Kv.DEFAULT_KEYSPACE, key, utf8(Long.toString(before + 1)));
  }

  static void byAdding(Transaction tx, Bytes key) {
    tx.increment(Kv.DEFAULT_KEYSPACE, key, 1);
  }

  /** Runs the workload, then verifies that the counter grew by the number of commits. */
  Result run(int clients, double warmupSeconds, double seconds)
      throws IOException, InterruptedException {
    long before = count();
    increment(new long[clients], warmupSeconds);
    long[] commits = new long[clients];
    Phase.Totals totals = increment(commits, seconds);
    if (errors.get() == 0 && count() - before != committed.get()) {
      problem.set(
          "the counter grew by %s after %s committed increments"
              .formatted(count() - before, committed));
    }
    LongSummaryStatistics shares = Arrays.stream(commits).summaryStatistics();
    return Result.of(totals.latencies(), totals.seconds(), errors.get(), problem.get())
        .with(Metric.SLOWEST_SHARE, shares.getMin() / shares.getAverage());
  }

  /** Runs one client for each element of {@code commits}, and counts its commits there. */
  private Phase.Totals increment(long[] commits, double seconds)
      throws IOException, InterruptedException {
    return new Phase(commits.length, 1, (long) (seconds * 1e9))
        .run(Phase.FOREVER, client -> slot -> commits[client] += commit() ? 1 : 0);
  }

  private boolean commit() {
    try {
      kv.transact(tx -> {
        step.count(tx, key);
        return key;
      });
      committed.incrementAndGet();
      return true;
    } catch (KvException e) {
      errors.incrementAndGet();
      problem.compareAndSet(null, e.toString());
      return false;
    }
  }

  private long count() {
    return kv.keyspace(Kv.DEFAULT_KEYSPACE)
        .get(key)
        .map(entry -> Long.parseLong(entry.value().toUtf8()))
        .orElse(0L);
  }
}
