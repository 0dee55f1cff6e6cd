package dev.quoin.kv;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A key-value store. The same interface serves an embedded store ({@code EmbeddedKv} in kv-core)
 * and a client of a server or cluster ({@code KvClient} in kv-client). Instances are thread-safe;
 * create one and share it.
 *
 * <p><b>Durability</b> depends on the store. A write to an embedded store or a standalone node is
 * as durable as the store is configured to be; by default, a write survives a power loss. A Raft
 * pool acknowledges a write once a majority of the replicas has it. For eventually consistent
 * pools, see {@link Acknowledgement}.
 */
public interface Kv extends AutoCloseable {
  /**
   * The name of the keyspace that every cluster is created with. In a cluster, its keys are spread
   * over the shards by hash tag, as in Redis Cluster.
   */
  String DEFAULT_KEYSPACE = "default";

  /**
   * Returns a handle to the named keyspace. This does no I/O, and the handle may be cached.
   *
   * <p>A keyspace that does not exist reads as empty, and is created by the first write that stores
   * a value. In a cluster, a keyspace created this way lives in a single shard of the first pool.
   * To spread it over several shards, call {@link #createKeyspace} first.
   *
   * @param name 1 to 64 characters from {@code A-Z a-z 0-9 . _ -}, not starting with a dot or a
   *     hyphen
   * @throws KvException with {@link ErrorCode#INVALID_ARGUMENT} if the name is invalid
   */
  Keyspace keyspace(String name);

  /**
   * Returns the names of all existing keyspaces, in sorted order. In a cluster, this needs a
   * majority of the catalog's replicas.
   */
  Set<String> keyspaces();

  /**
   * Durably creates a keyspace, unless it exists with this route. In a cluster, it belongs to the
   * first pool. Any number of processes may call this at once, and may repeat it after a failure.
   *
   * <p>Call it before the first write, which would otherwise create the keyspace with the store's
   * default route. In a cluster, so would a transaction that reads it. A route cannot be changed.
   *
   * @throws KvException with {@link ErrorCode#CONDITION_FAILED} if the keyspace exists with another
   *     route; {@link ErrorCode#FORBIDDEN} if it is absent and the user lacks the admin permission
   *     on it; {@link ErrorCode#UNSUPPORTED} for a node or cluster that has not been upgraded
   */
  default void createKeyspace(String name, Route route) {
    throw Unsupported.operation("createKeyspace");
  }

  /**
   * Durably drops a keyspace with all its entries, if it exists. This takes far less time than
   * deleting them. Any number of processes may call this at once, and may repeat it after a
   * failure.
   *
   * <p>A concurrent write may fail with {@link ErrorCode#NOT_FOUND}, and a later one creates a new
   * keyspace of the same name. Watches of the keyspace end.
   *
   * @throws KvException with {@link ErrorCode#INVALID_ARGUMENT} for the keyspaces of the locks and
   *     the users while they are in use, and for a node's {@link #DEFAULT_KEYSPACE}; {@link
   *     ErrorCode#FORBIDDEN} if it exists and the user lacks the admin permission on it; {@link
   *     ErrorCode#UNSUPPORTED} for a node or cluster that has not been upgraded
   */
  default void dropKeyspace(String name) {
    throw Unsupported.operation("dropKeyspace");
  }

  /**
   * Durably raises the limits on the size of a keyspace's keys and values, without copying its
   * entries. Creates the keyspace if necessary, as a write would. Any number of processes may call
   * this at once, and may repeat it after a failure.
   *
   * <p><b>A limit is never lowered.</b> One that is already as high stays, so pass 0 to keep it.
   *
   * @param keyBytes the key length to allow, up to 4 KiB
   * @param valueBytes the value length to allow, up to 16 MiB
   * @return the limits that the keyspace has now
   * @throws KvException with {@link ErrorCode#INVALID_ARGUMENT} if a length is out of range; {@link
   *     ErrorCode#FORBIDDEN} without the admin permission on the keyspace; {@link
   *     ErrorCode#UNSUPPORTED} for a read-only store, for a node or cluster that has not been
   *     upgraded, and for keys of over 480 bytes if the store or any node uses the engine {@code
   *     lmdb}; {@link ErrorCode#CONDITION_FAILED} if the engine of a node is unknown because the
   *     node is down
   */
  default SizeLimits raiseLimits(String keyspace, int keyBytes, int valueBytes) {
    throw Unsupported.operation("raiseLimits");
  }

