package dev.quoin.kv.consensus.group;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.consensus.raft.codec.Operation;
import dev.quoin.kv.consensus.raft.loop.MarkedStateMachine;
import dev.quoin.kv.consensus.replica.PendingEntry;
import dev.quoin.kv.consensus.replica.Replica;
import io.microraft.impl.statemachine.InternalCommitAware;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/**
 * The Raft state machine of a group, which passes committed entries to the {@link Replica} that
 * applies them. Its snapshots are empty markers. Runs on the group's loop.
 */
final class ReplicaStateMachine implements MarkedStateMachine, InternalCommitAware {
  private static final Operation NOTHING = Operation.of(Bytes.EMPTY);

  private final Replica replica;
  private final LongPredicate state;

  /** Creates a state machine that implements {@link #hasState} with the given predicate. */
  ReplicaStateMachine(Replica replica, LongPredicate state) {
    this.replica = replica;
    this.state = state;
  }

  @Override
  public Object runOperation(long index, Object operation) {
    Operation committed = (Operation) operation;
    if (committed.length() == 0) {
      replica.committedTo(index);
    } else {
      replica.committed(index, committed.payload(), (PendingEntry) committed.takeLocal());
    }
    return NOTHING;
  }

  @Override
  public void onInternalCommit(long index) {
    replica.committedTo(index);
  }

  @Override
  public void takeSnapshot(long index, Consumer<Object> chunks) {
    chunks.accept(NOTHING);
  }

  @Override
  public boolean hasState(long index) {
    return state.test(index);
  }

  /** After a restart, the replica replays from the log any entries that its engine lacks. */
  @Override
  public void installSnapshot(long index, List<Object> chunks) {
    replica.committedTo(index);
  }

  @Override
  public Object getNewTermOperation() {
    return NOTHING;
  }
}
