package dev.quoin.kv.storage.lmdb;

/**
 * The kind of crash that an LMDB store survives. It is chosen when the engine is opened, not per
 * write: unsynced commits reuse pages and reach the disk in any order, so they can destroy data
 * that an earlier sync made durable.
 */
public enum CrashSafety {
  /**
   * The store survives a power loss. Each commit syncs its data pages before it writes its meta
   * page ({@code MDB_NOMETASYNC}), so a power loss leaves the store consistent, loses at most the
   * last commit, and never loses a SYNC write. A BUFFERED commit costs one disk flush and a SYNC
   * commit two; concurrent writers share these flushes.
   */
  POWER_LOSS,
  /**
   * The store survives only a process crash, including {@code kill -9}. Commits are not synced
   * ({@code MDB_NOSYNC}), and SYNC writes and {@code sync()} fail with UNSUPPORTED. If the machine
   * goes down while the store is open, reopening it fails with DAMAGED; restore it from a
   * checkpoint. Requires a boot ID from the operating system (Linux).
   */
  PROCESS_END
}
