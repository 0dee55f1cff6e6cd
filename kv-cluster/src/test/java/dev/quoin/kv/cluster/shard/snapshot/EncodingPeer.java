package dev.quoin.kv.cluster.shard.snapshot;

import dev.quoin.kv.Bytes;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** A peer that encodes and decodes every message, and counts the bytes. */
final class EncodingPeer implements SnapshotPeer {
  private final SnapshotPeer peer;
  long bytes;
  int pages;

  /** Alters encoded pages in transit. */
  UnaryOperator<Bytes> pageFault = UnaryOperator.identity();

  EncodingPeer(SnapshotPeer peer) {
    this.peer = peer;
  }

  private Bytes count(Bytes message) {
    bytes += message.length();
    return message;
  }

  @Override
  public CompletableFuture<SnapshotManifest> open(long index) {
    return peer.open(index)
        .thenApply(manifest -> SnapshotCodec.manifest(count(SnapshotCodec.encode(manifest))));
  }

  @Override
  public CompletableFuture<SnapshotChunk> read(SnapshotChunk.Location location) {
    return peer.read(location)
        .thenApply(chunk -> SnapshotCodec.chunk(count(SnapshotCodec.encode(chunk))));
  }

  @Override
  public CompletableFuture<Difference> compare(long index) {
    return peer.compare(index)
        .thenApply(
            difference -> DifferenceCodec.difference(count(DifferenceCodec.encode(difference))));
  }

  @Override
  public CompletableFuture<DifferencePage> page(DifferencePage.Location location) {
    pages++;
    return peer.page(DifferenceCodec.location(count(DifferenceCodec.encode(location))))
        .thenApply(
            page -> DifferenceCodec.page(pageFault.apply(count(DifferenceCodec.encode(page)))));
  }
}
