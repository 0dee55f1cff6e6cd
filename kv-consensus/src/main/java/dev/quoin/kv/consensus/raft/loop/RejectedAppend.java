package dev.quoin.kv.consensus.raft.loop;

import io.microraft.RaftEndpoint;
import io.microraft.model.message.AppendEntriesFailureResponse;

/**
 * A follower's rejection of an AppendEntries request, with a hint for the leader's retry. The two
 * sequence numbers are copied from the request.
 *
 * @param expectedNextIndex the rejected previous index plus one
 * @param retryFrom a hint: the highest previous index that the follower may accept
 */
public record RejectedAppend(
    Object groupId,
    RaftEndpoint sender,
    int term,
    long expectedNextIndex,
    long querySequenceNumber,
    long flowControlSequenceNumber,
    long retryFrom)
    implements AppendEntriesFailureResponse {
  /** Adds a retry hint to MicroRaft's rejection. */
  static RejectedAppend of(AppendEntriesFailureResponse plain, long retryFrom) {
    return new RejectedAppend(
        plain.getGroupId(),
        plain.getSender(),
        plain.getTerm(),
        plain.getExpectedNextIndex(),
        plain.getQuerySequenceNumber(),
        plain.getFlowControlSequenceNumber(),
        retryFrom);
  }

  RejectedAppend expecting(long nextIndex) {
    return new RejectedAppend(
        groupId,
        sender,
        term,
        nextIndex,
        querySequenceNumber,
        flowControlSequenceNumber,
        retryFrom);
  }

  @Override
  public Object getGroupId() {
    return groupId;
  }

  @Override
  public RaftEndpoint getSender() {
    return sender;
  }

  @Override
  public int getTerm() {
    return term;
  }

  @Override
  public long getExpectedNextIndex() {
    return expectedNextIndex;
  }

  @Override
  public long getQuerySequenceNumber() {
    return querySequenceNumber;
  }

  @Override
  public long getFlowControlSequenceNumber() {
    return flowControlSequenceNumber;
  }
}
