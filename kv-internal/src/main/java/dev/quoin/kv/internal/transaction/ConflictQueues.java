package dev.quoin.kv.internal.transaction;

import dev.quoin.kv.spi.message.Check;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * FIFO queues of this process's transactions that conflicted on the same key or range. Only one of
 * them could commit at a time anyway, so they retry one after another. Thread-safe.
 */
final class ConflictQueues {
  /**
   * A key or a key range in a keyspace.
   *
   * @param isOfBounds whether the transactions only need a counter to be within bounds. They have a
   *     queue of their own, because one that has read a busy counter can starve at the head of its
   *     queue
   */
  private record Target(String keyspace, Object keyOrRange, boolean isOfBounds) {
    static Target of(Check conflict) {
      return new Target(
          conflict.keyspace(),
          conflict instanceof Check.OfKey one
              ? one.key()
              : ((Check.RangeUnchanged) conflict).range(),
          conflict instanceof Check.CounterBetween);
    }
  }

  private final Map<Target, Deque<Turn>> queues = new HashMap<>();

  /** A position in a queue. A transaction has at most one at a time, which prevents deadlock. */
  final class Turn implements AutoCloseable {
    private final Target target;
    private final CompletableFuture<Void> ready = new CompletableFuture<>();
    private final Thread thread = Thread.currentThread();

    private Turn(Target target) {
      this.target = target;
    }

    /** Returns a future that completes when all earlier transactions have left the queue. */
    CompletableFuture<Void> ready() {
      return ready;
    }

    boolean isAt(Check conflict) {
      return target.equals(Target.of(conflict));
    }

    /** Leaves the queue, from any position, and wakes the transaction at its head. */
    @Override
    public void close() {
      Turn next = leave(this);
      if (next != null) {
        next.ready.complete(null);
      }
    }
  }

  /** Joins the queue for the key or range of a failed check. */
  Turn enter(Check conflict) {
    Turn turn = new Turn(Target.of(conflict));
    boolean isFirst;
    synchronized (queues) {
      Deque<Turn> queue = queues.computeIfAbsent(turn.target, none -> new ArrayDeque<>());
      queue.add(turn);
      // A nested transaction must not wait for the enclosing one on the same thread.
      isFirst = queue.stream().anyMatch(each -> each != turn && each.thread == turn.thread);
      isFirst |= queue.size() == 1;
    }
    if (isFirst) {
      turn.ready.complete(null);
    }
    return turn;
  }

  /** Removes a turn and returns the new head of its queue, or null if the queue is empty. */
  private @Nullable Turn leave(Turn turn) {
    synchronized (queues) {
      Deque<Turn> queue = queues.getOrDefault(turn.target, new ArrayDeque<>());
      queue.remove(turn);
      if (queue.isEmpty()) {
        queues.remove(turn.target);
      }
      return queue.peek();
    }
  }
}
