package dev.quoin.kv.core.export;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import org.jspecify.annotations.Nullable;

/**
 * A write or a removal of one key, as backups hold it.
 *
 * @param group the group of the key
 * @param keyspace the number of its keyspace
 * @param millis when it happened, or 0 for what a scan has found
 * @param stored a value behind its {@link dev.quoin.kv.core.entry.ValueHeader}, or null for a
 *     removal
 */
public record Row(long group, int keyspace, Bytes key, long millis, @Nullable Bytes stored) {
  private static final int FIXED_BYTES = 16;

  /** Returns about how long the binary form is. */
  public int bytes() {
    return FIXED_BYTES + key.length() + (stored == null ? 0 : stored.length());
  }

  /** Appends the binary form. */
  public void write(BinaryWriter out) {
    out.number(group).number(keyspace).bytes(key).number(millis).optional(stored);
  }

  /** Reads the binary form; its byte strings are views of the input. */
  public static Row read(BinaryReader in) {
    return new Row(
        in.number(),
        in.number("keyspace", 1, Integer.MAX_VALUE),
        in.bytes("key", in.remaining()),
        in.number(),
        in.optional("value", in.remaining()));
  }
}
