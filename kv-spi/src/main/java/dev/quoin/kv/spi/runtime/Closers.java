package dev.quoin.kv.spi.runtime;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * A stack of cleanup actions that run in reverse order of registration. Every action runs even if
 * an earlier one throws. Not thread-safe.
 */
public final class Closers implements AutoCloseable {
  private final Deque<Runnable> closers = new ArrayDeque<>();

  /** Creates an empty stack. */
  public Closers() {}

  /** Registers the action that closes a newly opened resource. */
  public void add(Runnable closer) {
    closers.push(closer);
  }

  /** Runs all actions, then throws the first failure with any others suppressed. Idempotent. */
  @Override
  public void close() {
    Throwable first = null;
    while (!closers.isEmpty()) {
      try {
        closers.pop().run();
      } catch (RuntimeException | Error e) {
        if (first == null) {
          first = e;
        } else if (!first.equals(e)) {
          first.addSuppressed(e);
        }
      }
    }
    if (first instanceof Error error) {
      throw error;
    } else if (first != null) {
      throw (RuntimeException) first;
    }
  }

  /** Runs all actions, adding their failures to {@code failure} as suppressed exceptions. */
  public void closeAfter(Throwable failure) {
    try {
      close();
    } catch (RuntimeException e) {
      failure.addSuppressed(e);
    }
  }
}
