package dev.quoin.kv.client;

/** The state of a node's circuit breaker. */
public enum BreakerState {
  /** The node is healthy, and calls are sent to it. */
  CLOSED,
  /** The node has stopped responding, and calls to it are rejected immediately. */
  OPEN,
  /** Pings and a few calls are sent to find out whether the node has recovered. */
  HALF_OPEN
}
