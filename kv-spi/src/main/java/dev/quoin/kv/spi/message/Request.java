package dev.quoin.kv.spi.message;

import dev.quoin.kv.Acknowledgement;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Capacity;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A request from a client to a node. Immutable. Keyspaces are identified by name. Put-if-absent and
 * compare-and-set are a {@link Put} with a condition.
 *
 * <p>Each request type documents its {@link Response}. Any request may fail instead; transports
 * deliver the failure as a {@link dev.quoin.kv.KvException}.
 */
public sealed interface Request {
  /** Returns the kind of this request, with its scope, permission and cost. */
  @Internal
  RequestType type();

  /** Returns whether executing this request may change state. */
  default boolean isWrite() {
    return false;
  }

  /** Returns whether this request is idempotent, and so is safe to retry without a session. */
  default boolean isRepeatable() {
    return !isWrite();
  }

  /** Returns whether this request creates its keyspace if the keyspace does not exist. */
  default boolean makesKeyspace() {
    return false;
  }

  /** Returns the keyspace whose entries this request accesses, or null if it accesses none. */
  default @Nullable String keyspace() {
    return null;
  }

  /**
   * Returns the key of this request. For several writes in one shard, that is the first key.
   * Returns null for a read of several keys, a range request, or a request without a key.
   */
  default @Nullable Bytes key() {
    return null;
  }

  /** Returns the key range of this request, or null if it has none. */
  default @Nullable KeyRange range() {
    return null;
  }

  /** Returns a read's consistency, or null for the keyspace's default and for other requests. */
  default @Nullable Consistency consistency() {
    return null;
  }

  /** Returns whether this request, or a part of it, is an {@link Edit.Lease}. */
  default boolean editsLease() {
    return (this instanceof Update update && update.edit() instanceof Edit.Lease)
        || subrequests().stream().anyMatch(Request::editsLease);
  }

  /** Returns the total size of this request's keys and values, in bytes. */
  default long bytes() {
    KeyRange range = range();
    return range == null ? length(key()) : length(range.from()) + length(range.to());
  }

  /** Returns the keyspace that this request accesses or is about, or null if there is none. */
  @Internal
  default @Nullable String namedKeyspace() {
    return keyspace();
  }

  /** Returns the keys of a request whose scope is KEY or KEYS, and otherwise an empty list. */
  @Internal
  default List<Bytes> keys() {
    return type().scope() == RequestType.Scope.KEY
        ? List.of(Objects.requireNonNull(key()))
        : List.of();
  }

  /** Returns the requests that a request of scope PARTS contains, and otherwise an empty list. */
  @Internal
  default List<Request> subrequests() {
    return List.of();
  }

  /** Returns the acknowledgement that a put or delete asks for, or null. */
  @Internal
  default @Nullable Acknowledgement acknowledgement() {
    return null;
  }

  /** Returns whether this is a put without a condition, an expiry or an acknowledgement. */
  @Internal
  default boolean isPlainPut() {
    return false;
  }

  /** Returns whether this is a put, an update or a delete of one key. */
  @Internal
  default boolean isKeyWrite() {
    return type().scope() == RequestType.Scope.KEY && isWrite();
  }

  /** Returns whether this is a transaction without writes, which needs no session record. */
  @Internal
  default boolean isReadOnlyTransaction() {
    return false;
  }

  /** Returns whether this is a transaction that takes no longer than an ordinary batch. */
  @Internal
  default boolean isSmallTransaction() {
    return false;
  }

  /** Returns whether this request belongs to a lease or its locks, which a burst must not delay. */
  @Internal
  default boolean isOfLease() {
    return editsLease() || RequestType.LEASE_KEYSPACE.equals(keyspace());
  }

  private static long length(@Nullable Bytes bytes) {
    return bytes == null ? 0 : bytes.length();
  }

  /** A request that may change state. */
  sealed interface Write extends Request {
    @Override
    default boolean isWrite() {
      return true;
    }
  }

  /** A request about a keyspace as a whole, which no single shard serves. */
  @Internal
  sealed interface AboutKeyspace extends Request {
    /** Returns the name of the keyspace. */
    String name();

    @Override
    default String namedKeyspace() {
      return name();
    }
  }

  /** Checks that the node is reachable. The response is {@link Response.Done}. */
  record Ping() implements Request {
    @Internal
    @Override
    public RequestType type() {
      return RequestType.PING;
    }
  }

