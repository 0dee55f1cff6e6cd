package dev.quoin.kv.server.cluster;

import dev.quoin.kv.consensus.catalog.CatalogCommand;
import dev.quoin.kv.consensus.cluster.Cluster;
import dev.quoin.kv.spi.internal.Futures;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Brings this node's copy of the catalog up to date, by a command that changes nothing: what was
 * decided before it is known here when it is answered. Those who come while one is under way share
 * the next one. Thread-safe.
 */
final class CatalogBarrier {
  private final Cluster cluster;
  private CompletableFuture<?> inFlight = CompletableFuture.completedFuture(null);
  private @Nullable CompletableFuture<Void> next;

  CatalogBarrier(Cluster cluster) {
    this.cluster = cluster;
  }

  /** Returns what is completed when this node knows all that was decided before this call. */
  synchronized CompletableFuture<Void> pass(long deadlineNanos) {
    CompletableFuture<Void> joined = next;
    if (joined == null) {
      CompletableFuture<Void> own = new CompletableFuture<>();
      next = own;
      joined = own;
      var unused = inFlight.whenComplete((done, failure) -> begin(own, deadlineNanos));
    }
    return joined;
  }

  private void begin(CompletableFuture<Void> barrier, long deadlineNanos) {
    synchronized (this) {
      inFlight = barrier;
      next = null;
    }
    var unused =
        CompletableFuture.completedFuture(cluster)
            .thenCompose(
                it ->
                    it.change(
                        new CatalogCommand.RaiseFeatureLevel(it.catalog().featureLevel()),
                        deadlineNanos))
            .whenComplete(
                (accepted, failure) -> {
                  if (failure == null) {
                    barrier.complete(null);
                  } else {
                    barrier.completeExceptionally(Futures.unwrap(failure));
                  }
                });
  }
}
