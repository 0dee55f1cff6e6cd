package dev.quoin.kv.client;

import dev.quoin.kv.client.call.Pending;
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
 * Gathers small calls to one node, as {@link BatcherOptions} says. As the writes that travel
 * together have sequences one after the other, a group takes as many as are in a row, and the
 * others go with a later one. A traced or stamped call travels alone, because a request carries
 * only one trace and one stamp.
 */
final class Batcher implements Interceptor {
  private static final Comparator<BatchedCall> BY_SEQUENCE =
      Comparator.<BatchedCall>comparingLong(call -> call.context.session())
          .thenComparingLong(call -> call.context.sequence());

  private final Interceptor next;
  private final BatcherOptions options;
  private final Clock clock;
  private final Scheduler scheduler;
  private final Set<BatchedCall> queue = new LinkedHashSet<>();
  private final SerialTask send = new SerialTask(this::sendGroups);
  private int inFlight;
  private boolean lingering;
  private boolean lingered;
  private boolean sweeps;
  private long nextSweepNanos;

  Batcher(Interceptor next, BatcherOptions options, Platform platform) {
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
        sweepBy(context.deadlineNanos());
      }
    }
    return call;
  }

  /** Sees to it that calls that wait are looked at by then. */
  private void sweepBy(long nanos) {
    if (sweeps && nextSweepNanos - nanos <= 0) {
      return;
    }
    sweeps = true;
    nextSweepNanos = nanos;
    long delay = Math.max(0, nanos - clock.nanos());
    scheduler.schedule(() -> sweep(nanos), Duration.ofNanos(delay));
  }

  /** Fails the calls whose time was up before they could be sent. */
  private void sweep(long itsNanos) {
    List<BatchedCall> late = new ArrayList<>();
    synchronized (this) {
      if (!sweeps || nextSweepNanos != itsNanos) {
        return;
      }
      sweeps = false;
      long now = clock.nanos();
      for (BatchedCall call : queue) {
        if (call.context.remainingNanos(now) <= 0) {
          late.add(call);
        } else {
          sweepBy(call.context.deadlineNanos());
        }
      }
      late.forEach(queue::remove);
    }
    late.forEach(BatchedCall::expire);
  }

  /** Takes a call off the queue that was given up; false if it has left. */
  synchronized boolean withdraw(BatchedCall call) {
    return queue.remove(call);
  }

  /** Says that a group was answered or failed. */
  void ended() {
    synchronized (this) {
      inFlight--;
    }
    send.run();
  }

  private void sendGroups() {
    List<BatchedCall> group = take();
    while (!group.isEmpty()) {
      new BatchedGroup(this, group).send(next);
      group = take();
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
    return group();
  }

  private void linger() {
    if (!lingering) {
      lingering = true;
      scheduler.schedule(this::lingerNoMore, options.linger());
    }
  }

  private void lingerNoMore() {
    synchronized (this) {
      lingering = false;
      lingered = true;
    }
    send.run();
  }

  /** Takes what travels together with the call that has waited longest, which is one of them. */
  private List<BatchedCall> group() {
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
      if (call == first || (fits && first.mayTravelWith(call, now))) {
        bytes += call.bytes;
        (call.request.isWrite() ? writes : reads).add(call);
      }
    }
    writes.sort(BY_SEQUENCE);
    List<BatchedCall> group = new ArrayList<>(reads);
    group.addAll(inARow(writes, first));
    group.forEach(queue::remove);
    return group;
  }

  /** Returns the writes in a row around {@code first}, or from the start if it is none of them. */
  private static List<BatchedCall> inARow(List<BatchedCall> writes, BatchedCall first) {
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

  private static boolean follows(BatchedCall one, BatchedCall other) {
    // A read that has waited longest may travel with writes of any session, but with those of one.
    return one.context.session() == other.context.session()
        && (one.context.session() == RequestContext.NO_SESSION
            || other.context.sequence() == one.context.sequence() + 1);
  }
}