  /**
   * Reads the node's facts, such as its version. The response is {@link Response.Described}.
   *
   * @param withStatus whether a cluster node adds its {@link MemberStatus}
   */
  record Describe(boolean withStatus) implements Request {
    /** Creates a request for the facts alone. */
    public Describe() {
      this(false);
    }

    @Internal
    @Override
    public RequestType type() {
      return RequestType.DESCRIBE;
    }
  }

  /**
   * Lists the names of the keyspaces. The response is {@link Response.Names}.
   *
   * @param mayLag whether a cluster node answers from its own copy of the catalog, which needs no
   *     majority but may lack a keyspace. A transport may drop the flag
   */
  record ListKeyspaces(boolean mayLag) implements Request {
    /** Asks for all keyspaces that exist when the request is sent. */
    public ListKeyspaces() {
      this(false);
    }

    @Internal
    @Override
    public RequestType type() {
      return RequestType.LIST_KEYSPACES;
    }
  }

  /**
   * Registers a session. Idempotent. The response is {@link Response.Done}, sent once the session
   * is as durable as a write.
   *
   * @param session the session's number, which the client chooses at random; not 0
   */
  record OpenSession(long session) implements Write {
    @Override
    public boolean isRepeatable() {
      return true;
    }

    @Internal
    @Override
    public RequestType type() {
      return RequestType.OPEN_SESSION;
    }
  }

  /**
   * Reads one entry. The response is {@link Response.Found}.
   *
   * @param keyspace the name of the keyspace
   * @param key the key
   * @param options the read options
   */
  record Get(String keyspace, Bytes key, ReadOptions options) implements Request {
    @Override
    public @Nullable Consistency consistency() {
      return options.consistency();
    }

    @Internal
    @Override
    public RequestType type() {
      return RequestType.GET;
    }
  }

  /**
   * Reads several entries. The response is {@link Response.Entries} with the entries that exist, in
   * the order of {@code keys}.
   *
   * @param keyspace the name of the keyspace
   * @param keys the keys
   * @param options the read options
   */
  record GetAll(String keyspace, List<Bytes> keys, ReadOptions options) implements Request {
    /** Copies the keys. */
    public GetAll {
      keys = List.copyOf(keys);
    }

    @Override
    public @Nullable Consistency consistency() {
      return options.consistency();
    }

    @Override
    public long bytes() {
      return keys.stream().mapToLong(Bytes::length).sum();
    }

    @Internal
    @Override
    public RequestType type() {
      return RequestType.GET_ALL;
    }
  }

  /**
   * Writes a value if the condition holds. The response is {@link Response.Written} or {@link
   * Response.ConditionFailed}.
   *
   * @param keyspace the name of the keyspace
   * @param key the key
   * @param value the value
   * @param options the condition, expiry and acknowledgement
   */
  record Put(String keyspace, Bytes key, Bytes value, PutOptions options) implements Write {
    @Override
    public boolean makesKeyspace() {
      return true;
    }

    @Override
    public long bytes() {
      return (long) key.length() + value.length();
    }

    @Internal
    @Override
    public RequestType type() {
      return RequestType.PUT;
    }

    @Internal
    @Override
    public @Nullable Acknowledgement acknowledgement() {
      return options.acknowledgement();
    }

    @Internal
    @Override
    public boolean isPlainPut() {
      return PutOptions.ALWAYS.equals(options);
    }
  }

  /**
   * Reads the expiry of an entry. The response is {@link Response.Lifetime}.
   *
   * @param keyspace the name of the keyspace
   * @param key the key
   * @param options the read options
   */
  record GetExpiry(String keyspace, Bytes key, ReadOptions options) implements Request {
    @Override
    public @Nullable Consistency consistency() {
      return options.consistency();
    }

    @Internal
    @Override
    public RequestType type() {
      return RequestType.GET_EXPIRY;
    }
  }

  /**
   * Applies an edit to an entry atomically. The response is {@link Response.Updated}.
   *
   * @param keyspace the name of the keyspace
   * @param key the key
   * @param edit the edit to apply
   */
  record Update(String keyspace, Bytes key, Edit edit) implements Write {
    /** Returns false for edits that only change an existing entry or lease. */
    @Override
    public boolean makesKeyspace() {
      return edit instanceof Edit.Lease lease ? lease.starts() : !(edit instanceof Edit.Expire);
    }

    @Override
    public long bytes() {
      return (long) key.length() + Edit.Type.payloadBytes(edit);
    }

