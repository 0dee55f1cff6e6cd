package dev.quoin.kv.spi.internal;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

/** Removes the {@link CompletionException}s in which dependent futures wrap a failure. */
public final class Futures {
  private Futures() {}

  /** Returns the exception that originally failed a future. */
  public static Throwable unwrap(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof CompletionException && cause != null ? unwrap(cause) : failure;
  }

  /** Waits for a future and throws its original exception, if that is unchecked. */
  public static <T> T join(CompletableFuture<T> future) {
    try {
      return future.join();
    } catch (CompletionException e) {
      throw unwrap(e) instanceof RuntimeException cause ? cause : e;
    }
  }

  /** Returns whether a failure, or any of its causes, has a type. */
  public static boolean hasCause(Throwable failure, Class<? extends Throwable> type) {
    // The limit guards against a cycle of causes.
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .limit(100)
        .anyMatch(type::isInstance);
  }
}
