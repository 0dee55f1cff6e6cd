package dev.quoin.kv.consensus.cluster.requests;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.consensus.catalog.CatalogCommand;
import dev.quoin.kv.consensus.cluster.Cluster;
import dev.quoin.kv.spi.internal.Futures;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Brings this node's copy of the catalog up to date by committing a no-op command: when the command
 * completes, all earlier changes have been applied locally. Callers that arrive while a command is
 * in flight share the next one. Thread-safe.
 */
final class CatalogBarrier {
  private final Cluster cluster;

  @GuardedBy("this")
  private CompletableFuture<?> inFlight = CompletableFuture.completedFuture(null);

  @GuardedBy("this")
  private @Nullable CompletableFuture<Void> next;

  CatalogBarrier(Cluster cluster) {
    this.cluster = cluster;
  }

  /** Returns a future that completes once all changes committed so far are applied locally. */
  synchronized CompletableFuture<Void> pass(long deadlineNanos) {
    CompletableFuture<Void> joined = next;
    if (joined == null) {
      CompletableFuture<Void> created = new CompletableFuture<>();
      next = created;
      joined = created;
      var unused = inFlight.whenComplete((done, failure) -> begin(created, deadlineNanos));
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
