package dev.quoin.kv.client;

import dev.quoin.kv.spi.message.Request;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What kind of call a client makes, for those who watch it. */
public enum Verb {
  /** Is somebody there? */
  PING(Request.Ping.class),
  /** What does the node say of itself? */
  DESCRIBE(Request.Describe.class),
  /** Which keyspaces are there? */
  KEYSPACES(Request.ListKeyspaces.class),
  /** The registration of the client's session. */
  OPEN_SESSION(Request.OpenSession.class),
  /** The read of one entry. */
  GET(Request.Get.class),
  /** The read of several entries. */
  GET_ALL(Request.GetAll.class),
  /** The write of a value, with or without a condition. */
  PUT(Request.Put.class),
  /** The question when an entry expires. */
  GET_EXPIRY(Request.GetExpiry.class),
  /** The change of an entry from what it is. */
  UPDATE(Request.Update.class),
  /** The removal of an entry. */
  DELETE(Request.Delete.class),
  /** A step of the removal of a range. */
  DELETE_RANGE(Request.DeleteRange.class),
  /** Several writes together. */
  BATCH(Request.Batch.class),
  /** The read of a page. */
  SCAN(Request.Scan.class),
  /** The count of a range. */
  COUNT(Request.Count.class),
  /** Several calls that travel together. */
  MANY(Request.Many.class),
  /** Checks, and what is done if they hold or not. */
  TRANSACT(Request.Transact.class),
  /** What has changed? It waits until something has. */
  WATCH(Request.Watch.class),
  /** Where does everything live? */
  SHARD_MAP(Request.GetShardMap.class),
  /** How are the replicas doing? */
  REPLICAS(Request.ListReplicas.class),
  /** The making of a keyspace. */
  CREATE_KEYSPACE(Request.CreateKeyspace.class),
  /** The making of a pool. */
  CREATE_POOL(Request.CreatePool.class),
  /** The end of a keyspace. */
  DROP_KEYSPACE(Request.DropKeyspace.class),
  /** A decision on a node. */
  CHANGE_NODE(Request.ChangeNode.class),
  /** The end of an upgrade. */
  FINISH_UPGRADE(Request.FinishUpgrade.class),
  /** A read for a backup. */
  EXPORT(Request.Export.class);

  private static final Map<Class<?>, Verb> BY_REQUEST =
      Stream.of(values()).collect(Collectors.toMap(verb -> verb.request, verb -> verb));

  private final Class<? extends Request> request;

  Verb(Class<? extends Request> request) {
    this.request = request;
  }

  static Verb of(Request request) {
    return BY_REQUEST.getOrDefault(request.getClass(), PING);
  }
}
