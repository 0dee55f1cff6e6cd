package dev.quoin.kv.core.meta;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Capacity;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.core.export.KeyspaceDefinition;
import dev.quoin.kv.core.operation.Evictor;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The record {@code capacity/NUMBER} in the table {@code meta} of an embedded store: the two limits
 * of a keyspace, then an upper bound on its entries and bytes (eight bytes each). The bound is
 * known only while the store is cleanly closed.
 *
 * <p>The key has the keyspace's number, which is never reused, because an earlier release leaves
 * the record behind when it drops the keyspace.
 */
public record CapacityRecord(Capacity capacity, Evictor.Size bound) {
  private static final Bytes PREFIX = Bytes.utf8("capacity/");

  public static Bytes key(int keyspace) {
    return PREFIX.concat(Bytes.utf8(Integer.toString(keyspace)));
  }

  public static boolean isKey(Bytes key) {
    return key.startsWith(PREFIX);
  }

  /** Returns a keyspace's definition, given its record, or null if it has none. */
  public static KeyspaceDefinition define(KeyspaceRoute route, @Nullable Bytes record) {
    return KeyspaceDefinition.of(
        route, record == null ? Capacity.UNLIMITED : decode(route.number(), record).capacity());
  }

  public static CapacityRecord decode(int keyspace, Bytes record) {
    ByteBuffer fields = MetaRecord.open(key(keyspace), record);
    return new CapacityRecord(
        new Capacity(fields.getLong(), fields.getLong()),
        new Evictor.Size(fields.getLong(), fields.getLong()));
  }

  public Bytes encode(int keyspace) {
    return MetaRecord.seal(
        key(keyspace),
        ByteBuffer.allocate(4 * Long.BYTES)
            .putLong(capacity.entries())
            .putLong(capacity.bytes())
            .putLong(bound.entries())
            .putLong(bound.bytes()));
  }
}