    @Internal
    @Override
    public RequestType type() {
      return RequestType.UPDATE;
    }
  }

  /**
   * Deletes an entry if the condition holds. The response is {@link Response.Counted} with 1 or 0,
   * or {@link Response.ConditionFailed}.
   *
   * @param keyspace the name of the keyspace
   * @param key the key
   * @param options the condition and acknowledgement
   */
  record Delete(String keyspace, Bytes key, DeleteOptions options) implements Write {
    @Internal
    @Override
    public RequestType type() {
      return RequestType.DELETE;
    }

    @Internal
    @Override
    public @Nullable Acknowledgement acknowledgement() {
      return options.acknowledgement();
    }
  }

  /**
   * Deletes the first entries of a range atomically. The response is {@link Response.Removed},
   * which says whether more remain.
   *
   * @param keyspace the name of the keyspace
   * @param range the range
   */
  record DeleteRange(String keyspace, KeyRange range) implements Write {
    @Internal
    @Override
    public RequestType type() {
      return RequestType.DELETE_RANGE;
    }
  }

  /**
   * Writes and deletes several entries atomically. The response is {@link Response.Written}.
   *
   * @param keyspace the name of the keyspace
   * @param batch the writes
   */
  record Batch(String keyspace, dev.quoin.kv.Batch batch) implements Write {
    @Override
    public boolean makesKeyspace() {
      return true;
    }

    @Override
    public @Nullable Bytes key() {
      return batch.writes().isEmpty() ? null : batch.writes().get(0).key();
    }

    @Override
    public long bytes() {
      long bytes = 0;
      for (dev.quoin.kv.Batch.Write write : batch.writes()) {
        bytes += write.key().length();
        bytes += write instanceof dev.quoin.kv.Batch.Put put ? put.value().length() : 0;
      }
      return bytes;
    }

    @Internal
    @Override
    public RequestType type() {
      return RequestType.BATCH;
    }

    @Internal
    @Override
    public List<Bytes> keys() {
      return batch.writes().stream().map(dev.quoin.kv.Batch.Write::key).toList();
    }
  }

  /**
   * Executes independent puts and deletes in one shard as one write, with one sequence number. The
   * response is {@link Response.Many}, in the order of the writes. A {@link Response.Failed} in it
   * means that no attempt of this request has applied that write, or ever will.
   *
   * <p>The node answers {@link #LEFT_OUT} for a write that is invalid, over its quota or locked, or
   * that repeats a key, and for all writes if their keys are in several shards. The client then
   * sends that write by itself.
   *
   * @param keyspace the name of the keyspace
   * @param writes the writes, each of which {@link #mayHave} accepts
   * @param excluded the positions of the writes that the node must leave out because the user may
   *     not make them. The node sets this field, so transports do not carry it
   */
  record WriteAll(String keyspace, List<Request> writes, Set<Integer> excluded) implements Write {
    /** The maximum number of writes that a node accepts. */
    public static final int MAX_WRITES = 4096;

    /** The maximum total size of the keys and values that a node accepts. */
    public static final int MAX_BYTES = 1 << 20;

    /** The response to a write that the client must send again by itself. */
    public static final Response.Failed LEFT_OUT =
        new Response.Failed(
            ErrorCode.CONFLICT, Outcome.NOT_APPLIED, "the write was left out; send it by itself");

    /** Copies the collections. Throws an IllegalArgumentException if a write is not allowed. */
    public WriteAll {
      writes = List.copyOf(writes);
      excluded = Set.copyOf(excluded);
      for (Request write : writes) {
        if (!mayHave(write) || !keyspace.equals(write.keyspace())) {
          throw new IllegalArgumentException(
              "WriteAll can contain only unconditional puts and deletes of keyspace " + keyspace);
        }
      }
    }

    /** Creates a request that excludes no write. */
    public WriteAll(String keyspace, List<Request> writes) {
      this(keyspace, writes, Set.of());
    }

    /** Returns the request for the writes of a batch, which is how transports may encode them. */
    public static WriteAll of(Request.Batch batch) {
      String keyspace = batch.keyspace();
      List<Request> writes = new ArrayList<>(batch.batch().writes().size());
      for (dev.quoin.kv.Batch.Write write : batch.batch().writes()) {
        writes.add(
            write instanceof dev.quoin.kv.Batch.Put put
                ? new Put(keyspace, put.key(), put.value(), PutOptions.ALWAYS.expires(put.expiry()))
                : new Delete(keyspace, write.key(), DeleteOptions.ALWAYS));
      }
      return new WriteAll(keyspace, writes);
    }

