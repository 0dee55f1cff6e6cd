package dev.quoin.kv.cluster.requests;

import dev.quoin.kv.core.RequestService;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.spi.message.Response;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A scan that waits for its keyspace to be looked up. For one thread at a time. */
final class DeferredScan implements RequestService.Pages {
  private final CompletableFuture<Boolean> found;
  private final Supplier<RequestService.Pages> scan;
  private final Response emptyPage;
  private volatile RequestService.@Nullable Pages pages;
  private volatile boolean ended;

  /** Runs {@code scan} if the keyspace is {@code found}, or else returns {@code emptyPage}. */
  DeferredScan(
      CompletableFuture<Boolean> found, Supplier<RequestService.Pages> scan, Response emptyPage) {
    this.found = found;
    this.scan = scan;
    this.emptyPage = emptyPage;
  }

  @Override
  public boolean hasNext() {
    RequestService.Pages known = pages;
    return known == null ? !ended : known.hasNext();
  }

  @Override
  public void next(RequestService.Caller caller) {
    RequestService.Pages known = pages;
    if (known != null) {
      known.next(caller);
      return;
    }
    var _ =
        found
            .thenAccept(exists -> first(exists, caller))
            .exceptionally(failure -> {
              caller.fail(Futures.unwrap(failure));
              return null;
            });
  }

  private void first(boolean exists, RequestService.Caller caller) {
    if (exists) {
      RequestService.Pages started = scan.get();
      pages = started;
      started.next(caller);
    } else {
      ended = true;
      caller.answer(emptyPage);
    }
  }
}
