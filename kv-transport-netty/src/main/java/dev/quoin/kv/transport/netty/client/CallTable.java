package dev.quoin.kv.transport.netty.client;

import dev.quoin.kv.spi.runtime.Clock;
import io.netty.channel.EventLoop;
import io.netty.util.collection.IntObjectHashMap;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The unfinished calls of one connection: sent calls by ID, and calls waiting to be sent. Not
 * thread-safe: used on the connection's event loop.
 *
 * <p>A single timer, set to the earliest deadline, serves all calls. Calls usually share the same
 * timeout and complete well before it, so the timer fires about once per timeout period rather than
 * once per call.
 */
final class CallTable {
  private static final long MIN_DELAY_NANOS = 1_000_000;

  /**
   * Odd, so that all IDs are used. Consecutive IDs would form one cluster in the hash table of
   * either side, which every removal has to scan.
   */
  private static final int ID_STEP = 0x9E37_79B9;

  private final EventLoop loop;
  private final Clock clock;
  private final Consumer<PendingCall> expired;
  private final IntObjectHashMap<PendingCall> sent = new IntObjectHashMap<>(4);
  private final Queue<PendingCall> waiting = new ArrayDeque<>(1);
  private int lastId;
  private @Nullable Future<?> timer;
  private long timerAt;

  /** Creates a table. {@code expired} receives each call that times out, and must remove it. */
  CallTable(EventLoop loop, Clock clock, Consumer<PendingCall> expired) {
    this.loop = loop;
    this.clock = clock;
    this.expired = expired;
  }

  /** Returns an ID that no in-flight call uses. */
  int nextId() {
    do {
      lastId += ID_STEP;
    } while (sent.containsKey(lastId));
    return lastId;
  }

  void add(PendingCall call) {
    sent.put(call.id(), call);
    watch(call);
  }

  @Nullable PendingCall get(int id) {
    return sent.get(id);
  }

  @Nullable PendingCall remove(int id) {
    return sent.remove(id);
  }

  void addWaiting(PendingCall call) {
    waiting.add(call);
    watch(call);
  }

  void removeWaiting(PendingCall call) {
    waiting.remove(call);
  }

  /** Removes and returns the oldest waiting call, or null if there is none. */
  @Nullable PendingCall nextWaiting() {
    return waiting.poll();
  }

  boolean hasWaiting() {
    return !waiting.isEmpty();
  }

  /** Removes and returns all waiting calls. */
  List<PendingCall> takeWaiting() {
    List<PendingCall> all = List.copyOf(waiting);
    waiting.clear();
    return all;
  }

  boolean isEmpty() {
    return sent.isEmpty() && waiting.isEmpty();
  }

  /** Removes and returns all calls, and cancels the timer. */
  List<PendingCall> takeAll() {
    List<PendingCall> all = all();
    sent.clear();
    waiting.clear();
    if (timer != null) {
      timer.cancel(false);
      timer = null;
    }
    return all;
  }

  private void watch(PendingCall call) {
    long deadline = call.context().deadlineNanos();
    if (timer == null || deadline - timerAt < 0) {
      set(deadline);
    }
  }

  private void set(long deadline) {
    if (timer != null) {
      timer.cancel(false);
    }
    timerAt = deadline;
    long delay = Math.max(MIN_DELAY_NANOS, deadline - clock.nanos());
    timer = loop.schedule(this::sweep, delay, TimeUnit.NANOSECONDS);
  }

  private void sweep() {
    timer = null;
    long now = clock.nanos();
    List<PendingCall> late = new ArrayList<>();
    PendingCall earliest = null;
    for (PendingCall call : all()) {
      if (call.context().remainingNanos(now) <= 0) {
        late.add(call);
      } else if (earliest == null
          || call.context().deadlineNanos() - earliest.context().deadlineNanos() < 0) {
        earliest = call;
      }
    }
    if (earliest != null) {
      watch(earliest);
    }
    late.forEach(expired);
  }

  private List<PendingCall> all() {
    List<PendingCall> all = new ArrayList<>(sent.values());
    all.addAll(waiting);
    return all;
  }
}