    /** Returns a batch of the same writes. This is the inverse of {@link #of}. */
    public Request.Batch toBatch() {
      dev.quoin.kv.Batch.Builder batch = dev.quoin.kv.Batch.builder();
      for (Request write : writes) {
        if (write instanceof Put put) {
          batch.put(put.key(), put.value(), put.options().expiry());
        } else {
          batch.delete(Objects.requireNonNull(write.key()));
        }
      }
      return new Request.Batch(keyspace, batch.build());
    }

    /** Returns whether a request is a put or delete without a condition or an acknowledgement. */
    public static boolean mayHave(Request request) {
      if (request instanceof Put put) {
        PutOptions options = put.options();
        return !options.mustBeAbsent()
            && options.expectedVersion() == null
            && options.acknowledgement() == null;
      }
      return request instanceof Delete delete && delete.options().equals(DeleteOptions.ALWAYS);
    }

    /** Returns whether the write at a position is {@linkplain #excluded excluded}. */
    public boolean isExcluded(int position) {
      return !excluded.isEmpty() && excluded.contains(position);
    }

    @Override
    public boolean makesKeyspace() {
      for (int i = 0; i < writes.size(); i++) {
        if (writes.get(i).makesKeyspace() && !isExcluded(i)) {
          return true;
        }
      }
      return false;
    }

    @Override
    public @Nullable Bytes key() {
      return writes.isEmpty() ? null : writes.get(0).key();
    }

    @Override
    public long bytes() {
      long bytes = 0;
      for (Request write : writes) {
        bytes += write.bytes();
      }
      return bytes;
    }

    @Internal
    @Override
    public RequestType type() {
      return RequestType.WRITE_ALL;
    }

    @Internal
    @Override
    public List<Request> subrequests() {
      return writes;
    }
  }

  /**
   * Reads a range in key order. The response is a stream of {@link Response.Page}s; the last one
   * says whether more entries remain.
   *
   * @param keyspace the name of the keyspace
   * @param scan the range, direction, limit and page size
   * @param pages the maximum number of pages, such as 1 or {@link #ALL_PAGES}
   * @param withExpiries whether each value is followed by its entry's expiry: eight big-endian
   *     bytes with the milliseconds since 1970, or 0 if it never expires
   * @param omitsLeaseEnds whether that expiry is 0 for an entry that a lease owns. Otherwise it is
   *     the lease's current end, which a renewal moves without changing the entry.
   */
  record Scan(
      String keyspace,
      dev.quoin.kv.Scan scan,
      int pages,
      boolean withExpiries,
      boolean omitsLeaseEnds)
      implements Request {
    /** Requests all pages of the scan. */
    public static final int ALL_PAGES = Integer.MAX_VALUE;

    /** Throws an IllegalArgumentException unless {@code pages} is positive. */
    public Scan {
      if (pages < 1) {
        throw new IllegalArgumentException("pages: " + pages + " (expected: >= 1)");
      }
    }

    /** Creates a scan whose expiries, if any, include the ends of leases. */
    public Scan(String keyspace, dev.quoin.kv.Scan scan, int pages, boolean withExpiries) {
      this(keyspace, scan, pages, withExpiries, false);
    }

    /** Creates a scan without expiries. */
    public Scan(String keyspace, dev.quoin.kv.Scan scan, int pages) {
      this(keyspace, scan, pages, false);
    }

    @Override
    public KeyRange range() {
      return scan.range();
    }

    @Override
    public @Nullable Consistency consistency() {
      return scan.readOptions().consistency();
    }

    @Internal
    @Override
    public RequestType type() {
      return RequestType.SCAN;
    }
  }

  /**
   * Counts the entries of a range. The response is {@link Response.Counted}.
   *
   * @param keyspace the name of the keyspace
   * @param range the range
   * @param withBytes whether to add up the lengths of the keys and values too
   */
  record Count(String keyspace, KeyRange range, boolean withBytes) implements Request {
    /** Creates a request that only counts. */
    public Count(String keyspace, KeyRange range) {
      this(keyspace, range, false);
    }

    @Internal
    @Override
    public RequestType type() {
      return RequestType.COUNT;
    }
  }

