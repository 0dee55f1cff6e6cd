package dev.quoin.kv.spi.message;

import dev.quoin.kv.spi.internal.Internal;
import java.util.Locale;

/**
 * The descriptor of each kind of {@link Request}: its scope, the permission that it needs, and its
 * name in metrics. Not part of the SPI: it may change in any release.
 *
 * <p>Code that handles every kind uses a switch expression without a default, so that a new kind
 * does not compile until it is handled everywhere.
 */
@Internal
public enum RequestType {
  PING(Request.Ping.class, Scope.NODE, Access.ANY_USER, Cost.SHORT),
  DESCRIBE(Request.Describe.class, Scope.NODE, Access.ANY_USER, Cost.SHORT),
  LIST_KEYSPACES(Request.ListKeyspaces.class, Scope.STORE, Access.ANY_USER, Cost.SHORT),
  OPEN_SESSION(Request.OpenSession.class, Scope.STORE, Access.ANY_USER, Cost.SHORT),
  GET(Request.Get.class, Scope.KEY, Access.READ, Cost.SHORT),
  GET_ALL(Request.GetAll.class, Scope.KEYS, Access.READ, Cost.SHORT),
  PUT(Request.Put.class, Scope.KEY, Access.WRITE, Cost.SHORT),
  GET_EXPIRY(Request.GetExpiry.class, Scope.KEY, Access.READ, Cost.SHORT),
  UPDATE(Request.Update.class, Scope.KEY, Access.WRITE, Cost.SHORT),
  DELETE(Request.Delete.class, Scope.KEY, Access.WRITE, Cost.SHORT),
  DELETE_RANGE(Request.DeleteRange.class, Scope.RANGE, Access.WRITE, Cost.LONG),
  BATCH(Request.Batch.class, Scope.KEYS, Access.WRITE, Cost.SHORT),
  SCAN(Request.Scan.class, Scope.RANGE, Access.READ, Cost.LONG),
  COUNT(Request.Count.class, Scope.RANGE, Access.READ, Cost.LONG),
  MANY(Request.Many.class, Scope.PARTS, Access.OF_PARTS, Cost.SHORT),
  TRANSACT(Request.Transact.class, Scope.PARTS, Access.OF_PARTS, Cost.LONG),
  WATCH(Request.Watch.class, Scope.RANGE, Access.READ, Cost.LONG_POLL),
  GET_SHARD_MAP(Request.GetShardMap.class, Scope.STORE, Access.ANY_USER, Cost.SHORT),
  LIST_REPLICAS(Request.ListReplicas.class, Scope.NODE, Access.ANY_USER, Cost.LONG),
  GET_OVERVIEW(Request.GetOverview.class, Scope.STORE, Access.ADMIN, Cost.LONG),
  CREATE_POOL(Request.CreatePool.class, Scope.STORE, Access.ADMIN, Cost.SHORT),
  CREATE_KEYSPACE(Request.CreateKeyspace.class, Scope.STORE, Access.KEYSPACE_ADMIN, Cost.SHORT),
  DROP_KEYSPACE(Request.DropKeyspace.class, Scope.STORE, Access.KEYSPACE_ADMIN, Cost.LONG),
  CHANGE_NODE(Request.ChangeNode.class, Scope.STORE, Access.ADMIN, Cost.SHORT),
  FINISH_UPGRADE(Request.FinishUpgrade.class, Scope.STORE, Access.ADMIN, Cost.SHORT),
  EXPORT(Request.Export.class, Scope.STORE, Access.ADMIN, Cost.LONG),
  ADMINISTER(Request.Administer.class, Scope.STORE, Access.ADMIN, Cost.SHORT),
  GET_CAPACITY(Request.GetCapacity.class, Scope.STORE, Access.ANY_USER, Cost.SHORT),
  SET_CAPACITY(Request.SetCapacity.class, Scope.STORE, Access.KEYSPACE_ADMIN, Cost.LONG),
  OPEN_SNAPSHOT(Request.OpenSnapshot.class, Scope.STORE, Access.READ_SOME, Cost.LONG),
  READ_SNAPSHOT(Request.ReadSnapshot.class, Scope.PARTS, Access.OF_PARTS, Cost.LONG),
  CLOSE_SNAPSHOT(Request.CloseSnapshot.class, Scope.STORE, Access.ANY_USER, Cost.LONG),
  LOAD(Request.Load.class, Scope.KEY, Access.READ, Cost.SHORT),
  REVALIDATE(Request.Revalidate.class, Scope.STORE, Access.READ_SOME, Cost.LONG),
  WRITE_ALL(Request.WriteAll.class, Scope.PARTS, Access.OF_PARTS, Cost.SHORT),
  GET_KEYSPACE(Request.GetKeyspace.class, Scope.STORE, Access.ANY_USER, Cost.SHORT),
  RAISE_LIMITS(Request.RaiseLimits.class, Scope.STORE, Access.KEYSPACE_ADMIN, Cost.LONG);

  /** The data that a request addresses. */
  public enum Scope {
    /** Only the node that receives the request. */
    NODE,
    /** The store or cluster as a whole. */
    STORE,
    /** One key of a keyspace. */
    KEY,
    /** A list of keys of a keyspace. */
    KEYS,
    /** A key range of a keyspace. */
    RANGE,
    /** The keys of the request's {@linkplain Request#subrequests subrequests}. */
    PARTS
  }

  /** The permission that a request needs. */
  public enum Access {
    ANY_USER,
    READ,
    /** Read permission for some keys of each keyspace. The request is narrowed to those. */
    READ_SOME,
    /** Write permission, and read permission too if the response reveals the value. */
    WRITE,
    /** The permissions of all parts, and read permission for the checks of a transaction. */
    OF_PARTS,
    KEYSPACE_ADMIN,
    ADMIN
  }

  private enum Cost {
    SHORT,
    LONG,
    LONG_POLL
  }

  /** The name of the keyspace that stores the locks of leases. */
  public static final String LEASE_KEYSPACE = "locks";

  private final Class<? extends Request> record;
  private final Scope scope;
  private final Access access;
  private final Cost cost;
  private final String label = name().toLowerCase(Locale.ROOT);

  RequestType(Class<? extends Request> record, Scope scope, Access access, Cost cost) {
    this.record = record;
    this.scope = scope;
    this.access = access;
    this.cost = cost;
  }

  public Scope scope() {
    return scope;
  }

  public Access access() {
    return access;
  }

  /** Returns the name used in metrics, traces and the audit log, such as {@code get_all}. */
  public String label() {
    return label;
  }

  /** Returns whether the request reads or writes entries. */
  public boolean accessesEntries() {
    return scope != Scope.NODE && scope != Scope.STORE;
  }

  /** Returns whether every request of this type is a {@link Request.Write}. */
  public boolean isWrite() {
    return Request.Write.class.isAssignableFrom(record);
  }

  /** Returns whether the request only carries other requests, which succeed or fail separately. */
  public boolean hasIndependentParts() {
    return this == MANY || this == WRITE_ALL;
  }

  /** Returns whether the request may take too long to run on an event loop. */
  public boolean takesLong() {
    return cost != Cost.SHORT;
  }

  /** Returns whether the request mostly waits, so that it does not count as load. */
  public boolean isLongPoll() {
    return cost == Cost.LONG_POLL;
  }
}
