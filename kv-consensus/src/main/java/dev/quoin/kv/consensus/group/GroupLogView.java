package dev.quoin.kv.consensus.group;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.consensus.log.GroupLog;
import dev.quoin.kv.consensus.log.LoggedEntry;
import dev.quoin.kv.consensus.raft.codec.RaftCodec;
import dev.quoin.kv.consensus.replica.ReplicaLog;
import org.jspecify.annotations.Nullable;

/** Adapts a group's part of the shared log to {@link ReplicaLog}. */
public record GroupLogView(GroupLog log) implements ReplicaLog {
  /** Returns null for the empty entry that starts a term, and for membership changes. */
  @Override
  public @Nullable Bytes read(long index) {
    LoggedEntry entry = log.entry(index);
    return entry.kind() == RaftCodec.COMMAND && !entry.data().isEmpty() ? entry.data() : null;
  }

  @Override
  public void appliedDurably(long index) {
    log.appliedDurably(index);
  }
}
