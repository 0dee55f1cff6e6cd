package dev.quoin.kv.consensus.raft.transport;

import dev.quoin.kv.consensus.raft.codec.RaftCodec;
import dev.quoin.kv.consensus.raft.loop.RejectedAppend;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import io.microraft.RaftEndpoint;
import io.microraft.model.RaftModelFactory;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.log.LogEntry;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.InstallSnapshotResponse;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.TriggerLeaderElectionRequest;
import io.microraft.model.message.VoteRequest;
import io.microraft.model.message.VoteResponse;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes a Raft message as a kind byte, the group, the term and the fields of that kind. The
 * sender is stored in the {@link Frame}. Kind numbers are never reused.
 */
final class MessageCodec {
  private static final int APPEND = 1;
  private static final int APPEND_SUCCESS = 2;
  private static final int APPEND_FAILURE = 3;
  private static final int INSTALL = 4;
  private static final int INSTALL_RESPONSE = 5;
  private static final int PRE_VOTE = 6;
  private static final int PRE_VOTE_RESPONSE = 7;
  private static final int VOTE = 8;
  private static final int VOTE_RESPONSE = 9;
  private static final int TRIGGER_ELECTION = 10;

  private static final RaftModelFactory MODELS = new DefaultRaftModelFactory();

  private MessageCodec() {}

  /** Writes a message, limiting an AppendEntries request to its first {@code entries} entries. */
  static void encode(BinaryWriter out, RaftMessage message, int entries) {
    switch (message) {
      case AppendEntriesRequest append -> {
        begin(out, APPEND, append).number(append.getPreviousLogIndex());
        out.number(append.getPreviousLogTerm()).number(append.getCommitIndex());
        out.number(append.getQuerySequenceNumber()).number(append.getFlowControlSequenceNumber());
        out.number(entries);
        append.getLogEntries().subList(0, entries).forEach(entry -> RaftCodec.logEntry(out, entry));
      }
      case AppendEntriesSuccessResponse appended -> {
        begin(out, APPEND_SUCCESS, appended).number(appended.getLastLogIndex());
        out.number(appended.getQuerySequenceNumber())
            .number(appended.getFlowControlSequenceNumber());
      }
      case AppendEntriesFailureResponse rejected -> {
        begin(out, APPEND_FAILURE, rejected).number(rejected.getExpectedNextIndex());
        out.number(rejected.getQuerySequenceNumber())
            .number(rejected.getFlowControlSequenceNumber());
        out.number(retryFrom(rejected));
      }
      case InstallSnapshotRequest install ->
          SnapshotCodec.encode(begin(out, INSTALL, install), install);
      case InstallSnapshotResponse installing -> {
        begin(out, INSTALL_RESPONSE, installing).number(installing.getSnapshotIndex());
        out.number(installing.getRequestedSnapshotChunkIndex());
        out.number(installing.getQuerySequenceNumber());
        out.number(installing.getFlowControlSequenceNumber());
      }
      case PreVoteRequest vote ->
          begin(out, PRE_VOTE, vote).number(vote.getLastLogTerm()).number(vote.getLastLogIndex());
      case PreVoteResponse voted ->
          begin(out, PRE_VOTE_RESPONSE, voted).number(voted.isGranted() ? 1 : 0);
      case VoteRequest vote -> {
        begin(out, VOTE, vote).number(vote.getLastLogTerm()).number(vote.getLastLogIndex());
        out.flag(vote.isSticky());
      }
      case VoteResponse voted -> begin(out, VOTE_RESPONSE, voted).number(voted.isGranted() ? 1 : 0);
      case TriggerLeaderElectionRequest lead -> {
        begin(out, TRIGGER_ELECTION, lead);
        out.number(lead.getLastLogTerm()).number(lead.getLastLogIndex());
      }
      default ->
          throw new IllegalArgumentException(
              "message type: " + message.getClass().getName() + " (expected: a MicroRaft message)");
    }
  }

  private static BinaryWriter begin(BinaryWriter out, int kind, RaftMessage message) {
    return out.octet(kind).number((Long) message.getGroupId()).number(message.getTerm());
  }

