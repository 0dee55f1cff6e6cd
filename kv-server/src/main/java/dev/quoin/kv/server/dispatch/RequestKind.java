package dev.quoin.kv.server.dispatch;

import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestType;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/** The kinds of requests that a {@link DispatchListener} sees, one per {@link RequestType}. */
public enum RequestKind {
  PING,
  DESCRIBE,
  LIST_KEYSPACES,
  OPEN_SESSION,
  GET,
  GET_ALL,
  PUT,
  GET_EXPIRY,
  UPDATE,
  DELETE,
  DELETE_RANGE,
  BATCH,
  SCAN,
  COUNT,
  MANY,
  TRANSACT,
  WATCH,
  GET_SHARD_MAP,
  LIST_REPLICAS,
  GET_OVERVIEW,
  CREATE_POOL,
  CREATE_KEYSPACE,
  DROP_KEYSPACE,
  CHANGE_NODE,
  FINISH_UPGRADE,
  EXPORT,
  ADMINISTER,
  GET_CAPACITY,
  SET_CAPACITY,
  OPEN_SNAPSHOT,
  READ_SNAPSHOT,
  CLOSE_SNAPSHOT,
  LOAD,
  REVALIDATE,
  WRITE_ALL,
  GET_KEYSPACE,
  RAISE_LIMITS;

  /** The kinds that only read entries, except for watches. */
  public static final Set<RequestKind> READS = singleCalls(false);

  /** The kinds that write entries, except for those whose parts are separate calls. */
  public static final Set<RequestKind> WRITES = singleCalls(true);

  private final RequestType type = RequestType.valueOf(name());

  private static Set<RequestKind> singleCalls(boolean writes) {
    Set<RequestKind> kinds = EnumSet.allOf(RequestKind.class);
    kinds.removeIf(kind ->
        !kind.isDataRequest() || kind.type.hasIndependentParts() || kind.type.isWrite() != writes);
    return Collections.unmodifiableSet(kinds);
  }

  public static RequestKind of(Request request) {
    return switch (request.type()) {
      case PING -> PING;
      case DESCRIBE -> DESCRIBE;
      case LIST_KEYSPACES -> LIST_KEYSPACES;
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
      case GET_SHARD_MAP -> GET_SHARD_MAP;
      case LIST_REPLICAS -> LIST_REPLICAS;
      case GET_OVERVIEW -> GET_OVERVIEW;
      case CREATE_POOL -> CREATE_POOL;
      case CREATE_KEYSPACE -> CREATE_KEYSPACE;
      case DROP_KEYSPACE -> DROP_KEYSPACE;
      case CHANGE_NODE -> CHANGE_NODE;
      case FINISH_UPGRADE -> FINISH_UPGRADE;
      case EXPORT -> EXPORT;
      case ADMINISTER -> ADMINISTER;
      case GET_CAPACITY -> GET_CAPACITY;
      case SET_CAPACITY -> SET_CAPACITY;
      case OPEN_SNAPSHOT -> OPEN_SNAPSHOT;
      case READ_SNAPSHOT -> READ_SNAPSHOT;
      case CLOSE_SNAPSHOT -> CLOSE_SNAPSHOT;
      case LOAD -> LOAD;
      case REVALIDATE -> REVALIDATE;
      case WRITE_ALL -> WRITE_ALL;
      case GET_KEYSPACE -> GET_KEYSPACE;
      case RAISE_LIMITS -> RAISE_LIMITS;
    };
  }

  RequestType type() {
    return type;
  }

  /** Returns the name used in metrics. */
  public String label() {
    return type.label();
  }

  /** Returns whether the kind counts as traffic in the overview and in the list of slow calls. */
  public boolean isDataRequest() {
    return type.accessesEntries() && !type.isLongPoll();
  }

  /** Returns whether the request may take too long to run on an event loop. */
  public boolean takesLong() {
    return type.takesLong();
  }
}
