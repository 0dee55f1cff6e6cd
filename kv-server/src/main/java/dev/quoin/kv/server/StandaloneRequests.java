package dev.quoin.kv.server;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.PagedScan;
import dev.quoin.kv.core.PendingWrites;
import dev.quoin.kv.core.RequestService;
import dev.quoin.kv.core.ResponseBudget;
import dev.quoin.kv.core.StoreService;
import dev.quoin.kv.core.SyncQueue;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.trace.Span;
import dev.quoin.kv.spi.trace.Tracer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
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
    switch (request) {
      case Request.Describe _ -> caller.answer(new Response.Described(facts.get()));
      case Request.OpenSession open -> caller.answer(store.openSession(open, caller.client()));
      case Request.Watch watch -> watch(context, watch, caller);
      default -> {
        if (syncsWithoutThread(context, request)) {
          write(context, request, caller);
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
      PendingWrites pending = store.beginAll(contexts, requests);
      syncs.add(() -> {
        try {
          pending.sync();
          answer(writes, pending.responses());
        } catch (RuntimeException | Error e) {
          writes.forEach(write -> write.fail(e));
        }
      });
    } else {
      answer(writes, store.executeAll(contexts, requests));
    }
  }

  /** Answers after the sync, or at once if the caller's transport waits for the sync itself. */
  private void write(RequestContext context, Request request, Caller caller) {
    PendingWrites pending = store.begin(context, request);
    CompletableFuture<@Nullable Void> synced = new CompletableFuture<>();
    List<Response> early = caller.holdUntil(synced) ? responses(request, pending) : null;
    syncs.add(() -> {
      try {
        KvException failure = pending.sync();
        if (failure == null) {
          synced.complete(null);
        } else {
          synced.completeExceptionally(failure);
        }
        if (early == null) {
          answer(List.of(caller), responses(request, pending));
        }
      } catch (RuntimeException | Error e) {
        synced.completeExceptionally(e);
        caller.fail(e);
      }
    });
    if (early != null) {
      answer(List.of(caller), early);
    }
  }

  private static List<Response> responses(Request request, PendingWrites pending) {
    return List.of(
        request instanceof Request.Many
            ? new Response.Many(pending.responses())
            : pending.responses().get(0));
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