  /**
   * Long-polls for changes to a range. The response is {@link Response.Changes}, sent as soon as
   * there is a change or the wait is over. The client then repeats the request with a token for the
   * positions in the response.
   *
   * @param keyspace the name of the keyspace
   * @param range the range
   * @param token the encoded watch token after which to report changes; if empty, the node responds
   *     at once with the current positions
   * @param previous whether to include the previous values
   * @param waitMillis the maximum time to wait for a change
   * @param withExpiries whether to include the expiries of the written entries, and the store's
   *     time
   */
  record Watch(
      String keyspace,
      KeyRange range,
      Bytes token,
      boolean previous,
      int waitMillis,
      boolean withExpiries)
      implements Request {
    /** The longest wait, so that a node does not keep the polls of clients that have gone. */
    private static final long MAX_MILLIS = 30_000;

    /** Creates a request without expiries. */
    public Watch(String keyspace, KeyRange range, Bytes token, boolean previous, int waitMillis) {
      this(keyspace, range, token, previous, waitMillis, false);
    }

    /** Returns a copy that continues from another token, and waits for another time. */
    public Watch from(Bytes next, int nextWaitMillis) {
      return new Watch(keyspace, range, next, previous, nextWaitMillis, withExpiries);
    }

    /**
     * Returns a copy that waits at most 30 seconds, and at most 7/8 of {@code nanosLeft} so that
     * the response arrives before the deadline.
     */
    public Watch within(long nanosLeft) {
      long max = Math.min(MAX_MILLIS, nanosLeft / 1_000_000 / 8 * 7);
      return from(token, (int) Math.max(0, Math.min(waitMillis, max)));
    }

    @Internal
    @Override
    public RequestType type() {
      return RequestType.WATCH;
    }
  }

  /**
   * Reads the shard map. The response is {@link Response.Mapped}, or {@link Response.Done} if the
   * caller's map is current. A standalone node fails with UNSUPPORTED.
   *
   * @param epoch the epoch of the caller's map, or 0 if it has none
   */
  record GetShardMap(long epoch) implements Request {
    @Internal
    @Override
    public RequestType type() {
      return RequestType.GET_SHARD_MAP;
    }
  }

  /**
   * Reads the {@link Overview}. The response is {@link Response.Told}. Client transports do not
   * carry this request.
   */
  record GetOverview() implements Request {
    @Internal
    @Override
    public RequestType type() {
      return RequestType.GET_OVERVIEW;
    }
  }

  /**
   * Reads data for a backup. The response is {@link Response.Exported}.
   *
   * @param call the encoded call, which is opaque to transports
   */
  record Export(Bytes call) implements Request {
    @Internal
    @Override
    public RequestType type() {
      return RequestType.EXPORT;
    }
  }

  /** Lists the replicas on the receiving node. The response is {@link Response.Replicas}. */
  record ListReplicas() implements Request {
    @Internal
    @Override
    public RequestType type() {
      return RequestType.LIST_REPLICAS;
    }
  }

  /**
   * Creates a pool of shards spread over all nodes. Responds as {@link CreateKeyspace} does.
   *
   * @param name the name of the pool
   * @param mode how the shards are replicated
   * @param shards the number of shards, or 0 for as many as the first pool has
   * @param engine the storage engine of its replicas, or empty for the nodes' default
   * @param replicas the number of replicas of each shard, or 0 for the usual three
   */
  record CreatePool(String name, PoolMode mode, int shards, String engine, int replicas)
      implements Write {
    /** Creates the request for a pool with the usual three replicas. */
    public CreatePool(String name, PoolMode mode, int shards, String engine) {
      this(name, mode, shards, engine, 0);
    }

    @Internal
    @Override
    public RequestType type() {
      return RequestType.CREATE_POOL;
    }
  }

  /**
   * Creates a keyspace. The response is {@link Response.Done}, sent once the receiving node knows
   * the keyspace. Other nodes learn of it shortly after; until then, they ask a client with a newer
   * shard map to retry.
   *
   * @param name the name of the keyspace
   * @param pool the name of its pool, or empty for the first pool
   * @param rule the rule that derives the route from a key
   */
  record CreateKeyspace(String name, String pool, RouteRule rule) implements Write, AboutKeyspace {
    @Internal
    @Override
    public RequestType type() {
      return RequestType.CREATE_KEYSPACE;
    }
  }

  /**
   * Drops a keyspace with all its entries. The response is {@link Response.Done}.
   *
   * @param name the name of the keyspace
   * @param number the number that the keyspace must have, or 0 for any. With a number, a late
   *     attempt cannot drop a new keyspace of the same name: it fails with NOT_FOUND.
   */
  record DropKeyspace(String name, int number) implements Write, AboutKeyspace {
    /** Creates a request that drops whichever keyspace has the name. */
    public DropKeyspace(String name) {
      this(name, 0);
    }

