package dev.quoin.kv.client;

/** The type of a call, as reported to a {@link ClientListener} and in metrics. */
public enum Verb {
  /** Checks that a node is reachable. */
  PING,
  /** Reads the properties that a node reports about itself. */
  DESCRIBE,
  /** Lists the keyspaces. */
  KEYSPACES,
  /** Opens a client session. */
  OPEN_SESSION,
  /** Reads one entry. */
  GET,
  /** Reads several entries. */
  GET_ALL,
  /** Writes a value, with or without a condition. */
  PUT,
  /** Reads the expiry time of an entry. */
  GET_EXPIRY,
  /** Modifies an entry atomically, for example by an increment or an append. */
  UPDATE,
  /** Deletes an entry. */
  DELETE,
  /** Performs one step of a range deletion. */
  DELETE_RANGE,
  /** Applies a batch of writes. */
  BATCH,
  /** Reads one page of a scan. */
  SCAN,
  /** Counts the entries in a range. */
  COUNT,
  /** Sends several independent calls in one request. */
  MANY,
  /** Commits a transaction. */
  TRANSACT,
  /** Long-polls for changes. */
  WATCH,
  /** Fetches the shard map. */
  SHARD_MAP,
  /** Reads the status of a node's replicas. */
  REPLICAS,
  /** Creates a keyspace. */
  CREATE_KEYSPACE,
  /** Creates a pool of shards. */
  CREATE_POOL,
  /** Drops a keyspace. */
  DROP_KEYSPACE,
  /** Adds, drains or removes a node. */
  CHANGE_NODE,
  /** Completes a rolling upgrade. */
  FINISH_UPGRADE,
  /** Reads data for a backup. */
  EXPORT,
  /** Executes an operator's command, such as a split. */
  ADMINISTER,
  /** Reads the number and the route of a keyspace. */
  GET_KEYSPACE,
  /** Reads the capacity of a keyspace. */
  GET_CAPACITY,
  /** Sets or removes the capacity of a keyspace. */
  SET_CAPACITY,
  /** Raises the limits on the size of a keyspace's keys and values. */
  RAISE_LIMITS,
  /** Takes a snapshot. */
  OPEN_SNAPSHOT,
  /** Reads from a snapshot. */
  READ_SNAPSHOT,
  /** Ends a snapshot. */
  CLOSE_SNAPSHOT,
  /** Reads an entry for a near cache. */
  LOAD,
  /** Reads the keys that a near cache must invalidate. */
  REVALIDATE
}
