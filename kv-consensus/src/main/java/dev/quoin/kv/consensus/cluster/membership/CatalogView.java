package dev.quoin.kv.consensus.cluster.membership;

import dev.quoin.kv.consensus.catalog.CatalogState;
import dev.quoin.kv.core.export.KeyspaceLifetimes;
import dev.quoin.kv.core.export.Layout;
import dev.quoin.kv.spi.runtime.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The newest state of the catalog that this node knows of: from its own replica, or a copy of
 * another node's. Thread-safe. It never goes back, and holds nothing that is not decided for good.
 */
public final class CatalogView {
  private record Waiter(long epoch, CompletableFuture<Void> reached) {}

  private volatile CatalogState state = CatalogState.EMPTY;
  private final List<Waiter> waiters = new ArrayList<>();

  private final KeyspaceLifetimes lifetimes;

  public CatalogView(Clock clock) {
    this.lifetimes = new KeyspaceLifetimes(clock);
  }

  /** Returns when this node learned of keyspaces, and of their end. */
  public synchronized List<Layout.Lifetime> lifetimes() {
    return lifetimes.all();
  }

  /** Returns the time of day, but none before those in {@link #lifetimes}. */
  public long now() {
    return lifetimes.now();
  }

  public CatalogState state() {
    return state;
  }

  /** Takes a state that was decided, unless it knows a newer one. */
  public void learn(CatalogState decided) {
    List<Waiter> reached = new ArrayList<>();
    synchronized (this) {
      if (decided.epoch() <= state.epoch()) {
        return;
      }
      state.keyspaces().values().stream()
          .filter(known -> !known.equals(decided.keyspaces().get(known.name())))
          .forEach(lifetimes::dropped);
      decided.keyspaces().values().forEach(lifetimes::created);
      state = decided;
      waiters.removeIf(waiter -> waiter.epoch <= decided.epoch() && reached.add(waiter));
    }
    reached.forEach(waiter -> waiter.reached.complete(null));
  }

  /** Returns a future that is completed once this knows an epoch. */
  public synchronized CompletableFuture<Void> reached(long epoch) {
    CompletableFuture<Void> reached = new CompletableFuture<>();
    if (epoch <= state.epoch()) {
      reached.complete(null);
    } else {
      waiters.add(new Waiter(epoch, reached));
    }
    return reached;
  }
}
