package dev.quoin.kv.cluster.shard.snapshot;

import java.util.concurrent.CompletableFuture;

/** A local or remote replica that serves snapshots. Futures fail with KvExceptions. */
public interface SnapshotPeer {
  /**
   * Opens a snapshot that covers at least {@code index} for a full transfer; several callers may
   * get the same one. Fails with UNAVAILABLE if the peer has not applied {@code index}.
   */
  CompletableFuture<SnapshotManifest> open(long index);

  /** Reads a chunk. Fails with NOT_FOUND if the peer no longer has the snapshot. */
  CompletableFuture<SnapshotChunk> read(SnapshotChunk.Location location);

  /** Like {@link #open}, but opens a separate snapshot for an incremental transfer. */
  CompletableFuture<Difference> compare(long index);

  /** Reads a page of an incremental transfer. Fails with NOT_FOUND like {@link #read}. */
  CompletableFuture<DifferencePage> page(DifferencePage.Location location);
}