    @Override
    public boolean isRepeatable() {
      return number != 0;
    }

    @Internal
    @Override
    public RequestType type() {
      return RequestType.DROP_KEYSPACE;
    }
  }

  /**
   * Reads the current definition of a keyspace. The response is {@link Response.Defined}.
   *
   * @param name the name of the keyspace
   */
  record GetKeyspace(String name) implements AboutKeyspace {
    @Internal
    @Override
    public RequestType type() {
      return RequestType.GET_KEYSPACE;
    }
  }

  /**
   * Reads the capacity of a keyspace. The response is {@link Response.Bounded}.
   *
   * @param name the name of the keyspace, which need not exist
   */
  record GetCapacity(String name) implements AboutKeyspace {
    @Internal
    @Override
    public RequestType type() {
      return RequestType.GET_CAPACITY;
    }
  }

  /**
   * Sets or removes a capacity, as {@link dev.quoin.kv.Kv#setCapacity} does. The response is {@link
   * Response.Done}.
   *
   * @param name the name of the keyspace
   * @param capacity the new capacity
   */
  record SetCapacity(String name, Capacity capacity) implements Write, AboutKeyspace {
    @Override
    public boolean isRepeatable() {
      return true;
    }

    @Internal
    @Override
    public RequestType type() {
      return RequestType.SET_CAPACITY;
    }
  }

  /**
   * Raises the limits of a keyspace, as {@link dev.quoin.kv.Kv#raiseLimits} does. The response is
   * {@link Response.Limited}.
   *
   * @param name the name of the keyspace
   * @param keyBytes the key length to allow, or 0
   * @param valueBytes the value length to allow, or 0
   */
  record RaiseLimits(String name, int keyBytes, int valueBytes) implements Write, AboutKeyspace {
    @Override
    public boolean isRepeatable() {
      return true;
    }

    @Internal
    @Override
    public RequestType type() {
      return RequestType.RAISE_LIMITS;
    }
  }

  /**
   * Takes a snapshot of key ranges, as {@link dev.quoin.kv.Kv#read} does. The response is {@link
   * Response.SnapshotOpened}. The node leaves out the keys that the user may not read.
   *
   * @param parts the ranges that can be read from the snapshot
   * @param lifetimeMillis the time after which the node ends the snapshot
   */
  record OpenSnapshot(List<Part> parts, long lifetimeMillis) implements Request {
    /** Copies the list. */
    public OpenSnapshot {
      parts = List.copyOf(parts);
    }

    /**
     * A range of one keyspace.
     *
     * @param keyspace the name of the keyspace, which need not exist
     * @param range the range
     */
    public record Part(String keyspace, KeyRange range) {}

    @Internal
    @Override
    public RequestType type() {
      return RequestType.OPEN_SNAPSHOT;
    }
  }

  /**
   * Reads from a snapshot, through any node. The response is that of {@code read}; for a scan, it
   * is the first page.
   *
   * @param snapshot from {@link Response.SnapshotOpened}
   * @param read a {@link GetAll}, {@link GetExpiry}, {@link Scan} or {@link Count}
   */
  record ReadSnapshot(Bytes snapshot, Request read) implements Request {
    /** Throws an IllegalArgumentException if the read is not allowed. */
    public ReadSnapshot {
      switch (read.type()) {
        case GET_ALL, GET_EXPIRY, SCAN, COUNT -> {}
        default ->
            throw new IllegalArgumentException(
                "a snapshot supports only GetAll, GetExpiry, Scan and Count, but got "
                    + read.getClass().getSimpleName());
      }
    }

    @Override
    public long bytes() {
      return snapshot.length() + read.bytes();
    }

    @Internal
    @Override
    public RequestType type() {
      return RequestType.READ_SNAPSHOT;
    }

    @Internal
    @Override
    public List<Request> subrequests() {
      return List.of(read);
    }
  }

  /**
   * Ends a snapshot, unless it has ended already. The response is {@link Response.Done}.
   *
   * @param snapshot from {@link Response.SnapshotOpened}. With the byte 2 prepended, the request is
   *     a renewal: the snapshot ends 15 seconds after its last renewal or read
   */
  record CloseSnapshot(Bytes snapshot) implements Request {
    @Internal
    @Override
    public RequestType type() {
      return RequestType.CLOSE_SNAPSHOT;
    }
  }

