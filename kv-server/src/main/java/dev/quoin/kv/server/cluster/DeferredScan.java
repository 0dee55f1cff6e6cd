package dev.quoin.kv.server.cluster;

import dev.quoin.kv.server.dispatch.RequestService;
import dev.quoin.kv.spi.internal.Futures;
import dev.quoin.kv.spi.message.Response;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The pages of a scan whose keyspace is still looked for. For one thread at a time. */
final class DeferredScan implements RequestService.Pages {
  private final CompletableFuture<Boolean> found;
  private final Supplier<RequestService.Pages> maker;
  private final Response nothing;
  private volatile RequestService.@Nullable Pages pages;
  private volatile boolean ended;

  /**
   * Makes the pages.
   *
   * @param found whether there is such a keyspace
   * @param maker returns its pages, if there is
   * @param nothing the only page, if there is not
   */
  DeferredScan(
      CompletableFuture<Boolean> found, Supplier<RequestService.Pages> maker, Response nothing) {
    this.found = found;
    this.maker = maker;
    this.nothing = nothing;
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
    var unused =
        found
            .thenAccept(there -> first(there, caller))
            .exceptionally(
                failure -> {
                  caller.fail(Futures.unwrap(failure));
                  return null;
                });
  }

  private void first(boolean there, RequestService.Caller caller) {
    if (there) {
      RequestService.Pages made = maker.get();
      pages = made;
      made.next(caller);
    } else {
      ended = true;
      caller.answer(nothing);
    }
  }
}
