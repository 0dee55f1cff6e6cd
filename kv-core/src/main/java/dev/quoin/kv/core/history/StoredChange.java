package dev.quoin.kv.core.history;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.Version;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.export.Row;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.internal.watch.ChangePositions;
import dev.quoin.kv.spi.message.Response;
import org.jspecify.annotations.Nullable;

/**
 * A change in a {@link ChangeHistory}.
 *
 * <p>Its position combines the increasing number of its write with its offset in that write, so a
 * watch can resume between two changes of one write.
 *
 * @param keyspace the number of the keyspace
 * @param changed the change as it is reported to watches
 * @param expiresAtMillis when the entry expires, or {@link ValueHeader#NEVER}
 * @param knowsPrevious whether the writer looked for the previous value. If so, a missing one means
 *     that the key was absent, or that a deletion exceeded {@link PreviousValues}.
 */
public record StoredChange(
    int keyspace, Response.Changed changed, long expiresAtMillis, boolean knowsPrevious) {

  private static final int OFFSET_BITS = ChangePositions.OFFSET_BITS;

  private static final long LAST_OFFSET = (1L << OFFSET_BITS) - 1;

  /** The number of positions of one write. That suffices for any log entry. */
  public static final int MAX_PER_WRITE = (int) LAST_OFFSET;

  /** The approximate memory overhead of a change, excluding its key and values. */
  private static final int FIXED_BYTES = 160;

  /**
   * Creates a change whose previous value is unknown.
   *
   * @param write the number of the write; positive
   * @param offset the index of the change within the write. From {@link #MAX_PER_WRITE} on,
   *     positions continue in the following write numbers, which the caller must skip
   * @param value the new value, or null for a deletion
   * @param header the version and time of the write
   */
  public static StoredChange of(
      long write, int offset, int keyspace, Bytes key, @Nullable Bytes value, ValueHeader header) {
    long position = (write + offset / MAX_PER_WRITE) << OFFSET_BITS | offset % MAX_PER_WRITE;
    long millis = HybridLogicalClock.millis(header.timestamp());
    return new StoredChange(
        keyspace,
        new Response.Changed(position, key, value, header.version(), millis, null),
        header.expiresAtMillis(),
        false);
  }

  /** Returns this change with its previous value, which is null if the key was absent. */
  public StoredChange replacing(@Nullable Bytes previous) {
    return new StoredChange(
        keyspace,
        new Response.Changed(
            changed.position(),
            changed.key(),
            changed.value(),
            changed.version(),
            changed.millis(),
            previous,
            changed.isExpiry()),
        expiresAtMillis,
        true);
  }

  /** Returns this deletion marked as an expiry. */
  public StoredChange expired() {
    return new StoredChange(
        keyspace,
        new Response.Changed(
            changed.position(),
            changed.key(),
            null,
            changed.version(),
            changed.millis(),
            changed.previous(),
            true),
        expiresAtMillis,
        knowsPrevious);
  }

  /** Returns this change with its write's number increased by {@code writes}. */
  public StoredChange later(long writes) {
    return new StoredChange(
        keyspace,
        new Response.Changed(
            changed.position() + (writes << OFFSET_BITS),
            changed.key(),
            changed.value(),
            changed.version(),
            changed.millis(),
            changed.previous(),
            changed.isExpiry()),
        expiresAtMillis,
        knowsPrevious);
  }

  /** Returns the position after all changes of a write. */
  public static long endOf(long write) {
    return write << OFFSET_BITS | LAST_OFFSET;
  }

  /** Returns the number of the write that a position belongs to. */
  public static long writeOf(long position) {
    return position >>> OFFSET_BITS;
  }

  /** Returns the change with the details that a query asks for. */
  Response.Changed reportedTo(Query.ReadChanges query) {
    Response.Changed asked = query.previous() ? changed : changed.withoutPrevious();
    // A negative expiry names a lease.
    return query.withExpiries() && expiresAtMillis > 0 ? asked.expiringAt(expiresAtMillis) : asked;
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

  /** Returns a change whose keys and values keep no much larger array in memory. */
  static Response.Changed detach(Response.Changed changed) {
    Bytes value = changed.value();
    Bytes previous = changed.previous();
    return new Response.Changed(
        changed.position(),
        copy(changed.key()),
        value == null ? null : copy(value),
        changed.version(),
        changed.millis(),
        previous == null ? null : copy(previous),
        changed.isExpiry(),
        changed.expiresAtMillis());
  }

  /** A value that fills most of its array is shared, or each watch would have its own copy. */
  private static Bytes copy(Bytes view) {
    boolean isMost = view.length() > UnsafeBytes.array(view).length / 2;
    return isMost ? view : UnsafeBytes.wrap(view.toByteArray());
  }

  StoredChange detached() {
    return new StoredChange(keyspace, detach(changed), expiresAtMillis, knowsPrevious);
  }

  /** Returns the approximate size on the heap. */
  public long bytes() {
    return FIXED_BYTES
        + length(changed.key())
        + length(changed.value())
        + length(changed.previous());
  }

  private static long length(@Nullable Bytes bytes) {
    return bytes == null ? 0 : bytes.length();
  }
}
