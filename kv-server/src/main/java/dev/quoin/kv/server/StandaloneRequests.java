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
import dev.quoin.kv.spi.runtime.Platform;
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
  private final SyncQueue syncs;

  StandaloneRequests(StoreService store, Supplier<Map<String, String>> facts, Platform platform) {
    this.store = store;
    this.facts = facts;
    this.tracer = platform.tracer();
    this.syncs = new SyncQueue(platform.scheduler());
  }

  @Override
  public void execute(RequestContext context, Request request, Caller caller) {
    switch (RequestType.of(request)) {
      case DESCRIBE -> caller.answer(new Response.Described(facts.get()));
      case OPEN_SESSION ->
          caller.answer(store.openSession((Request.OpenSession) request, caller.client()));
      case WATCH -> watch(context, (Request.Watch) request, caller);
      default -> {
        if (syncsWithoutThread(context, request)) {
          Supplier<Response> synced = store.begin(context, request);
          answerAfterSync(List.of(caller), () -> List.of(synced.get()));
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
    return context.trace() == null && store.canBegin(write);
  }

  @Override
  public void executeWrites(List<? extends Write> writes) {
    List<RequestContext> contexts = new ArrayList<>(writes.size());
    List<Request> requests = new ArrayList<>(writes.size());
    for (Write write : writes) {
      contexts.add(write.context());
      requests.add(write.request());
    }
    if (!writes.isEmpty() && syncsWithoutThread(contexts.get(0), requests.get(0))) {
      answerAfterSync(writes, store.beginAll(contexts, requests));
    } else {
      answer(writes, store.executeAll(contexts, requests));
    }
  }

  private void answerAfterSync(List<? extends Caller> callers, Supplier<List<Response>> synced) {
    syncs.add(
        () -> {
          try {
            answer(callers, synced.get());
          } catch (RuntimeException | Error e) {
            callers.forEach(caller -> caller.fail(e));
          }
        });
  }

  private static void answer(List<? extends Caller> callers, List<Response> responses) {
    for (int i = 0; i < callers.size(); i++) {
      if (responses.get(i) instanceof Response.Failed failed) {
        callers.get(i).fail(failed.toException());
      } else {
        callers.get(i).answer(responses.get(i));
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
