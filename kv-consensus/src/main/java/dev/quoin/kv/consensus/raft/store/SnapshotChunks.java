package dev.quoin.kv.consensus.raft.store;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.log.SnapshotMetadata;
import dev.quoin.kv.consensus.raft.codec.Operation;
import dev.quoin.kv.consensus.raft.codec.RaftCodec;
import dev.quoin.kv.spi.codec.BinaryWriter;
import io.microraft.model.log.SnapshotChunk;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Collects the chunks of incomplete snapshots. There can be two at once: one from the leader and
 * one being taken locally. Not thread-safe.
 */
final class SnapshotChunks {
  private final TreeMap<Long, @Nullable Bytes[]> byIndex = new TreeMap<>();

  /** Adds a chunk. If that completes its snapshot, removes and returns the snapshot; else null. */
  @Nullable SnapshotMetadata add(SnapshotChunk chunk) {
    long index = chunk.getIndex();
    int number = chunk.getSnapshotChunkIndex();
    int count = chunk.getSnapshotChunkCount();
    if (number < 0 || number >= count || count > SnapshotMetadata.MAX_CHUNKS) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "invalid chunk %s of %s in the snapshot at index %s (expected: chunk < count <= %s)"
              .formatted(number, count, index, SnapshotMetadata.MAX_CHUNKS));
    }
    if (!(chunk.getOperation() instanceof Operation operation)) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "chunk type in the snapshot at index %s: %s (expected: Operation)"
              .formatted(index, chunk.getOperation().getClass().getName()));
    }
    @Nullable Bytes[] chunks = byIndex.get(index);
    if (chunks == null || chunks.length != count) {
      chunks = new Bytes[count];
      byIndex.put(index, chunks);
    }
    chunks[number] = operation.payload();
    List<@Nullable Bytes> all = Arrays.asList(chunks);
    if (all.contains(null)) {
      return null;
    }
    byIndex.headMap(index, true).clear();
    BinaryWriter members = new BinaryWriter();
    RaftCodec.members(members, chunk.getGroupMembersView());
    List<Bytes> complete = all.stream().map(Objects::requireNonNull).toList();
    return new SnapshotMetadata(index, chunk.getTerm(), members.finish(), complete);
  }

  void remove(long index) {
    byIndex.remove(index);
  }
}
