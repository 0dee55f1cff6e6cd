package dev.quoin.kv.cluster.shard.log;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.consensus.GroupSnapshot;
import java.util.List;

/**
 * Describes a Raft snapshot, which replaces a group's entries up to an index.
 *
 * @param index the index of the last entry that the snapshot covers
 * @param term the term of that entry
 * @param members the group's members at that index
 * @param chunks the snapshot's chunks, which are normally markers rather than data
 */
public record SnapshotMetadata(long index, int term, Bytes members, List<Bytes> chunks) {
  /** The metadata of a group that has no snapshot. */
  public static final SnapshotMetadata NONE = new SnapshotMetadata(0, 0, Bytes.EMPTY, List.of());

  /**
   * The maximum total size of the chunks. They are rewritten on every term change, so they should
   * be small. Only the catalog stores data in them; other groups keep it in their engine.
   */
  public static final int MAX_CHUNKS_BYTES = 4 << 20;

  public SnapshotMetadata {
    chunks = List.copyOf(chunks);
    int bytes = chunks.stream().mapToInt(Bytes::length).sum();
    if (bytes > MAX_CHUNKS_BYTES || chunks.size() > GroupSnapshot.MAX_CHUNKS) {
      throw KvException.notApplied(
          ErrorCode.TOO_LARGE,
          "snapshot is too large: %s chunks totaling %s bytes (expected: <= %s chunks and <= %s bytes)"
              .formatted(chunks.size(), bytes, GroupSnapshot.MAX_CHUNKS, MAX_CHUNKS_BYTES));
    }
  }
}
