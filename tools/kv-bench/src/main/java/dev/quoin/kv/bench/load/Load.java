package dev.quoin.kv.bench.load;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * The shared state of a closed-loop load. Each connection sends {@code pipeline} requests at once,
 * waits for all responses, and repeats. The load either uses random keys until it is stopped, or
 * visits every key once. Thread-safe.
 */
public final class Load {
  private static final long MAX_LATENCY_NANOS = 60_000_000_000L;

  private final Payload payload;
  private final Operation operation;
  private final int pipeline;
  private final boolean once;
  private final boolean single;
  private final AtomicLong taken = new AtomicLong();
  private final AtomicLong ordinal = new AtomicLong();
  private final AtomicLong errors = new AtomicLong();
  private volatile long errorsAtLastDrain;
  private final AtomicReference<@Nullable String> firstProblem = new AtomicReference<>();
  private volatile ConcurrentHistogram latencies = histogram();
  private volatile boolean stopped;

  private Load(Payload payload, Operation operation, int pipeline, boolean once, boolean single) {
    this.payload = payload;
    this.operation = operation;
    this.pipeline = pipeline;
    this.once = once;
    this.single = single;
  }

  /** Returns a load that runs until it is stopped. */
  static Load endless(Payload payload, Operation operation, int pipeline) {
    return new Load(payload, operation, pipeline, false, false);
  }

  /** Returns a load that writes every key once. */
  static Load filling(Payload payload, int pipeline) {
    return new Load(payload, Operation.SET, pipeline, true, false);
  }

  /** Returns a load in which each connection sends one request. */
  static Load single(Payload payload, Operation operation) {
    return new Load(payload, operation, 1, false, true);
  }

  private static ConcurrentHistogram histogram() {
    return new ConcurrentHistogram(MAX_LATENCY_NANOS, 3);
  }

  public Payload payload() {
    return payload;
  }

  public Operation operation() {
    return operation;
  }

  /** Returns whether each connection sends only one batch. */
  boolean isSingle() {
    return single;
  }

  void stop() {
    stopped = true;
  }

  /** Returns the size of a connection's next batch, or 0 if the load has finished. */
  int take() {
    if (stopped) {
      return 0;
    }
    if (!once) {
      return pipeline;
    }
    long before = taken.getAndAdd(pipeline);
    return (int) Math.max(0, Math.min(pipeline, payload.keyCount() - before));
  }

  /** Returns the index of the key for the next request. */
  public int nextKey() {
    return once
        ? (int) (ordinal.getAndIncrement() % payload.keyCount())
        : ThreadLocalRandom.current().nextInt(payload.keyCount());
  }

  /** Records a request whose batch was sent at {@code sentNanos}. A null problem means success. */
  void ended(long sentNanos, @Nullable String problem) {
    if (problem == null) {
      long nanos = System.nanoTime() - sentNanos;
      latencies.recordValue(Math.max(0, Math.min(nanos, MAX_LATENCY_NANOS)));
    } else {
      errors.incrementAndGet();
      firstProblem.compareAndSet(null, problem);
    }
  }

  /** Returns the latencies recorded since the previous call, and starts a new histogram. */
  Histogram drainLatencies() {
    Histogram before = latencies;
    latencies = histogram();
    errorsAtLastDrain = errors();
    return before;
  }

  /** Returns whether any request has completed since the last call to {@link #drainLatencies}. */
  boolean hasCompletions() {
    return latencies.getTotalCount() > 0 || errors() > errorsAtLastDrain;
  }

  /** Returns the number of failed requests, including those during warm-up. */
  long errors() {
    return errors.get();
  }

  @Nullable String firstProblem() {
    return firstProblem.get();
  }
}
