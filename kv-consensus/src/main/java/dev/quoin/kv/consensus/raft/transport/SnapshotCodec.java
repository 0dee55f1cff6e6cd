package dev.quoin.kv.consensus.raft.transport;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.consensus.raft.codec.Operation;
import dev.quoin.kv.consensus.raft.codec.RaftCodec;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import io.microraft.RaftEndpoint;
import io.microraft.model.RaftModelFactory;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.RaftMessage;

/**
 * Encodes an InstallSnapshot request. Its optional chunk shares the request's index, term, chunk
 * count and members, so those are written only once.
 */
final class SnapshotCodec {
  private static final RaftModelFactory MODELS = new DefaultRaftModelFactory();

  private SnapshotCodec() {}

  static void encode(BinaryWriter out, InstallSnapshotRequest install) {
    out.number(install.isSenderLeader() ? 1 : 0);
    out.number(install.getSnapshotTerm()).number(install.getSnapshotIndex());
    out.number(install.getTotalSnapshotChunkCount());
    RaftCodec.endpoints(out, install.getSnapshottedMembers());
    RaftCodec.members(out, install.getGroupMembersView());
    out.number(install.getQuerySequenceNumber()).number(install.getFlowControlSequenceNumber());
    SnapshotChunk chunk = install.getSnapshotChunk();
    out.optional(chunk == null ? null : RaftCodec.encode(chunk.getOperation()));
    if (chunk != null) {
      out.number(chunk.getSnapshotChunkIndex());
    }
  }

  static RaftMessage decode(BinaryReader in, RaftEndpoint sender, Long group, int term) {
    boolean leader = in.flag("leader");
    int snapshotTerm = RaftCodec.term(in);
    long index = RaftCodec.index(in);
    int chunks = in.number("chunks", 0, Integer.MAX_VALUE);
    var install =
        MODELS
            .createInstallSnapshotRequestBuilder()
            .setGroupId(group)
            .setSender(sender)
            .setTerm(term)
            .setSenderLeader(leader)
            .setSnapshotTerm(snapshotTerm)
            .setSnapshotIndex(index)
            .setTotalSnapshotChunkCount(chunks)
            .setSnapshottedMembers(RaftCodec.endpoints(in));
    RaftGroupMembersView members = RaftCodec.members(in);
    install
        .setGroupMembersView(members)
        .setQuerySequenceNumber(RaftCodec.index(in))
        .setFlowControlSequenceNumber(RaftCodec.index(in));
    Bytes payload = in.optional("chunk", RaftCodec.MAX_PAYLOAD_BYTES);
    return install
        .setSnapshotChunk(
            payload == null ? null : chunk(in, payload, index, snapshotTerm, chunks, members))
        .build();
  }

  private static SnapshotChunk chunk(
      BinaryReader in,
      Bytes payload,
      long index,
      int term,
      int count,
      RaftGroupMembersView members) {
    return MODELS
        .createSnapshotChunkBuilder()
        .setIndex(index)
        .setTerm(term)
        .setSnapshotChunkIndex(in.number("chunk index", 0, count - 1))
        .setSnapshotChunkCount(count)
        .setGroupMembersView(members)
        .setOperation(Operation.of(payload))
        .build();
  }
}
