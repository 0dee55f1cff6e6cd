package dev.quoin.kv.cluster.controller;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Loops over asynchronous steps. */
final class AsyncLoops {
  private AsyncLoops() {}

  /** Repeats a step on {@code executor} until it returns true or fails. */
  static CompletableFuture<Void> until(
      Executor executor, Supplier<CompletableFuture<Boolean>> step) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    repeat(executor, step, done);
    return done;
  }

  private static void repeat(
      Executor executor, Supplier<CompletableFuture<Boolean>> step, CompletableFuture<Void> done) {
    var _ =
        CompletableFuture.completedFuture(step)
            .thenComposeAsync(Supplier::get, executor)
            .whenComplete((isLast, failure) -> {
              if (failure != null) {
                done.completeExceptionally(failure);
              } else if (isLast) {
                done.complete(null);
              } else {
                repeat(executor, step, done);
              }
            });
  }

  /** Runs a task for every item, at most {@code limit} at a time. Fails once all have ended. */
  static <T> CompletableFuture<Void> forEach(
      List<T> items, int limit, Executor executor, Function<T, CompletableFuture<?>> task) {
    AtomicInteger next = new AtomicInteger();
    Supplier<CompletableFuture<Boolean>> step =
        () -> {
          int index = next.getAndIncrement();
          return index < items.size()
              ? task.apply(items.get(index)).thenApply(done -> false)
              : CompletableFuture.completedFuture(true);
        };
    return CompletableFuture.allOf(
        IntStream.range(0, Math.min(limit, items.size()))
            .mapToObj(worker -> until(executor, step))
            .toArray(CompletableFuture[]::new));
  }
}
