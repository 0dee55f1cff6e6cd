package dev.quoin.kv.member;

import dev.quoin.kv.server.Node;

/**
 * Receives the events of a {@link KvMember}, one at a time and in order. A method should return
 * soon, because the member cannot restart meanwhile. The member logs an exception and continues.
 */
public interface MemberListener {
  /**
   * Called with the first state and each change. A state that lasts only a moment may be missed.
   */
  void stateChanged(MemberState state);

  /** Called for the first node and after each restart, for example to register its gauges. */
  default void nodeStarted(Node node) {}
}
