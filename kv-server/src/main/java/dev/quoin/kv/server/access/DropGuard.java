package dev.quoin.kv.server.access;

import dev.quoin.kv.Scan;
import dev.quoin.kv.core.RequestService;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.internal.wire.OwnKeyspaces;
import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;

/** Executes drops, but keeps the {@link OwnKeyspaces} while they are in use. Thread-safe. */
@Internal
public record DropGuard(RequestService store) {
  /** Drops a keyspace, under the rules of {@link RequestService#execute}. */
  public void drop(
      RequestContext context, Request.DropKeyspace request, RequestService.Caller caller) {
    String name = request.name();
    if (!OwnKeyspaces.contains(name)) {
      store.execute(context, request, caller);
      return;
    }
    var _ =
        DirectCall.forEach(
                store,
                RequestContext.until(context.deadlineNanos()),
                name,
                Scan.all().keysOnly(),
                entry -> OwnKeyspaces.checkDroppable(name, entry))
            .thenRun(() -> store.execute(context, request, caller))
            .exceptionally(failure -> {
              caller.fail(Futures.unwrap(failure));
              return null;
            });
  }
}
