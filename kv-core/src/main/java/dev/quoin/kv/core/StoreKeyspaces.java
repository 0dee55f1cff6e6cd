package dev.quoin.kv.core;

import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Page;
import dev.quoin.kv.Scan;
import dev.quoin.kv.core.operation.EvictionLog;
import dev.quoin.kv.internal.store.Decoders;
import dev.quoin.kv.internal.store.Store;
import dev.quoin.kv.internal.wire.ValueWithExpiry;
import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import java.util.List;
import java.util.Objects;

/**
 * The properties and reads of an embedded store's keyspaces that its public API does not expose.
 */
@Internal
public final class StoreKeyspaces {
  private StoreKeyspaces() {}

  /**
   * Creates a keyspace with a route rule and a value limit. Throws CONDITION_FAILED if it exists.
   */
  public static void create(EmbeddedKv kv, String name, RouteRule rule, int valueLimitBytes) {
    Arguments.checkKeyspace(name);
    kv.store().checkOpen();
    kv.store().directory.create(name, rule, valueLimitBytes);
  }

  public static List<KeyspaceRoute> routes(EmbeddedKv kv) {
    kv.store().checkOpen();
    return kv.store().directory.routes();
  }

  /** Returns the keyspaces that have a capacity, with their evictions since the store opened. */
  public static List<EvictionLog.Summary> evictions(EmbeddedKv kv) {
    return kv.store().evictions.summaries();
  }

  /**
   * Reads a page of an embedded store's keyspace. Each value is an encoded {@link ValueWithExpiry}.
   */
  public static Page scanWithExpiries(Keyspace embedded, Scan scan) {
    Request request = new Request.Scan(embedded.name(), scan, 1, true);
    return Objects.requireNonNull(Store.of(embedded))
        .call(request, Arguments.nanos(embedded.timeout()), Decoders.PAGE);
  }
}
