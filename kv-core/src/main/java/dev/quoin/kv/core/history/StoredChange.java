package dev.quoin.kv.core.history;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Version;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.export.Row;
import dev.quoin.kv.spi.message.Response;
import org.jspecify.annotations.Nullable;

/**
 * A change as a store keeps it.
 *
 * <p>Its position is the number of the write that it belongs to, which only grows, and its place in
 * that, so that a watch can go on between two changes of one write.
 *
 * @param keyspace the number of the keyspace
 * @param changed what is told
 * @param expiresAtMillis when the entry expires, or {@link ValueHeader#NEVER}
 */
public record StoredChange(int keyspace, Response.Changed changed, long expiresAtMillis) {
  /** Bits of the place within a write: no batch has as many changes. */
  private static final int PLACE_BITS = 20;

  private static final long LAST_PLACE = (1L << PLACE_BITS) - 1;

  /** What one takes beside its key and values. */
  private static final int FIXED_BYTES = 160;

  /**
   * Makes a change.
   *
   * @param write the number of the write, above 0
   * @param place which change of it, from 0
   * @param value what was written, or null for a removal
   * @param header the version and time of the write
   */
  public static StoredChange of(
      long write,
      int place,
      int keyspace,
      Bytes key,
      @Nullable Bytes value,
      ValueHeader header,
      @Nullable Bytes previous) {
    long position = write << PLACE_BITS | Math.min(place, LAST_PLACE - 1);
    long millis = HybridLogicalClock.millis(header.timestamp());
    return new StoredChange(
        keyspace,
        new Response.Changed(position, key, value, header.version(), millis, previous),
        header.expiresAtMillis());
  }

  /** Returns the same removal, of an entry whose time was up. */
  public StoredChange expired(@Nullable Bytes previous) {
    return new StoredChange(
        keyspace,
        new Response.Changed(
            changed.position(),
            changed.key(),
            null,
            changed.version(),
            changed.millis(),
            previous,
            true),
        expiresAtMillis);
  }

  /** Returns the position after all changes of a write. */
  public static long endOf(long write) {
    return write << PLACE_BITS | LAST_PLACE;
  }

  /** Returns the number of the write that a position belongs to. */
  public static long writeOf(long position) {
    return position >>> PLACE_BITS;
  }

  Row toRow(long group) {
    Bytes key = changed.key();
    Bytes value = changed.value();
    Version version = changed.version();
    ValueHeader header =
        new ValueHeader(
            version.index(),
            version.ordinal(),
            HybridLogicalClock.at(changed.millis()),
            expiresAtMillis);
    return new Row(
        group,
        keyspace,
        key,
        changed.millis(),
        value == null ? null : header.encode(key, value).concat(value));
  }

  long bytes() {
    return FIXED_BYTES
        + length(changed.key())
        + length(changed.value())
        + length(changed.previous());
  }

  private static long length(@Nullable Bytes bytes) {
    return bytes == null ? 0 : bytes.length();
  }
}
