package dev.quoin.kv.internal.wire;

import java.util.function.Supplier;

/** A supplier whose {@link #get} returns the previous value while its source is unavailable. */
public interface FallbackSupplier<T> extends Supplier<T> {
  /** Returns the current value, or throws if the source is unavailable. May block. */
  T current();
}
