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

/** Makes what MicroRaft starts from of what a group has in the shared log. */
public final class RestoredGroup {
  private static final RaftModelFactory MODELS = new DefaultRaftModelFactory();

  private RestoredGroup() {}

  /**
   * Returns what a group goes on with, or {@code null} if it never began: a replica that was told
   * neither who it is nor who the first members are has promised nothing to anybody.
   *
   * <p>Entries are those after the trim mark; what the group's engine still lacks of those before
   * it is for {@link GroupLog#entries}. The term is 0 if the group's first term was never reached.
   *
   * @throws KvException DAMAGED
   */
  public static @Nullable RestoredRaftState of(GroupLog log) {
    GroupState state = log.state();
    if (state.identity() == null || state.members() == null) {
      if (state.term() == 0 && log.lastIndex() == 0) {
        return null;
      }
      throw damaged(
          log,
          "term %s and %s entries, but no identity or no first members"
              .formatted(state.term(), log.lastIndex()),
          null);
    }
    try {
      SnapshotMetadata mark = state.trimMark();
      RaftGroupMembersView first = whole(state.members(), "members", RaftCodec::members);
      List<LogEntry> entries = entries(log, mark);
      return new RestoredRaftState(
          identity(state.identity(), first, mark, entries),
          first,
          term(state),
          snapshot(mark),
          entries);
    } catch (KvException e) {
      throw e.code() == ErrorCode.INVALID_ARGUMENT
          ? damaged(log, String.valueOf(e.getMessage()), e)
          : e;
    }
  }

  /** Returns who this replica of a group is, or {@code null} if it never began. */
  public static @Nullable NodeId member(GroupLog log) {
    Bytes identity = log.state().identity();
    return identity == null ? null : RaftCodec.endpoint(new BinaryReader(identity, "identity"));
  }

  /**
   * Whether this replica votes is told by the members it has, and not by the note that MicroRaft
   * writes of it: a crash may have come between the two. One that voted without being a voter would
   * elect itself beside a sole voter.
   */
  private static RaftEndpointPersistentState identity(
      Bytes identity, RaftGroupMembersView first, SnapshotMetadata mark, List<LogEntry> entries) {
    BinaryReader in = new BinaryReader(identity, "identity");
    NodeId endpoint = RaftCodec.endpoint(in);
    in.flag("voting");
    in.end();
    RaftGroupMembersView known =
        mark.index() > 0 ? whole(mark.members(), "members", RaftCodec::members) : first;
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
    NodeId votedFor = vote == null ? null : whole(vote, "vote", RaftCodec::endpoint);
    return MODELS
        .createRaftTermPersistentStateBuilder()
        .setTerm(state.term())
        .setVotedFor(votedFor)
        .build();
  }

  private static @Nullable SnapshotEntry snapshot(SnapshotMetadata mark) {
    if (mark.index() == 0) {
      return null;
    }
    RaftGroupMembersView members = whole(mark.members(), "members", RaftCodec::members);
    List<SnapshotChunk> chunks = new ArrayList<>();
    for (Bytes payload : mark.chunks()) {
      chunks.add(
          MODELS
              .createSnapshotChunkBuilder()
              .setIndex(mark.index())
              .setTerm(mark.term())
              .setOperation(Operation.of(payload))
              .setSnapshotChunkIndex(chunks.size())
              .setSnapshotChunkCount(mark.chunks().size())
              .setGroupMembersView(members)
              .build());
    }
    return MODELS
        .createSnapshotEntryBuilder()
        .setIndex(mark.index())
        .setTerm(mark.term())
        .setSnapshotChunks(chunks)
        .setGroupMembersView(members)
        .build();
  }

  private static List<LogEntry> entries(GroupLog log, SnapshotMetadata mark) {
    List<LogEntry> entries = new ArrayList<>();
    for (long index = mark.index() + 1; index <= log.lastIndex(); index++) {
      LoggedEntry entry = log.entry(index);
      Object operation = RaftCodec.decode(entry.kind(), entry.data());
      if (operation instanceof Operation command) {
        // Together they may be longer than the memory.
        long number = index;
        command.release(() -> log.entry(number).data());
      }
      entries.add(RaftCodec.logEntry(index, entry.term(), operation));
    }
    return entries;
  }

  private static <T> T whole(Bytes bytes, String what, Function<BinaryReader, T> take) {
    BinaryReader in = new BinaryReader(bytes, what);
    T value = take.apply(in);
    in.end();
    return value;
  }

  private static KvException damaged(GroupLog log, String why, @Nullable KvException cause) {
    return new KvException(
        ErrorCode.DAMAGED,
        Outcome.NOT_APPLIED,
        "group %s in the shared log: %s".formatted(log.group(), why),
        cause);
  }
}
