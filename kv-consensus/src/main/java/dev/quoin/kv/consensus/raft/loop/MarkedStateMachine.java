package dev.quoin.kv.consensus.raft.loop;

import io.microraft.statemachine.StateMachine;

/**
 * A state machine whose Raft snapshots are only markers. A marker gives the index that the state
 * covers; the state itself is transferred separately, before the marker is installed.
 *
 * <p>A replica with only the marker would count toward commits, and could become leader, on the
 * basis of entries that it does not have. Losing one more disk could then lose those entries.
 */
public interface MarkedStateMachine extends StateMachine {
  /**
   * Returns whether the state up to {@code index} is durable on this node, and starts fetching it
   * if not. Called on the loop each time the leader offers its snapshot, which is once per
   * heartbeat. The marker is installed only after this method returns true.
   */
  boolean hasState(long index);
}
