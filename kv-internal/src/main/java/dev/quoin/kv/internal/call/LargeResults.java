package dev.quoin.kv.internal.call;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.concurrent.Callbacks;
import dev.quoin.kv.spi.internal.Share;
import dev.quoin.kv.spi.runtime.ProcessMemory;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the memory of the results of reads that wait for slow continuations. Thread-safe.
 *
 * <p>The size of a result is known only when it arrives. So a result that does not fit is dropped,
 * and its read waits for room, which is then reserved for its only repetition.
 */
public final class LargeResults {
  /** A result up to this size is no larger than the read that would wait in its place. */
  public static final int MAX_SMALL_BYTES = AcceptedCalls.CALL_BYTES;

  private final Callbacks callbacks;
  private final Scheduler scheduler;
  private final SharedValues shared = new SharedValues();

  // Guarded by this.
  private final Set<ReadRoom> waiting = new LinkedHashSet<>();
  private long heldBytes;

  LargeResults(Callbacks callbacks, Scheduler scheduler) {
    this.callbacks = callbacks;
    this.scheduler = scheduler;
  }

  /**
   * Counts the result of a read and returns true, unless there is no room. Follow with {@link
   * #queue}, or else with {@link #await}.
   *
   * @param values the parts of the result that other results may have too; see {@link SharedValues}
   */
  public synchronized boolean tryHold(long bytes, List<Bytes> values) {
    long added = bytes - shared.hold(values);
    if (added == bytes && !hasRoom()) {
      shared.release(values);
      return false;
    }
    heldBytes += added;
    return true;
  }

  /**
   * Lets a read whose result was refused wait for room.
   *
   * @param repeat starts the read again without blocking. The read must end through that room
   * @param fail ends the read if its time runs out first
   */
  public void await(
      long bytes, long timeoutNanos, Consumer<ReadRoom> repeat, Consumer<KvException> fail) {
    ReadRoom room = new ReadRoom(bytes, repeat);
    synchronized (this) {
      room.timer =
          scheduler.schedule(() -> expire(room, fail), Duration.ofNanos(Math.max(0, timeoutNanos)));
      waiting.add(room);
    }
    release(0, List.of());
  }

  /** Returns the number of reads that wait for room. */
  synchronized int waiting() {
    return waiting.size();
  }

  private boolean hasRoom() {
    return heldBytes < Share.LARGE_RESULTS.of(ProcessMemory.limitBytes());
  }

  /** Queues the completion of a read. Its result stays counted until that begins to run. */
  public void queue(Runnable completion, long bytes, List<Bytes> values) {
    callbacks.execute(() -> {
      try {
        release(bytes, values);
      } finally {
        completion.run();
      }
    });
  }

  private void release(long bytes, List<Bytes> values) {
    List<ReadRoom> granted = new ArrayList<>(0);
    synchronized (this) {
      heldBytes -= bytes - shared.release(values);
      for (Iterator<ReadRoom> first = waiting.iterator(); first.hasNext() && hasRoom(); ) {
        ReadRoom room = first.next();
        first.remove();
        heldBytes += room.bytes;
        granted.add(room);
      }
    }
    granted.forEach(ReadRoom::start);
  }

  private void expire(ReadRoom room, Consumer<KvException> fail) {
    synchronized (this) {
      if (!waiting.remove(room)) {
        return;
      }
    }
    fail.accept(
        KvException.notApplied(
            ErrorCode.DEADLINE_EXCEEDED,
            "the deadline passed while earlier results were waiting for slow continuations of"
                + " asynchronous calls; start fewer calls at a time, or raise the timeout"));
  }

  /** The room for the result of a repeated read. */
  public final class ReadRoom {
    private final long bytes;
    private final Consumer<ReadRoom> repeat;
    private Scheduler.@Nullable Cancellable timer;

    private ReadRoom(long bytes, Consumer<ReadRoom> repeat) {
      this.bytes = bytes;
      this.repeat = repeat;
    }

    private void start() {
      if (timer != null) {
        timer.cancel();
      }
      repeat.accept(this);
    }

    /** Queues the completion of the read, also if it has failed. Must be called exactly once. */
    public void complete(Runnable completion) {
      queue(completion, bytes, List.of());
    }
  }
}
