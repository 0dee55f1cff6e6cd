package dev.quoin.kv.cluster.requests;

import dev.quoin.kv.cluster.Answer;
import dev.quoin.kv.internal.concurrent.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Receives the answer to a request, or its failure. Must not throw. */
interface Receiver {
  void answer(Answer answer);

  void fail(Throwable failure);

  /** Reports the outcome of a future. */
  default void await(CompletableFuture<Answer> future) {
    after(future, this::answer);
  }

  /** Continues once a step has succeeded. Reports a failure of the step or of {@code next}. */
  default <T> void after(CompletableFuture<T> step, Consumer<T> next) {
    var _ =
        step.whenComplete((result, failure) -> {
          if (failure != null) {
            fail(Futures.unwrap(failure));
            return;
          }
          try {
            next.accept(result);
          } catch (RuntimeException | Error e) {
            fail(e);
          }
        });
  }
}
