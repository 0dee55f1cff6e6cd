package dev.quoin.kv.cluster.requests;

import dev.quoin.kv.core.RequestService;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.spi.message.Response;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A scan that starts again if a shard rejects its first page, because the keyspace was dropped. A
 * drop between two pages fails the scan, as in an embedded store. For one thread at a time.
 */
final class ReroutedScan implements RequestService.Pages {
  private final Function<Throwable, CompletableFuture<RequestService.Pages>> restart;
  private volatile RequestService.Pages pages;
  private volatile boolean hasBegun;

  ReroutedScan(
      RequestService.Pages pages,
      Function<Throwable, CompletableFuture<RequestService.Pages>> restart) {
    this.pages = pages;
    this.restart = restart;
  }

  @Override
  public boolean hasNext() {
    return pages.hasNext();
  }

  @Override
  public void next(RequestService.Caller caller) {
    boolean isFirst = !hasBegun;
    hasBegun = true;
    pages.next(isFirst ? new FirstPage(caller) : caller);
  }

  private final class FirstPage implements RequestService.Caller {
    private final RequestService.Caller caller;

    FirstPage(RequestService.Caller caller) {
      this.caller = caller;
    }

    @Override
    public void answer(Response response) {
      caller.answer(response);
    }

    @Override
    public void fail(Throwable failure) {
      if (!Drops.mayBeOfDrop(failure)) {
        caller.fail(failure);
        return;
      }
      var _ =
          restart
              .apply(failure)
              .thenAccept(restarted -> {
                pages = restarted;
                restarted.next(caller);
              })
              .exceptionally(again -> {
                caller.fail(Futures.unwrap(again));
                return null;
              });
    }
  }
}
