package dev.quoin.kv.cluster.shard.state;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Version;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.operation.WriteCost;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One write of a key, as stored in an eventual pool. A deletion is a tombstone: an entry that
 * expired in 1970, which reads as absent and supersedes older versions.
 *
 * @param keyspace the number of the keyspace
 * @param stored the {@link ValueHeader} followed by the value
 */
public record Cell(int keyspace, Bytes key, Bytes stored) {
  /** The expiry of a tombstone, in milliseconds since 1970. */
  static final long TOMBSTONE_EXPIRY = 1;

  public static Cell put(int keyspace, Bytes key, ValueHeader header, Bytes value) {
    return new Cell(keyspace, key, header.encode(key, value).concat(value));
  }

  /** Returns a tombstone with the version of {@code header}. */
  public static Cell removal(int keyspace, Bytes key, ValueHeader header) {
    return put(keyspace, key, header.expiringAt(TOMBSTONE_EXPIRY), Bytes.EMPTY);
  }

  /** Returns the tombstone that replaces this entry at its expiry. It keeps the version. */
  Cell expired(ValueHeader header) {
    long timestamp = Math.max(header.timestamp(), endOf(header));
    return removal(
        keyspace,
        key,
        new ValueHeader(header.index(), header.ordinal(), timestamp, ValueHeader.NEVER));
  }

  /** Returns the hybrid time at which a tombstone or an expiring entry deletes its key. */
  static long endOf(ValueHeader header) {
    long end =
        isRemoval(header) ? header.timestamp() : HybridLogicalClock.at(header.expiresAtMillis());
    return Math.max(header.index(), end);
  }

  /** Verifies the cell and returns its header. Throws DAMAGED or FORMAT_TOO_NEW. */
  public ValueHeader header() {
    return ValueHeader.decode("d" + keyspace, key, stored);
  }

  /** Returns whether the cell is a tombstone, without verifying its checksum. */
  public boolean isTombstone() {
    return stored.length() == ValueHeader.MAX_BYTES
        && ValueHeader.expiresAtMillis(stored) == TOMBSTONE_EXPIRY;
  }

  /** Returns whether the cell is a tombstone of a key or of a range. */
  public boolean isDeletion() {
    return keyspace == RangeTombstone.KEYSPACE || isTombstone();
  }

  /** Returns whether the cell has an expiry, without verifying its checksum. */
  public boolean expires() {
    return stored.length() >= ValueHeader.MAX_BYTES
        && ValueHeader.expiresAtMillis(stored) != ValueHeader.NEVER;
  }

  /** Returns the size of the value, without verifying its checksum. */
  public int valueBytes() {
    return stored.length() - ValueHeader.MAX_BYTES + (expires() ? 0 : Long.BYTES);
  }

  /** Returns the cost of storing cells in one engine batch. */
  public static WriteCost cost(List<Cell> cells) {
    WriteCost cost = new WriteCost();
    for (Cell cell : cells) {
      cost.put(cell.key(), cell.valueBytes(), cell.expires());
    }
    return cost;
  }

  public Version version() {
    return header().version();
  }

  /** Returns the newer of two cells of a key. A damaged cell is older than any other. */
  public Cell orNewer(Cell other) {
    ValueHeader first = intactHeader();
    ValueHeader second = other.intactHeader();
    if (first == null || second == null) {
      return first == null ? other : this;
    }
    int order = first.version().compareTo(second.version());
    if (order == 0) {
      order = Long.compare(rank(first, stored), rank(second, other.stored));
    }
    return order >= 0 ? this : other;
  }

  /**
   * Breaks the tie between two cells of the same version. A value outranks a tombstone, which
   * another replica with a faster clock may have created when the entry expired. Two values tie
   * only if nodes whose names have the same hash wrote at the same time; the checksum then decides.
   */
  static long rank(ValueHeader header, Bytes stored) {
    long checksum = Integer.toUnsignedLong(ValueHeader.checksum(stored));
    return isRemoval(header) ? checksum : checksum | 1L << Integer.SIZE;
  }

  /** Like {@link #header}, but returns null if the cell is damaged. */
  @Nullable ValueHeader intactHeader() {
    try {
      return header();
    } catch (KvException e) {
      if (e.code() == ErrorCode.DAMAGED) {
        return null;
      }
      throw e;
    }
  }

  static boolean isRemoval(ValueHeader header) {
    return header.expiresAtMillis() == TOMBSTONE_EXPIRY;
  }
}
