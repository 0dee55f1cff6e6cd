package dev.quoin.kv.cluster.apply;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cluster.shard.state.KeyspaceStateMachine;
import dev.quoin.kv.core.history.StoredChange;
import dev.quoin.kv.core.operation.EntryCodec;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.spi.storage.Durability;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/** A replica of a Raft shard. Replicas must also report the same changes to watches. */
final class RaftShard implements Machine {
  final Storage storage = new Storage();
  KeyspaceStateMachine state;

  private final Map<Long, StoredChange> changes = new TreeMap<>();
  private final BooleanSupplier postponesWrite;
  private long index;

  /** {@code isChild} says whether the shard begins as the empty child of a split. */
  RaftShard(boolean isChild, BooleanSupplier postponesWrite) {
    this.postponesWrite = postponesWrite;
    if (isChild) {
      KeyspaceStateMachine.initializeChild(storage.engine(), 0);
    }
    state = KeyspaceStateMachine.open(storage.engine(), Durability.BUFFERED);
  }

  @Override
  public List<List<Result>> apply(List<Bytes> entries) {
    List<List<Result>> results =
        state.execute(entries.stream().map(entry -> EntryCodec.decode(++index, entry)).toList());
    if (!postponesWrite.getAsBoolean()) {
      state.write();
      takeChanges();
    }
    return results;
  }

  private void takeChanges() {
    state.takeChanges().changes().forEach(each -> changes.put(each.changed().position(), each));
  }

  @Override
  public int restart(boolean fromSnapshot) {
    takeChanges();
    if (fromSnapshot) {
      storage.switchToCheckpoint();
    }
    state = KeyspaceStateMachine.open(storage.engine(), Durability.BUFFERED);
    state.dropEmptyTables();
    index = state.appliedIndex();
    return (int) index;
  }

  @Override
  public Map<?, ?> finish() {
    state.write();
    takeChanges();
    Map<Object, Object> content = storage.rows();
    content.putAll(changes);
    content.put("prepared", state.preparedBefore(Long.MAX_VALUE));
    content.put("decided", state.decidedBefore(Long.MAX_VALUE));
    content.put("sessions", state.sessions());
    return content;
  }

  @Override
  public void close() {
    storage.close();
  }
}
