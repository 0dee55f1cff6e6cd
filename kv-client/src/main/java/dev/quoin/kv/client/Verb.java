package dev.quoin.kv.client;

import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestType;

/** What kind of call a client makes, for those who watch it. */
public enum Verb {
  /** Is somebody there? */
  PING,
  /** What does the node say of itself? */
  DESCRIBE,
  /** Which keyspaces are there? */
  KEYSPACES,
  /** The registration of the client's session. */
  OPEN_SESSION,
  /** The read of one entry. */
  GET,
  /** The read of several entries. */
  GET_ALL,
  /** The write of a value, with or without a condition. */
  PUT,
  /** The question when an entry expires. */
  GET_EXPIRY,
  /** The change of an entry from what it is. */
  UPDATE,
  /** The removal of an entry. */
  DELETE,
  /** A step of the removal of a range. */
  DELETE_RANGE,
  /** Several writes together. */
  BATCH,
  /** The read of a page. */
  SCAN,
  /** The count of a range. */
  COUNT,
  /** Several calls that travel together. */
  MANY,
  /** Checks, and what is done if they hold or not. */
  TRANSACT,
  /** What has changed? It waits until something has. */
  WATCH,
  /** Where does everything live? */
  SHARD_MAP,
  /** How are the replicas doing? */
  REPLICAS,
  /** The making of a keyspace. */
  CREATE_KEYSPACE,
  /** The making of a pool. */
  CREATE_POOL,
  /** The end of a keyspace. */
  DROP_KEYSPACE,
  /** A decision on a node. */
  CHANGE_NODE,
  /** The end of an upgrade. */
  FINISH_UPGRADE,
  /** A read for a backup. */
  EXPORT;

  static Verb of(Request request) {
    return switch (RequestType.of(request)) {
      case PING, GET_OVERVIEW -> PING;
      case LIST_KEYSPACES -> KEYSPACES;
      case GET_SHARD_MAP -> SHARD_MAP;
      case LIST_REPLICAS -> REPLICAS;
      case DESCRIBE -> DESCRIBE;
      case OPEN_SESSION -> OPEN_SESSION;
      case GET -> GET;
      case GET_ALL -> GET_ALL;
      case PUT -> PUT;
      case GET_EXPIRY -> GET_EXPIRY;
      case UPDATE -> UPDATE;
      case DELETE -> DELETE;
      case DELETE_RANGE -> DELETE_RANGE;
      case BATCH -> BATCH;
      case SCAN -> SCAN;
      case COUNT -> COUNT;
      case MANY -> MANY;
      case TRANSACT -> TRANSACT;
      case WATCH -> WATCH;
      case CREATE_KEYSPACE -> CREATE_KEYSPACE;
      case CREATE_POOL -> CREATE_POOL;
      case DROP_KEYSPACE -> DROP_KEYSPACE;
      case CHANGE_NODE -> CHANGE_NODE;
      case FINISH_UPGRADE -> FINISH_UPGRADE;
      case EXPORT -> EXPORT;
    };
  }
}
