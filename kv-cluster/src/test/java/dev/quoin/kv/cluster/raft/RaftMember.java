package dev.quoin.kv.cluster.raft;

import dev.quoin.kv.cluster.shard.group.GroupMember;
import dev.quoin.kv.cluster.shard.group.LeadershipListener;
import dev.quoin.kv.consensus.raft.MicroRaftGroup;
import dev.quoin.kv.consensus.raft.codec.RaftId;
import dev.quoin.kv.consensus.raft.loop.RaftGroup;
import dev.quoin.kv.consensus.raft.transport.MessageRouter;
import io.microraft.report.RaftNodeReportListener;
import java.util.function.Function;

/** A member together with its Raft node. */
public record RaftMember(GroupMember member, RaftGroup raft) {
  /** Creates a member that is not started. {@code factory} must use the listener that it gets. */
  public static RaftMember of(
      Function<RaftNodeReportListener, RaftGroup> factory,
      MessageRouter router,
      LeadershipListener listener) {
    MicroRaftGroup group = new MicroRaftGroup(factory, router, listener::changed);
    RaftGroup raft = group.raft();
    return new RaftMember(
        new GroupMember(raft.id(), RaftId.unwrap(raft.node().getLocalEndpoint()), group), raft);
  }
}
