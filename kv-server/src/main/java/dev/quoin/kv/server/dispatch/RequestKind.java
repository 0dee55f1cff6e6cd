package dev.quoin.kv.server.dispatch;

import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestType;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Objects;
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

  private static final Map<RequestType, RequestKind> BY_TYPE = new EnumMap<>(RequestType.class);

  static {
    for (RequestType type : RequestType.values()) {
      BY_TYPE.put(type, valueOf(type.name()));
    }
  }

  private final RequestType type = RequestType.valueOf(name());

  private static Set<RequestKind> singleCalls(boolean writes) {
    Set<RequestKind> kinds = EnumSet.allOf(RequestKind.class);
    kinds.removeIf(kind ->
        !kind.isDataRequest() || kind.type.hasIndependentParts() || kind.type.isWrite() != writes);
    return Collections.unmodifiableSet(kinds);
  }

  public static RequestKind of(Request request) {
    return Objects.requireNonNull(BY_TYPE.get(RequestType.of(request)));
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
