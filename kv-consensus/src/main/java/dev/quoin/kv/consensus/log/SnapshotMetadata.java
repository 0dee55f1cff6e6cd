package dev.quoin.kv.consensus.log;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.util.List;

/**
 * Up to where a group's consensus has no use for entries any more, as a snapshot stands for them.
 *
 * @param index the index of the last entry the snapshot stands for
 * @param term that entry's term
 * @param members who was a member at that index
 * @param chunks what the snapshot is made of: handles, not data
 */
public record SnapshotMetadata(long index, int term, Bytes members, List<Bytes> chunks) {
  /** The mark of a group that never took a snapshot. */
  public static final SnapshotMetadata NONE = new SnapshotMetadata(0, 0, Bytes.EMPTY, List.of());

  /**
   * The most bytes the chunks may have together. They are rewritten with each change of a term, so
   * they should be few: a group's engine holds its data, and only the catalog's are data.
   */
  public static final int MAX_CHUNKS_BYTES = 4 << 20;

  /** The most chunks. */
  public static final int MAX_CHUNKS = 1 << 10;

  /** Checks the sizes. */
  public SnapshotMetadata {
    chunks = List.copyOf(chunks);
    int bytes = chunks.stream().mapToInt(Bytes::length).sum();
    if (bytes > MAX_CHUNKS_BYTES || chunks.size() > MAX_CHUNKS) {
      throw KvException.notApplied(
          ErrorCode.TOO_LARGE,
          "handles of a snapshot: %s of %s bytes (expected: <= %s of <= %s)"
              .formatted(chunks.size(), bytes, MAX_CHUNKS, MAX_CHUNKS_BYTES));
    }
  }
}
