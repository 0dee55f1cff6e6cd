package dev.quoin.kv.cluster.catalog;

import dev.quoin.kv.ErrorCode;

/** The reason why the catalog refused a command. The numbers are part of the peer protocol. */
public enum Refusal {
  /** The cluster is already bootstrapped. */
  ALREADY_BOOTSTRAPPED(1, ErrorCode.CONDITION_FAILED),
  /** The cluster is not bootstrapped yet. */
  NOT_BOOTSTRAPPED(2, ErrorCode.UNAVAILABLE),
  /** A pool or keyspace with this name already exists. */
  EXISTS(3, ErrorCode.CONDITION_FAILED),
  /** The node, pool, group or keyspace does not exist. */
  NOT_FOUND(4, ErrorCode.NOT_FOUND),
  /** The command has an invalid argument. */
  INVALID(5, ErrorCode.INVALID_ARGUMENT),
  /** A later incarnation has replaced the node. */
  SUPERSEDED(6, ErrorCode.CONDITION_FAILED),
  /** The node was removed from the cluster. */
  REMOVED(7, ErrorCode.CONDITION_FAILED),
  /** The state of the node, group or move does not allow the command. */
  WRONG_STATE(8, ErrorCode.CONDITION_FAILED),
  /** Too few nodes would remain to hold the replicas. */
  TOO_FEW_NODES(9, ErrorCode.CONDITION_FAILED),
  /** The feature level of a node or of the cluster is too low. */
  FEATURE_LEVEL(10, ErrorCode.UNSUPPORTED),
  /** A limit on the number of nodes, pools or keyspaces, or on the catalog's size, is reached. */
  LIMIT(11, ErrorCode.TOO_LARGE);

  private final int number;
  private final ErrorCode code;

  Refusal(int number, ErrorCode code) {
    this.number = number;
    this.code = code;
  }

  int number() {
    return number;
  }

  /** Returns the error code with which callers see this refusal. */
  public ErrorCode code() {
    return code;
  }
}
