package dev.quoin.kv.core.meta;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.export.KeyspaceDefinition;
import dev.quoin.kv.core.operation.Evictor;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import java.nio.ByteBuffer;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * The keyspaces of an embedded store in the table {@code meta}. The record {@code keyspace/NAME}
 * holds the keyspace's number, key limit and value limit (four bytes each), then its route rule as
 * text, which is omitted for a single route. The record {@code keyspaces} holds the last number
 * assigned. The entries of keyspace 7 are in the table {@code d7}.
 */
public final class KeyspaceRecords {
  private static final Bytes PREFIX = Bytes.utf8("keyspace/");
  public static final Bytes LAST_NUMBER = Bytes.utf8("keyspaces");

  public static final String NO_POOL = "";

  private KeyspaceRecords() {}

  public static Bytes key(String name) {
    return PREFIX.concat(Bytes.utf8(name));
  }

  /** Returns the keyspace that a record of {@code meta} defines, or null for any other record. */
  public static @Nullable String nameOf(Bytes key) {
    return key.startsWith(PREFIX) ? key.slice(PREFIX.length(), key.length()).toUtf8() : null;
  }

  public static KeyspaceRoute decode(String name, ByteBuffer fields) {
    int number = fields.getInt();
    int keyLimit = fields.getInt();
    int valueLimit = fields.getInt();
    return new KeyspaceRoute(name, number, NO_POOL, rule(fields), keyLimit, valueLimit);
  }

  private static RouteRule rule(ByteBuffer fields) {
    return fields.hasRemaining()
        ? RouteRule.parse(Bytes.copyOf(fields).toUtf8())
        : RouteRule.single();
  }

  /** Durably and atomically saves keyspaces and the last number assigned. */
  public static void save(
      StorageEngine engine, Table meta, Collection<KeyspaceDefinition> keyspaces, int last) {
    keyspaces.forEach(keyspace -> engine.table(StoreLayout.table(keyspace.route().number())));
    try (WriteBatch batch = engine.newBatch()) {
      for (KeyspaceDefinition keyspace : keyspaces) {
        KeyspaceRoute route = keyspace.route();
        put(batch, meta, route);
        if (!keyspace.capacity().isUnlimited()) {
          batch.put(
              meta,
              CapacityRecord.key(route.number()),
              new CapacityRecord(keyspace.capacity(), Evictor.Size.UNKNOWN).encode(route.number()));
        }
      }
      batch.put(
          meta,
          LAST_NUMBER,
          MetaRecord.seal(LAST_NUMBER, ByteBuffer.allocate(Integer.BYTES).putInt(last)));
      engine.write(batch, StoreLayout.strongest(engine));
    }
  }

  public static void put(WriteBatch batch, Table meta, KeyspaceRoute route) {
    Bytes key = key(route.name());
    RouteRule rule = route.rule();
    Bytes text = rule instanceof RouteRule.Single ? Bytes.EMPTY : Bytes.utf8(rule.toString());
    ByteBuffer fields =
        ByteBuffer.allocate(3 * Integer.BYTES + text.length())
            .putInt(route.number())
            .putInt(route.keyLimitBytes())
            .putInt(route.valueLimitBytes())
            .put(text.asByteBuffer());
    batch.put(meta, key, MetaRecord.seal(key, fields));
  }
}
