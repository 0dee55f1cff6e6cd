package dev.quoin.kv.cluster.raft;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.consensus.raft.codec.Operation;
import dev.quoin.kv.consensus.raft.loop.MarkedStateMachine;
import io.microraft.impl.statemachine.InternalCommitAware;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;

/**
 * A state machine that keeps a hash of the entries it has applied. Its snapshots have several
 * chunks, like the catalog's, and a replica must fetch a state before it installs one, like a
 * shard's.
 */
final class HashMachine implements MarkedStateMachine, InternalCommitAware {
  private static final Operation EMPTY = Operation.of(Bytes.EMPTY);

  private final LongConsumer applied;
  private final LongConsumer installed;
  private final LongPredicate hasState;
  private int hash;

  /** The callbacks receive the index of an entry or snapshot after it has changed the hash. */
  HashMachine(LongConsumer applied, LongConsumer installed, LongPredicate hasState) {
    this.applied = applied;
    this.installed = installed;
    this.hasState = hasState;
  }

  int hash() {
    return hash;
  }

  @Override
  public Object runOperation(long index, Object operation) {
    hash = 31 * hash + ((Operation) operation).payload().hashCode();
    applied.accept(index);
    return Bytes.EMPTY;
  }

  @Override
  public void onInternalCommit(long index) {
    applied.accept(index);
  }

  @Override
  public void takeSnapshot(long index, Consumer<Object> chunks) {
    chunks.accept(Operation.of(Bytes.utf8(Integer.toString(hash >> 16))));
    chunks.accept(Operation.of(Bytes.utf8(Integer.toString(hash & 0xffff))));
  }

  @Override
  public void installSnapshot(long index, List<Object> chunks) {
    hash = number(chunks.get(0)) << 16 | number(chunks.get(1));
    installed.accept(index);
  }

  private static int number(Object chunk) {
    return Integer.parseInt(((Operation) chunk).payload().toUtf8());
  }

  @Override
  public boolean hasState(long index) {
    return hasState.test(index);
  }

  @Override
  public Object getNewTermOperation() {
    return EMPTY;
  }
}
