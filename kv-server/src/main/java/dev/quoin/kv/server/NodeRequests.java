package dev.quoin.kv.server;

import dev.quoin.kv.core.RequestService;
import dev.quoin.kv.core.export.Export;
import dev.quoin.kv.core.export.RemoteExport;
import dev.quoin.kv.server.access.DropGuard;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.message.Response;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Passes each request to the handler of its type, or to the backend if the type has none. The
 * handlers are the same on a standalone node and in a cluster.
 */
final class NodeRequests implements RequestService {
  /** Executes one type of request, under the rules of {@link RequestService#execute}. */
  interface Handler<R extends Request> {
    void execute(RequestContext context, R request, Caller caller);
  }

  private final Map<Class<?>, Handler<Request>> handlers = new HashMap<>();
  private final RequestService backend;
  private final Export export;
  private final Compactions compactions;

  NodeRequests(NodeBackend backend, NodeFacts facts, Compactions compactions) {
    this.backend = backend.requests(facts::describe);
    this.export = backend.export();
    this.compactions = compactions;
    add(Request.Export.class, this::export);
    add(Request.Administer.class, this::administer);
    add(Request.DropKeyspace.class, new DropGuard(this.backend)::drop);
  }

  /** Returns the backend, for requests that no handler should see. */
  RequestService backend() {
    return backend;
  }

  /** Adds or replaces a handler. Must be called before the first request. */
  <R extends Request> void add(Class<R> kind, Handler<R> handler) {
    handlers.put(
        kind, (context, request, caller) -> handler.execute(context, kind.cast(request), caller));
  }

  @Override
  public void execute(RequestContext context, Request request, Caller caller) {
    Handler<Request> handler = handlers.get(request.getClass());
    if (handler == null) {
      backend.execute(context, request, caller);
    } else {
      handler.execute(context, request, caller);
    }
  }

  private void export(RequestContext context, Request.Export request, Caller caller) {
    caller.answer(new Response.Exported(RemoteExport.serve(export, request.call())));
  }

  private void administer(RequestContext context, Request.Administer request, Caller caller) {
    if (request.action() == Request.Action.COMPACT) {
      compactions.start();
      caller.answer(Response.Done.INSTANCE);
    } else {
      backend.execute(context, request, caller);
    }
  }

  @Override
  public void executeWrites(List<? extends Write> writes) {
    backend.executeWrites(writes);
  }

  @Override
  public boolean takesLong(RequestType type) {
    return backend.takesLong(type);
  }

  @Override
  public boolean syncsWithoutThread(RequestContext context, Request write) {
    return backend.syncsWithoutThread(context, write);
  }

  @Override
  public Pages scan(RequestContext context, Request.Scan scan) {
    return backend.scan(context, scan);
  }
}
