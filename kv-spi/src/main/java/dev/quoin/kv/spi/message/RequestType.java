package dev.quoin.kv.spi.message;

import dev.quoin.kv.Acknowledgement;
import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.spi.internal.Internal;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The descriptor of each kind of {@link Request}: its scope, the permission and feature that it
 * needs, and its name in metrics. Not part of the SPI: it may change in any release.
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
    /** The keys of the request's {@linkplain #parts parts}. */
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

  private static final int SMALL_TRANSACTION_ENTRIES = 256;

  private static final Map<Class<?>, RequestType> BY_CLASS =
      Stream.of(values()).collect(Collectors.toMap(type -> type.record, type -> type));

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

  public static RequestType of(Request request) {
    // Each request is classified several times, so the two most frequent kinds skip the map.
    if (request instanceof Request.Get) {
      return GET;
    }
    if (request instanceof Request.Put) {
      return PUT;
    }
    return Objects.requireNonNull(BY_CLASS.get(request.getClass()));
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

  /** Returns the keys of a request whose scope is KEY or KEYS, and otherwise an empty list. */
  public static List<Bytes> keys(Request request) {
    RequestType type = of(request);
    return switch (type) {
      case GET_ALL -> ((Request.GetAll) request).keys();
      case BATCH ->
          ((Request.Batch) request).batch().writes().stream().map(Batch.Write::key).toList();
      default ->
          type.scope == Scope.KEY ? List.of(Objects.requireNonNull(request.key())) : List.of();
    };
  }

  /** Returns the requests that a request of scope PARTS contains, and otherwise an empty list. */
  public static List<Request> parts(Request request) {
    return switch (of(request)) {
      case MANY -> ((Request.Many) request).requests();
      case WRITE_ALL -> ((Request.WriteAll) request).writes();
      case TRANSACT -> ((Request.Transact) request).parts();
      case READ_SNAPSHOT -> List.of(((Request.ReadSnapshot) request).read());
      default -> List.of();
    };
  }

  /** Returns the keyspace that a request accesses or manages, or null if there is none. */
  public static @Nullable String keyspace(Request request) {
    return switch (of(request)) {
      case CREATE_KEYSPACE -> ((Request.CreateKeyspace) request).name();
      case DROP_KEYSPACE -> ((Request.DropKeyspace) request).name();
      case REVALIDATE -> ((Request.Revalidate) request).name();
      case GET_KEYSPACE -> ((Request.GetKeyspace) request).name();
      case GET_CAPACITY -> ((Request.GetCapacity) request).name();
      case SET_CAPACITY -> ((Request.SetCapacity) request).name();
      case RAISE_LIMITS -> ((Request.RaiseLimits) request).name();
      default -> request.keyspace();
    };
  }

  /** Returns the acknowledgement that a put or delete asks for, or null. */
  public static @Nullable Acknowledgement acknowledgement(Request request) {
    return switch (of(request)) {
      case PUT -> ((Request.Put) request).options().acknowledgement();
      case DELETE -> ((Request.Delete) request).options().acknowledgement();
      default -> null;
    };
  }

  /** Returns whether a request is a put without a condition, an expiry or an acknowledgement. */
  public static boolean isPlainPut(Request request) {
    return of(request) == PUT && PutOptions.ALWAYS.equals(((Request.Put) request).options());
  }

  /** Returns whether a request is a put, an update or a delete of one key. */
  public static boolean isKeyWrite(Request request) {
    RequestType type = of(request);
    return type.scope == Scope.KEY && type.access == Access.WRITE;
  }

  /** Returns whether a request is a transaction without writes, which needs no session record. */
  public static boolean isReadOnlyTransaction(Request request) {
    if (!(request instanceof Request.Transact transact)) {
      return false;
    }
    for (Request part : transact.parts()) {
      if (part.isWrite()) {
        return false;
      }
    }
    return true;
  }

  /** Returns whether a request is a transaction that takes no longer than an ordinary batch. */
  public static boolean isSmallTransaction(Request request) {
    if (!(request instanceof Request.Transact transact)) {
      return false;
    }
    long entries = (long) transact.then().size() + transact.otherwise().size();
    for (Check check : transact.checks()) {
      entries +=
          1
              + (check instanceof Check.RangeUnchanged range
                  ? Math.min(range.count(), SMALL_TRANSACTION_ENTRIES)
                  : 0);
    }
    return entries <= SMALL_TRANSACTION_ENTRIES;
  }

  /** Returns whether a request belongs to a lease or its locks, which a burst must not delay. */
  public static boolean isOfLease(Request request) {
    return request.editsLease() || LEASE_KEYSPACE.equals(request.keyspace());
  }
}
