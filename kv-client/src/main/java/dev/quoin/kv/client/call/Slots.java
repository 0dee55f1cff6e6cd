package dev.quoin.kv.client.call;

import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.internal.Share;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.ProcessMemory;
import dev.quoin.kv.spi.runtime.SerialTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** A limited number of slots for calls in flight, and the calls that wait for one. Thread-safe. */
final class Slots {

  private final int limit;
  private final boolean queuesAll;
  private final Interceptor holder;
  private final WaitingCalls waiting;
  private final AtomicInteger taken = new AtomicInteger();
  private final AtomicLong heldBytes = new AtomicLong();
  private final SerialTask admit = new SerialTask(this::admitWaiting);

  /** {@code holder} receives each waiting call once it has a slot, and must release that slot. */
  Slots(int limit, boolean queuesAll, String awaited, Interceptor holder, Platform platform) {
    this.limit = limit;
    this.queuesAll = queuesAll;
    this.holder = holder;
    this.waiting = new WaitingCalls(platform, awaited);
  }

  int taken() {
    return taken.get();
  }

  int waiting() {
    return waiting.size();
  }

  /** Takes a slot if one is free and no call waits. */
  boolean tryTake() {
    return waiting.size() == 0 && takeFree();
  }

  /** Takes a slot regardless of the limit. */
  void take() {
    taken.incrementAndGet();
  }

  /** Queues a call, ahead of those with a higher rank, until it has a slot or its time runs out. */
  Pending await(RequestContext context, Request request, Reply reply, long rank) {
    Pending pending = waiting.addForRoom(context, request, reply, rank);
    admit.run();
    return pending;
  }

  /** Records the size of a request that has a slot. */
  void hold(long bytes) {
    heldBytes.addAndGet(bytes);
  }

  /** Frees a slot, and the bytes that it holds. */
  void release(long bytes) {
    heldBytes.addAndGet(-bytes);
    taken.decrementAndGet();
    if (waiting.size() > 0) {
      admit.run();
    }
  }

  void failWaiting(KvException failure) {
    waiting.failAll(failure);
  }

  private boolean takeFree() {
    if (queuesAll && heldBytes.get() > Share.CALLS_IN_FLIGHT.of(ProcessMemory.limitBytes())) {
      return false;
    }
    for (int count = taken.get(); count < limit; count = taken.get()) {
      if (taken.compareAndSet(count, count + 1)) {
        return true;
      }
    }
    return false;
  }

  private void admitWaiting() {
    while (waiting.size() > 0 && takeFree()) {
      if (queuesAll) {
        waiting.postponeLate();
      }
      if (!waiting.startFirst(holder)) {
        taken.decrementAndGet();
      }
    }
  }
}
