package dev.quoin.kv.consensus.raft.store;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.log.GroupLog;
import dev.quoin.kv.consensus.log.SnapshotMetadata;
import dev.quoin.kv.consensus.raft.codec.Operation;
import dev.quoin.kv.consensus.raft.codec.RaftCodec;
import dev.quoin.kv.spi.codec.BinaryWriter;
import io.microraft.RaftEndpoint;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.persistence.RaftEndpointPersistentState;
import io.microraft.model.persistence.RaftTermPersistentState;
import io.microraft.persistence.RaftStore;
import java.io.IOException;
import java.util.List;

/**
 * What MicroRaft keeps of one group, in the shared log. For the thread of the group's loop.
 *
 * <p><b>Nothing is durable when a method returns</b>, not even where MicroRaft's contract says so:
 * {@link #flush} does nothing. The loop syncs the shared log once for all groups before a message
 * leaves that promises something, and before an entry of a leader's own counts. A vote, a term and
 * an acknowledgement are such promises; an entry on its way to a follower is not.
 *
 * <p>After a failure all further writes of the node fail, and the shared log's listener was told:
 * MicroRaft itself would go on.
 */
public final class GroupStore implements RaftStore {
  private final GroupLog log;
  private final PayloadBudget budget;
  private final SnapshotChunks chunks = new SnapshotChunks();

  /**
   * Makes the store of a group on its part of the shared log.
   *
   * @param budget bounds what entries take in memory, of all groups that share it
   */
  public GroupStore(GroupLog log, PayloadBudget budget) {
    this.log = log;
    this.budget = budget;
    log.retainFrom(log.state().trimMark().index() + 1);
  }

  @Override
  public void persistAndFlushLocalEndpoint(RaftEndpointPersistentState state) throws IOException {
    write(
        () -> {
          BinaryWriter out = new BinaryWriter();
          RaftCodec.endpoint(out, state.getLocalEndpoint());
          log.saveIdentity(out.number(state.isVoting() ? 1 : 0).finish());
        });
  }

  @Override
  public void persistAndFlushInitialGroupMembers(RaftGroupMembersView members) throws IOException {
    write(
        () -> {
          BinaryWriter out = new BinaryWriter();
          RaftCodec.members(out, members);
          log.saveMembers(out.finish());
        });
  }

  @Override
  public void persistAndFlushTerm(RaftTermPersistentState state) throws IOException {
    RaftEndpoint vote = state.getVotedFor();
    write(() -> log.saveTerm(state.getTerm(), vote == null ? null : encoded(vote)));
  }

  @Override
  public void persistLogEntries(List<LogEntry> entries) throws IOException {
    write(
        () -> {
          for (LogEntry entry : entries) {
            Object operation = entry.getOperation();
            Bytes data = RaftCodec.encode(operation);
            log.append(entry.getIndex(), entry.getTerm(), RaftCodec.kindOf(operation), data);
            if (operation instanceof Operation ours) {
              budget.keep(ours, log, entry.getIndex());
            }
          }
        });
  }

  @Override
  public void persistSnapshotChunk(SnapshotChunk chunk) throws IOException {
    write(
        () -> {
          SnapshotMetadata mark = chunks.add(chunk);
          if (mark != null) {
            log.saveSnapshotMetadata(mark);
          }
        });
  }

  @Override
  public void truncateLogEntriesFrom(long index) throws IOException {
    write(() -> log.truncateFrom(index));
  }

  /** What consensus still has in memory may have to be read again; the engine has its say too. */
  @Override
  public void truncateLogEntriesUntil(long index) {
    log.retainFrom(index + 1);
  }

  @Override
  public void deleteSnapshotChunks(long index, int count) {
    chunks.remove(index);
  }

  /** Does nothing: the loop's barrier syncs for all groups. */
  @Override
  public void flush() {}

  private static Bytes encoded(RaftEndpoint endpoint) {
    BinaryWriter out = new BinaryWriter();
    RaftCodec.endpoint(out, endpoint);
    return out.finish();
  }

  private static void write(Runnable change) throws IOException {
    try {
      change.run();
    } catch (KvException e) {
      throw new IOException(e.getMessage(), e);
    }
  }
}
