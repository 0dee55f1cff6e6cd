package dev.quoin.kv.internal.concurrent;

import dev.quoin.kv.spi.runtime.Scheduler;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Waits for futures, and removes the {@link CompletionException}s that wrap their failures. */
public final class Futures {
  private Futures() {}

  /** Returns the exception that originally failed a future. */
  public static Throwable unwrap(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof CompletionException && cause != null ? unwrap(cause) : failure;
  }

  /** Returns a future with the same result, whose callbacks receive the original exception. */
  public static <T extends @Nullable Object> CompletableFuture<T> unwrapping(
      CompletableFuture<T> future) {
    CompletableFuture<T> plain = new CompletableFuture<>();
    var _ =
        future.whenComplete((result, failure) -> {
          if (failure == null) {
            plain.complete(result);
          } else {
            plain.completeExceptionally(unwrap(failure));
          }
        });
    return plain;
  }

  /** Waits for a future and throws its original exception, if that is unchecked. */
  public static <T> T join(CompletableFuture<T> future) {
    try {
      return future.join();
    } catch (CompletionException e) {
      throw unwrap(e) instanceof RuntimeException cause ? cause : e;
    }
  }

  /** Waits until a future completes, the time is over or the thread has its interrupt status. */
  public static void awaitAtMost(Scheduler scheduler, CompletableFuture<?> event, long nanos) {
    try {
      var _ = scheduler.awaitNanos(event, nanos);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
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
