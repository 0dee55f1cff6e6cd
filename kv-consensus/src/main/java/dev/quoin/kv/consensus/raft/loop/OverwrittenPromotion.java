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
 * Ends a deadlock of Raft with learners. A leader overwrites a learner's uncommitted promotion at
 * the learner only, and is then lost. A voter that still has the promotion needs the learner's
 * vote, and is refused for its older log; the learner cannot stand for election itself.
 *
 * <p>So the learner relays the entry that overwrote it. That is safe because the request is one
 * that the entry's leader could have sent, in that leader's term, and commits nothing. A voter that
 * has seen a later term rejects it like any late request.
 */
final class OverwrittenPromotion {
  /** A relayed entry ends the voter's pre-vote, which it may yet win without the learner. */
  private static final int REFUSALS_PER_RELAY = 4;

  /** The number for flow control that marks a relayed request; no leader counts so far. */
  private static final long RELAYED = Long.MAX_VALUE;

  private static final RaftModelFactory MODELS = new DefaultRaftModelFactory();

  private final NodeState state;
  private int refusals;

  OverwrittenPromotion(NodeState state) {
    this.state = state;
  }

  /** Returns what to send a node that asks for a pre-vote, beside the answer, or null. */
  @Nullable RaftMessage relay(RaftEndpoint self, PreVoteRequest request) {
    LogEntry entry =
        state.isLeaderlessLearner() ? state.firstEntryAfter(request.getLastLogTerm()) : null;
    if (entry == null || ++refusals % REFUSALS_PER_RELAY != 0) {
      return null;
    }
    long previous = entry.getIndex() - 1;
    return MODELS
        .createAppendEntriesRequestBuilder()
        .setGroupId(request.getGroupId())
        .setSender(self)
        // The leader of the last entry had this whole log.
        .setTerm(state.termAt(state.lastIndex()))
        .setPreviousLogIndex(previous)
        .setPreviousLogTerm(state.termAt(previous))
        .setLogEntries(List.of(entry))
        .setFlowControlSequenceNumber(RELAYED)
        .build();
  }

  /** Returns whether a message was relayed, so that its sender must not pass for the leader. */
  static boolean isRelayed(RaftMessage message) {
    return message instanceof AppendEntriesRequest request
        && request.getFlowControlSequenceNumber() == RELAYED;
  }
}
