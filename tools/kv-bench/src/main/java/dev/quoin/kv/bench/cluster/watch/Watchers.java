package dev.quoin.kv.bench.cluster.watch;

import dev.quoin.kv.Change;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Watch;
import dev.quoin.kv.bench.cluster.store.QuoinStore;
import dev.quoin.kv.bench.run.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.AtomicHistogram;
import org.HdrHistogram.Histogram;

/** Opens watches on separate clients and records how long changes take to arrive. */
final class Watchers implements AutoCloseable {
  /**
   * The sampling interval. Reading the clock for each of millions of changes per second would
   * dominate the load.
   */
  private static final int SAMPLE_EVERY = 32;

  private static final long QUIET_MILLIS = 500;

  private final List<QuoinStore> clients = new ArrayList<>();
  private final List<Watch> watches = new ArrayList<>();
  private final Histogram lags = new AtomicHistogram(TimeUnit.DAYS.toNanos(1), 3);
  private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
  private volatile long fromMillis = Long.MAX_VALUE;

  Watchers(QuoinStore store, int count) {
    for (int i = 0; i < count; i++) {
      clients.add(store.another());
    }
  }

  void add(KeyRange range) {
    Watch watch =
        clients
            .get(watches.size() % clients.size())
            .client()
            .keyspace(Kv.DEFAULT_KEYSPACE)
            .watch(range);
    watch.subscribe(new Sampler(watches.size()));
    watches.add(watch);
  }

  void measureAfter(double seconds) {
    fromMillis = System.currentTimeMillis() + (long) (seconds * 1e3);
  }

  /** Returns the lag metrics. First waits for outstanding changes, which lag the most. */
  Result lag(double seconds) throws InterruptedException {
    long before;
    do {
      before = lags.getTotalCount();
      TimeUnit.MILLISECONDS.sleep(QUIET_MILLIS);
    } while (lags.getTotalCount() > before);
    return Result.of(
        lags, seconds, failures.size(), failures.isEmpty() ? null : failures.element().toString());
  }

  @Override
  public void close() {
    watches.forEach(Watch::close);
    clients.forEach(QuoinStore::close);
  }

  private final class Sampler implements Flow.Subscriber<Change> {
    private long count;

    Sampler(int offset) {
      this.count = offset;
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      subscription.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(Change change) {
      if (count++ % SAMPLE_EVERY == 0 && change.time().toEpochMilli() >= fromMillis) {
        long millis = Math.max(0, System.currentTimeMillis() - change.time().toEpochMilli());
        lags.recordValueWithCount(TimeUnit.MILLISECONDS.toNanos(millis), SAMPLE_EVERY);
      }
    }

    @Override
    public void onError(Throwable failure) {
      failures.add(failure);
    }

    @Override
    public void onComplete() {}
  }
}
