package dev.quoin.kv.internal.call;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Route;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.runtime.Clock;
import java.time.Duration;

/**
 * One call of {@link Kv#createKeyspace} or {@link Kv#dropKeyspace} on a node or a cluster. It looks
 * the keyspace up first, so that only the first of many callers writes to the catalog.
 */
public final class KeyspaceChanges {
  private final SnapshotView.Requests requests;
  private final Clock clock;
  private final long endNanos;

  /** Starts the call's timeout. */
  public KeyspaceChanges(SnapshotView.Requests requests, Clock clock, Duration timeout) {
    this.requests = requests;
    this.clock = clock;
    this.endNanos = clock.nanos() + Arguments.nanos(timeout);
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
  public static void checkRule(String name, RouteRule actual, RouteRule wanted) {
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
    return requests.execute(request, Duration.ofNanos(Math.max(1, endNanos - clock.nanos())));
  }
}
