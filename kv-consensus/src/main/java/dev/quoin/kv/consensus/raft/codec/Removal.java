package dev.quoin.kv.consensus.raft.codec;

import io.microraft.MembershipChangeMode;
import io.microraft.RaftEndpoint;
import io.microraft.model.groupop.UpdateRaftGroupMembersOp;
import java.util.Collection;

/**
 * A decoded removal of a member, whose mode is hidden from MicroRaft. The library takes the members
 * from the entry, and uses the mode only to terminate a replica that applies its own removal. A
 * learner that was given up and then added again does so while it catches up.
 */
record Removal(UpdateRaftGroupMembersOp change) implements UpdateRaftGroupMembersOp {
  @Override
  public Collection<RaftEndpoint> getMembers() {
    return change.getMembers();
  }

  @Override
  public Collection<RaftEndpoint> getVotingMembers() {
    return change.getVotingMembers();
  }

  @Override
  public RaftEndpoint getEndpoint() {
    return change.getEndpoint();
  }

  @Override
  public MembershipChangeMode getMode() {
    return MembershipChangeMode.ADD_LEARNER;
  }
}
