package dev.quoin.kv.core.session;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.spi.message.RequestContext;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The writes of one session whose results the client has not acknowledged, by sequence number. A
 * retry finds its first attempt here and is not executed again. This is section 6.3 of Ongaro's
 * dissertation (2014), with a window instead of one result so that a client can have many writes in
 * flight. Not thread-safe.
 *
 * @param <T> the state of one write
 */
public final class SessionWindow<T> {
  /** The maximum number of unacknowledged writes. The standalone record format depends on it. */
  public static final int SIZE = 1024;

  private final TreeMap<Long, T> writes = new TreeMap<>();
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

  /** Returns the sequence number up to which the client has seen all results. */
  long acknowledged() {
    return acknowledged;
  }

  void acknowledge(long sequence) {
    if (sequence > acknowledged) {
      acknowledged = sequence;
      writes.headMap(sequence, true).values().removeIf(isFinished);
    }
  }

  /** Returns the refusal of a write whose result was acknowledged and dropped, or else null. */
  Result.@Nullable Refused refusal(long sequence) {
    return sequence <= acknowledged ? Result.Refused.forgotten(sequence, acknowledged) : null;
  }

  @Nullable T get(long sequence) {
    return writes.get(sequence);
  }

  /** Records the state of a write, or drops the write if it is finished and acknowledged. */
  void put(long sequence, T write) {
    if (sequence <= acknowledged && isFinished.test(write)) {
      remove(sequence);
    } else {
      writes.put(sequence, write);
    }
  }

  void remove(long sequence) {
    writes.remove(sequence);
  }

  int size() {
    return writes.size();
  }

  boolean hasInFlight() {
    return !writes.values().stream().allMatch(isFinished);
  }

  /** Returns the sequence number up to which all writes are acknowledged and finished. */
  long settled() {
    return writes.isEmpty() ? acknowledged : Math.min(acknowledged, writes.firstKey() - 1);
  }
}
