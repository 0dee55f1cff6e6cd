package dev.quoin.kv.server;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.PagedScan;
import dev.quoin.kv.core.RequestService;
import dev.quoin.kv.core.ResponseBudget;
import dev.quoin.kv.core.StoreService;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.trace.Span;
import dev.quoin.kv.spi.trace.Tracer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Executes the requests of a standalone node on its store. */
final class StandaloneRequests implements RequestService {
  private final StoreService store;
  private final Supplier<Map<String, String>> facts;
  private final Tracer tracer;

  StandaloneRequests(StoreService store, Supplier<Map<String, String>> facts, Tracer tracer) {
    this.store = store;
    this.facts = facts;
    this.tracer = tracer;
  }

  @Override
  public void execute(RequestContext context, Request request, Caller caller) {
    switch (RequestType.of(request)) {
      case DESCRIBE -> caller.answer(new Response.Described(facts.get()));
      case OPEN_SESSION ->
          caller.answer(store.openSession((Request.OpenSession) request, caller.client()));
      case WATCH -> watch(context, (Request.Watch) request, caller);
      default ->
          caller.answer(
              context.trace() != null && request.isWrite()
                  ? executeTraced(context, request)
                  : store.execute(context, request));
    }
  }

  @Override
  public void executeWrites(List<? extends Write> writes) {
    List<RequestContext> contexts = new ArrayList<>(writes.size());
    List<Request> requests = new ArrayList<>(writes.size());
    for (Write write : writes) {
      contexts.add(write.context());
      requests.add(write.request());
    }
    List<Response> responses = store.executeAll(contexts, requests);
    for (int i = 0; i < writes.size(); i++) {
      if (responses.get(i) instanceof Response.Failed failed) {
        writes.get(i).fail(failed.toException());
      } else {
        writes.get(i).answer(responses.get(i));
      }
    }
  }

  private void watch(RequestContext context, Request.Watch watch, Caller caller) {
    var unused =
        store
            .watch(context, watch)
            .whenComplete(
                (changes, failure) -> {
                  if (failure == null) {
                    caller.answer(
                        new Response.Changes(
                            changes.keyspace(), ResponseBudget.fit(changes.parts(), 0)));
                  } else {
                    caller.fail(Futures.unwrap(failure));
                  }
                });
  }

  private Response executeTraced(RequestContext context, Request request) {
    Span span = tracer.begin(Span.Kind.INTERNAL, "apply", context.trace());
    @Nullable ErrorCode failure = ErrorCode.INTERNAL;
    try {
      Response answer = store.execute(context, request);
      failure = null;
      return answer;
    } catch (KvException e) {
      failure = e.code();
      throw e;
    } finally {
      span.end(failure);
    }
  }

  @Override
  public Pages scan(RequestContext context, Request.Scan scan) {
    return new StorePages(store.scan(context, scan));
  }

  private record StorePages(PagedScan scan) implements Pages {
    @Override
    public boolean hasNext() {
      return scan.hasNext();
    }

    @Override
    public void next(Caller caller) {
      caller.answer(scan.next());
    }
  }
}