  private static long retryFrom(AppendEntriesFailureResponse rejected) {
    return rejected instanceof RejectedAppend hinted
        ? hinted.retryFrom()
        : Math.max(0, rejected.getExpectedNextIndex() - 2);
  }

  static RaftMessage decode(BinaryReader in, RaftEndpoint sender) {
    int kind = in.octet();
    Long group = in.number();
    int term = RaftCodec.term(in);
    return switch (kind) {
      case APPEND -> append(in, sender, group, term);
      case APPEND_SUCCESS ->
          MODELS
              .createAppendEntriesSuccessResponseBuilder()
              .setGroupId(group)
              .setSender(sender)
              .setTerm(term)
              .setLastLogIndex(RaftCodec.index(in))
              .setQuerySequenceNumber(RaftCodec.index(in))
              .setFlowControlSequenceNumber(RaftCodec.index(in))
              .build();
      case APPEND_FAILURE ->
          new RejectedAppend(
              group,
              sender,
              term,
              RaftCodec.index(in),
              RaftCodec.index(in),
              RaftCodec.index(in),
              RaftCodec.index(in));
      case INSTALL -> SnapshotCodec.decode(in, sender, group, term);
      case INSTALL_RESPONSE ->
          MODELS
              .createInstallSnapshotResponseBuilder()
              .setGroupId(group)
              .setSender(sender)
              .setTerm(term)
              .setSnapshotIndex(RaftCodec.index(in))
              .setRequestedSnapshotChunkIndex(in.number("chunk", 0, Integer.MAX_VALUE))
              .setQuerySequenceNumber(RaftCodec.index(in))
              .setFlowControlSequenceNumber(RaftCodec.index(in))
              .build();
      case PRE_VOTE ->
          MODELS
              .createPreVoteRequestBuilder()
              .setGroupId(group)
              .setSender(sender)
              .setTerm(term)
              .setLastLogTerm(RaftCodec.term(in))
              .setLastLogIndex(RaftCodec.index(in))
              .build();
      case PRE_VOTE_RESPONSE ->
          MODELS
              .createPreVoteResponseBuilder()
              .setGroupId(group)
              .setSender(sender)
              .setTerm(term)
              .setGranted(in.flag("granted"))
              .build();
      case VOTE ->
          MODELS
              .createVoteRequestBuilder()
              .setGroupId(group)
              .setSender(sender)
              .setTerm(term)
              .setLastLogTerm(RaftCodec.term(in))
              .setLastLogIndex(RaftCodec.index(in))
              .setSticky(in.flag("sticky"))
              .build();
      case VOTE_RESPONSE ->
          MODELS
              .createVoteResponseBuilder()
              .setGroupId(group)
              .setSender(sender)
              .setTerm(term)
              .setGranted(in.flag("granted"))
              .build();
      case TRIGGER_ELECTION ->
          MODELS
              .createTriggerLeaderElectionRequestBuilder()
              .setGroupId(group)
              .setSender(sender)
              .setTerm(term)
              .setLastLogTerm(RaftCodec.term(in))
              .setLastLogIndex(RaftCodec.index(in))
              .build();
      default -> throw in.malformed("kind: " + kind + " (expected: 1 to 10)");
    };
  }

  private static RaftMessage append(BinaryReader in, RaftEndpoint sender, Long group, int term) {
    var append =
        MODELS
            .createAppendEntriesRequestBuilder()
            .setGroupId(group)
            .setSender(sender)
            .setTerm(term)
            .setPreviousLogIndex(RaftCodec.index(in))
            .setPreviousLogTerm(RaftCodec.term(in))
            .setCommitIndex(RaftCodec.index(in))
            .setQuerySequenceNumber(RaftCodec.index(in))
            .setFlowControlSequenceNumber(RaftCodec.index(in));
    int count = in.number("entries", 0, Integer.MAX_VALUE);
    List<LogEntry> entries = new ArrayList<>(Math.min(count, 1_024));
    for (int i = 0; i < count; i++) {
      entries.add(RaftCodec.logEntry(in));
    }
    return append.setLogEntries(entries).build();
  }
}
