package dev.quoin.kv.cluster.requests;

import dev.quoin.kv.Batch;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.Answer;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.RoutingContext;
import dev.quoin.kv.cluster.catalog.CatalogCommand;
import dev.quoin.kv.cluster.transaction.TransactionPlan;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.internal.lease.Leases;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.RouteRule;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Handles requests for keyspaces that are not in this node's shard map. The first write creates the
 * keyspace in a single shard, so that every batch is atomic, as in an embedded store. Until then,
 * other requests see an empty keyspace. Thread-safe.
 */
final class UnknownKeyspaces {
  private final Cluster cluster;
  private static final CompletableFuture<Boolean> DONE = CompletableFuture.completedFuture(true);

  private final CatalogOperations catalog;
  private final int maxKeyspaces;
  private final Map<String, CompletableFuture<Boolean>> creating = new ConcurrentHashMap<>();

  UnknownKeyspaces(Cluster cluster, CatalogOperations catalog, int maxKeyspaces) {
    this.cluster = cluster;
    this.catalog = catalog;
    this.maxKeyspaces = maxKeyspaces;
  }

  /** Returns whether a request is for a keyspace that this node does not know. */
  static boolean isUnknown(RoutingContext routing, Request request) {
    String name = request.keyspace();
    return name != null && !routing.map().keyspaces().containsKey(name);
  }

  /**
   * Returns a request to pass to {@link #find} for a transaction's first unknown keyspace, or null
   * if all are known. It is normally an empty write, which creates the keyspace: even a check for
   * an absent key needs a shard to run on.
   */
  static @Nullable Request missing(RoutingContext routing, Request.Transact request) {
    for (String name : TransactionPlan.keyspaces(request)) {
      if (!routing.map().keyspaces().containsKey(name)) {
        // Renewing a lease must not bring a dropped keyspace back.
        if (request.editsLease() && request.parts().stream().noneMatch(Request::makesKeyspace)) {
          return request.parts().get(0);
        }
        return new Request.Batch(name, Batch.builder().build());
      }
    }
    return null;
  }

  /**
   * Looks up a request's keyspace, and creates it if the request is a write.
   *
   * @return whether the keyspace exists, in which case this node now knows it; fails with
   *     NOT_APPLIED
   */
  CompletableFuture<Boolean> find(RoutingContext routing, Request request) {
    String name = String.valueOf(request.keyspace());
    Arguments.checkKeyspace(name);
    return request.makesKeyspace() ? create(routing, name) : lookUp(routing, name);
  }

  /** Answers a request that has neither found nor created its keyspace. */
  Answer absent(Request request) {
    return Answer.ofAbsentKeyspace(request, catalog.newKeyLimit());
  }

  /** Creates a keyspace as its first write does, unless it exists. Fails with NOT_APPLIED. */
  CompletableFuture<Boolean> create(RoutingContext routing, String name) {
    CompletableFuture<Boolean> creation = new CompletableFuture<>();
    CompletableFuture<Boolean> earlier = creating.putIfAbsent(name, creation);
    if (earlier != null) {
      return earlier;
    }
    var _ =
        CompletableFuture.completedFuture(name)
            .thenCompose(it -> createKeyspace(routing, it))
            .whenComplete((found, failure) -> {
              creating.remove(name);
              if (failure == null) {
                creation.complete(found);
              } else {
                creation.completeExceptionally(creationFailure(name, Futures.unwrap(failure)));
              }
            });
    return creation;
  }

  private CompletableFuture<Boolean> lookUp(RoutingContext routing, String name) {
    return cluster
        .catchUp(routing.deadlineNanos())
        .thenApply(known -> cluster.catalog().keyspaces().containsKey(name));
  }

  private CompletableFuture<Boolean> createKeyspace(RoutingContext routing, String name) {
    int present = cluster.catalog().keyspaces().size();
    // The lock keyspace is created implicitly, so it is exempt from the limit.
    int limit =
        name.equals(Leases.KEYSPACE) ? CatalogCommand.CreateKeyspace.NO_LIMIT : maxKeyspaces;
    if (present >= limit) {
      return lookUp(routing, name)
          .thenApply(found -> {
            if (!found) {
              throw KvException.notApplied(
                  ErrorCode.TOO_LARGE,
                  "the cluster has %s keyspaces and the limit is %s; drop one, or raise quoin.store.keyspaces"
                      .formatted(present, maxKeyspaces));
            }
            return true;
          });
    }
    return catalog
        .create(routing, new Request.CreateKeyspace(name, "", RouteRule.single()), limit)
        .thenApply(created -> true)
        .exceptionallyCompose(failure -> {
          Throwable cause = Futures.unwrap(failure);
          return cause instanceof KvException why && why.code() == ErrorCode.CONDITION_FAILED
              // It already existed. If it is not found now, it has been dropped again.
              ? lookUp(routing, name)
                  .thenCompose(found -> found ? DONE : createKeyspace(routing, name))
              : CompletableFuture.failedFuture(cause);
        });
  }

  /** Reports a failure as NOT_APPLIED: even if the keyspace was created, nothing was written. */
  private static Throwable creationFailure(String name, Throwable failure) {
    return failure instanceof KvException why
        ? KvException.notApplied(
            why.code(), "cannot create keyspace " + name + ": " + why.getMessage(), why)
        : failure;
  }
}
