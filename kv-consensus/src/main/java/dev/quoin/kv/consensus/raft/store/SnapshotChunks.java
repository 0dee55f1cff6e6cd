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
 * The chunks of snapshots that are not whole yet: of one that comes from the leader, and perhaps of
 * one that is taken here meanwhile. For one thread.
 */
final class SnapshotChunks {
  private final TreeMap<Long, @Nullable Bytes[]> byIndex = new TreeMap<>();

  /** Takes a chunk; returns the mark of its snapshot if that is whole now, and forgets it. */
  @Nullable SnapshotMetadata add(SnapshotChunk chunk) {
    long index = chunk.getIndex();
    int number = chunk.getSnapshotChunkIndex();
    int count = chunk.getSnapshotChunkCount();
    if (number < 0 || number >= count || count > SnapshotMetadata.MAX_CHUNKS) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "chunk %s of %s of the snapshot at %s (expected: below the count, which is <= %s)"
              .formatted(number, count, index, SnapshotMetadata.MAX_CHUNKS));
    }
    if (!(chunk.getOperation() instanceof Operation operation)) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "chunk of the snapshot at %s: a %s (expected: Operation)"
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
    List<Bytes> whole = all.stream().map(Objects::requireNonNull).toList();
    return new SnapshotMetadata(index, chunk.getTerm(), members.finish(), whole);
  }

  void remove(long index) {
    byIndex.remove(index);
  }
}
