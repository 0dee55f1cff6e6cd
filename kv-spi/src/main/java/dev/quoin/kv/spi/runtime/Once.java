package dev.quoin.kv.spi.runtime;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A thread-safe, memoizing supplier. It computes its value on first use, and tries again on the
 * next call if that computation throws.
 */
public final class Once<T> implements Supplier<T> {
  private final Supplier<T> factory;
  private volatile @Nullable T value;

  /** Creates a supplier that gets its value from {@code factory}. */
  public Once(Supplier<T> factory) {
    this.factory = factory;
  }

  @Override
  public T get() {
    T current = value;
    return current == null ? compute() : current;
  }

  private synchronized T compute() {
    T current = value;
    if (current == null) {
      current = factory.get();
      value = current;
    }
    return current;
  }
}
