package dev.quoin.kv.bench.cluster.transactions;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Transaction;
import dev.quoin.kv.bench.load.LoadMetrics;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;
import org.HdrHistogram.ConcurrentHistogram;
import org.jspecify.annotations.Nullable;

/** A contention workload: many clients increment one key in back-to-back transactions. */
final class HotKey {
  private static final long MAX_LATENCY_NANOS = 60_000_000_000L;

  /** A way to increment the key inside a transaction. */
  interface Step {
    void count(Transaction tx, Bytes key);
  }

  /** A result. {@code slowestShare} is the slowest client's commit count divided by the mean. */
  record Outcome(LoadMetrics metrics, double slowestShare) {}

  private final Kv kv;
  private final Bytes key;
  private final Step step;
  private final AtomicLong committed = new AtomicLong();
  private final AtomicLong errors = new AtomicLong();
  private final AtomicReference<@Nullable String> problem = new AtomicReference<>();
  private volatile ConcurrentHistogram latencies = histogram();
  private volatile boolean stopped;

  HotKey(Kv kv, String key, Step step) {
    this.kv = kv;
    this.key = utf8(key);
    this.step = step;
  }

  private static ConcurrentHistogram histogram() {
    return new ConcurrentHistogram(MAX_LATENCY_NANOS, 3);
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
  Outcome run(int clients, double warmupSeconds, double seconds) throws InterruptedException {
    long before = count();
    AtomicLongArray counts = new AtomicLongArray(clients);
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < clients; i++) {
      int client = i;
      Thread thread = new Thread(() -> count(counts, client), "hot-key-" + i);
      thread.setDaemon(true);
      thread.start();
      threads.add(thread);
    }
    sleep(warmupSeconds);
    latencies = histogram();
    long[] atStart = snapshot(counts);
    long start = System.nanoTime();
    sleep(seconds);
    ConcurrentHistogram measured = latencies;
    long[] completed = snapshot(counts);
    double took = (System.nanoTime() - start) / 1e9;
    stopped = true;
    for (Thread thread : threads) {
      thread.join();
    }
    for (int i = 0; i < clients; i++) {
      completed[i] -= atStart[i];
    }
    if (errors.get() == 0 && count() - before != committed.get()) {
      problem.set(
          "the counter grew by %s after %s committed increments"
              .formatted(count() - before, committed));
    }
    double mean = Arrays.stream(completed).average().orElse(0);
    return new Outcome(
        LoadMetrics.of(measured, took, Double.NaN, Double.NaN, errors.get(), problem.get()),
        Arrays.stream(completed).min().orElse(0) / mean);
  }

  private void count(AtomicLongArray counts, int client) {
    while (!stopped) {
      long began = System.nanoTime();
      try {
        kv.transact(
            tx -> {
              step.count(tx, key);
              return client;
            });
        latencies.recordValue(Math.min(MAX_LATENCY_NANOS, System.nanoTime() - began));
        counts.incrementAndGet(client);
        committed.incrementAndGet();
      } catch (KvException e) {
        errors.incrementAndGet();
        problem.compareAndSet(null, e.toString());
      }
    }
  }

  private long count() {
    return kv.keyspace(Kv.DEFAULT_KEYSPACE)
        .get(key)
        .map(entry -> Long.parseLong(entry.value().toUtf8()))
        .orElse(0L);
  }

  private static long[] snapshot(AtomicLongArray counts) {
    long[] now = new long[counts.length()];
    Arrays.setAll(now, counts::get);
    return now;
  }

  private static void sleep(double seconds) throws InterruptedException {
    TimeUnit.NANOSECONDS.sleep((long) (seconds * 1e9));
  }
}
