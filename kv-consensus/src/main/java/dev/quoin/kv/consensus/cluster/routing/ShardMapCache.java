package dev.quoin.kv.consensus.cluster.routing;

import dev.quoin.kv.consensus.catalog.CatalogState;
import dev.quoin.kv.consensus.cluster.membership.CatalogView;
import dev.quoin.kv.spi.routing.ShardMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The catalog's map with the leaders that this node knows of, made anew only when one of them may
 * have changed. Thread-safe.
 */
public final class ShardMapCache {
  private record Made(CatalogState state, long version, ShardMap map) {}

  private final CatalogView view;
  private final LongFunction<@Nullable String> leaders;
  private final AtomicLong version = new AtomicLong();
  private volatile @Nullable Made made;

  public ShardMapCache(CatalogView view, LongFunction<@Nullable String> leaders) {
    this.view = view;
    this.leaders = leaders;
  }

  /** Says that another node may lead something. */
  public void leadersChanged() {
    version.incrementAndGet();
  }

  public ShardMap get() {
    CatalogState state = view.state();
    long now = version.get();
    Made last = made;
    if (last == null || last.state.epoch() != state.epoch() || last.version != now) {
      last = new Made(state, now, state.shardMap(leaders));
      made = last;
    }
    return last.map;
  }
}
