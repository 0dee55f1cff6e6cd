package dev.quoin.kv;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Derives one operation's future from another's. Unlike {@code thenApply} and {@code handle}, these
 * methods do not wrap failures in a {@code CompletionException}, and they propagate cancellation.
 */
final class AsyncCalls {
  private AsyncCalls() {}

  /** Starts an operation. A {@link KvException} that it throws fails the future instead. */
  static <T> CompletableFuture<T> call(Supplier<CompletableFuture<T>> call) {
    return call(call, result -> result);
  }

  /** Starts an operation and maps its result. */
  static <A, B> CompletableFuture<B> call(
      Supplier<CompletableFuture<A>> call, Function<? super A, ? extends B> mapper) {
    return call(call, mapper, CompletableFuture::completeExceptionally);
  }

  /** Starts a conditional write, whose result is empty if the condition does not hold. */
  static CompletableFuture<Optional<Version>> conditional(
      Supplier<CompletableFuture<Version>> write) {
    return call(
        write,
        Optional::of,
        (result, failure) -> {
          if (failure instanceof KvException known && known.code() == ErrorCode.CONDITION_FAILED) {
            result.complete(Optional.empty());
          } else {
            result.completeExceptionally(failure);
          }
        });
  }

  private static <A, B> CompletableFuture<B> call(
      Supplier<CompletableFuture<A>> call,
      Function<? super A, ? extends B> mapper,
      BiConsumer<CompletableFuture<B>, Throwable> onFailure) {
    CompletableFuture<B> result = new CompletableFuture<>();
    try {
      CompletableFuture<A> source = call.get();
      var unusedCompletion =
          source.whenComplete((value, failure) -> {
            if (failure == null) {
              complete(result, value, mapper);
            } else {
              onFailure.accept(result, unwrap(failure));
            }
          });
      var unusedCancellation = result.whenComplete((ignored, failure) -> source.cancel(false));
    } catch (KvException e) {
      onFailure.accept(result, e);
    }
    return result;
  }

  private static Throwable unwrap(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof CompletionException && cause != null ? cause : failure;
  }

  private static <A, B> void complete(
      CompletableFuture<B> result, A value, Function<? super A, ? extends B> mapper) {
    try {
      result.complete(mapper.apply(value));
    } catch (Throwable e) {
      // Other JVM languages throw checked exceptions without declaring them.
      result.completeExceptionally(e);
    }
  }
}
