package dev.quoin.kv.internal.concurrent;

import dev.quoin.kv.spi.runtime.Platform;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A FIFO queue for each key, whose first few members may proceed. Joining, and leaving from any
 * position, take constant time. The JDK's locks and semaphores instead search their whole queue
 * whenever a waiter times out or is interrupted. Thread-safe.
 */
public final class Turns<K> {
  private final ToIntFunction<K> widths;

  /** Guarded by this. */
  private final Map<K, Line> lines = new HashMap<>();

  /** Creates queues in each of which {@code width} members have their turn at the same time. */
  public Turns(int width) {
    this(_ -> width);
  }

  /** Creates queues whose width depends on their key. */
  public Turns(ToIntFunction<K> widths) {
    this.widths = widths;
  }

  /** The members of one queue. Those that wait form a list, which changes without allocating. */
  private final class Line {
    int proceeding;
    @Nullable Turn first;
    @Nullable Turn last;

    void add(Turn turn) {
      turn.previous = last;
      if (last == null) {
        first = turn;
      } else {
        last.next = turn;
      }
      last = turn;
      turn.isWaiting = true;
    }

    void remove(Turn turn) {
      if (turn.previous == null) {
        first = turn.next;
      } else {
        turn.previous.next = turn.next;
      }
      if (turn.next == null) {
        last = turn.previous;
      } else {
        turn.next.previous = turn.previous;
      }
      turn.previous = null;
      turn.next = null;
      turn.isWaiting = false;
    }
  }

  /** A position in a queue. It must be closed, whether or not its turn has come. */
  public final class Turn implements AutoCloseable {
    private final K key;
    private final CompletableFuture<Boolean> ready = new CompletableFuture<>();

    // Guarded by the queues.
    private @Nullable Line line;
    private @Nullable Turn previous;
    private @Nullable Turn next;
    private boolean isWaiting;

    private Turn(K key) {
      this.key = key;
    }

    /** Returns a future that completes when the turn has come. */
    public CompletableFuture<?> ready() {
      return ready;
    }

    /** Waits for the turn in real time, and returns whether it has come. */
    public boolean await(long nanos) throws InterruptedException {
      return Platform.system().scheduler().awaitNanos(ready, nanos);
    }

    /** Leaves the queue, and passes the turn on if it had come. Idempotent. */
    @Override
    public void close() {
      Turn successor = leave(this);
      if (successor != null) {
        successor.ready.complete(true);
      }
    }
  }

  /** Joins the queue of a key. Does not block. */
  public synchronized Turn enter(K key) {
    Turn turn = new Turn(key);
    Line line = lines.computeIfAbsent(key, _ -> new Line());
    turn.line = line;
    if (line.proceeding < widths.applyAsInt(key)) {
      line.proceeding++;
      turn.ready.complete(true);
    } else {
      line.add(turn);
    }
    return turn;
  }

  /** Returns whether the queue of a key has no members. */
  public synchronized boolean isEmpty(K key) {
    return !lines.containsKey(key);
  }

  /** Removes a member, and returns the one that gets its turn, if any. */
  private synchronized @Nullable Turn leave(Turn turn) {
    Line line = turn.line;
    turn.line = null;
    if (line == null) {
      return null;
    } else if (turn.isWaiting) {
      line.remove(turn);
      return null;
    }
    Turn successor = line.first;
    if (successor != null) {
      line.remove(successor);
    } else if (--line.proceeding == 0) {
      lines.remove(turn.key);
    }
    return successor;
  }
}
