package dev.quoin.kv.internal.store;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Page;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.ResultPage;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Version;
import dev.quoin.kv.api.internal.DurableCalls.Ends;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What the API and Quoin's libraries need of a store. {@code LocalStore} executes requests in this
 * process, and {@code RemoteStore} sends them to nodes. Thread-safe, except for the view of {@link
 * #inBulk}.
 *
 * <p>Most calls are one {@link Request}. A further method is a shortcut with which an embedded
 * store avoids the allocation of a request, or else something that the two stores do differently on
 * purpose. A view, such as {@link #unsynced}, changes how the requests made on it are executed.
 * Every {@code nanos} is the timeout of the call.
 */
public interface Store {
  /** One of Quoin's own keyspaces. */
  interface Member {
    /** Returns the store that executes its calls. */
    Store store();
  }

  /** Returns the store of a keyspace, or null if the keyspace is an application's own. */
  static @Nullable Store of(Keyspace keyspace) {
    return keyspace instanceof Member own ? own.store() : null;
  }

  /** Returns the platform, whose clock a test may control. */
  Platform platform();

  /** Returns an object that all views of one client or embedded store share. */
  Object owner();

  /** Returns whether requests cross a network. */
  boolean isRemote();

  /** Returns whether the store is known to refuse every write. */
  default boolean isReadOnly() {
    return false;
  }

  /** Returns whether both have the same data. May block to ask a node, and fails as a read does. */
  boolean isSameAs(Store other, long nanos);

  /** Returns whether a keyspace is known to belong to another store. */
  default boolean isForeign(Keyspace keyspace) {
    Store other = of(keyspace);
    try {
      return other != null && !other.isSameAs(this, Arguments.nanos(keyspace.timeout()));
    } catch (KvException e) {
      if (e.code() != ErrorCode.CLOSED) {
        throw e;
      }
      return false; // the application may have reopened the same store
    }
  }

  /** Throws {@code CLOSED} if this thread may start no more calls. */
  void checkOpen();

  /**
   * Executes a request, and blocks until it has a response. A failed condition or check is a
   * response, not an exception. A range deletion covers its whole range, and responds with {@link
   * Response.Counted}.
   */
  Response execute(Request request, long nanos);

  /**
   * Like {@link #execute}, without blocking. Cancelling the future cancels the call. The decoder
   * runs on a thread of the store, so that a result which waits for its continuation is complete.
   */
  <T> CompletableFuture<T> submit(Request request, long nanos, Decoder<T> decoder);

  /** Executes a request, and decodes its response. */
  default <T> T call(Request request, long nanos, Decoder<T> decoder) {
    return decoder.decode(request, execute(request, nanos));
  }

  /** Reads an entry. */
  default Optional<Entry> get(String keyspace, Bytes key, ReadOptions options, long nanos) {
    return call(new Request.Get(keyspace, key, options), nanos, Decoders.ENTRY);
  }

  /** Reads the entries that exist, in the order of their keys in the argument. */
  default Map<Bytes, Entry> getAll(
      String keyspace, Collection<Bytes> keys, ReadOptions options, long nanos) {
    return call(new Request.GetAll(keyspace, List.copyOf(keys), options), nanos, Decoders.ENTRIES);
  }

  /** Writes an entry, or throws {@code CONDITION_FAILED}. */
  default Version put(String keyspace, Bytes key, Bytes value, PutOptions options, long nanos) {
    return call(new Request.Put(keyspace, key, value, options), nanos, Decoders.VERSION);
  }

  /** Reads the first page of a scan. */
  default Page scan(String keyspace, Scan scan, long nanos) {
    return call(new Request.Scan(keyspace, scan, 1), nanos, Decoders.PAGE);
  }

  /** Reads the first page of each scan. A remote store reads them concurrently. */
  default List<Page> scanAll(String keyspace, List<Scan> scans, long nanos) {
    return scans.stream().map(scan -> scan(keyspace, scan, nanos)).toList();
  }

  /** Implements {@code AsyncKeyspace.page}, whose scans count as one unfinished call. */
  CompletableFuture<ResultPage<Entry>> submitPage(
      String keyspace, Scan scan, int size, @Nullable String token, long nanos);

  /** Runs a transaction on a background thread, and passes it what is left of the timeout. */
  <T extends @Nullable Object> CompletableFuture<T> submitTransaction(
      Duration timeout, Function<Duration, T> transaction);

  /**
   * Starts to ask for the current number of a keyspace. The result waits for the answer, which is 0
   * if the keyspace does not exist or the store cannot say.
   */
  IntSupplier askKeyspaceNumber(String keyspace, long nanos);

  /** Returns the requests of a new watch. */
  WatchRequests newWatch(long nanos);

  /** Returns the requests of a new snapshot. */
  SnapshotRequests newSnapshot();

  /** Sleeps for the given time. May return early if the store is closed. */
  void pause(Duration time);

  /** Blocks until what earlier reads of these keys have seen is durable. */
  void awaitDurable(String keyspace, Collection<Bytes> keys, long nanos);

  /**
   * Blocks until what any earlier read has seen is durable.
   *
   * @param anyKey a key that the caller has the permission to read
   */
  void awaitDurableScans(String keyspace, Bytes anyKey, long nanos);

  /**
   * Returns a view whose gets wait like {@link #awaitDurable} if they find their keys in the given
   * state, or null if that would save no request.
   */
  default @Nullable Store durableIf(Ends ends) {
    return null;
  }

  /**
   * Returns a view for gets whose results a commit will validate. They may be stale, if that saves
   * time, but include the earlier writes through this store.
   */
  default Store validated() {
    return this;
  }

  /** Returns a view for blocking writes whose loss is harmless, and which a power loss may take. */
  default Store unsynced() {
    return this;
  }

  /**
   * Returns a view for Quoin's own background work. Its submitted calls are admitted like blocking
   * ones, and do not wait for the application's continuations. Their own must not block.
   */
  Store background();

  /** Runs writes on a view that waits for the disk only once, before this method ends. */
  default <T> T inBulk(Function<Store, T> writes) {
    return writes.apply(this);
  }

  /**
   * Passes every call that a client makes, in any keyspace, to an observer. An embedded store
   * reports nothing.
   *
   * @return a task that removes the observer
   */
  default Runnable observe(CallObserver observer) {
    return () -> {};
  }
}
