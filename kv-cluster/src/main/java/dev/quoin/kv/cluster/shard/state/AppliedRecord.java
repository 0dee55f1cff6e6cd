package dev.quoin.kv.cluster.shard.state;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.spi.storage.StorageReader;
import dev.quoin.kv.spi.storage.Table;
import java.nio.ByteBuffer;

/** The index and hybrid time of the last log entry that a replica's engine contains. */
record AppliedRecord(long index, long timestamp) {
  static final Bytes KEY = Bytes.utf8("applied");

  /** Reads the record from the table {@code meta}. Both fields are 0 in a new engine. */
  static AppliedRecord read(StorageReader source, Table meta) {
    Bytes stored = source.get(meta, KEY);
    if (stored == null) {
      return new AppliedRecord(0, 0);
    }
    ByteBuffer fields = MetaRecord.open(KEY, stored);
    return new AppliedRecord(fields.getLong(), fields.getLong());
  }

  Bytes encode() {
    return MetaRecord.seal(
        KEY, ByteBuffer.allocate(2 * Long.BYTES).putLong(index).putLong(timestamp));
  }
}
