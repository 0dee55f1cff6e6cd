package dev.quoin.kv.cluster.shard.state;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.core.entry.MetaRecord;
import java.nio.ByteBuffer;

/**
 * The record in which a {@link LastWriteWinsStore} keeps its times and its log position. Earlier
 * releases read and write only the first two numbers, so a rollback removes the others before they
 * can become outdated.
 */
public record ClockRecord(
    long latest,
    long position,
    long purgedUntil,
    long replicatedUntil,
    boolean isOfEarlierRelease) {
  /** The record's key in the table {@link MetaRecord#TABLE}. */
  public static final Bytes KEY = Bytes.utf8("clock");

  static final ClockRecord NONE = new ClockRecord(0, 0, 0, 0, false);

  /** Decodes a stored record. Throws DAMAGED or FORMAT_TOO_NEW. */
  public static ClockRecord decode(Bytes stored) {
    ByteBuffer fields = MetaRecord.open(KEY, stored);
    long latest = fields.getLong();
    long position = fields.getLong();
    return fields.hasRemaining()
        ? new ClockRecord(latest, position, fields.getLong(), fields.getLong(), false)
        : new ClockRecord(latest, position, 0, 0, true);
  }

  Bytes encode() {
    ByteBuffer fields = ByteBuffer.allocate(4 * Long.BYTES);
    fields.putLong(latest).putLong(position).putLong(purgedUntil).putLong(replicatedUntil);
    return MetaRecord.seal(KEY, fields);
  }
}
