package dev.quoin.kv.consensus.raft.loop;

import io.microraft.RaftEndpoint;
import io.microraft.model.RaftModelFactory;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.InstallSnapshotResponse;
import io.microraft.model.message.RaftMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Makes the leader of an even number of voters, as during a replica move, wait for a strict
 * majority. Confined to the loop thread.
 *
 * <p>MicroRaft commits entries and confirms reads with half of the voters, which is safe only if
 * all nodes use the same configuration. But an earlier leader's unreplicated membership change is
 * still in effect on that node. Under it, two of the three remaining voters can elect a leader, and
 * they may be the two that lack the entries that the other half acknowledged.
 *
 * <p>This class therefore holds back a follower's acknowledgement until a majority has stored the
 * same entries, and meanwhile gives the leader an {@link EarlyAck}.
 */
final class Majority {
  private static final RaftModelFactory MODELS = new DefaultRaftModelFactory();

  /** The highest log index and read round that a follower has acknowledged. */
  private record Progress(long index, long query) {
    static final Progress NOTHING = new Progress(-1, -1);

    Progress max(Progress other) {
      return new Progress(Math.max(index, other.index), Math.max(query, other.query));
    }
  }

  private final NodeState state;
  private final Map<RaftEndpoint, Progress> progress = new HashMap<>();
  private final Map<RaftEndpoint, AppendEntriesSuccessResponse> held = new LinkedHashMap<>();

  /** The term that {@link #progress} and {@link #held} belong to. */
  private int term;

  Majority(NodeState state) {
    this.state = state;
  }

  /** Returns the messages to deliver to the Raft node now that {@code message} has arrived. */
  List<RaftMessage> receive(RaftMessage message) {
    boolean even = state.leadsEvenVoters();
    // What a follower acknowledged in an earlier term may have been overwritten since.
    if ((!even && held.isEmpty()) || message.getTerm() < state.term()) {
      return List.of(message);
    }
    if (term != state.term()) {
      term = state.term();
      progress.clear();
      held.clear();
    }
    RaftMessage now = message;
    if (even && message instanceof AppendEntriesSuccessResponse response) {
      Progress last = new Progress(response.getLastLogIndex(), response.getQuerySequenceNumber());
      progress.merge(response.getSender(), last, Progress::max);
      held.put(response.getSender(), response);
      now = EarlyAck.withoutQuery(response);
    } else if (even) {
      now = withoutQuery(message);
    }
    List<RaftMessage> deliverable = released();
    deliverable.add(now);
    return deliverable;
  }

  /**
   * Removes and returns the held acknowledgements that may now be delivered. Must also be called
   * when more of the leader's own log becomes durable.
   */
  List<RaftMessage> released() {
    boolean even = state.leadsEvenVoters();
    List<RaftMessage> deliverable = new ArrayList<>();
    held.values()
        .removeIf(response -> {
          boolean counts = !even || hasMajority(response);
          if (counts) {
            deliverable.add(response);
          }
          return counts;
        });
    return deliverable;
  }

  private boolean hasMajority(AppendEntriesSuccessResponse response) {
    int stored = state.flushedIndex() >= response.getLastLogIndex() ? 1 : 0;
    int confirmed = 1;
    for (RaftEndpoint voter : state.otherVoters()) {
      Progress last = progress.getOrDefault(voter, Progress.NOTHING);
      stored += last.index >= response.getLastLogIndex() ? 1 : 0;
      confirmed += last.query >= response.getQuerySequenceNumber() ? 1 : 0;
    }
    return Math.min(stored, confirmed) >= state.majority();
  }

  /** Clears a response's read round, so that MicroRaft does not count it for a read quorum. */
  private static RaftMessage withoutQuery(RaftMessage message) {
    if (message instanceof AppendEntriesFailureResponse rejection) {
      return MODELS
          .createAppendEntriesFailureResponseBuilder()
          .setGroupId(rejection.getGroupId())
          .setSender(rejection.getSender())
          .setTerm(rejection.getTerm())
          .setExpectedNextIndex(rejection.getExpectedNextIndex())
          .setQuerySequenceNumber(0)
          .setFlowControlSequenceNumber(rejection.getFlowControlSequenceNumber())
          .build();
    }
    if (message instanceof InstallSnapshotResponse request) {
      return MODELS
          .createInstallSnapshotResponseBuilder()
          .setGroupId(request.getGroupId())
          .setSender(request.getSender())
          .setTerm(request.getTerm())
          .setSnapshotIndex(request.getSnapshotIndex())
          .setRequestedSnapshotChunkIndex(request.getRequestedSnapshotChunkIndex())
          .setQuerySequenceNumber(0)
          .setFlowControlSequenceNumber(request.getFlowControlSequenceNumber())
          .build();
    }
    return message;
  }
}
