package dev.quoin.kv.core.export;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.internal.Internal;
import org.jspecify.annotations.Nullable;

/**
 * A write or deletion of one key, as stored in a backup.
 *
 * @param group the group of the key
 * @param keyspace the number of its keyspace
 * @param millis the time of the change, or 0 for a row from a scan
 * @param stored the {@link dev.quoin.kv.core.entry.ValueHeader} and value, or null for a deletion
 */
@Internal
public record Row(long group, int keyspace, Bytes key, long millis, @Nullable Bytes stored) {
  private static final int FIXED_BYTES = 16;

  /** Returns the approximate encoded size. */
  public int bytes() {
    return FIXED_BYTES + key.length() + (stored == null ? 0 : stored.length());
  }

  /** Returns this change, moved to a time if it is earlier. */
  public Row notBefore(long earliest) {
    return millis >= earliest ? this : new Row(group, keyspace, key, earliest, stored);
  }

  public void write(BinaryWriter out) {
    out.number(group).number(keyspace).bytes(key).number(millis).optional(stored);
  }

  /** Decodes a row, whose byte strings are views of the input. */
  public static Row read(BinaryReader in) {
    return new Row(
        in.number(),
        in.number("keyspace", 1, Integer.MAX_VALUE),
        in.bytes("key", in.remaining()),
        in.number(),
        in.optional("value", in.remaining()));
  }
}
