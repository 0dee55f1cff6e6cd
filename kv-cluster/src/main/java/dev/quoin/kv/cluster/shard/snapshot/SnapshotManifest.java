package dev.quoin.kv.cluster.shard.snapshot;

import java.util.List;

/**
 * Lists the files of a snapshot, which the receiver then requests in chunks.
 *
 * @param id identifies the snapshot on its source
 * @param index the snapshot includes at least the entries up to this index
 */
public record SnapshotManifest(long id, long index, List<SnapshotFile> files) {
  public SnapshotManifest {
    files = List.copyOf(files);
  }

  /** A snapshot file's name, without a directory, and its length in bytes. */
  public record SnapshotFile(String name, long length) {}

  /** Returns the total size of the files. */
  public long bytes() {
    return files.stream().mapToLong(SnapshotFile::length).sum();
  }
}
