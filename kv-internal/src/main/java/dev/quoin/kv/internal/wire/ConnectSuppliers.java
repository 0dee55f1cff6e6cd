package dev.quoin.kv.internal.wire;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.tls.Tls;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Calls the application's suppliers for a connection attempt. They run on the scheduler, so that
 * they cannot block an event loop. One that throws, returns null or exceeds the timeout fails the
 * attempt with {@code UNAVAILABLE} and the cause.
 */
public final class ConnectSuppliers {
  private ConnectSuppliers() {}

  /** Calls a supplier, which failure messages call "the {@code name} supplier". */
  public static <T> CompletableFuture<T> get(
      String name, Supplier<T> supplier, Scheduler scheduler, Duration timeout) {
    CompletableFuture<T> result =
        CompletableFuture.supplyAsync(
            () -> Objects.requireNonNull(supplier.get(), "it returned null"), scheduler::execute);
    Scheduler.Cancellable timer =
        scheduler.schedule(
            () ->
                result.completeExceptionally(
                    new TimeoutException("no result within " + timeout.toMillis() + " ms")),
            timeout);
    return result.handle((value, failure) -> {
      timer.cancel();
      if (failure != null) {
        Throwable cause = Futures.unwrap(failure);
        throw KvException.notApplied(
            ErrorCode.UNAVAILABLE, "the " + name + " supplier failed: " + cause, cause);
      }
      return value;
    });
  }

  /** Returns the current context of a {@link Tls#client} as a configuration that cannot block. */
  public static CompletableFuture<Tls> resolve(Tls tls, Scheduler scheduler, Duration timeout) {
    return get("SSLContext", tls::context, scheduler, timeout)
        .thenApply(context -> Tls.client(() -> context));
  }
}
