package dev.quoin.kv.client.batching;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.client.BatcherOptions;
import dev.quoin.kv.client.call.Interceptor;
import dev.quoin.kv.client.call.Pending;
import dev.quoin.kv.client.call.Reply;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.runtime.SerialTask;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Combines small calls to one node into batches, as configured by {@link BatcherOptions}.
 *
 * <p>The writes in a batch must have consecutive sequence numbers, so writes beyond a gap wait for
 * a later batch. Traced and stamped calls are not batched, because a request carries only one trace
 * context and one stamp.
 */
public final class Batcher implements Interceptor {
  private static final Comparator<BatchedCall> BY_SEQUENCE =
      Comparator.<BatchedCall>comparingLong(call -> call.context.session())
          .thenComparingLong(call -> call.context.sequence());

  private final Interceptor next;
  private final BatcherOptions options;
  private final Clock clock;
  private final Scheduler scheduler;

  @GuardedBy("this")
  private final Set<BatchedCall> queue = new LinkedHashSet<>();

  private final SerialTask send = new SerialTask(this::sendBatches);

  @GuardedBy("this")
  private int inFlight;

  @GuardedBy("this")
  private boolean lingering;

  @GuardedBy("this")
  private boolean lingered;

  @GuardedBy("this")
  private boolean sweepScheduled;

  @GuardedBy("this")
  private long nextSweepNanos;

  public Batcher(Interceptor next, BatcherOptions options, Platform platform) {
    this.next = next;
    this.options = options;
    this.clock = platform.clock();
    this.scheduler = platform.scheduler();
  }

  @Override
  public Pending call(RequestContext context, Request request, Reply reply) {
    long bytes = request.bytes();
    boolean isTraced = context.trace() != null;
    boolean isStamped = context.stamp() != RequestContext.NO_STAMP;
    if (isTraced || isStamped || !Request.Many.mayHave(request) || bytes > options.maxBytes()) {
      return next.call(context, request, reply);
    }
    BatchedCall call = new BatchedCall(this, context, request, reply, bytes);
    synchronized (this) {
      queue.add(call);
    }
    send.run();
    synchronized (this) {
      if (queue.contains(call)) {
        scheduleSweep(context.deadlineNanos());
      }
    }
    return call;
  }

  /** Ensures that the queue is checked for expired calls no later than {@code nanos}. */
  @GuardedBy("this")
  private void scheduleSweep(long nanos) {
    if (sweepScheduled && nextSweepNanos - nanos <= 0) {
      return;
    }
    sweepScheduled = true;
    nextSweepNanos = nanos;
    long delay = Math.max(0, nanos - clock.nanos());
    scheduler.schedule(() -> sweep(nanos), Duration.ofNanos(delay));
  }

  /** Fails the queued calls whose deadline has passed. */
  private void sweep(long scheduledNanos) {
    List<BatchedCall> expired = new ArrayList<>();
    synchronized (this) {
      if (!sweepScheduled || nextSweepNanos != scheduledNanos) {
        return;
      }
      sweepScheduled = false;
      long now = clock.nanos();
      for (BatchedCall call : queue) {
        if (call.context.remainingNanos(now) <= 0) {
          expired.add(call);
        } else {
          scheduleSweep(call.context.deadlineNanos());
        }
      }
      expired.forEach(queue::remove);
    }
    expired.forEach(BatchedCall::expire);
  }

  /** Removes a cancelled call from the queue. Returns false if the call is no longer queued. */
  synchronized boolean withdraw(BatchedCall call) {
    return queue.remove(call);
  }

  /** Records that a batch has completed, which allows the next one to be sent. */
  void batchCompleted() {
    synchronized (this) {
      inFlight--;
    }
    send.run();
  }

  private void sendBatches() {
    List<BatchedCall> batch = take();
    while (!batch.isEmpty()) {
      new CallBatch(this, batch).send(next);
      batch = take();
    }
  }

  private synchronized List<BatchedCall> take() {
    if (queue.isEmpty() || inFlight >= options.sends()) {
      return List.of();
    }
    if (!options.linger().isZero() && !lingered && queue.size() < options.maxCalls()) {
      linger();
      return List.of();
    }
    lingered = false;
    inFlight++;
    return nextBatch();
  }

  @GuardedBy("this")
  private void linger() {
    if (!lingering) {
      lingering = true;
      scheduler.schedule(this::endLinger, options.linger());
    }
  }

  private void endLinger() {
    synchronized (this) {
      lingering = false;
      lingered = true;
    }
    send.run();
  }

  /** Removes the oldest call from the queue, along with the calls that can join its batch. */
  @GuardedBy("this")
  private List<BatchedCall> nextBatch() {
    Iterator<BatchedCall> waiting = queue.iterator();
    BatchedCall first = waiting.next();
    List<BatchedCall> reads = new ArrayList<>();
    List<BatchedCall> writes = new ArrayList<>();
    long now = clock.nanos();
    long bytes = 0;
    waiting = queue.iterator();
    while (waiting.hasNext() && reads.size() + writes.size() < options.maxCalls()) {
      BatchedCall call = waiting.next();
      boolean fits = bytes + call.bytes <= options.maxBytes();
      if (call == first || (fits && first.canBatchWith(call, now))) {
        bytes += call.bytes;
        (call.request.isWrite() ? writes : reads).add(call);
      }
    }
    writes.sort(BY_SEQUENCE);
    List<BatchedCall> batch = new ArrayList<>(reads);
    batch.addAll(consecutiveRun(writes, first));
    batch.forEach(queue::remove);
    return batch;
  }

  /** Returns the consecutive writes around {@code first}, or the leading run if it is a read. */
  private static List<BatchedCall> consecutiveRun(List<BatchedCall> writes, BatchedCall first) {
    int start = Math.max(0, writes.indexOf(first));
    while (start > 0 && follows(writes.get(start - 1), writes.get(start))) {
      start--;
    }
    int end = start + 1;
    while (end < writes.size() && follows(writes.get(end - 1), writes.get(end))) {
      end++;
    }
    return writes.subList(start, Math.min(end, writes.size()));
  }

  private static boolean follows(BatchedCall previous, BatchedCall following) {
    // If the oldest call is a read, the candidates may belong to several sessions. A batch can hold
    // the writes of only one.
    return previous.context.session() == following.context.session()
        && (previous.context.session() == RequestContext.NO_SESSION
            || following.context.sequence() == previous.context.sequence() + 1);
  }
}
