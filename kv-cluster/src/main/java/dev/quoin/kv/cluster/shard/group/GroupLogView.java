package dev.quoin.kv.cluster.shard.group;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.shard.log.GroupLog;
import dev.quoin.kv.cluster.shard.replica.ReplicaLog;
import dev.quoin.kv.cluster.shard.state.KeyspaceStateMachine;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.operation.EntryCodec;
import dev.quoin.kv.spi.consensus.LoggedEntry;
import dev.quoin.kv.spi.storage.StorageEngine;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Adapts a group's part of the shared log to {@link ReplicaLog}. */
public record GroupLogView(GroupLog log) implements ReplicaLog {
  /** Returns null for the empty entry that starts a term, and for membership changes. */
  @Override
  public @Nullable Bytes read(long index) {
    LoggedEntry entry = log.entry(index);
    return entry.kind() == LoggedEntry.COMMAND && !entry.data().isEmpty() ? entry.data() : null;
  }

  @Override
  public void appliedDurably(long index) {
    log.appliedDurably(index);
  }

  /** Applies all entries, committed or not, to a copy of a stopped replica's engine. */
  public KeyspaceStateMachine applyAll(StorageEngine engine) {
    KeyspaceStateMachine machine = KeyspaceStateMachine.open(engine, StoreLayout.unlogged(engine));
    checkFollows(machine.appliedIndex());
    for (long index = machine.appliedIndex() + 1; index <= log.lastIndex(); index++) {
      Bytes payload = read(index);
      if (payload != null) {
        machine.apply(List.of(EntryCodec.decode(index, payload)));
      }
    }
    return machine;
  }

  /** Throws DAMAGED unless the log has every entry after an engine's applied index. */
  public void checkFollows(long applied) {
    if (applied + 1 < log.firstIndex()) {
      throw KvException.notApplied(
          ErrorCode.DAMAGED,
          "files of group %s are missing: the engine ends at entry %s, but the log starts at entry %s"
              .formatted(log.group(), applied, log.firstIndex()));
    }
  }
}
