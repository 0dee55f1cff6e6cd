package dev.quoin.kv.boot.cache;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One call's load of a missing key, which knows the loads whose loaders made that call. It must not
 * wait for one of those, because they wait for it. Thread-safe.
 */
final class Load {
  private static final ScopedValue<Load> RUNNING = ScopedValue.newInstance();

  private final CompletableFuture<@Nullable Object> result = new CompletableFuture<>();
  private final @Nullable Load caller;

  /** Must run on the thread that calls the cache. */
  Load() {
    this.caller = RUNNING.isBound() ? RUNNING.get() : null;
  }

  CompletableFuture<@Nullable Object> result() {
    return result;
  }

  /** Runs the loader, on any thread. */
  <T extends @Nullable Object> T run(Supplier<T> loader) {
    return ScopedValue.where(RUNNING, this).call(loader::get);
  }

  /** Returns whether the loader of {@code other} has caused this load, directly or not. */
  boolean isWithin(Load other) {
    for (Load each = caller; each != null; each = each.caller) {
      if (each.equals(other)) {
        return true;
      }
    }
    return false;
  }
}