  /**
   * Returns the capacity of a keyspace, which is {@link Capacity#UNLIMITED} unless one was set.
   *
   * @throws KvException with {@link ErrorCode#UNSUPPORTED} if the node is of a release without
   *     capacities
   */
  default Capacity capacity(String keyspace) {
    throw Unsupported.operation("capacity");
  }

  /**
   * Durably sets the capacity of a keyspace, or removes it with {@link Capacity#UNLIMITED}. Setting
   * one creates the keyspace if necessary, as a write would.
   *
   * <p>Above its capacity, the keyspace <b>deletes the entries that were written longest ago</b>,
   * so use this only for data that can be recomputed. Entries that a {@link Lease} owns are neither
   * counted nor evicted. In a cluster, each shard of the keyspace gets an equal share, rounded up.
   *
   * <p>Eviction runs in the background, so a capacity is not a hard limit. In an embedded store and
   * on a standalone node, writes help to evict from a fifth above the capacity, for at most half of
   * their timeout. Closing an embedded store finishes the eviction that is due, except for an
   * excess under a tenth in a large keyspace. A Raft pool does not delay writes; its leader deletes
   * up to about 16,000 entries in two rounds of replication.
   *
   * <p>Concurrent writes may count as equally old. An entry that is larger than the whole capacity
   * goes before all others. If damage hides keys, an embedded store or a standalone node rejects
   * puts to the keyspace with {@code DAMAGED} until you salvage it, drop it or remove its capacity.
   *
   * @throws KvException with {@link ErrorCode#UNSUPPORTED} for a keyspace in an eventual pool, a
   *     read-only store, or a node or cluster that has not been upgraded; {@link
   *     ErrorCode#FORBIDDEN} without the admin permission on the keyspace; {@link
   *     ErrorCode#INVALID_ARGUMENT} for the keyspaces of the locks and the users
   */
  default void setCapacity(String keyspace, Capacity capacity) {
    throw Unsupported.operation("setCapacity");
  }

  /**
   * Runs a function as a strictly serializable transaction, which may span keys and keyspaces.
   *
   * <pre>{@code
   * boolean isPaid = kv.transact(tx -> {
   *   if (!tx.tryDecrement("accounts", from, amount)) {
   *     return false;
   *   }
   *   tx.increment("accounts", to, amount);
   *   return true;
   * });
   * }</pre>
   *
   * <p>Transactions are optimistic. The function runs on the calling thread without holding locks,
   * and its writes are buffered. They are committed atomically if nothing that the function read
   * has changed. Otherwise the function runs again, until the store's default timeout elapses, so
   * <b>it must have no side effects</b>.
   *
   * <p>The function must read and write through its {@link Transaction}, or through {@link
   * TypedKeyspace#in}. A call on a {@link Keyspace} or {@link TypedKeyspace} itself is not part of
   * the transaction, and the first such write to each keyspace logs a warning.
   *
   * <p>If the function throws an exception, nothing is written and the exception propagates to the
   * caller. However, the function may first be run again if the data it read has changed.
   *
   * <p>A {@code transact} inside the function is a separate transaction, which commits at once and
   * again in every attempt. If it changes what the outer function has read, that attempt conflicts.
   * If both use the same {@code Kv}, and that happens three times for one key or 100 times in all,
   * the outer call fails with {@link ErrorCode#CONFLICT}.
   *
   * <p>After a conflict, no write is sent in the last 250 ms of a 10 s timeout, where it could end
   * in doubt.
   *
   * <p>In a cluster, a transaction creates every keyspace that it names, because validating a read
   * needs a shard. If the user may not create it, a read-only transaction sees it as empty, and any
   * other fails with {@link ErrorCode#FORBIDDEN}. All writes of a transaction get one timestamp, so
   * a point-in-time restore never splits it. While it commits across shards, an entry that it has
   * read does not expire.
   *
   * @return the result of the attempt that committed
   * @throws KvException with {@link ErrorCode#CONFLICT} if every attempt conflicts, or for the same
   *     reasons as a {@link Keyspace} operation. As with any write, the outcome may be {@link
   *     Outcome#IN_DOUBT}.
   */
  default <T extends @Nullable Object> T transact(Function<Transaction, T> work) {
    throw Unsupported.operation("transact");
  }

  /** Like {@link #transact(Function)}, for a function without a result. */
  default void inTransaction(Consumer<Transaction> work) {
    var _ =
        transact(tx -> {
          work.accept(tx);
          return true;
        });
  }

