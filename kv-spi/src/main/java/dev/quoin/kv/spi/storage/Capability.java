package dev.quoin.kv.spi.storage;

/** An optional property of a storage engine, beyond the contract of {@link StorageEngine}. */
public enum Capability {
  /** A checkpoint hard-links files instead of copying data, so it is cheap at any size. */
  LINKED_CHECKPOINT,
  /**
   * The engine checksums every record and never returns a value that fails its checksum. {@link
   * StorageEngine#verify} finds all damage that a read finds.
   */
  CHECKSUMS,
  /** An open snapshot does not prevent compaction from freeing disk space. */
  FREE_SNAPSHOTS,
  /** The engine can be configured to compress values on disk. */
  COMPRESSION,
  /** Reads use memory-mapped files, so they do not block while the data fits in memory. */
  MAPPED_READS,
  /**
   * The engine can rely on the replication log instead of its own write-ahead log, and still
   * recovers to a consistent state after a crash.
   */
  EXTERNAL_LOG,

  /**
   * The engine rejects {@code SYNC} writes and {@code sync}, and refuses to open after a power
   * loss. Only an embedded or standalone store below {@code SYNC} can use it. This is an optional
   * mode: every engine must also have settings with which it syncs.
   */
  NO_SYNC,
  /**
   * While a snapshot is open, the engine reuses no space at all, so every write grows its files.
   * Long readers, such as backups, then read the live data instead.
   */
  COSTLY_SNAPSHOTS,
  /**
   * Even a {@code BUFFERED} write waits for a commit, which only concurrent writers share. A store
   * then lets as many writers as possible reach the engine at once, and passes {@code SYNC} with
   * each write instead of syncing later.
   *
   * <p>Without this capability, a store with {@code SYNC} writes with {@code BUFFERED} and then
   * calls {@link StorageEngine#sync}, whose concurrent callers should share one sync.
   */
  COSTLY_BUFFERED_WRITES,
  /**
   * Values pass through a {@link TransformingEngine}. A store then checks the secret when it opens,
   * and a cluster node needs {@code quoin.cluster.accept-plain-log}.
   */
  TRANSFORMED_VALUES
}
