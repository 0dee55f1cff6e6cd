package dev.quoin.kv.client.batching;

import dev.quoin.kv.KvException;
import dev.quoin.kv.client.call.Interceptor;
import dev.quoin.kv.client.call.Reply;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Finds out whether the nodes execute {@link Request.WriteAll}, by sending one without writes. Real
 * writes cannot ask: if their first attempt were in doubt and their second unsupported, the client
 * could neither finish them nor send them again. Thread-safe.
 */
final class WriteAllSupport implements Reply {
  private static final long TIMEOUT_NANOS = Duration.ofSeconds(2).toNanos();

  /** How long a refusal counts. An upgrade may finish at any time. */
  private static final long RECHECK_NANOS = Duration.ofSeconds(10).toNanos();

  private enum State {
    UNKNOWN,
    ASKING,
    CONFIRMED,
    MISSING
  }

  private final Interceptor nodes;
  private final boolean isCarried;
  private final Clock clock;
  private final AtomicReference<State> state = new AtomicReference<>(State.UNKNOWN);
  private volatile long recheckNanos;

  WriteAllSupport(Interceptor nodes, boolean isCarried, Clock clock) {
    this.nodes = nodes;
    this.isCarried = isCarried;
    this.clock = clock;
  }

  boolean isConfirmed() {
    return state.get() == State.CONFIRMED;
  }

  /** Returns whether a write would gain nothing by waiting for others. */
  boolean isKnownToBeMissing() {
    if (state.get() == State.MISSING && clock.nanos() - recheckNanos >= 0) {
      state.compareAndSet(State.MISSING, State.UNKNOWN);
    }
    return !isCarried || state.get() == State.MISSING;
  }

  void askIfUnknown(String keyspace) {
    if (state.get() == State.UNKNOWN && state.compareAndSet(State.UNKNOWN, State.ASKING)) {
      nodes.call(
          RequestContext.until(clock.nanos() + TIMEOUT_NANOS),
          new Request.WriteAll(keyspace, List.of()),
          this);
    }
  }

  void recordMissing() {
    recheckNanos = clock.nanos() + RECHECK_NANOS;
    state.set(State.MISSING);
  }

  @Override
  public void answered(Response response) {
    state.set(State.CONFIRMED);
  }

  @Override
  public void failed(KvException failure) {
    if (failure.code().isRetryable()) {
      state.set(State.UNKNOWN);
    } else {
      recordMissing();
    }
  }
}
