package dev.quoin.kv.consensus.raft.store;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.consensus.log.GroupLog;
import dev.quoin.kv.consensus.log.SnapshotMetadata;
import dev.quoin.kv.consensus.raft.codec.NodeId;
import dev.quoin.kv.consensus.raft.codec.RaftCodec;
import dev.quoin.kv.spi.codec.BinaryWriter;
import io.microraft.RaftEndpoint;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.log.RaftGroupMembersView;
import java.util.List;

/** Initializes a group from existing data, so that it starts with a snapshot and an empty log. */
public final class SeededGroup {
  private static final int TERM = 1;

  private SeededGroup() {}

  /** Writes the initial state of one replica, with a snapshot that covers up to {@code index}. */
  public static void write(
      GroupLog log, NodeId self, List<NodeId> voters, long index, List<Bytes> chunks) {
    identify(log, self);
    BinaryWriter out = new BinaryWriter();
    RaftCodec.members(out, view(voters));
    Bytes members = out.finish();
    log.saveMembers(members);
    log.saveTerm(TERM, null);
    log.saveSnapshotMetadata(new SnapshotMetadata(index, TERM, members, chunks));
    log.appliedDurably(index);
  }

  /** Saves a replica's identity, as a voter. */
  public static void identify(GroupLog log, NodeId self) {
    BinaryWriter identity = new BinaryWriter();
    RaftCodec.endpoint(identity, self);
    log.saveIdentity(identity.number(1).finish());
  }

  private static RaftGroupMembersView view(List<NodeId> voters) {
    List<RaftEndpoint> members = List.copyOf(voters);
    return new DefaultRaftModelFactory()
        .createRaftGroupMembersViewBuilder()
        .setLogIndex(0)
        .setMembers(members)
        .setVotingMembers(members)
        .build();
  }
}
