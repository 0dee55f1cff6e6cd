package dev.quoin.kv.consensus.raft.loop;

import io.microraft.RaftEndpoint;
import io.microraft.model.RaftModelFactory;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.log.LogEntry;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.RaftMessage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Breaks an election deadlock that Raft can reach with learners. A leader overwrites a learner's
 * uncommitted promotion on the learner only, and then fails. A voter that still has the promotion
 * needs the learner's vote but is rejected for its older log, and the learner cannot be a
 * candidate.
 *
 * <p>The learner therefore relays the overwriting entry to the voter. This is safe because the
 * entry's leader could have sent the same request in its term, and the request commits nothing. A
 * voter that has seen a later term rejects it like any stale request.
 */
final class OverwrittenPromotion {
  /** Limits the relay rate, since a relay aborts a pre-vote that might succeed without it. */
  private static final int REJECTIONS_PER_RELAY = 4;

  /** The flow control number that marks a relayed request. No leader ever reaches it. */
  private static final long RELAYED = Long.MAX_VALUE;

  private static final RaftModelFactory MODELS = new DefaultRaftModelFactory();

  private final NodeState state;
  private int rejections;

  OverwrittenPromotion(NodeState state) {
    this.state = state;
  }

  /** Returns the request to relay to a pre-candidate in addition to the response, or null. */
  @Nullable RaftMessage relay(RaftEndpoint self, PreVoteRequest request) {
    LogEntry entry =
        state.isLeaderlessLearner() ? state.firstEntryAfter(request.getLastLogTerm()) : null;
    if (entry == null || ++rejections % REJECTIONS_PER_RELAY != 0) {
      return null;
    }
    long previous = entry.getIndex() - 1;
    return MODELS
        .createAppendEntriesRequestBuilder()
        .setGroupId(request.getGroupId())
        .setSender(self)
        // Use the term of the last entry, whose leader had this entire log.
        .setTerm(state.termAt(state.lastIndex()))
        .setPreviousLogIndex(previous)
        .setPreviousLogTerm(state.termAt(previous))
        .setLogEntries(List.of(entry))
        .setFlowControlSequenceNumber(RELAYED)
        .build();
  }

  /** Returns whether a learner relayed the message, in which case its sender is not the leader. */
  static boolean isRelayed(RaftMessage message) {
    return message instanceof AppendEntriesRequest request
        && request.getFlowControlSequenceNumber() == RELAYED;
  }
}
