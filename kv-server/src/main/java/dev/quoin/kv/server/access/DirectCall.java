package dev.quoin.kv.server.access;

import dev.quoin.kv.Entry;
import dev.quoin.kv.Scan;
import dev.quoin.kv.core.RequestService;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A request that the node itself sends to its store or cluster, outside admission control. */
record DirectCall(CompletableFuture<Response> result) implements RequestService.Caller {
  static CompletableFuture<Response> execute(
      RequestService store, RequestContext context, Request request) {
    return start(caller -> store.execute(context, request, caller));
  }

  /** Returns all entries of a keyspace, which need not exist. */
  static CompletableFuture<List<Entry>> scan(
      RequestService store, RequestContext context, String keyspace) {
    return CompletableFuture.completedFuture(
            new Request.Scan(keyspace, Scan.all(), Request.Scan.ALL_PAGES))
        .thenCompose(scan -> collect(store.scan(context, scan), new ArrayList<>()));
  }

  private static CompletableFuture<List<Entry>> collect(
      RequestService.Pages pages, List<Entry> entries) {
    return start(pages::next)
        .thenCompose(
            page -> {
              entries.addAll(((Response.Page) page).entries());
              return pages.hasNext()
                  ? collect(pages, entries)
                  : CompletableFuture.completedFuture(entries);
            });
  }

  private static CompletableFuture<Response> start(Consumer<DirectCall> request) {
    DirectCall call = new DirectCall(new CompletableFuture<>());
    try {
      request.accept(call);
    } catch (RuntimeException e) {
      call.fail(e);
    }
    return call.result;
  }

  @Override
  public void answer(Response response) {
    if (response instanceof Response.Failed failed) {
      fail(failed.toException());
    } else {
      result.complete(response);
    }
  }

  @Override
  public void fail(Throwable failure) {
    result.completeExceptionally(failure);
  }
}
