package dev.quoin.kv.core;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Capacity;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.core.operation.Evictor;
import java.nio.ByteBuffer;

/**
 * The record {@code capacity/NUMBER} in the table {@code meta} of an embedded store: the two limits
 * of a keyspace, then an upper bound on its entries and bytes (eight bytes each). The bound is
 * known only while the store is cleanly closed.
 *
 * <p>The key has the keyspace's number, which is never reused, because an earlier release leaves
 * the record behind when it drops the keyspace.
 */
record CapacityRecord(Capacity capacity, Evictor.Size bound) {
  static Bytes key(int keyspace) {
    return Bytes.utf8("capacity/" + keyspace);
  }

  static CapacityRecord decode(int keyspace, Bytes record) {
    ByteBuffer fields = MetaRecord.open(key(keyspace), record);
    return new CapacityRecord(
        new Capacity(fields.getLong(), fields.getLong()),
        new Evictor.Size(fields.getLong(), fields.getLong()));
  }

  Bytes encode(int keyspace) {
    return MetaRecord.seal(
        key(keyspace),
        ByteBuffer.allocate(4 * Long.BYTES)
            .putLong(capacity.entries())
            .putLong(capacity.bytes())
            .putLong(bound.entries())
            .putLong(bound.bytes()));
  }
}
