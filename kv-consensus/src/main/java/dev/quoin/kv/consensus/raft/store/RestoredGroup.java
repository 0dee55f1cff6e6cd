package dev.quoin.kv.consensus.raft.store;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.consensus.log.GroupLog;
import dev.quoin.kv.consensus.log.GroupState;
import dev.quoin.kv.consensus.log.LoggedEntry;
import dev.quoin.kv.consensus.log.SnapshotMetadata;
import dev.quoin.kv.consensus.raft.codec.NodeId;
import dev.quoin.kv.consensus.raft.codec.Operation;
import dev.quoin.kv.consensus.raft.codec.RaftCodec;
import dev.quoin.kv.spi.codec.BinaryReader;
import io.microraft.RaftEndpoint;
import io.microraft.model.RaftModelFactory;
import io.microraft.model.groupop.UpdateRaftGroupMembersOp;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.log.SnapshotEntry;
import io.microraft.model.persistence.RaftEndpointPersistentState;
import io.microraft.model.persistence.RaftTermPersistentState;
import io.microraft.persistence.RestoredRaftState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Rebuilds MicroRaft's startup state from a group's records in the shared log. */
public final class RestoredGroup {
  private static final RaftModelFactory MODELS = new DefaultRaftModelFactory();

  private RestoredGroup() {}

  /**
   * Returns the group's persisted Raft state, or null if the replica never started. A replica that
   * has not saved its identity and initial members cannot have voted or acknowledged anything.
   *
   * <p>The result has the entries after the snapshot; earlier entries that the engine still needs
   * are available from {@link GroupLog#entries}. The term is 0 before the first election.
   *
   * @throws KvException DAMAGED if the state is incomplete or malformed
   */
  public static @Nullable RestoredRaftState of(GroupLog log) {
    GroupState state = log.state();
    if (state.identity() == null || state.members() == null) {
      if (state.term() == 0 && log.lastIndex() == 0) {
        return null;
      }
      throw damaged(
          log,
          "the log has term %s and %s entries, but the replica's identity or initial members are missing"
              .formatted(state.term(), log.lastIndex()),
          null);
    }
    try {
      SnapshotMetadata metadata = state.snapshot();
      RaftGroupMembersView initialMembers =
          decodeFully(state.members(), "members", RaftCodec::members);
      List<LogEntry> entries = entries(log, metadata);
      return new RestoredRaftState(
          identity(state.identity(), initialMembers, metadata, entries),
          initialMembers,
          term(state),
          snapshot(metadata),
          entries);
    } catch (KvException e) {
      throw e.code() == ErrorCode.INVALID_ARGUMENT
          ? damaged(log, String.valueOf(e.getMessage()), e)
          : e;
    }
  }

  /** Returns this replica's member id, or null if it never started. */
  public static @Nullable NodeId member(GroupLog log) {
    Bytes identity = log.state().identity();
    return identity == null ? null : RaftCodec.endpoint(new BinaryReader(identity, "identity"));
  }

  /**
   * Derives whether this replica votes from its latest membership, not from MicroRaft's persisted
   * flag, because a crash can occur between the two writes. A learner that wrongly considered
   * itself a voter could elect itself alongside a sole voter.
   */
  private static RaftEndpointPersistentState identity(
      Bytes identity,
      RaftGroupMembersView initialMembers,
      SnapshotMetadata metadata,
      List<LogEntry> entries) {
    BinaryReader in = new BinaryReader(identity, "identity");
    NodeId endpoint = RaftCodec.endpoint(in);
    in.flag("voting");
    in.end();
    RaftGroupMembersView known =
        metadata.index() > 0
            ? decodeFully(metadata.members(), "members", RaftCodec::members)
            : initialMembers;
    Collection<RaftEndpoint> voters = known.getVotingMembers();
    for (LogEntry entry : entries) {
      if (entry.getOperation() instanceof UpdateRaftGroupMembersOp change) {
        voters = change.getVotingMembers();
      }
    }
    return MODELS
        .createRaftEndpointPersistentStateBuilder()
        .setLocalEndpoint(endpoint)
        .setVoting(voters.contains(endpoint))
        .build();
  }

  private static RaftTermPersistentState term(GroupState state) {
    Bytes vote = state.vote();
    NodeId votedFor = vote == null ? null : decodeFully(vote, "vote", RaftCodec::endpoint);
    return MODELS
        .createRaftTermPersistentStateBuilder()
        .setTerm(state.term())
        .setVotedFor(votedFor)
        .build();
  }

  private static @Nullable SnapshotEntry snapshot(SnapshotMetadata metadata) {
    if (metadata.index() == 0) {
      return null;
    }
    RaftGroupMembersView members = decodeFully(metadata.members(), "members", RaftCodec::members);
    List<SnapshotChunk> chunks = new ArrayList<>();
    for (Bytes payload : metadata.chunks()) {
      chunks.add(
          MODELS
              .createSnapshotChunkBuilder()
              .setIndex(metadata.index())
              .setTerm(metadata.term())
              .setOperation(Operation.of(payload))
              .setSnapshotChunkIndex(chunks.size())
              .setSnapshotChunkCount(metadata.chunks().size())
              .setGroupMembersView(members)
              .build());
    }
    return MODELS
        .createSnapshotEntryBuilder()
        .setIndex(metadata.index())
        .setTerm(metadata.term())
        .setSnapshotChunks(chunks)
        .setGroupMembersView(members)
        .build();
  }

  private static List<LogEntry> entries(GroupLog log, SnapshotMetadata metadata) {
    List<LogEntry> entries = new ArrayList<>();
    for (long index = metadata.index() + 1; index <= log.lastIndex(); index++) {
      LoggedEntry entry = log.entry(index);
      Object operation = RaftCodec.decode(entry.kind(), entry.data());
      if (operation instanceof Operation command) {
        // Load payloads on demand, because they may not all fit in memory.
        long number = index;
        command.release(() -> log.entry(number).data());
      }
      entries.add(RaftCodec.logEntry(index, entry.term(), operation));
    }
    return entries;
  }

  private static <T> T decodeFully(Bytes bytes, String what, Function<BinaryReader, T> decoder) {
    BinaryReader in = new BinaryReader(bytes, what);
    T value = decoder.apply(in);
    in.end();
    return value;
  }

  private static KvException damaged(GroupLog log, String why, @Nullable KvException cause) {
    return new KvException(
        ErrorCode.DAMAGED,
        Outcome.NOT_APPLIED,
        "cannot restore group %s from the shared log: %s".formatted(log.group(), why),
        cause);
  }
}
