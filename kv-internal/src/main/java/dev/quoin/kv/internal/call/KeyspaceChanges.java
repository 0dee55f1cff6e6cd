package dev.quoin.kv.internal.call;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Route;
import dev.quoin.kv.internal.store.Store;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.RouteRule;

/**
 * One call of {@link Kv#createKeyspace} or {@link Kv#dropKeyspace}. It looks the keyspace up first,
 * so that only the first of many callers writes to the catalog.
 */
public final class KeyspaceChanges {
  private final Store store;
  private final long endNanos;

  /** Starts the call's timeout. */
  public KeyspaceChanges(Store store, long nanos) {
    this.store = store;
    this.endNanos = store.platform().clock().nanos() + nanos;
  }

  /** Implements {@link Kv#createKeyspace}. */
  public void create(String name, Route route) {
    RouteRule rule = RouteRule.of(route);
    Response.Defined found = lookUp(name);
    while (!found.exists()) {
      try {
        send(new Request.CreateKeyspace(name, "", rule));
        return;
      } catch (KvException e) {
        found = lookUpAfter(e, name);
      }
    }
    checkRule(name, found.rule(), rule);
  }

  /** Finds out whether the keyspace exists after all, if the failure leaves that open. */
  private Response.Defined lookUpAfter(KvException failure, String name) {
    boolean isInDoubt = failure.outcome() == Outcome.IN_DOUBT;
    if (failure.code() != ErrorCode.CONDITION_FAILED
        && !(isInDoubt && failure.code().isRetryable())) {
      throw failure;
    }
    try {
      return lookUp(name);
    } catch (KvException e) {
      throw isInDoubt ? failure : e;
    }
  }

  /** Implements {@link Kv#dropKeyspace}. */
  public void drop(String name) {
    Response.Defined found = lookUp(name);
    if (!found.exists()) {
      return;
    }
    try {
      send(new Request.DropKeyspace(name, found.number()));
    } catch (KvException e) {
      // Another caller, or an earlier attempt of this one, has dropped it.
      if (e.code() != ErrorCode.NOT_FOUND) {
        throw e;
      }
    }
  }

  /** Throws CONDITION_FAILED unless an existing keyspace has the rule that a caller wants. */
  private static void checkRule(String name, RouteRule actual, RouteRule wanted) {
    if (!actual.equals(wanted)) {
      throw KvException.notApplied(
          ErrorCode.CONDITION_FAILED,
          "cannot create keyspace %s with the route %s, because it exists with the route %s; create a keyspace before its first write, and in a cluster before the first transaction that reads it, or choose another name"
              .formatted(name, wanted, actual));
    }
  }

  private Response.Defined lookUp(String name) {
    Arguments.checkKeyspace(name);
    return (Response.Defined) send(new Request.GetKeyspace(name));
  }

  private Response send(Request request) {
    return store.execute(request, Math.max(1, endNanos - store.platform().clock().nanos()));
  }
}
