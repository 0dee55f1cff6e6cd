package dev.quoin.kv.cluster.membership;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.core.export.KeyspaceLifetimes;
import dev.quoin.kv.core.export.Layout;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import dev.quoin.kv.spi.runtime.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The newest catalog state that this node has, from its own replica or from another node. The state
 * is always committed, and its epoch never decreases. Thread-safe.
 */
public final class CatalogView {
  private record Waiter(long epoch, CompletableFuture<Void> reached) {}

  private volatile CatalogState state = CatalogState.EMPTY;

  @GuardedBy("this")
  private final List<Waiter> waiters = new ArrayList<>();

  private final KeyspaceLifetimes lifetimes;

  /**
   * Changed before the state, so that no state has a keyspace that is newer than its epoch here.
   */
  private final Map<String, Long> firstEpochs = new ConcurrentHashMap<>();

  public CatalogView(Clock clock) {
    this.lifetimes = new KeyspaceLifetimes(clock);
  }

  /** Returns the times at which this node learned that keyspaces were created and dropped. */
  public synchronized List<Layout.Lifetime> lifetimes() {
    return lifetimes.all();
  }

  /** Returns the wall-clock time, which is never earlier than any time in {@link #lifetimes}. */
  public long now() {
    return lifetimes.now();
  }

  public CatalogState state() {
    return state;
  }

  /** Adopts a committed state if it is newer than the current one. */
  public void learn(CatalogState committed) {
    List<Waiter> reached = new ArrayList<>();
    synchronized (this) {
      if (committed.epoch() <= state.epoch()) {
        return;
      }
      state.keyspaces().values().stream()
          .filter(known -> !isSameKeyspace(known, committed.keyspaces().get(known.name())))
          .forEach(lifetimes::dropped);
      noteNewKeyspaces(committed);
      committed.definitions().forEach(lifetimes::defined);
      state = committed;
      waiters.removeIf(waiter -> waiter.epoch <= committed.epoch() && reached.add(waiter));
    }
    reached.forEach(waiter -> waiter.reached.complete(null));
  }

  /** Only the number identifies a keyspace, because its limits can grow. */
  private static boolean isSameKeyspace(KeyspaceRoute one, @Nullable KeyspaceRoute other) {
    return other != null && other.number() == one.number();
  }

  private void noteNewKeyspaces(CatalogState next) {
    firstEpochs.keySet().retainAll(next.keyspaces().keySet());
    next.keyspaces()
        .forEach((name, keyspace) -> {
          if (!isSameKeyspace(keyspace, state.keyspaces().get(name))) {
            firstEpochs.put(name, next.epoch());
          }
        });
  }

  /** Implements {@link dev.quoin.kv.cluster.ClusterData#firstEpochOf}. */
  public long firstEpochOf(String keyspace) {
    return firstEpochs.getOrDefault(keyspace, Long.MAX_VALUE);
  }

  /** Returns a future that completes when the view has reached {@code epoch}. */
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
