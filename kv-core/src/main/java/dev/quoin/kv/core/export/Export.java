package dev.quoin.kv.core.export;

import dev.quoin.kv.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a backup reads from. Nothing is kept between two calls, so any replica can answer the next
 * one. Thread-safe; every method blocks, and fails with a {@link dev.quoin.kv.KvException}.
 *
 * <p>A scan is not of one moment. It becomes one when the changes made during it are replayed over
 * it, up to a time at which all groups were {@linkplain #seal sealed}. Times are milliseconds since
 * 1970, as the store has stamped its writes.
 */
public interface Export {
  /** After how many bytes an answer is full. */
  int PAGE_BYTES = 256 << 10;

  /**
   * How far a group is.
   *
   * @param position a position in its history of changes
   * @param millis no change up to that position is later
   */
  record Mark(long position, long millis) {}

  /**
   * An entry that a scan has found.
   *
   * @param checksum that of its header, which covers version, key and value
   * @param stored header and value; null if the entry is older than was asked for
   */
  record Scanned(Bytes key, int checksum, @Nullable Bytes stored) {}

  /**
   * A page of a scan.
   *
   * @param next where the next page begins, or null if this is the last
   * @param bytes how much was read for it
   */
  record Entries(List<Scanned> entries, @Nullable Bytes next, long bytes) {}

  /**
   * A page of changes, in the order in which they were applied.
   *
   * @param position where the next page begins
   */
  record Changes(List<Row> rows, long position, boolean more) {}

  /** Returns the pools and keyspaces, with every change that was acknowledged before this call. */
  Layout layout();

  /**
   * Makes sure that all changes of a group after the returned position are later than a time. Not
   * for eventual pools.
   *
   * @param millis 0 to learn only how far the group is
   */
  Mark seal(long group, long millis);

  /**
   * Reads the next entries of a keyspace in one group.
   *
   * @param from the first key, or null
   * @param sinceMillis values that were written before are left out
   * @param reached a position that the replica must have applied
   */
  Entries scan(long group, int keyspace, @Nullable Bytes from, long sinceMillis, long reached);

  /**
   * Reads the changes after a position, without waiting for any. Not for eventual pools.
   *
   * @param position 0 for the beginning of the group
   * @param reached a position that the replica must have applied
   * @throws dev.quoin.kv.KvException HISTORY_GONE if they are not kept any more
   */
  Changes changes(long group, long position, long reached);
}
