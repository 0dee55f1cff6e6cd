package dev.quoin.kv.consensus.raft.loop;

import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.RaftMessage;

/**
 * How far a group has committed, as far as one replica has heard. MicroRaft's own commit index ends
 * with the local log, and so cannot show that a replica is behind. Written on the loop thread, and
 * read by any thread.
 */
final class KnownCommit {
  private volatile long index;

  /** Records a message that the node has handled. */
  void handled(RaftMessage message, NodeState state) {
    if (message.getTerm() != state.term()) {
      return;
    }
    if (message instanceof InstallSnapshotRequest) {
      // An offer does not say how many entries follow the snapshot.
      index = 0;
    } else if (message instanceof AppendEntriesRequest request) {
      long reported = request.getCommitIndex();
      long own = state.commitIndex();
      // A leader's commit index may be far too low until it has committed an entry of its term.
      if (reported > own || (reported > 0 && state.termAt(own) == state.term())) {
        record(reported);
      }
    }
  }

  /** Records the commit index of the leader. */
  void record(long leaders) {
    index = Math.max(index, leaders);
  }

  long index() {
    return index;
  }
}
