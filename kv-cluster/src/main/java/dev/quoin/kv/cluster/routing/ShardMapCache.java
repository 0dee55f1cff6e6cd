package dev.quoin.kv.cluster.routing;

import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.membership.CatalogView;
import dev.quoin.kv.spi.routing.ShardMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Caches the shard map until the catalog or a leader may have changed. Thread-safe. */
public final class ShardMapCache {
  private record Cached(CatalogState state, long version, ShardMap map) {}

  private final CatalogView view;
  private final LongFunction<@Nullable String> leaders;
  private final AtomicLong version = new AtomicLong();
  private volatile @Nullable Cached cached;

  public ShardMapCache(CatalogView view, LongFunction<@Nullable String> leaders) {
    this.view = view;
    this.leaders = leaders;
  }

  /** Invalidates the cached map. */
  public void leadersChanged() {
    version.incrementAndGet();
  }

  public ShardMap get() {
    CatalogState state = view.state();
    long now = version.get();
    Cached last = cached;
    if (last == null || last.state.epoch() != state.epoch() || last.version != now) {
      last = new Cached(state, now, state.shardMap(leaders));
      cached = last;
    }
    return last.map;
  }
}
