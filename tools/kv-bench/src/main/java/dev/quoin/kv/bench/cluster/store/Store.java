package dev.quoin.kv.bench.cluster.store;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.bench.load.Batches;
import dev.quoin.kv.bench.load.Caller;
import dev.quoin.kv.bench.load.Load;
import dev.quoin.kv.bench.load.LoadConnection;
import dev.quoin.kv.bench.load.LoadTarget;
import dev.quoin.kv.bench.load.Operation;
import dev.quoin.kv.bench.run.CpuTime;
import dev.quoin.kv.internal.concurrent.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A replicated store under test, accessed through its regular client library. In a closed loop,
 * each connection is a logical client that waits for its responses. In an open loop, every request
 * is a write. All requests share the store's client. Thread-safe.
 */
public abstract class Store implements LoadTarget, Caller {
  /** Delays the next request after a failure, to avoid a busy loop when the store is down. */
  private static final Executor PAUSE =
      CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS, Runnable::run);

  private final String name;

  protected Store(String name) {
    this.name = name;
  }

  /**
   * Reads or writes one key of the payload without blocking.
   *
   * @return a future that fails if the call fails, or if a read returns no value or one of the
   *     wrong size
   */
  public abstract CompletableFuture<?> call(Operation operation, int key);

  /** Writes one key and waits for the result, through the client's blocking call if it has one. */
  void put(int key) {
    call(Operation.SET, key).join();
  }

  /** Returns a view of this store that turns a random half of the calls into reads. */
  public Store halfReads() {
    return new Store(name) {
      @Override
      public CompletableFuture<?> call(Operation operation, int key) {
        return Store.this.call(
            ThreadLocalRandom.current().nextBoolean() ? Operation.GET : operation, key);
      }
    };
  }

  @Override
  public void call(int key, Callback callback) {
    var _ =
        call(Operation.SET, key)
            .whenComplete((response, failure) -> {
              Throwable cause = cause(failure);
              if (cause == null) {
                callback.accepted();
              } else if (cause instanceof KvException known
                  && known.code() == ErrorCode.OVERLOADED) {
                callback.refused();
              } else {
                callback.failed(cause.toString());
              }
            });
  }

  @Override
  public CompletableFuture<LoadConnection> connect() {
    return CompletableFuture.completedFuture(new Client(this));
  }

  @Override
  public double cpuNanos() {
    return CpuTime.othersNanos();
  }

  private static @Nullable Throwable cause(@Nullable Throwable failure) {
    return failure == null ? null : Futures.unwrap(failure);
  }

  @Override
  public String toString() {
    return name;
  }

  static void ended(Batches batches, @Nullable Throwable failure) {
    if (failure == null) {
      batches.ended(null);
    } else {
      PAUSE.execute(() -> batches.ended(failure.toString()));
    }
  }

  private record Client(Store store) implements LoadConnection {
    @Override
    public CompletableFuture<Void> run(Load load) {
      return new Batches(load, this::send).start();
    }

    private void send(Batches batches, int requests) {
      Load load = batches.load();
      for (int i = 0; i < requests; i++) {
        var _ =
            store
                .call(load.operation(), load.nextKey())
                .whenComplete((response, failure) -> ended(batches, cause(failure)));
      }
    }

    @Override
    public void close() {}
  }
}
