package dev.quoin.kv.bench.load;

import dev.quoin.kv.spi.runtime.Clock;
import java.io.IOException;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * Requests that are made when they are due: an open loop, of which the answers decide nothing, by
 * random keys. Latencies are from when a request was due, so that what waits to be made counts as
 * well. At most {@code limit} are under way; one that is due beyond that is dropped, and told. What
 * is due before {@code fromNanos} is warm-up and not counted. Made by one thread; its answers may
 * come on any.
 */
public final class OpenLoad implements Pacer.Target {
  private static final long LONGEST_NANOS = 60_000_000_000L;
  private static final long TIMEOUT_NANOS = 30_000_000_000L;

  private final Caller caller;
  private final int keys;
  private final Clock clock;
  private final int limit;
  private final long fromNanos;
  private final SplittableRandom random;
  private final AtomicInteger inFlight = new AtomicInteger();
  private final ConcurrentHistogram accepted = histogram();
  private final ConcurrentHistogram refused = histogram();
  private final AtomicLong failed = new AtomicLong();
  private final AtomicReference<@Nullable String> firstProblem = new AtomicReference<>();

  // Of the thread that makes the requests.
  private final Histogram lateness = new Histogram(LONGEST_NANOS, 3);
  private long dropped;
  private long missed;

  /**
   * Makes a load.
   *
   * @param keys of how many keys one is chosen for each request
   * @param limit how many requests may be under way
   * @param fromNanos from when on requests count
   * @param seed says which keys
   */
  public OpenLoad(Caller caller, int keys, Clock clock, int limit, long fromNanos, long seed) {
    this.caller = caller;
    this.keys = keys;
    this.clock = clock;
    this.limit = limit;
    this.fromNanos = fromNanos;
    this.random = new SplittableRandom(seed);
  }

  private static ConcurrentHistogram histogram() {
    return new ConcurrentHistogram(LONGEST_NANOS, 3);
  }

  @Override
  public void due(long dueNanos, long nowNanos) {
    boolean counted = dueNanos - fromNanos >= 0;
    if (inFlight.get() >= limit) {
      dropped += counted ? 1 : 0;
      return;
    }
    inFlight.incrementAndGet();
    if (counted) {
      lateness.recordValue(within(nowNanos - dueNanos));
    }
    caller.call(random.nextInt(keys), new Made(dueNanos, counted));
  }

  @Override
  public void missed(long dueNanos) {
    missed += dueNanos - fromNanos >= 0 ? 1 : 0;
  }

  private static long within(long nanos) {
    return Math.max(0, Math.min(nanos, LONGEST_NANOS));
  }

  /** Returns how many requests have no answer yet. */
  public int inFlight() {
    return inFlight.get();
  }

  /** Returns the latencies of what was carried out. */
  public Histogram accepted() {
    return accepted;
  }

  /** Returns the latencies of what was turned away as OVERLOADED. */
  public Histogram refused() {
    return refused;
  }

  /** Returns how late requests were made, all that were. */
  public Histogram lateness() {
    return lateness;
  }

  /** Returns how many requests failed in any other way. */
  public long failed() {
    return failed.get();
  }

  /** Returns the first failure that was no refusal, or null. */
  public @Nullable String firstProblem() {
    return firstProblem.get();
  }

  /** Returns how many were not made because too many were under way. */
  public long dropped() {
    return dropped;
  }

  /** Returns how many were not made because this process was not fast enough. */
  public long missed() {
    return missed;
  }

  /** Waits until every request has its answer, for at most half a minute. */
  public void awaitAnswers() throws IOException, InterruptedException {
    long began = clock.nanos();
    while (inFlight() > 0) {
      if (clock.nanos() - began > TIMEOUT_NANOS) {
        throw new IOException(inFlight() + " requests were never answered");
      }
      TimeUnit.MILLISECONDS.sleep(5);
    }
  }

  /** One request under way. */
  private final class Made implements Caller.Ending {
    private final long dueNanos;
    private final boolean counted;

    Made(long dueNanos, boolean counted) {
      this.dueNanos = dueNanos;
      this.counted = counted;
    }

    @Override
    public void accepted() {
      record(accepted);
    }

    @Override
    public void refused() {
      record(refused);
    }

    @Override
    public void failed(String problem) {
      if (counted) {
        failed.incrementAndGet();
      }
      firstProblem.compareAndSet(null, problem);
      inFlight.decrementAndGet();
    }

    private void record(ConcurrentHistogram latencies) {
      if (counted) {
        latencies.recordValue(within(clock.nanos() - dueNanos));
      }
      inFlight.decrementAndGet();
    }
  }
}
