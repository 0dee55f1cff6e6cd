package dev.quoin.kv.consensus.raft.store;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.consensus.raft.codec.Operation;
import dev.quoin.kv.consensus.raft.codec.RaftCodec;
import dev.quoin.kv.consensus.raft.codec.RaftId;
import dev.quoin.kv.spi.consensus.GroupSnapshot;
import dev.quoin.kv.spi.consensus.GroupStorage;
import dev.quoin.kv.spi.consensus.LoggedEntry;
import dev.quoin.kv.spi.consensus.Membership;
import dev.quoin.kv.spi.consensus.NodeId;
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
   * are available from {@link GroupStorage#entry}. The term is 0 before the first election.
   *
   * @throws KvException DAMAGED if the state is incomplete or malformed
   */
  public static @Nullable RestoredRaftState of(long group, GroupStorage log) {
    try {
      return restore(group, log);
    } catch (KvException e) {
      throw e.code() == ErrorCode.INVALID_ARGUMENT
          ? damaged(group, String.valueOf(e.getMessage()), e)
          : e;
    }
  }

  private static @Nullable RestoredRaftState restore(long group, GroupStorage log) {
    NodeId self = log.identity();
    Membership initial = log.initialMembers();
    if (self == null || initial == null) {
      if (log.term() == 0 && log.lastIndex() == 0) {
        return null;
      }
      throw damaged(
          group,
          "the log has term %s and %s entries, but the replica's identity or initial members are missing"
              .formatted(log.term(), log.lastIndex()),
          null);
    }
    GroupSnapshot snapshot = log.snapshot();
    List<LogEntry> entries = entries(log, snapshot == null ? 1 : snapshot.index() + 1);
    return new RestoredRaftState(
        identity(new RaftId(self), snapshot == null ? initial : snapshot.membership(), entries),
        RaftCodec.view(initial),
        term(log),
        snapshot == null ? null : snapshot(snapshot),
        entries);
  }

  /**
   * Derives whether this replica votes from its latest membership, not from MicroRaft's persisted
   * flag, because a crash can occur between the two writes. A learner that wrongly considered
   * itself a voter could elect itself alongside a sole voter.
   */
  private static RaftEndpointPersistentState identity(
      RaftId endpoint, Membership before, List<LogEntry> entries) {
    Collection<RaftEndpoint> voters = RaftId.wrap(before.voters());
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

  private static RaftTermPersistentState term(GroupStorage log) {
    NodeId vote = log.vote();
    return MODELS
        .createRaftTermPersistentStateBuilder()
        .setTerm(log.term())
        .setVotedFor(vote == null ? null : new RaftId(vote))
        .build();
  }

  private static SnapshotEntry snapshot(GroupSnapshot metadata) {
    RaftGroupMembersView members = RaftCodec.view(metadata.membership());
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

  private static List<LogEntry> entries(GroupStorage log, long from) {
    List<LogEntry> entries = new ArrayList<>();
    for (long index = from; index <= log.lastIndex(); index++) {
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

  private static KvException damaged(long group, String why, @Nullable KvException cause) {
    return new KvException(
        ErrorCode.DAMAGED,
        Outcome.NOT_APPLIED,
        "cannot restore group %s from the shared log: %s".formatted(group, why),
        cause);
  }
}