  /**
   * Reads one entry linearizably, for a near cache. The response is {@link Response.Loaded}.
   *
   * @param keyspace the name of the keyspace
   * @param key the key
   */
  record Load(String keyspace, Bytes key) implements Request {
    @Internal
    @Override
    public RequestType type() {
      return RequestType.LOAD;
    }
  }

  /**
   * Reads the keys that have changed since an earlier such request. The response is {@link
   * Response.Invalidated}, and covers every write that had returned when this request was sent.
   *
   * @param name the name of the keyspace, which need not exist
   * @param ranges the keys to cover. The node leaves out those that the user may not read
   * @param token the token of the previous response, or empty
   */
  record Revalidate(String name, List<KeyRange> ranges, Bytes token) implements AboutKeyspace {
    /** Copies the list. */
    public Revalidate {
      ranges = List.copyOf(ranges);
    }

    @Internal
    @Override
    public RequestType type() {
      return RequestType.REVALIDATE;
    }
  }

  /** A change to a node's cluster membership. The ordinals are stable. */
  enum NodeChange {
    /** Adds the node to the cluster, so that it receives replicas. */
    ADD,
    /** Moves the node's replicas to other nodes. */
    DRAIN,
    /** Removes the node from the cluster. The node must no longer hold any replica. */
    REMOVE
  }

  /**
   * Changes a node's cluster membership. The response is {@link Response.Done}, sent once the
   * change is recorded. Replicas move afterwards.
   *
   * @param node the name of the node
   * @param change the change
   * @param force whether to drain the node even if that leaves groups with too few replicas
   */
  record ChangeNode(String node, NodeChange change, boolean force) implements Write {
    @Override
    public boolean isRepeatable() {
      return true;
    }

    @Internal
    @Override
    public RequestType type() {
      return RequestType.CHANGE_NODE;
    }
  }

  /**
   * Enables the features of the newest release, provided that all nodes run it. Nodes of earlier
   * releases can no longer join afterwards. The response is {@link Response.Done}.
   */
  record FinishUpgrade() implements Write {
    @Override
    public boolean isRepeatable() {
      return true;
    }

    @Internal
    @Override
    public RequestType type() {
      return RequestType.FINISH_UPGRADE;
    }
  }

  /** What an {@link Administer} request does, and what its fields mean. The ordinals are stable. */
  enum Action {
    /**
     * Starts doubling the shards of pool {@code target}, which has {@code number} shards so far.
     */
    SPLIT_POOL,
    /** Cancels the split of pool {@code target} before its new shards serve. */
    CANCEL_SPLIT,
    /** Cancels the move of a replica of group {@code number}, and keeps its replicas in place. */
    CANCEL_MOVE,
    /** Lets the replicas of all groups move again. */
    RESUME_MOVES,
    /** Has node {@code target} pass the leadership of its groups to other nodes. */
    BEGIN_MAINTENANCE,
    /** Lets node {@code target} lead groups again. */
    END_MAINTENANCE,
    /** Limits keyspace {@code target} to {@code number} bytes; 0 removes the limit. */
    SET_QUOTA,
    /**
     * Continues group {@code number}, which has lost its majority, from node {@code target}, or
     * empty if that is {@link Administer#NO_SURVIVOR}. The sender vouches that the nodes that do
     * not respond are stopped.
     */
    RECOVER_GROUP,
    /** Starts compacting the engines of the node that receives the request. */
    COMPACT,
    /** Has the node that receives the request start comparing the replicas of all Raft shards. */
    COMPARE_REPLICAS
  }

  /**
   * An operator's command. The response is {@link Response.Done}, sent once the command is
   * recorded. Its work continues in the background.
   *
   * @param action what to do
   * @param target the name of a pool, node or keyspace, or empty if the action needs none
   * @param number the action's numeric argument, or 0 if it needs none
   */
  record Administer(Action action, String target, long number) implements Write {
    /** The target that recreates a group. Not empty, so that an omitted target destroys nothing. */
    public static final String NO_SURVIVOR = "*";

    /** Returns false for the actions that fail when they are repeated. */
    @Override
    public boolean isRepeatable() {
      return action != Action.RECOVER_GROUP && action != Action.CANCEL_SPLIT;
    }

    @Internal
    @Override
    public RequestType type() {
      return RequestType.ADMINISTER;
    }
  }

