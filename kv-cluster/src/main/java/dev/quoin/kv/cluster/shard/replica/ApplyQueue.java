package dev.quoin.kv.cluster.shard.replica;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The committed entries that are not yet applied. Payloads are kept in memory up to a limit, and
 * the rest are reread from the log, so a lagging replica needs no extra memory. Thread-safe.
 */
final class ApplyQueue {
  /**
   * A committed entry.
   *
   * @param payload the proposed bytes, or null if they must be read from the log
   * @param local the callers in this process that are waiting for the entry
   */
  record Committed(long index, @Nullable Bytes payload, @Nullable PendingEntry local) {
    int length() {
      return payload == null ? 0 : payload.length();
    }
  }

  private final LongSupplier limitBytes;

  @GuardedBy("this")
  private final ArrayDeque<Committed> entries = new ArrayDeque<>();

  @GuardedBy("this")
  private long bytes;

  @GuardedBy("this")
  private long last;

  /** Creates an empty queue after applied index {@code last}. */
  ApplyQueue(long last, LongSupplier limitBytes) {
    this.last = last;
    this.limitBytes = limitBytes;
  }

  /** Adds an entry. Returns false, and does nothing, if its index is already covered. */
  synchronized boolean add(long index, Bytes payload, @Nullable PendingEntry local) {
    if (index <= last) {
      return false;
    }
    last = index;
    boolean kept = bytes + payload.length() <= limitBytes.getAsLong();
    if (kept || local != null) {
      entries.add(new Committed(index, kept ? payload : null, local));
      bytes += kept ? payload.length() : 0;
    }
    return true;
  }

  /** Advances the commit index to {@code index}, unless it is already higher. */
  synchronized void advanceTo(long index) {
    last = Math.max(last, index);
  }

  /** Returns the commit index, up to which entries may be applied. */
  synchronized long last() {
    return last;
  }

  /**
   * Removes and returns the entry at {@code index}, or returns null if it is not in memory. Moves
   * earlier entries, which no longer need to be applied, to {@code skipped}.
   */
  synchronized @Nullable Committed take(long index, List<Committed> skipped) {
    Committed head = entries.peek();
    while (head != null && head.index() < index) {
      skipped.add(head);
      drop();
      head = entries.peek();
    }
    if (head == null || head.index() != index) {
      return null;
    }
    drop();
    return head;
  }

  /** Returns the entries that were taken last to the head of the queue. */
  synchronized void putBack(List<Committed> taken) {
    for (int i = taken.size() - 1; i >= 0; i--) {
      entries.addFirst(taken.get(i));
      bytes += taken.get(i).length();
    }
  }

  /** Removes and returns all entries in memory. */
  synchronized List<Committed> drain() {
    List<Committed> all = new ArrayList<>(entries);
    entries.clear();
    bytes = 0;
    return all;
  }

  @GuardedBy("this")
  private void drop() {
    bytes -= entries.remove().length();
  }
}
