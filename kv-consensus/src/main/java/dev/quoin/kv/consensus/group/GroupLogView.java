package dev.quoin.kv.consensus.group;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.consensus.log.GroupLog;
import dev.quoin.kv.consensus.log.LoggedEntry;
import dev.quoin.kv.consensus.raft.codec.RaftCodec;
import dev.quoin.kv.consensus.replica.ReplicaLog;
import org.jspecify.annotations.Nullable;

/** A group's part of the shared log, as its replica reads it again. */
public record GroupLogView(GroupLog log) implements ReplicaLog {
  /** An entry without commands begins a term; whatever is no command changes members. */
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