  /**
   * Runs {@link #transact(Function)} on a background thread, where the function may block.
   * Cancelling the returned future does not stop a transaction that has started.
   */
  default <T extends @Nullable Object> CompletableFuture<T> transactAsync(
      Function<Transaction, T> work) {
    return CompletableFuture.failedFuture(Unsupported.operation("transact"));
  }

  /**
   * Executes a compare-then-else transaction atomically, in a single request. A comparison that
   * fails is not an error: it selects the alternative operations, and {@link
   * TransactionResult#succeeded} is then false.
   *
   * @throws KvException with {@link ErrorCode#TOO_LARGE} if the operations read more than 256 KiB
   *     of values, or for the same reasons as a {@link Keyspace} operation
   */
  default TransactionResult transact(TransactionRequest request) {
    throw Unsupported.operation("transact");
  }

  /**
   * Begins a transaction that the caller commits. It is strictly serializable like one of {@link
   * #transact(Function)}, but has no time limit and is not retried. This does no I/O.
   */
  default OpenTransaction begin() {
    throw Unsupported.operation("begin");
  }

  /** Calls {@link #read(Set, Duration, Function)} with a lifetime of one minute. */
  default <T extends @Nullable Object> T read(Set<String> keyspaces, Function<ReadView, T> work) {
    return read(keyspaces, Duration.ofMinutes(1), work);
  }

  /**
   * Runs a function on a snapshot of several keyspaces. The snapshot is their state at one instant
   * during this call, and includes every write that returned before the call.
   *
   * <pre>{@code
   * long total = kv.read(Set.of("accounts"), view ->
   *     accounts.in(view).stream().mapToLong(TypedEntry::value).sum());
   * }</pre>
   *
   * <p>The function runs once, on the calling thread, and never conflicts with writes. Writers
   * pause only while the snapshot is taken. Each read has the store's default timeout.
   *
   * <p>A snapshot keeps old data on disk. The store therefore ends it after its lifetime, before it
   * would reject a write for lack of space, and when a node that holds it restarts or gives up its
   * replica. A node also ends it if it has not heard from the client for 15 seconds; the client
   * renews it in the background. Further reads then fail with {@link ErrorCode#HISTORY_GONE}.
   *
   * <p>In an embedded store or on a standalone node, taking a snapshot needs no log entry, and
   * pauses writers briefly. On one shard of a cluster, it takes a linearizable read, and one log
   * entry if entries are about to expire; writers normally do not pause. On several shards, it
   * takes two log entries for each shard, and writers pause until it is taken.
   *
   * @param keyspaces the keyspaces that the function reads; one that does not exist is empty
   * @param lifetime how long the function may take, at most one hour
   * @return the result of the function
   * @throws KvException before the function runs: with {@link ErrorCode#UNSUPPORTED} for a keyspace
   *     in an eventual pool, or a node or cluster that has not been upgraded; {@link
   *     ErrorCode#OVERLOADED} if too many snapshots stay open until the timeout; {@link
   *     ErrorCode#NO_SPACE} if a node is almost full
   */
  default <T extends @Nullable Object> T read(
      Set<String> keyspaces, Duration lifetime, Function<ReadView, T> work) {
    throw Unsupported.operation("read");
  }

  /**
   * Opens a snapshot that the caller closes. Otherwise it behaves and fails like that of {@link
   * #read(Set, Duration, Function)}.
   *
   * @param lifetime the time after which the store ends the view, at most one hour
   */
  default OpenReadView openView(Set<String> keyspaces, Duration lifetime) {
    throw Unsupported.operation("openView");
  }

  /**
   * Creates a lease, which provides locks, semaphores, leader elections and entries that disappear
   * when this process fails. Close the lease before closing the store.
   *
   * @param time how long the lease lasts without renewal, from 100 ms to 30 days. If this process
   *     crashes, others wait up to this long for its locks.
   * @throws KvException with {@link ErrorCode#INVALID_ARGUMENT} if the time is out of range
   */
  default Lease lease(Duration time) {
    throw Unsupported.operation("lease");
  }

  /**
   * Closes this store. It first waits, up to a timeout, for the asynchronous calls that have
   * already been made. Those that remain then fail with {@link ErrorCode#CLOSED}, as do later
   * calls. By default this also closes the engine or transport that the store was created with.
   * Calling this again has no effect.
   */
  @Override
  void close();
}
