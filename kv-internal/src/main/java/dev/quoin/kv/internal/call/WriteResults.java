package dev.quoin.kv.internal.call;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.TransactionLimits;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.runtime.SerialTask;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the memory of the values that writes return, such as those of {@code getAndDelete}.
 * Thread-safe.
 *
 * <p>Such a result can be neither dropped nor computed again, so the write waits for room before it
 * starts. A write in flight counts as much as the largest recent result, and at least half of what
 * one shard may return. If small values give way to large ones, the results thus take at most twice
 * the limit.
 *
 * <p>That minimum ends for a write that has been in flight for a second. Otherwise the writes to a
 * shard without a leader would keep out those to all other shards. If the values grow during such a
 * stall, the results can exceed twice the limit, and so can those of transactions on several
 * shards. Until the first result arrives, each write counts {@link
 * TransactionLimits#MAX_READ_BYTES} for as long as it is in flight.
 */
public final class WriteResults {
  private static final long MIN_RESERVED_BYTES = TransactionLimits.MAX_READ_BYTES / 2;
  private static final Duration STALL = Duration.ofSeconds(1);
  private static final Scheduler.Cancellable NO_TIMEOUT = () -> {};

  /** Each smaller result lowers the expected size by this part. */
  private static final int DECAY_DIVISOR = 8;

  private final LongSupplier limitBytes;
  private final Clock clock;
  private final BiFunction<Runnable, Duration, Scheduler.Cancellable> timer;

  /** Not recursive, although a write may end while it starts. */
  private final SerialTask admit = new SerialTask(this::startWaiting);

  // The remaining fields are guarded by this.
  private final Set<WriteRoom> waiting = new LinkedHashSet<>();

  /** The writes in flight that have not stalled, oldest first. */
  private final Set<WriteRoom> recent = new LinkedHashSet<>();

  private int inFlight;
  private long heldBytes;
  private long expectedBytes = TransactionLimits.MAX_READ_BYTES;
  private boolean isCheckScheduled;

  /** Creates an instance whose {@code timer} runs a task after a delay. */
  public WriteResults(
      LongSupplier limitBytes,
      Clock clock,
      BiFunction<Runnable, Duration, Scheduler.Cancellable> timer) {
    this.limitBytes = limitBytes;
    this.clock = clock;
    this.timer = timer;
  }

  /** Returns a timer on an event loop. It drops tasks once the loop has shut down. */
  public static BiFunction<Runnable, Duration, Scheduler.Cancellable> timerOf(
      ScheduledExecutorService loop) {
    return (task, delay) -> {
      try {
        Future<?> scheduled = loop.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
        return () -> scheduled.cancel(false);
      } catch (RejectedExecutionException e) {
        // The loop's connections are closed, which has ended their calls.
        return NO_TIMEOUT;
      }
    };
  }

  /** Returns whether a request writes and returns values. Those of leases never wait. */
  public static boolean appliesTo(Request request) {
    if (!(request instanceof Request.Transact || request instanceof Request.Many)) {
      return false;
    }
    boolean reads = false;
    boolean writes = false;
    for (Request part : request.subrequests()) {
      reads |= !part.isWrite();
      writes |= part.isWrite();
    }
    return reads && writes && !request.isOfLease();
  }

  /** Returns the room for one write, which holds no bytes yet. */
  public WriteRoom newRoom() {
    return new WriteRoom();
  }

  /** Returns the number of writes that wait for room. */
  synchronized int waiting() {
    return waiting.size();
  }

  private static KvException noRoom(ErrorCode code) {
    return KvException.notApplied(
        code,
        "the write ran out of time while waiting for the results of earlier writes to be consumed;"
            + " start fewer calls at a time, or raise the timeout");
  }

  private synchronized boolean hasRoom(long nowNanos) {
    for (Iterator<WriteRoom> oldest = recent.iterator();
        oldest.hasNext() && nowNanos - oldest.next().startedNanos >= STALL.toNanos(); ) {
      oldest.remove();
    }
    long reserved =
        inFlight * expectedBytes + recent.size() * Math.max(0, MIN_RESERVED_BYTES - expectedBytes);
    return heldBytes + reserved < limitBytes.getAsLong();
  }

  /** Starts the waiting writes that fit. */
  void admit() {
    admit.run();
  }

  private void startWaiting() {
    for (WriteRoom next = grantNext(); next != null; next = grantNext()) {
      next.timeout.cancel();
      next.start.run();
    }
  }

  private synchronized @Nullable WriteRoom grantNext() {
    if (waiting.isEmpty()) {
      return null;
    }
    WriteRoom first = waiting.iterator().next();
    if (grant(first)) {
      waiting.remove(first);
      return first;
    }
    if (!isCheckScheduled && !recent.isEmpty()) {
      var _ = timer.apply(this::checkForStalls, STALL);
      isCheckScheduled = true;
    }
    return null;
  }

  private synchronized boolean grant(WriteRoom room) {
    long now = clock.nanos();
    if (!hasRoom(now)) {
      return false;
    }
    room.startedNanos = now;
    room.isInFlight = true;
    recent.add(room);
    inFlight++;
    return true;
  }

  private synchronized void hold(WriteRoom room, long bytes) {
    if (room.isInFlight) {
      room.isInFlight = false;
      inFlight--;
      recent.remove(room);
    }
    heldBytes += bytes - room.bytes;
    room.bytes = bytes;
  }

  private void checkForStalls() {
    synchronized (this) {
      isCheckScheduled = false;
    }
    admit.run();
  }

  /** The room for the result of one write. Its fields are guarded by the enclosing instance. */
  public final class WriteRoom implements ResultRoom {
    private Runnable start = () -> {};
    private Scheduler.Cancellable timeout = NO_TIMEOUT;
    private long startedNanos;
    private long bytes;
    private boolean isInFlight;
    private boolean isReleased;

    private WriteRoom() {}

    /** Returns whether the write may start now. If not, follow with {@link #await}. */
    public boolean tryAcquire() {
      synchronized (WriteResults.this) {
        return !isReleased && waiting.isEmpty() && grant(this);
      }
    }

    /**
     * Waits for room in the caller's process, until {@link #release} is called.
     *
     * @param onRoom starts the write, on any thread; must neither block nor throw
     * @param onTimeout ends the write with {@code DEADLINE_EXCEEDED} after {@code maxWaitNanos}
     */
    public void await(long maxWaitNanos, Runnable onRoom, Consumer<KvException> onTimeout) {
      enqueue(maxWaitNanos, onRoom, () -> onTimeout.accept(noRoom(ErrorCode.DEADLINE_EXCEEDED)));
    }

    /**
     * Like {@link #await}, on a node. It rejects the write with {@code OVERLOADED} {@linkplain
     * WriteWait while the client can still learn of that}.
     */
    public void awaitOnNode(
        RequestContext context, Runnable onRoom, Consumer<KvException> onRejection) {
      enqueue(
          WriteWait.limitNanos(context.remainingNanos(clock.nanos())),
          onRoom,
          () -> onRejection.accept(noRoom(ErrorCode.OVERLOADED)));
    }

    private void enqueue(long maxWaitNanos, Runnable onRoom, Runnable onTimeout) {
      synchronized (WriteResults.this) {
        if (isReleased) {
          return;
        }
        start = onRoom;
        timeout = timer.apply(() -> expire(onTimeout), Duration.ofNanos(Math.max(0, maxWaitNanos)));
        waiting.add(this);
      }
      admit.run();
    }

    private void expire(Runnable onTimeout) {
      if (withdraw()) {
        onTimeout.run();
      }
    }

    /** Ends the wait. Returns true if the write was still waiting, and so will never start. */
    public boolean withdraw() {
      synchronized (WriteResults.this) {
        if (!waiting.remove(this)) {
          return false;
        }
      }
      timeout.cancel();
      return true;
    }

    /**
     * Counts the result at its real size. The result of a write is always kept. Waiting writes
     * start at the next {@link #release}, which a transport calls for many results in a row.
     */
    public void settle(long resultBytes) {
      synchronized (WriteResults.this) {
        if (!isInFlight) {
          return;
        }
        expectedBytes = Math.max(resultBytes, expectedBytes - expectedBytes / DECAY_DIVISOR);
        hold(this, resultBytes);
      }
    }

    @Override
    public void release() {
      synchronized (WriteResults.this) {
        isReleased = true;
        waiting.remove(this);
        hold(this, 0);
      }
      timeout.cancel();
      admit.run();
    }
  }
}
