package dev.quoin.kv.consensus.raft;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.consensus.raft.codec.Operation;
import dev.quoin.kv.consensus.raft.loop.MarkedStateMachine;
import dev.quoin.kv.consensus.raft.loop.RaftLoop;
import dev.quoin.kv.spi.consensus.GroupStateMachine;
import dev.quoin.kv.spi.consensus.NodeId;
import io.microraft.impl.statemachine.InternalCommitAware;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a state machine to MicroRaft. It halts the loop if the machine throws, because MicroRaft
 * would take the exception for a result and continue.
 */
final class RaftStateMachine implements MarkedStateMachine, InternalCommitAware {
  private static final Operation NOTHING = Operation.of(Bytes.EMPTY);

  private final GroupStateMachine machine;
  private final RaftLoop loop;

  RaftStateMachine(GroupStateMachine machine, RaftLoop loop) {
    this.machine = machine;
    this.loop = loop;
  }

  @Override
  public Object runOperation(long index, Object operation) {
    Operation committed = (Operation) operation;
    if (committed.length() == 0) {
      onInternalCommit(index);
      return Bytes.EMPTY;
    }
    // Not through guarded(), which would allocate for every entry.
    try {
      checkRunning();
      return machine.apply(index, committed.payload(), committed.takeLocal());
    } catch (RuntimeException | Error e) {
      loop.halt(e);
      throw e;
    }
  }

  @Override
  public void onInternalCommit(long index) {
    guarded(() -> machine.skip(index));
  }

  @Override
  public void takeSnapshot(long index, Consumer<Object> chunks) {
    guarded(() -> machine.snapshot(index).forEach(chunk -> chunks.accept(Operation.of(chunk))));
  }

  @Override
  public boolean hasState(long index) {
    return machine.hasState(index);
  }

  @Override
  public void installSnapshot(long index, List<Object> chunks) {
    guarded(() ->
        machine.restore(
            index, chunks.stream().map(chunk -> ((Operation) chunk).payload()).toList()));
  }

  @Override
  public Object getNewTermOperation() {
    return NOTHING;
  }

  void leaderChanged(@Nullable NodeId leader, int term) {
    if (loop.haltedBy() == null) {
      guarded(() -> machine.leaderChanged(leader, term));
    }
  }

  private void guarded(Runnable call) {
    try {
      checkRunning();
      call.run();
    } catch (RuntimeException | Error e) {
      loop.halt(e);
      throw e;
    }
  }

  /** A halt ends the loop only after its turn, in which MicroRaft would apply the next entries. */
  private void checkRunning() {
    Throwable cause = loop.haltedBy();
    if (cause != null) {
      throw RaftFailures.halted(cause);
    }
  }
}
