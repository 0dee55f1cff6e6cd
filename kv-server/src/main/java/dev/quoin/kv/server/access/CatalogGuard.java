package dev.quoin.kv.server.access;

import dev.quoin.kv.Kv;
import dev.quoin.kv.core.RequestService;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Executes the authorized requests whose side effects on the catalog need a further permission: a
 * transaction creates each keyspace that it names, and a drop removes a quota. Thread-safe.
 */
@Internal
public final class CatalogGuard {
  /** A node's view of the keyspaces, which may lag behind the catalog. Does not block. */
  public interface Keyspaces {
    boolean exists(String keyspace);

    boolean hasQuota(String keyspace);
  }

  private final AccessControl control;
  private final RequestService store;
  private final Keyspaces keyspaces;
  private final DropGuard drops;

  public CatalogGuard(AccessControl control, RequestService store, Keyspaces keyspaces) {
    this.control = control;
    this.store = store;
    this.keyspaces = keyspaces;
    this.drops = new DropGuard(store);
  }

  /** Drops a keyspace. Only a user who may lift its quota may drop one that has a quota. */
  public void drop(
      RequestContext context, Request.DropKeyspace request, RequestService.Caller caller) {
    String name = request.name();
    if (rights(caller).isAdministrator()) {
      drops.drop(context, request, caller);
      return;
    }
    whenCurrent(
        context,
        caller,
        () -> {
          if (keyspaces.hasQuota(name)) {
            throw AccessControl.forbidden(
                caller.identity().name(),
                "admin:* to drop a keyspace that has a quota; delete its entries instead");
          }
          drops.drop(context, request, caller);
        });
  }

  /** Executes a transaction without creating a keyspace that the user may only read. */
  public void transact(
      RequestContext context, Request.Transact transact, RequestService.Caller caller) {
    Set<String> absent = absent(transact, rights(caller));
    if (absent.isEmpty()) {
      store.execute(context, transact, caller);
      return;
    }
    absent.forEach(Arguments::checkKeyspace);
    // Without a shard to lock, nothing keeps a keyspace empty until the transaction's writes
    // commit.
    CompletableFuture<Response> result =
        transact.parts().stream().anyMatch(Request::isWrite)
            ? CompletableFuture.failedFuture(
                AccessControl.forbidden(
                    caller.identity().name(),
                    "write:%s, because a transaction with writes creates the keyspaces that it reads; or create that keyspace first"
                        .formatted(absent.iterator().next())))
            : new ReducedTransaction(transact, absent).execute(store, context);
    // The result holds if the keyspaces are still absent afterwards.
    var _ =
        result.whenComplete((response, failure) ->
            whenCurrent(
                context,
                caller,
                () -> {
                  if (absent.stream().anyMatch(keyspaces::exists)) {
                    transact(context, transact, caller);
                  } else if (failure != null) {
                    caller.fail(Futures.unwrap(failure));
                  } else {
                    caller.answer(response);
                  }
                }));
  }

  private Set<String> absent(Request.Transact transact, Rights rights) {
    Set<String> names = new TreeSet<>();
    transact.checks().forEach(check -> names.add(check.keyspace()));
    transact.parts().forEach(part -> names.add(String.valueOf(part.keyspace())));
    names.removeIf(name -> rights.mayCreate(name) || keyspaces.exists(name));
    return names;
  }

  private Rights rights(RequestService.Caller caller) {
    Rights rights = control.rights(caller.identity());
    if (rights == null) {
      throw AccessControl.invalidIdentity(caller.identity());
    }
    return rights;
  }

  /** Runs a step once the node's view is current, which reading any capacity makes it. */
  private void whenCurrent(RequestContext context, RequestService.Caller caller, Runnable step) {
    var _ =
        DirectCall.execute(
                store,
                RequestContext.until(context.deadlineNanos()),
                new Request.GetCapacity(Kv.DEFAULT_KEYSPACE))
            .thenRun(step)
            .exceptionally(failure -> {
              caller.fail(Futures.unwrap(failure));
              return null;
            });
  }
}
