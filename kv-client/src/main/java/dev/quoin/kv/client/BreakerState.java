package dev.quoin.kv.client;

/** The state of a node's circuit breaker. */
public enum BreakerState {
  /** The node is healthy, and calls are sent to it. */
  CLOSED,
  /** The node failed too often recently, and calls to it are rejected immediately. */
  OPEN,
  /** A few probe calls are sent to find out whether the node has recovered. */
  HALF_OPEN
}
