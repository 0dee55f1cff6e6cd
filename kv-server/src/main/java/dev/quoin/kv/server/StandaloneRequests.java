package dev.quoin.kv.server;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.api.internal.DurableCalls.Ends;
import dev.quoin.kv.core.PagedScan;
import dev.quoin.kv.core.RequestService;
import dev.quoin.kv.core.ResponseBudget;
import dev.quoin.kv.core.StoreService;
import dev.quoin.kv.internal.call.DurabilityTokens;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.trace.Span;
import dev.quoin.kv.spi.trace.Tracer;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Executes the requests of a standalone node on its store. */
final class StandaloneRequests implements RequestService {
  private final StoreService store;
  private final Supplier<Map<String, String>> facts;
  private final Tracer tracer;

  StandaloneRequests(StoreService store, Supplier<Map<String, String>> facts, Platform platform) {
    this.store = store;
    this.facts = facts;
    this.tracer = platform.tracer();
  }

  @Override
  public void execute(RequestContext context, Request request, Caller caller) {
    switch (request) {
      case Request.Describe _ -> caller.answer(new Response.Described(facts.get()));
      case Request.OpenSession open -> caller.answer(store.openSession(open, caller.client()));
      case Request.Watch watch -> watch(context, watch, caller);
      default -> {
        Ends ends = DurabilityTokens.parse(context.readToken());
        if (syncsWithoutThread(context, request)) {
          store.submit(context, request, caller);
        } else if (!request.isWrite() && request.key() != null && caller.mayWriteNext()) {
          store.submitRead(context, request, null, caller);
        } else if (ends != null
            && (request instanceof Request.Get || request instanceof Request.GetAll)) {
          store.submitRead(context, request, ends, caller);
        } else if (context.trace() != null && request.isWrite()) {
          caller.answer(executeTraced(context, request));
        } else {
          caller.answer(store.execute(context, request));
        }
      }
    }
  }

  /** The span of a traced write includes its sync. */
  @Override
  public boolean syncsWithoutThread(RequestContext context, Request write) {
    return context.trace() == null && store.canSubmit(write);
  }

  @Override
  public void executeWrites(List<? extends Write> writes) {
    store.submitAll(writes);
  }

  private void watch(RequestContext context, Request.Watch watch, Caller caller) {
    var _ =
        store
            .watch(context, watch)
            .whenComplete((changes, failure) -> {
              if (failure == null) {
                caller.answer(changes.with(ResponseBudget.fit(changes.parts(), 0)));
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
