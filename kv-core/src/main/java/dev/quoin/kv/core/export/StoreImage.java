package dev.quoin.kv.core.export;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Capacity;
import dev.quoin.kv.Kv;
import dev.quoin.kv.SizeLimits;
import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * Presents an embedded store as the image of a new cluster, with all keyspaces in one pool.
 *
 * @param store a frozen export
 */
@Internal
public record StoreImage(Export store, List<String> nodes, String pool, int shards)
    implements Image {
  @Override
  public Layout layout() {
    Layout own = store.layout();
    List<Layout.Lifetime> keyspaces = new ArrayList<>();
    own.definitions().values().forEach(it -> keyspaces.add(inPool(it)));
    int last = own.lastKeyspace();
    if (!own.routes().containsKey(Kv.DEFAULT_KEYSPACE)) {
      KeyspaceRoute route =
          new KeyspaceRoute(
              Kv.DEFAULT_KEYSPACE,
              ++last,
              pool,
              RouteRule.tag(),
              SizeLimits.DEFAULT.keyBytes(),
              SizeLimits.DEFAULT.valueBytes());
      keyspaces.add(inPool(KeyspaceDefinition.of(route, Capacity.UNLIMITED)));
    }
    List<Long> groups = LongStream.rangeClosed(1, shards).boxed().toList();
    return new Layout(
        own.store(),
        own.timeline(),
        own.engine(),
        nodes,
        List.of(new Layout.Pool(pool, PoolMode.RAFT, groups)),
        keyspaces,
        last,
        own.millis());
  }

  private Layout.Lifetime inPool(KeyspaceDefinition keyspace) {
    KeyspaceRoute route = keyspace.route();
    KeyspaceRoute moved =
        new KeyspaceRoute(
            route.name(),
            route.number(),
            pool,
            route.rule(),
            route.keyLimitBytes(),
            route.valueLimitBytes());
    return new Layout.Lifetime(
        new KeyspaceDefinition(moved, keyspace.quotaBytes(), keyspace.capacity()),
        0,
        Layout.Lifetime.NEVER);
  }

  @Override
  public void replay(Consumer<Row> sink) {
    for (KeyspaceRoute keyspace : store.layout().routes().values()) {
      Bytes from = null;
      do {
        Export.Entries page = store.scan(0, keyspace.number(), from, 0, 0);
        page.entries()
            .forEach(it ->
                sink.accept(
                    new Row(
                        0, keyspace.number(), it.key(), 0, Objects.requireNonNull(it.stored()))));
        from = page.next();
      } while (from != null);
    }
  }
}
