package dev.quoin.kv.consensus.raft.loop;

import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.persistence.RaftEndpointPersistentState;
import io.microraft.model.persistence.RaftTermPersistentState;
import io.microraft.persistence.RaftStore;
import java.io.IOException;
import java.util.List;

/**
 * The store of a group, which waits for the device where its node elects itself.
 *
 * <p>Elsewhere what has to be durable first is an answer to somebody, and the loop holds that back.
 * A sole voter asks nobody: within one call MicroRaft takes the next term, sends learners what
 * belongs to it, and commits what is in the log. Without this a loss of power would have it lead in
 * the same term again, with other entries than the learners have. It happens when such a node
 * starts, and when its last fellow voter has left.
 */
final class SoleVoterStore implements RaftStore {
  private final RaftStore store;
  private final RaftLoop loop;

  /** Set once, before the node starts. */
  private NodeState state;

  /** Whether the node is electing itself, and the next flush is that of what it leads with. */
  private boolean electing;

  @SuppressWarnings("NullAway.Init") // the node needs its store before there is a node
  SoleVoterStore(RaftStore store, RaftLoop loop) {
    this.store = store;
    this.loop = loop;
  }

  void belongsTo(NodeState node) {
    state = node;
  }

  @Override
  public void persistAndFlushTerm(RaftTermPersistentState term) throws IOException {
    store.persistAndFlushTerm(term);
    if (state.electsItself(term.getVotedFor())) {
      electing = true;
      loop.syncNow();
    }
  }

  @Override
  public void flush() throws IOException {
    store.flush();
    if (electing) {
      electing = false;
      loop.syncNow();
    }
  }

  @Override
  public void persistAndFlushLocalEndpoint(RaftEndpointPersistentState endpoint)
      throws IOException {
    store.persistAndFlushLocalEndpoint(endpoint);
  }

  @Override
  public void persistAndFlushInitialGroupMembers(RaftGroupMembersView members) throws IOException {
    store.persistAndFlushInitialGroupMembers(members);
  }

  @Override
  public void persistLogEntries(List<LogEntry> entries) throws IOException {
    store.persistLogEntries(entries);
  }

  @Override
  public void persistSnapshotChunk(SnapshotChunk chunk) throws IOException {
    store.persistSnapshotChunk(chunk);
  }

  @Override
  public void truncateLogEntriesFrom(long index) throws IOException {
    store.truncateLogEntriesFrom(index);
  }

  @Override
  public void truncateLogEntriesUntil(long index) throws IOException {
    store.truncateLogEntriesUntil(index);
    // The only call that comes right before MicroRaft cuts the log that it has in memory.
    state.skipLogTo(index);
  }

  @Override
  public void deleteSnapshotChunks(long index, int count) throws IOException {
    store.deleteSnapshotChunks(index, count);
  }
}
