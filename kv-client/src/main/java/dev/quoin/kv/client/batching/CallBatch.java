package dev.quoin.kv.client.batching;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.client.call.Interceptor;
import dev.quoin.kv.client.call.Reply;
import dev.quoin.kv.client.call.StagedCall;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Calls that are sent as one request, which gets the earliest of their deadlines. One thread fills
 * and sends the batch; afterwards it is thread-safe.
 *
 * <p>A call that the batch has certainly not executed is sent again by itself, so that it gets its
 * own error or waits for its own lock. A write that is in doubt never is: it would get a new
 * sequence number, and could be applied twice.
 */
final class CallBatch extends StagedCall implements Reply {
  /** Deadlines may differ by this part of the remaining time, and at most by the next constant. */
  private static final int SPREAD_DIVISOR = 64;

  private static final long MAX_SPREAD_NANOS = Duration.ofMillis(100).toNanos();

  private final Batching batching;
  private final Interceptor next;
  private final Platform platform;
  private final int maxCalls;
  private final long maxSpreadNanos;
  private final List<BatchedCall> calls = new ArrayList<>();
  private final List<Request> requests = new ArrayList<>();

  /** The written keys. The writes of a batch share a version, so each key may occur only once. */
  private final Set<Bytes> written = new HashSet<>();

  /** The number of calls that are not cancelled. Never positive before the batch is sent. */
  private final AtomicInteger wanted = new AtomicInteger();

  private long earliestNanos;
  private long latestNanos;
  private long bytes;
  private boolean areAllValidated = true;
  private @Nullable Request combined;
  private Scheduler.Cancellable halfTime = () -> {};

  /** Creates an empty batch that has room for {@code first}. */
  private CallBatch(Batching batching, Interceptor next, BatchedCall first, Platform platform) {
    long nowNanos = platform.clock().nanos();
    this.platform = platform;
    this.batching = batching;
    this.next = next;
    this.maxCalls = batching.maxCalls();
    this.maxSpreadNanos =
        Math.min(MAX_SPREAD_NANOS, first.context.remainingNanos(nowNanos) / SPREAD_DIVISOR);
    this.earliestNanos = first.context.deadlineNanos();
    this.latestNanos = earliestNanos;
  }

  /** Divides calls into batches, in order and without those that have been cancelled. */
  static List<CallBatch> of(
      List<BatchedCall> calls, Batching batching, Interceptor next, Platform platform) {
    List<CallBatch> batches = new ArrayList<>();
    for (BatchedCall call : calls) {
      if (batches.isEmpty() || !batches.getLast().offer(call)) {
        CallBatch batch = new CallBatch(batching, next, call, platform);
        batch.offer(call);
        batches.add(batch);
      }
    }
    batches.removeIf(batch -> batch.size() == 0);
    return batches;
  }

  /** Adds a call, or drops it if it has been cancelled. Returns false if it does not fit. */
  private boolean offer(BatchedCall call) {
    long deadline = call.context.deadlineNanos();
    long earliest = deadline - earliestNanos < 0 ? deadline : earliestNanos;
    long latest = deadline - latestNanos > 0 ? deadline : latestNanos;
    long total = bytes + call.request.bytes();
    boolean fits =
        calls.isEmpty()
            || (calls.size() < maxCalls
                && total <= batching.maxBytes()
                && latest - earliest <= maxSpreadNanos);
    if (!fits || (call.request.isWrite() && !written.add(call.request.key()))) {
      return false;
    }
    if (call.join(this)) {
      calls.add(call);
      requests.add(call.request);
      earliestNanos = earliest;
      latestNanos = latest;
      bytes = total;
      areAllValidated &= call.context.isValidated();
    }
    return true;
  }

  int size() {
    return calls.size();
  }

  /**
   * Sends the batch through {@code chain}. Must be called only once.
   *
   * @return false if nothing was sent, because all calls have been cancelled
   */
  boolean send(Interceptor chain) {
    if (calls.size() == 1) {
      return calls.get(0).sendAlone(chain);
    } else if (wanted.addAndGet(calls.size()) == 0) {
      return false;
    }
    Request request = batching.combine(requests);
    combined = request;
    if (!request.isWrite()) {
      // One locked key holds up the whole read. The others must not time out with it.
      long leftNanos = earliestNanos - platform.clock().nanos();
      halfTime =
          platform.scheduler().schedule(this::cancel, Duration.ofNanos(Math.max(0, leftNanos / 2)));
    }
    // The batch may skip its quorum round only if each of its gets may.
    RequestContext context =
        RequestContext.until(earliestNanos)
            .withValidated(areAllValidated)
            .withRoute(0, calls.getFirst().context.readToken());
    attach(nextStage(), chain.call(context, request, this));
    calls.forEach(call -> call.sent.complete(true));
    return true;
  }

  /**
   * Records that a call was cancelled. If it was the last, cancels the request and returns true;
   * the request's failure then ends that call with the exact outcome.
   */
  boolean cancelIfLast() {
    boolean isLast = wanted.decrementAndGet() == 0;
    if (isLast) {
      cancel();
    }
    return isLast;
  }

  @Override
  public List<Request> calls(Request sent) {
    return requests;
  }

  @Override
  public void attemptFailed(KvException failure) {
    calls.forEach(call -> call.attemptFailed(failure));
  }

  @Override
  public void answered(Response response) {
    halfTime.cancel();
    List<Response> responses;
    try {
      responses = batching.separate(Objects.requireNonNull(combined), requests, response);
    } catch (KvException malformed) {
      calls.forEach(call -> call.failed(malformed));
      return;
    }
    for (int i = 0; i < calls.size(); i++) {
      BatchedCall call = calls.get(i);
      if (!(responses.get(i) instanceof Response.Failed failed)) {
        call.answered(responses.get(i));
      } else if (failed.code().isRetryable()
          && (failed.outcome() == Outcome.NOT_APPLIED || !call.request.isWrite())) {
        call.sendAlone(next);
      } else {
        call.failed(failed.toException());
      }
    }
  }

  @Override
  public void failed(KvException failure) {
    halfTime.cancel();
    batching.failed(failure);
    boolean hadNoEffect = failure.outcome() == Outcome.NOT_APPLIED || !requests.get(0).isWrite();
    // The retries are used up for all calls alike, but any other failure may be due to one of them.
    if (hadNoEffect && !failure.code().isRetryable()) {
      calls.forEach(call -> call.sendAlone(next));
    } else {
      // Each caller gets an exception of its own, to which it may add suppressed ones.
      calls.forEach(call ->
          call.failed(
              new KvException(
                  failure.code(),
                  failure.outcome(),
                  String.valueOf(failure.getMessage()),
                  failure)));
    }
  }
}