  /**
   * Atomically evaluates the checks and executes one of two branches. The response is {@link
   * Response.Transacted}. The keyspace and key of this request are those of its first part.
   *
   * @param checks the preconditions
   * @param then the parts to execute, in order, if all checks hold: gets, updates, and
   *     unconditional puts and deletes. Each part sees the effects of the parts before it
   * @param otherwise the parts to execute if a check fails
   */
  record Transact(List<Check> checks, List<Request> then, List<Request> otherwise)
      implements Write {
    /** The approximate size of a check. */
    private static final long CHECK_BYTES = 64;

    private static final int SMALL_ENTRIES = 256;

    /**
     * Copies the lists. Throws an IllegalArgumentException if a part is not allowed, or if both
     * {@code checks} and {@code then} are empty.
     */
    public Transact {
      checks = List.copyOf(checks);
      then = List.copyOf(then);
      otherwise = List.copyOf(otherwise);
      if (checks.isEmpty() && then.isEmpty()) {
        throw new IllegalArgumentException("a transaction needs at least one check or operation");
      }
      then.forEach(Transact::checkPart);
      otherwise.forEach(Transact::checkPart);
    }

    private static void checkPart(Request part) {
      if (!isAllowed(part)) {
        throw new IllegalArgumentException(
            "a transaction can contain only Get, Update, and unconditional Put and Delete, but got %s"
                .formatted(part.getClass().getSimpleName()));
      }
    }

    private static boolean isAllowed(Request part) {
      RequestType type = part.type();
      return type == RequestType.GET || type == RequestType.UPDATE || WriteAll.mayHave(part);
    }

    /** Returns the parts of both branches. */
    public List<Request> parts() {
      return otherwise.isEmpty() ? then : Stream.concat(then.stream(), otherwise.stream()).toList();
    }

    @Override
    public String keyspace() {
      return then.isEmpty() ? checks.get(0).keyspace() : String.valueOf(then.get(0).keyspace());
    }

    @Override
    public @Nullable Bytes key() {
      if (!then.isEmpty()) {
        return then.get(0).key();
      }
      return checks.get(0) instanceof Check.OfKey one ? one.key() : null;
    }

    @Override
    public long bytes() {
      return parts().stream().mapToLong(Request::bytes).sum() + CHECK_BYTES * checks.size();
    }

    @Internal
    @Override
    public RequestType type() {
      return RequestType.TRANSACT;
    }

    @Internal
    @Override
    public List<Request> subrequests() {
      return parts();
    }

    @Internal
    @Override
    public boolean isReadOnlyTransaction() {
      for (Request part : parts()) {
        if (part.isWrite()) {
          return false;
        }
      }
      return true;
    }

    @Internal
    @Override
    public boolean isSmallTransaction() {
      long entries = (long) then.size() + otherwise.size() + checks.size();
      for (Check check : checks) {
        if (check instanceof Check.RangeUnchanged range) {
          entries += Math.min(range.count(), SMALL_ENTRIES);
        }
      }
      return entries <= SMALL_ENTRIES;
    }
  }

  /**
   * Independent requests that are sent in one message. Each is executed separately, in any order.
   * The response is {@link Response.Many} in the order of the requests, with {@link
   * Response.Failed} for each that failed. The first write has the context's sequence number, and
   * each further write has the next number.
   *
   * @param requests the requests; only gets, puts, updates and deletes are allowed
   */
  record Many(List<Request> requests) implements Request {
    /** Copies the list. Throws an IllegalArgumentException if a request is not allowed. */
    public Many {
      requests = List.copyOf(requests);
      for (Request request : requests) {
        if (!mayHave(request)) {
          throw new IllegalArgumentException(
              "Many can contain only Get, Put, Update and Delete, but got "
                  + request.getClass().getSimpleName());
        }
      }
    }

    /** Returns whether a request is allowed in a {@code Many}. */
    public static boolean mayHave(Request request) {
      return switch (request.type()) {
        case GET, PUT, UPDATE, DELETE -> true;
        default -> false;
      };
    }

    @Override
    public boolean isWrite() {
      for (Request request : requests) {
        if (request.isWrite()) {
          return true;
        }
      }
      return false;
    }

    @Override
    public long bytes() {
      long bytes = 0;
      for (Request request : requests) {
        bytes += request.bytes();
      }
      return bytes;
    }

    @Internal
    @Override
    public RequestType type() {
      return RequestType.MANY;
    }

    @Internal
    @Override
    public List<Request> subrequests() {
      return requests;
    }
  }
}
