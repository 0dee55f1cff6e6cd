package dev.quoin.kv.consensus.raft.loop;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import io.microraft.RaftEndpoint;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.RaftMessage;
import java.util.Collection;
import java.util.List;
import java.util.Objects;

/**
 * Verifies that a follower uses the voters of the last membership change in its log. MicroRaft
 * tracks them separately, and a replica with outdated voters could win an election without a
 * majority and overwrite committed entries. Confined to the loop thread.
 *
 * <p>A mismatch stops the node. That also repairs it, because a restart takes the voters from the
 * log.
 */
final class VoterCheck {
  private final long group;
  private final NodeState state;

  /** A committed index, and the voters as of that entry. Later checks start there. */
  private long checkedIndex = -1;

  private Collection<RaftEndpoint> checkedVoters = List.of();

  VoterCheck(long group, NodeState state) {
    this.group = group;
    this.state = state;
  }

  /** Throws INTERNAL if a message that the node has handled left it with the wrong voters. */
  void after(RaftMessage message) {
    boolean mayChangeLog =
        message instanceof AppendEntriesRequest request
            ? !request.getLogEntries().isEmpty()
            : message instanceof InstallSnapshotRequest;
    if (mayChangeLog && !state.isTerminal()) {
      Collection<RaftEndpoint> logged = loggedVoters();
      Collection<RaftEndpoint> used = state.voters();
      if (logged.size() != used.size() || !used.containsAll(logged)) {
        throw KvException.notApplied(
            ErrorCode.INTERNAL,
            "group %s: the replica uses the voters %s, but its log has %s; restart the node"
                .formatted(group, used, logged));
      }
    }
  }

  private Collection<RaftEndpoint> loggedVoters() {
    if (checkedIndex < state.snapshotIndex()) {
      checkedIndex = state.snapshotIndex();
      checkedVoters = state.snapshotVoters();
    }
    Collection<RaftEndpoint> voters = checkedVoters;
    for (long index = checkedIndex + 1; index <= state.lastIndex(); index++) {
      voters = Objects.requireNonNullElse(state.votersSetAt(index), voters);
      if (index <= state.commitIndex()) {
        checkedIndex = index;
        checkedVoters = voters;
      }
    }
    return voters;
  }
}
