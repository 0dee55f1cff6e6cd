package dev.quoin.kv.consensus.raft.loop;

import io.microraft.impl.statemachine.InternalCommitAware;
import io.microraft.statemachine.StateMachine;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Wraps a group's state machine to answer read index queries with the commit index. Forwards
 * MicroRaft's internal commits if the delegate is {@link InternalCommitAware}.
 */
final class ReadIndexStateMachine implements MarkedStateMachine, InternalCommitAware {
  /** The query that returns the commit index. */
  static final Object READ_INDEX_QUERY = new Object();

  private final StateMachine delegate;
  private final LongConsumer committed;

  /** Wraps {@code delegate}, and reports each committed index to {@code committed}. */
  ReadIndexStateMachine(StateMachine delegate, LongConsumer committed) {
    this.delegate = delegate;
    this.committed = committed;
  }

  @Override
  public Object runOperation(long commitIndex, Object operation) {
    if (operation == READ_INDEX_QUERY) {
      return commitIndex;
    }
    committed.accept(commitIndex);
    return delegate.runOperation(commitIndex, operation);
  }

  @Override
  public void takeSnapshot(long commitIndex, Consumer<Object> chunks) {
    delegate.takeSnapshot(commitIndex, chunks);
  }

  @Override
  public void installSnapshot(long commitIndex, List<Object> chunks) {
    delegate.installSnapshot(commitIndex, chunks);
  }

  @Override
  public boolean hasState(long index) {
    return !(delegate instanceof MarkedStateMachine marked) || marked.hasState(index);
  }

  @Override
  public Object getNewTermOperation() {
    return delegate.getNewTermOperation();
  }

  @Override
  public void onInternalCommit(long commitIndex) {
    if (delegate instanceof InternalCommitAware aware) {
      aware.onInternalCommit(commitIndex);
    }
  }
}
