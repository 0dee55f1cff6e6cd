package dev.quoin.kv.bench.cluster;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.bench.load.Batches;
import dev.quoin.kv.bench.load.Caller;
import dev.quoin.kv.bench.load.Lane;
import dev.quoin.kv.bench.load.Load;
import dev.quoin.kv.bench.load.Operation;
import dev.quoin.kv.bench.load.Subject;
import dev.quoin.kv.spi.internal.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A store under load: in closed loops each lane is one client that waits for its answers, in open
 * ones requests are writes. All of them share the store's library.
 */
record StoreSubject(Store store) implements Subject, Caller {
  /** A client whose request failed pauses, so that a store that is gone is not called in a spin. */
  private static final Executor PAUSE =
      CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS, Runnable::run);

  @Override
  public CompletableFuture<Lane> connect() {
    return CompletableFuture.completedFuture(new Client(store));
  }

  @Override
  public double cpuNanos() {
    return Processors.othersNanos();
  }

  @Override
  public void call(int key, Ending ending) {
    var unused =
        store
            .call(Operation.SET, key)
            .whenComplete(
                (answer, failure) -> {
                  Throwable cause = cause(failure);
                  if (cause == null) {
                    ending.accepted();
                  } else if (cause instanceof KvException known
                      && known.code() == ErrorCode.OVERLOADED) {
                    ending.refused();
                  } else {
                    ending.failed(cause.toString());
                  }
                });
  }

  private static @Nullable Throwable cause(@Nullable Throwable failure) {
    return failure == null ? null : Futures.unwrap(failure);
  }

  @Override
  public String toString() {
    return store.name();
  }

  private record Client(Store store) implements Lane {
    @Override
    public CompletableFuture<Void> run(Load load) {
      Calls calls = new Calls(store, load);
      calls.batches.next();
      return calls.batches.over();
    }

    @Override
    public void close() {}
  }

  private static final class Calls {
    private final Store store;
    private final Load load;
    private final Batches batches;

    Calls(Store store, Load load) {
      this.store = store;
      this.load = load;
      this.batches = new Batches(load, this::send);
    }

    private void send(int requests) {
      for (int i = 0; i < requests; i++) {
        var unused =
            store
                .call(load.operation(), load.nextKey())
                .whenComplete((answer, failure) -> ended(cause(failure)));
      }
    }

    private void ended(@Nullable Throwable failure) {
      if (failure == null) {
        batches.ended(null);
      } else {
        PAUSE.execute(() -> batches.ended(failure.toString()));
      }
    }
  }
}
