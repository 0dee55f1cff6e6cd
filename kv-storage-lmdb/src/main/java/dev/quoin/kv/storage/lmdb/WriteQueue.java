package dev.quoin.kv.storage.lmdb;

import dev.quoin.kv.spi.runtime.CommitDelay;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Combines concurrent writes into one transaction (flat combining: Hendler, Incze, Shavit, Tzafrir,
 * SPAA 2010). A thread that finds no write in progress becomes the leader, and thus the only
 * writer: it commits the queued requests and wakes their callers. An uncontended writer performs
 * one compare-and-set and bypasses the queue. Virtual threads hand their requests to the scheduler
 * instead, because an LMDB write transaction is bound to the OS thread that began it.
 *
 * <p>A leader takes the requests queued at the start of its turn, and afterwards wakes the next
 * waiter to lead. No wake-up is lost, because a waiter enqueues before it tries to lead, and the
 * leader steps down before it checks the queue.
 *
 * <p>An {@link Error} fails the whole group with INTERNAL and IN_DOUBT. Each batch is then either
 * whole or absent, and later writes proceed.
 */
final class WriteQueue {
  /** The size limit of a group. LMDB would start to spill dirty pages in a larger transaction. */
  private static final long MAX_GROUP_BYTES = 16L << 20;

  /** How often a virtual thread asks for a turn again, in case the scheduler failed. */
  private static final long RETRY_NANOS = 100_000_000;

  private final Scheduler scheduler;
  private final Consumer<List<WriteRequest>> committer;
  private final Queue<WriteRequest> waiting = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean busy = new AtomicBoolean();
  private final AtomicBoolean turnScheduled = new AtomicBoolean();

  /** The number of requests queued now, and the number ever queued. */
  private final AtomicInteger queued = new AtomicInteger();

  private final AtomicLong arrivals = new AtomicLong();

  /**
   * The requests of the current turn. Accessed only by the leader. Preallocated, so that adding the
   * first cannot fail.
   */
  private final List<WriteRequest> group = new ArrayList<>(16);

  private final CommitDelay commitDelay = new CommitDelay();

  /**
   * Creates a queue.
   *
   * @param committer receives either one exclusive request or a group to commit together, on one
   *     thread at a time; if it throws, the requests are in doubt
   */
  WriteQueue(Scheduler scheduler, Consumer<List<WriteRequest>> committer) {
    this.scheduler = scheduler;
    this.committer = committer;
  }

  /** Executes a request, waiting uninterruptibly, and throws its failure, if any. */
  void submit(WriteRequest request) {
    if (request.isVirtual()) {
      enqueue(request);
      park(request);
    } else if (waiting.isEmpty() && busy.compareAndSet(false, true)) {
      group.add(request);
      takeTurn();
    } else {
      enqueue(request);
      join(request);
    }
    request.throwIfFailed();
  }

  private void enqueue(WriteRequest request) {
    waiting.add(request);
    queued.incrementAndGet();
    arrivals.incrementAndGet();
  }

  private void join(WriteRequest request) {
    boolean interrupted = false;
    while (!request.isDone()) {
      if (busy.compareAndSet(false, true)) {
        takeTurn();
      } else {
        LockSupport.park(this);
        interrupted |= Thread.interrupted();
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void park(WriteRequest request) {
    boolean interrupted = false;
    while (!request.isDone()) {
      Throwable rejection = scheduleTurn();
      if (rejection != null && busy.compareAndSet(false, true)) {
        failWaiting(request, rejection);
        continue;
      }
      LockSupport.parkNanos(this, RETRY_NANOS);
      interrupted |= Thread.interrupted();
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** Executes the current group and the queued requests. The caller must be the leader. */
  private void takeTurn() {
    try {
      gather();
      collect();
      if (!group.isEmpty()) {
        committer.accept(group);
      }
    } catch (RuntimeException | Error e) {
      for (int i = 0; i < group.size(); i++) {
        if (!group.get(i).hasFailed()) {
          group.get(i).fail(e);
        }
      }
    } finally {
      stepDown();
    }
  }

  /** Fails a request for which no thread can be found. The caller must be the leader. */
  private void failWaiting(WriteRequest request, Throwable cause) {
    try {
      if (waiting.remove(request)) {
        queued.decrementAndGet();
        request.fail(cause);
        request.finish();
      }
    } finally {
      stepDown();
    }
  }

  /**
   * Ends the turn and wakes the callers. Needs no memory, so that it works when the heap is full.
   */
  private void stepDown() {
    // Empty the group first, because the next leader reuses the list.
    WriteRequest finished = null;
    for (int i = group.size() - 1; i >= 0; i--) {
      group.get(i).next = finished;
      finished = group.get(i);
    }
    commitDelay.served(group.size());
    group.clear();
    busy.set(false);
    for (; finished != null; finished = finished.next) {
      finished.finish();
    }
    wakeNext();
  }

  /** If the first request needs a sync, waits briefly for more writers to share it. */
  private void gather() {
    WriteRequest first = group.isEmpty() ? waiting.peek() : group.get(0);
    if (first != null && first.wantsSync()) {
      commitDelay.await(() -> group.size() + queued.get(), arrivals::get);
    }
  }

  private void collect() {
    long bytes = group.isEmpty() ? 0 : group.get(0).bytes();
    if (!group.isEmpty() && group.get(0).exclusive() != null) {
      return;
    }
    for (WriteRequest next = waiting.peek(); next != null; next = waiting.peek()) {
      bytes += next.bytes();
      if (!group.isEmpty() && (next.exclusive() != null || bytes > MAX_GROUP_BYTES)) {
        return;
      }
      group.add(next);
      waiting.remove();
      queued.decrementAndGet();
      if (next.exclusive() != null) {
        return;
      }
    }
  }

  private void wakeNext() {
    WriteRequest next = waiting.peek();
    if (next == null) {
      return;
    }
    if (!next.isVirtual() || scheduleTurn() != null) {
      next.wake();
    }
  }

  /** Requests a turn from the scheduler, and returns what it threw, if anything. */
  private @Nullable Throwable scheduleTurn() {
    try {
      if (turnScheduled.compareAndSet(false, true)) {
        scheduler.execute(this::takeScheduledTurn);
      }
      return null;
    } catch (RuntimeException | Error e) {
      turnScheduled.set(false);
      return e;
    }
  }

  /** Leads one turn on behalf of virtual threads, unless a current leader will check the queue. */
  private void takeScheduledTurn() {
    turnScheduled.set(false);
    if (!waiting.isEmpty() && busy.compareAndSet(false, true)) {
      takeTurn();
    }
  }
}
