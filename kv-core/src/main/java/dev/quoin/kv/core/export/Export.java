package dev.quoin.kv.core.export;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.internal.Internal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The source of a backup. It keeps no state between calls, so any replica can serve the next one.
 * Thread-safe; every method blocks, and fails with a {@link dev.quoin.kv.KvException}.
 *
 * <p>A scan is not a snapshot. It becomes one when the changes made during the scan are replayed
 * over it, up to a time at which all groups were {@linkplain #seal sealed}. Times are the store's
 * write timestamps, in milliseconds since 1970.
 */
@Internal
public interface Export {
  /** The size at which a page is full. */
  int PAGE_BYTES = 256 << 10;

  /** A position in a group's history, and an upper bound on the times of changes up to it. */
  record Mark(long position, long millis, Witness witness) {}

  /**
   * An entry found by a scan.
   *
   * @param checksum the checksum in its header, which covers the version, key and value
   * @param stored the header and value, or null if the entry is older than {@code sinceMillis}
   */
  record Scanned(Bytes key, int checksum, @Nullable Bytes stored) {}

  /**
   * A page of a scan.
   *
   * @param next the key at which the next page starts, or null if this page is the last
   * @param bytes the number of bytes read for this page
   */
  record Entries(List<Scanned> entries, @Nullable Bytes next, long bytes) {}

  /** A page of changes in the order they were applied, and the position of the next page. */
  record Changes(List<Row> rows, long position, boolean more) {}

  /** A snapshot of a whole store, whose entries are those written up to the layout's time. */
  record Held(long id, Layout layout, Witness witness) {}

  /** Returns the pools and keyspaces, reflecting every change acknowledged before this call. */
  Layout layout();

  /**
   * Returns the id that sets this store apart from the others that were restored from its backups.
   * It survives restarts. It is {@link Layout#store} for the original.
   */
  default String copyId() {
    return layout().timeline();
  }

  /**
   * Ensures that all changes of a group after the returned position are later than {@code millis}.
   * Not supported for eventual pools.
   *
   * @param millis the time to seal, or 0 to read only the current position
   */
  Mark seal(long group, long millis);

  /**
   * Returns whether a group's history is known to contain an earlier seal of the same timeline. If
   * not, the positions that were read with that seal mean nothing here.
   */
  default boolean contains(long group, Witness seal) {
    return true;
  }

  /**
   * Reads the next page of a keyspace's entries in one group.
   *
   * @param from the first key, or null to start at the beginning
   * @param sinceMillis values written before this time are omitted
   * @param reached a position that the replica must have applied
   */
  Entries scan(long group, int keyspace, @Nullable Bytes from, long sinceMillis, long reached);

  /**
   * Reads the changes after a position, without waiting. Not supported for eventual pools.
   *
   * @param position the position, or 0 for the start of the group's history
   * @param reached a position that the replica must have applied
   * @throws dev.quoin.kv.KvException HISTORY_GONE if the changes are no longer retained
   */
  Changes changes(long group, long position, long reached);

  /**
   * Takes a snapshot, as the exception to an export without state. The store keeps it like those of
   * its clients, so it ends when space runs short. Throws UNSUPPORTED in a cluster.
   *
   * @param afterMillis a time that the snapshot's time must exceed
   * @param isRemote whether it ends after 15 s without a read, because its reader may be gone
   */
  default Held hold(long afterMillis, boolean isRemote) {
    throw noSnapshots();
  }

  /** Like {@link #scan}, in a snapshot. Throws NO_SPACE if the snapshot has ended. */
  default Entries scanHeld(long id, int keyspace, @Nullable Bytes from, long sinceMillis) {
    throw noSnapshots();
  }

  /** Ends a snapshot, unless it has ended. */
  default void release(long id) {}

  private static KvException noSnapshots() {
    return KvException.notApplied(ErrorCode.UNSUPPORTED, "a cluster is not exported as a snapshot");
  }
}
