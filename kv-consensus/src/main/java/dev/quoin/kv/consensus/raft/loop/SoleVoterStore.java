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
 * A store decorator that syncs inline when its node elects itself as the only voter.
 *
 * <p>Normally the loop holds back messages until the state behind them is durable. A sole voter
 * exchanges no messages to win: in one call, MicroRaft starts a new term, sends that term's entries
 * to learners and commits its log. Without the sync, the node could lead the same term again after
 * a power loss, with entries that differ from the learners'. Self-election happens when a sole
 * voter starts, and when the last other voter leaves.
 */
final class SoleVoterStore implements RaftStore {
  private final RaftStore store;
  private final RaftLoop loop;

  /** Set once, before the node starts. */
  private NodeState state;

  /** Whether the node is electing itself, so the next flush covers the log that it will commit. */
  private boolean electing;

  @SuppressWarnings(
      "NullAway.Init") // the store is needed to build the node, so attach() sets the rest
  SoleVoterStore(RaftStore store, RaftLoop loop) {
    this.store = store;
    this.loop = loop;
  }

  void attach(NodeState node) {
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
    // This is the only hook that runs just before MicroRaft truncates its in-memory log.
    state.skipLogTo(index);
  }

  @Override
  public void deleteSnapshotChunks(long index, int count) throws IOException {
    store.deleteSnapshotChunks(index, count);
  }
}
