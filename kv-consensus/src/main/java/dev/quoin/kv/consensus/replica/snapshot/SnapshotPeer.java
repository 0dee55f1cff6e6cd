package dev.quoin.kv.consensus.replica.snapshot;

import java.util.concurrent.CompletableFuture;

/** A local or remote replica that serves snapshots. Futures fail with KvExceptions. */
public interface SnapshotPeer {
  /**
   * Opens a snapshot for a full transfer. Several callers may get the same snapshot.
   *
   * @param index the minimum index that the snapshot must cover
   * @return the manifest; fails with UNAVAILABLE if the peer has not applied {@code index}
   */
  CompletableFuture<SnapshotManifest> open(long index);

  /**
   * Reads a chunk of a snapshot.
   *
   * @return the chunk; fails with NOT_FOUND if the peer no longer has the snapshot
   */
  CompletableFuture<SnapshotChunk> read(SnapshotChunk.Location location);

  /**
   * Opens a snapshot for an incremental transfer.
   *
   * @param index the minimum index that the snapshot must cover
   * @return its description; fails with UNAVAILABLE if the peer has not applied {@code index}
   */
  CompletableFuture<Difference> compare(long index);

  /**
   * Reads a page of an incremental transfer.
   *
   * @return the page; fails with NOT_FOUND if the peer no longer has the snapshot
   */
  CompletableFuture<DifferencePage> page(DifferencePage.Location location);
}
