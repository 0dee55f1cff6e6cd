package dev.quoin.kv.consensus.raft.store;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.consensus.raft.codec.Operation;
import dev.quoin.kv.consensus.raft.codec.RaftCodec;
import dev.quoin.kv.consensus.raft.codec.RaftId;
import dev.quoin.kv.spi.consensus.GroupSnapshot;
import dev.quoin.kv.spi.consensus.GroupStorage;
import dev.quoin.kv.spi.consensus.LoggedEntry;
import io.microraft.RaftEndpoint;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.persistence.RaftEndpointPersistentState;
import io.microraft.model.persistence.RaftTermPersistentState;
import io.microraft.persistence.RaftStore;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Stores one group's Raft state in the shared log. Confined to the group's loop thread.
 *
 * <p><b>Nothing is durable when a method returns</b>, contrary to MicroRaft's contract, and {@link
 * #flush} does nothing. Instead, the loop syncs the shared log once for all groups before it sends
 * a vote, a term or an acknowledgement, and before a leader counts its own entries. Entries may be
 * sent to followers before the sync.
 *
 * <p>After a failed write, MicroRaft terminates the group's node, and the shared log rejects all
 * later writes of every group.
 */
public final class GroupStore implements RaftStore {
  private final GroupStorage log;
  private final PayloadBudget budget;
  private final SnapshotChunks chunks = new SnapshotChunks();

  /** Creates a store on a group's part of the shared log. All groups share {@code budget}. */
  public GroupStore(GroupStorage log, PayloadBudget budget) {
    this.log = log;
    this.budget = budget;
    GroupSnapshot snapshot = log.snapshot();
    log.retainFrom(snapshot == null ? 1 : snapshot.index() + 1);
  }

  @Override
  public void persistAndFlushLocalEndpoint(RaftEndpointPersistentState state) throws IOException {
    write(() -> log.saveIdentity(RaftId.unwrap(state.getLocalEndpoint()), state.isVoting()));
  }

  @Override
  public void persistAndFlushInitialGroupMembers(RaftGroupMembersView members) throws IOException {
    write(() -> log.saveInitialMembers(RaftCodec.membership(members)));
  }

  @Override
  public void persistAndFlushTerm(RaftTermPersistentState state) throws IOException {
    RaftEndpoint vote = state.getVotedFor();
    write(() -> log.saveTerm(state.getTerm(), vote == null ? null : RaftId.unwrap(vote)));
  }

  @Override
  public void persistLogEntries(List<LogEntry> entries) throws IOException {
    write(() -> {
      for (LogEntry entry : entries) {
        Object operation = entry.getOperation();
        Bytes data = RaftCodec.encode(operation);
        log.append(
            new LoggedEntry(entry.getIndex(), entry.getTerm(), RaftCodec.kindOf(operation), data));
        if (operation instanceof Operation command) {
          budget.charge(command, log, entry.getIndex());
        }
      }
    });
  }

  @Override
  public void persistSnapshotChunk(SnapshotChunk chunk) throws IOException {
    write(() -> {
      GroupSnapshot snapshot = chunks.add(chunk);
      if (snapshot != null) {
        discardConflictingEntries(snapshot);
        log.saveSnapshot(snapshot);
      }
    });
  }

  /**
   * Deletes the entry that contradicts a snapshot, and those after it. MicroRaft does so only after
   * the snapshot is stored, and a crash in between would leave them behind the snapshot. Earlier
   * entries may be committed, so they must stay until the snapshot replaces them.
   */
  private void discardConflictingEntries(GroupSnapshot snapshot) {
    long index = snapshot.index();
    if (index >= log.firstIndex()
        && index <= log.lastIndex()
        && log.termAt(index) != snapshot.term()) {
      log.truncateFrom(index);
    }
  }

  @Override
  public void truncateLogEntriesFrom(long index) throws IOException {
    write(() -> log.truncateFrom(index));
  }

  /** Keeps later entries readable for Raft. Earlier ones stay until the engine has synced them. */
  @Override
  public void truncateLogEntriesUntil(long index) {
    log.retainFrom(index + 1);
  }

  @Override
  public void deleteSnapshotChunks(long index, int count) {
    chunks.remove(index);
  }

  /** Does nothing, because the loop syncs the log for all groups. */
  @Override
  public void flush() {}

  private static void write(Runnable change) throws IOException {
    try {
      change.run();
    } catch (KvException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /**
   * Collects the chunks of incomplete snapshots. There can be two at once: one from the leader and
   * one being taken locally. Not thread-safe.
   */
  private static final class SnapshotChunks {
    private final TreeMap<Long, @Nullable Bytes[]> byIndex = new TreeMap<>();

    /** Adds a chunk. Removes and returns its snapshot if that is now complete; else null. */
    @Nullable GroupSnapshot add(SnapshotChunk chunk) {
      long index = chunk.getIndex();
      int number = chunk.getSnapshotChunkIndex();
      int count = chunk.getSnapshotChunkCount();
      if (number < 0 || number >= count || count > GroupSnapshot.MAX_CHUNKS) {
        throw KvException.notApplied(
            ErrorCode.INVALID_ARGUMENT,
            "invalid chunk %s of %s in the snapshot at index %s (expected: chunk < count <= %s)"
                .formatted(number, count, index, GroupSnapshot.MAX_CHUNKS));
      }
      if (!(chunk.getOperation() instanceof Operation operation)) {
        throw KvException.notApplied(
            ErrorCode.INVALID_ARGUMENT,
            "chunk type in the snapshot at index %s: %s (expected: Operation)"
                .formatted(index, chunk.getOperation().getClass().getName()));
      }
      @Nullable Bytes[] chunks = byIndex.get(index);
      if (chunks == null || chunks.length != count) {
        chunks = new Bytes[count];
        byIndex.put(index, chunks);
      }
      chunks[number] = operation.payload();
      List<@Nullable Bytes> all = Arrays.asList(chunks);
      if (all.contains(null)) {
        return null;
      }
      byIndex.headMap(index, true).clear();
      List<Bytes> complete = all.stream().map(Objects::requireNonNull).toList();
      return new GroupSnapshot(
          index, chunk.getTerm(), RaftCodec.membership(chunk.getGroupMembersView()), complete);
    }

    void remove(long index) {
      byIndex.remove(index);
    }
  }
}
