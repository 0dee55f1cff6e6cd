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
    List<Entry> entries = new ArrayList<>();
    return forEach(store, context, keyspace, Scan.all(), entries::add).thenApply(done -> entries);
  }

  /** Passes the entries of a scan to an action. If that throws, the scan fails. */
  static CompletableFuture<?> forEach(
      RequestService store,
      RequestContext context,
      String keyspace,
      Scan scan,
      Consumer<Entry> action) {
    return CompletableFuture.completedFuture(
            new Request.Scan(keyspace, scan, Request.Scan.ALL_PAGES))
        .thenCompose(request -> forEach(store.scan(context, request), action));
  }

  private static CompletableFuture<Response> forEach(
      RequestService.Pages pages, Consumer<Entry> action) {
    return start(pages::next)
        .thenCompose(page -> {
          ((Response.Page) page).entries().forEach(action);
          return pages.hasNext() ? forEach(pages, action) : CompletableFuture.completedFuture(page);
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
