package dev.quoin.kv.server.dispatch;

import dev.quoin.kv.spi.message.Request;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** The kinds of requests, as metrics tell them apart, and whether they take long. */
public enum RequestKind {
  /** {@link Request.Ping}. */
  PING(Request.Ping.class, false),
  /** {@link Request.Describe}. */
  DESCRIBE(Request.Describe.class, false),
  /** {@link Request.ListKeyspaces}. */
  LIST_KEYSPACES(Request.ListKeyspaces.class, false),
  /** {@link Request.OpenSession}. */
  OPEN_SESSION(Request.OpenSession.class, false),
  /** {@link Request.Get}. */
  GET(Request.Get.class, false),
  /** {@link Request.GetAll}. */
  GET_ALL(Request.GetAll.class, false),
  /** {@link Request.Put}. */
  PUT(Request.Put.class, false),
  /** {@link Request.GetExpiry}. */
  GET_EXPIRY(Request.GetExpiry.class, false),
  /** {@link Request.Update}. */
  UPDATE(Request.Update.class, false),
  /** {@link Request.Delete}. */
  DELETE(Request.Delete.class, false),
  /** {@link Request.DeleteRange}. */
  DELETE_RANGE(Request.DeleteRange.class, true),
  /** {@link Request.Batch}. */
  BATCH(Request.Batch.class, false),
  /** {@link Request.Scan}. */
  SCAN(Request.Scan.class, true),
  /** {@link Request.Count}. */
  COUNT(Request.Count.class, true),
  /** {@link Request.Many}. */
  MANY(Request.Many.class, false),
  /** {@link Request.Transact}, which may look at a range and wait for others. */
  TRANSACT(Request.Transact.class, true),
  /** {@link Request.Watch}, which waits for a change. */
  WATCH(Request.Watch.class, true),
  /** {@link Request.GetShardMap}. */
  GET_SHARD_MAP(Request.GetShardMap.class, false),
  /** {@link Request.ListReplicas}. */
  LIST_REPLICAS(Request.ListReplicas.class, true),
  /** {@link Request.GetOverview}. */
  GET_OVERVIEW(Request.GetOverview.class, true),
  /** {@link Request.CreatePool}. */
  CREATE_POOL(Request.CreatePool.class, false),
  /** {@link Request.CreateKeyspace}. */
  CREATE_KEYSPACE(Request.CreateKeyspace.class, false),
  /** {@link Request.DropKeyspace}. */
  DROP_KEYSPACE(Request.DropKeyspace.class, true),
  /** {@link Request.ChangeNode}. */
  CHANGE_NODE(Request.ChangeNode.class, false),
  /** {@link Request.FinishUpgrade}. */
  FINISH_UPGRADE(Request.FinishUpgrade.class, false),
  /** {@link Request.Export}. */
  EXPORT(Request.Export.class, true);

  /** Those that read entries. */
  public static final Set<RequestKind> READS =
      Collections.unmodifiableSet(EnumSet.of(GET, GET_ALL, GET_EXPIRY, SCAN, COUNT));

  /** Those that write entries. */
  public static final Set<RequestKind> WRITES =
      Collections.unmodifiableSet(EnumSet.of(PUT, UPDATE, DELETE, DELETE_RANGE, BATCH));

  private static final Map<Class<?>, RequestKind> BY_TYPE = new HashMap<>();

  static {
    for (RequestKind kind : values()) {
      BY_TYPE.put(kind.type, kind);
    }
  }

  private final Class<? extends Request> type;
  private final boolean takesLong;
  private final String label;

  RequestKind(Class<? extends Request> type, boolean takesLong) {
    this.type = type;
    this.takesLong = takesLong;
    this.label = name().toLowerCase(Locale.ROOT);
  }

  /** Returns the kind of a request. */
  public static RequestKind of(Request request) {
    RequestKind kind = BY_TYPE.get(request.getClass());
    if (kind == null) {
      throw new IllegalStateException("a request of no kind: " + request.getClass());
    }
    return kind;
  }

  /** Returns the name in metrics: lower case. */
  public String label() {
    return label;
  }

  /** Returns whether such a request is for entries, and not for what is around them. */
  public boolean isOfEntries() {
    return this == MANY || READS.contains(this) || WRITES.contains(this);
  }

  /** Returns whether such a request may take so long that it must not run on an event loop. */
  public boolean takesLong() {
    return takesLong;
  }
}
