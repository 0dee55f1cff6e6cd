package dev.quoin.kv.cluster.shard.group;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cluster.shard.replica.PendingEntry;
import dev.quoin.kv.cluster.shard.replica.Replica;
import dev.quoin.kv.spi.consensus.GroupStateMachine;
import dev.quoin.kv.spi.consensus.NodeId;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of a shard, which passes committed entries to the {@link Replica} that applies
 * them. Its snapshots are empty markers.
 *
 * @param state implements {@link #hasState}
 */
record ReplicaStateMachine(
    NodeId self, Replica replica, LongPredicate state, LeadershipListener leadership)
    implements GroupStateMachine {
  @Override
  public Bytes apply(long index, Bytes command, @Nullable Object attachment) {
    replica.committed(index, command, (PendingEntry) attachment);
    return Bytes.EMPTY;
  }

  @Override
  public void skip(long index) {
    replica.committedTo(index);
  }

  @Override
  public List<Bytes> snapshot(long index) {
    return List.of(Bytes.EMPTY);
  }

  @Override
  public boolean hasState(long index) {
    return state.test(index);
  }

  /** After a restart, the replica replays from the log any entries that its engine lacks. */
  @Override
  public void restore(long index, List<Bytes> chunks) {
    replica.committedTo(index);
  }

  @Override
  public void leaderChanged(@Nullable NodeId leader, int term) {
    replica.leading(self.equals(leader));
    leadership.changed(leader, term);
  }
}
