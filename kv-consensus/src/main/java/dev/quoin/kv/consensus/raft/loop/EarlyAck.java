package dev.quoin.kv.consensus.raft.loop;

import io.microraft.model.RaftModelFactory;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.InstallSnapshotResponse;
import io.microraft.model.message.RaftMessage;

/**
 * Creates AppendEntries responses that acknowledge no entries and only show that the follower is
 * alive and accepts the leader. They promise no durability, so they can be sent while the real
 * response waits for a sync. The leader counts one as a heartbeat response and toward a read
 * quorum, and keeps waiting for the real response.
 */
final class EarlyAck {
  private static final RaftModelFactory MODELS = new DefaultRaftModelFactory();

  private EarlyAck() {}

  static RaftMessage of(AppendEntriesSuccessResponse response) {
    return of(response, response.getQuerySequenceNumber(), 0);
  }

  /** Returns an early ack that does not count toward a read quorum. */
  static RaftMessage withoutQuery(AppendEntriesSuccessResponse response) {
    return of(response, 0, 0);
  }

  /**
   * Returns an ack that replaces a request for a snapshot chunk. No real response follows, so the
   * leader offers its snapshot again with the next heartbeat.
   */
  static RaftMessage of(InstallSnapshotResponse request) {
    return of(request, request.getQuerySequenceNumber(), request.getFlowControlSequenceNumber());
  }

  /** Returns whether the message is from a follower that is still fetching an offered snapshot. */
  static boolean isAwaitingSnapshot(RaftMessage message) {
    return message instanceof AppendEntriesSuccessResponse response
        && response.getLastLogIndex() == 0
        && response.getFlowControlSequenceNumber() != 0;
  }

  private static RaftMessage of(RaftMessage response, long query, long flowControl) {
    return MODELS
        .createAppendEntriesSuccessResponseBuilder()
        .setGroupId(response.getGroupId())
        .setSender(response.getSender())
        .setTerm(response.getTerm())
        .setLastLogIndex(0)
        .setQuerySequenceNumber(query)
        .setFlowControlSequenceNumber(flowControl)
        .build();
  }
}
