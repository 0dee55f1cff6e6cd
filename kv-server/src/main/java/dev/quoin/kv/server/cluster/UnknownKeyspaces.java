package dev.quoin.kv.server.cluster;

import dev.quoin.kv.Batch;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.catalog.CatalogCommand;
import dev.quoin.kv.consensus.cluster.Cluster;
import dev.quoin.kv.consensus.cluster.RoutingContext;
import dev.quoin.kv.consensus.transaction.TransactionPlan;
import dev.quoin.kv.spi.internal.Futures;
import dev.quoin.kv.spi.lease.Leases;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.RouteRule;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * What becomes of requests for keyspaces that this node does not know: the first write makes one,
 * in one shard, so that any batch is atomic as in an embedded store; until then all others find
 * nothing. Thread-safe.
 */
final class UnknownKeyspaces {
  private final Cluster cluster;
  private static final CompletableFuture<Boolean> DONE = CompletableFuture.completedFuture(true);

  private final CatalogVerbs catalog;
  private final CatalogBarrier barrier;
  private final int most;
  private final Map<String, CompletableFuture<Boolean>> making = new ConcurrentHashMap<>();

  /**
   * Makes what looks for keyspaces.
   *
   * @param most how many there may be, for another one to be made by a write
   */
  UnknownKeyspaces(Cluster cluster, CatalogVerbs catalog, CatalogBarrier barrier, int most) {
    this.cluster = cluster;
    this.catalog = catalog;
    this.barrier = barrier;
    this.most = most;
  }

  /** Returns whether a request is for a keyspace that this node does not know. */
  static boolean concerns(RoutingContext asked, Request request) {
    String name = request.keyspace();
    return name != null && !asked.map().keyspaces().containsKey(name);
  }

  /**
   * Returns a write of nothing to a keyspace that a transaction names and this node does not know,
   * or null if there is none: what is compared has to be somewhere, though it be absent.
   */
  static @Nullable Request missing(RoutingContext asked, Request.Transact request) {
    for (String name : TransactionPlan.keyspaces(request)) {
      if (!asked.map().keyspaces().containsKey(name)) {
        // Renewing a lease must not bring a dropped keyspace back.
        if (request.needsLeases() && request.parts().stream().noneMatch(Request::makesKeyspace)) {
          return request.parts().get(0);
        }
        return new Request.Batch(name, Batch.builder().build());
      }
    }
    return null;
  }

  /**
   * Finds the keyspace of a request, or makes it if that is a write.
   *
   * @return whether there is one, which this node then knows; fails with NOT_APPLIED
   */
  CompletableFuture<Boolean> find(RoutingContext asked, Request request) {
    String name = String.valueOf(request.keyspace());
    Arguments.checkKeyspace(name);
    if (!request.makesKeyspace()) {
      return look(asked, name);
    }
    CompletableFuture<Boolean> made = new CompletableFuture<>();
    CompletableFuture<Boolean> earlier = making.putIfAbsent(name, made);
    if (earlier != null) {
      return earlier;
    }
    var unused =
        CompletableFuture.completedFuture(name)
            .thenCompose(it -> make(asked, it))
            .whenComplete(
                (found, failure) -> {
                  making.remove(name);
                  if (failure == null) {
                    made.complete(found);
                  } else {
                    made.completeExceptionally(notMade(name, Futures.unwrap(failure)));
                  }
                });
    return made;
  }

  private CompletableFuture<Boolean> look(RoutingContext asked, String name) {
    return barrier
        .pass(asked.deadlineNanos())
        .thenApply(known -> cluster.catalog().keyspaces().containsKey(name));
  }

  private CompletableFuture<Boolean> make(RoutingContext asked, String name) {
    int present = cluster.catalog().keyspaces().size();
    // The application did not choose to create the keyspace of locks.
    int limit = name.equals(Leases.KEYSPACE) ? CatalogCommand.CreateKeyspace.NO_LIMIT : most;
    if (present >= limit) {
      return look(asked, name)
          .thenApply(
              found -> {
                if (!found) {
                  throw KvException.notApplied(
                      ErrorCode.TOO_LARGE,
                      "there are %s (expected: < %s); drop one, or allow more"
                          .formatted(present, most));
                }
                return true;
              });
    }
    return catalog
        .create(asked, new Request.CreateKeyspace(name, "", RouteRule.single()), limit)
        .thenApply(created -> true)
        .exceptionallyCompose(
            failure -> {
              Throwable cause = Futures.unwrap(failure);
              return cause instanceof KvException why && why.code() == ErrorCode.CONDITION_FAILED
                  // Gone again, if it is not found: somebody drops what is being made.
                  ? look(asked, name).thenCompose(found -> found ? DONE : make(asked, name))
                  : CompletableFuture.failedFuture(cause);
            });
  }

  /** Whether or not the keyspace is there now: nothing was written to it. */
  private static Throwable notMade(String name, Throwable failure) {
    return failure instanceof KvException why
        ? KvException.notApplied(
            why.code(), "cannot make keyspace " + name + ": " + why.getMessage(), why)
        : failure;
  }
}
