package dev.quoin.kv;

/**
 * How many replicas must store a write before it is acknowledged, in an eventually consistent pool.
 * Other keyspaces ignore this option: a Raft pool always waits for a majority, and an embedded
 * store or a standalone node has only one copy.
 */
public enum Acknowledgement {
  /** One replica has stored the write durably. The others receive it in the background. */
  FAST,
  /** A majority of the replicas has stored the write durably. */
  STRONG
}
