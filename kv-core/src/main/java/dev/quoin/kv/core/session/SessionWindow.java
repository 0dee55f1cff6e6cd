package dev.quoin.kv.core.session;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.message.RequestContext;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The writes of one session whose results the client has not acknowledged, by sequence number. A
 * retry finds its first attempt here and is not executed again. This is section 6.3 of Ongaro's
 * dissertation (2014), with a window instead of one result so that a client can have many writes in
 * flight. Not thread-safe.
 *
 * @param <T> the state of one write
 */
@Internal
public final class SessionWindow<T> {
  /** The maximum number of unacknowledged writes. The standalone record format depends on it. */
  public static final int SIZE = 1024;

  private static final long[] NO_SEQUENCES = {};
  private static final Object[] NO_WRITES = {};

  /** The approximate memory of a slot. About every second one has a result. */
  private static final int SLOT_BYTES = 56;

  // The writes are in the slots from head to tail, ordered by sequence number. Nearly all are added
  // at the tail and dropped at the head.
  private long[] sequences = NO_SEQUENCES;
  private @Nullable Object[] writes = NO_WRITES;
  private int head;
  private int tail;

  private final Predicate<T> isFinished;
  private long acknowledged;

  /** Creates a window that keeps an acknowledged write until {@code isFinished} holds for it. */
  SessionWindow(Predicate<T> isFinished) {
    this.isFinished = isFinished;
  }

  /** Throws INVALID_ARGUMENT unless the context's sequence number is unacknowledged and valid. */
  public static void checkSequence(RequestContext context) {
    if (context.acknowledged() < 0 || context.acknowledged() >= context.sequence()) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "sequence: %s, acknowledged: %s (expected: 0 <= acknowledged < sequence)"
              .formatted(context.sequence(), context.acknowledged()));
    }
  }

  /**
   * Returns whether a window keeps a result itself. Any other has no fixed size, or refers to its
   * whole request, so the rare retry reads it from the session's record.
   */
  static boolean keeps(Result result) {
    return result instanceof Result.Written
        || result instanceof Result.Deleted
        || result instanceof Result.Updated
        || result instanceof Result.ConditionFailed
        || result instanceof Result.Done;
  }

  /** Returns the approximate memory usage. */
  int bytes() {
    return writes.length * SLOT_BYTES;
  }

  /** Returns the sequence number up to which the client has seen all results. */
  long acknowledged() {
    return acknowledged;
  }

  void acknowledge(long sequence) {
    if (sequence <= acknowledged) {
      return;
    }
    acknowledged = sequence;
    int kept = slotOf(sequence);
    kept += has(kept, sequence) ? 1 : 0;
    for (int slot = kept - 1; slot >= head; slot--) {
      if (!isFinished.test(at(slot))) {
        kept--;
        sequences[kept] = sequences[slot];
        writes[kept] = writes[slot];
      }
    }
    Arrays.fill(writes, head, kept, null);
    head = kept;
  }

  /** Returns the refusal of a write whose result was acknowledged and dropped, or else null. */
  Result.@Nullable Refused refusal(long sequence) {
    return sequence <= acknowledged ? Result.Refused.forgotten(sequence, acknowledged) : null;
  }

  @Nullable T get(long sequence) {
    int slot = slotOf(sequence);
    return has(slot, sequence) ? at(slot) : null;
  }

  /** Records the state of a write, or drops the write if it is finished and acknowledged. */
  void put(long sequence, T write) {
    if (sequence <= acknowledged && isFinished.test(write)) {
      remove(sequence);
      return;
    }
    if (tail == writes.length) {
      int capacity = 2 * size() + 2;
      // Both arrays are allocated before either is replaced.
      long[] moved = Arrays.copyOfRange(sequences, head, head + capacity);
      writes = Arrays.copyOfRange(writes, head, head + capacity);
      sequences = moved;
      tail -= head;
      head = 0;
    }
    int slot = slotOf(sequence);
    if (!has(slot, sequence)) {
      shift(slot, 1);
    }
    sequences[slot] = sequence;
    writes[slot] = write;
  }

  void remove(long sequence) {
    int slot = slotOf(sequence);
    if (has(slot, sequence)) {
      shift(slot + 1, -1);
      writes[tail] = null;
    }
  }

  int size() {
    return tail - head;
  }

  boolean hasInFlight() {
    return !IntStream.range(head, tail).mapToObj(this::at).allMatch(isFinished);
  }

  /** Returns the sequence number up to which all writes are acknowledged and finished. */
  long settled() {
    return head == tail ? acknowledged : Math.min(acknowledged, sequences[head] - 1);
  }

  /** Returns the slot that has a sequence number, or at which it belongs. */
  private int slotOf(long sequence) {
    if (head == tail || sequences[tail - 1] < sequence) {
      return tail;
    }
    int found = Arrays.binarySearch(sequences, head, tail, sequence);
    return found >= 0 ? found : -found - 1;
  }

  private boolean has(int slot, long sequence) {
    return slot < tail && sequences[slot] == sequence;
  }

  @SuppressWarnings("unchecked") // Only put() stores writes.
  private T at(int slot) {
    return (T) Objects.requireNonNull(writes[slot]);
  }

  /** Moves the writes from {@code slot} on, and with them the tail. */
  private void shift(int slot, int distance) {
    if (slot < tail) {
      System.arraycopy(sequences, slot, sequences, slot + distance, tail - slot);
      System.arraycopy(writes, slot, writes, slot + distance, tail - slot);
    }
    tail += distance;
  }
}
