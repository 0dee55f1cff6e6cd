package dev.quoin.kv.internal.call;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The time at which the current thread began a transaction. A client's queue orders the calls of
 * that transaction by it. If each went to the end of a long queue, all transactions of a burst
 * would reach their commits together, and too late.
 */
public final class WorkStart {
  private static final ScopedValue<Long> NANOS = ScopedValue.newInstance();

  private WorkStart() {}

  /** Runs work that began at the given time. Nested work keeps the time of the outer one. */
  public static <T extends @Nullable Object> T run(long nanos, Supplier<T> work) {
    return ScopedValue.where(NANOS, orElse(nanos)).call(work::get);
  }

  /** Returns when the work of this thread began, or {@code nowNanos} outside such work. */
  public static long orElse(long nowNanos) {
    return NANOS.orElse(nowNanos);
  }
}
