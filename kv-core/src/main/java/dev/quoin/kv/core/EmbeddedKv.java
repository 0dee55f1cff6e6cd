package dev.quoin.kv.core;

import dev.quoin.kv.Capacity;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Lease;
import dev.quoin.kv.OpenReadView;
import dev.quoin.kv.OpenTransaction;
import dev.quoin.kv.ReadView;
import dev.quoin.kv.Route;
import dev.quoin.kv.SizeLimits;
import dev.quoin.kv.Transaction;
import dev.quoin.kv.TransactionRequest;
import dev.quoin.kv.TransactionResult;
import dev.quoin.kv.internal.kv.StoreKv;
import dev.quoin.kv.internal.wiring.EngineEvents;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.storage.StorageEngine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Kv} that runs in this process, on one storage engine, without a network.
 *
 * <p>The store owns its engine, and closes it when the store is closed or fails to open, unless
 * {@link EmbeddedOptions#keepEngineOpen} is set. No other code may write to the engine while the
 * store is open.
 *
 * <p>The first write to a keyspace creates it; a keyspace that does not exist reads as empty. By
 * default all keys of a keyspace share one route, so a batch may contain any of them (see {@link
 * #createKeyspace}). Reads satisfy every {@link dev.quoin.kv.Consistency}.
 *
 * <p><b>Durability.</b> {@link EmbeddedOptions#durability} determines how durable a write is when
 * it returns, and by default it then survives a power loss. A read can see a write a moment
 * earlier. A write, a transaction or a watch never reports anything that depends on such a write. A
 * version is never reused, even after a crash.
 *
 * <p><b>Read-only.</b> On a {@linkplain StorageEngine#isReadOnly read-only engine}, writes and
 * {@link #lease} fail with UNSUPPORTED, and expired entries are hidden but not deleted.
 *
 * <p><b>Threads.</b> Thread-safe, and suitable for virtual threads. A read waits for writes only if
 * it meets an entry at the moment of its expiry. Writes to the same key are serialized, and each
 * step of a range deletion blocks all other writes.
 *
 * <p><b>Out of memory.</b> A write that throws {@code OutOfMemoryError} is in doubt, but atomic. If
 * the error interrupted an internal change, the store rejects writes with {@code IO_ERROR} until
 * you reopen it.
 */
public final class EmbeddedKv implements Kv {
  private final EmbeddedStore store;
  private final StoreKv api;

  /** The directory that was passed to {@code open}, or null if an engine was. */
  final @Nullable Path directory;

  private EmbeddedKv(EmbeddedStore store, @Nullable Path directory) {
    this.directory = directory;
    this.store = store;
    this.api = new StoreKv(this, store.local, store.options.timeout());
  }

  /** Opens or creates a store in a directory; see {@link #open(Path, EmbeddedOptions)}. */
  public static EmbeddedKv open(Path directory) {
    return open(directory, EmbeddedOptions.defaults());
  }

  /**
   * Opens or creates a store in a directory, on an engine with its default settings. An existing
   * store gets the engine that wrote it. A new one gets the only engine on the class path, or mmap
   * if that is one of several.
   *
   * @throws dev.quoin.kv.KvException WRONG_ENGINE if the directory's engine is not on the class
   *     path; INVALID_ARGUMENT if there is no engine to choose, or with {@link
   *     EmbeddedOptions#keepEngineOpen}; or what opening the engine throws, such as IN_USE
   */
  public static EmbeddedKv open(Path directory, EmbeddedOptions options) {
    if (!options.closesEngine()) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "keepEngineOpen needs an engine that you have opened; pass it instead of a directory");
    }
    EngineEvents events = new EngineEvents();
    StorageEngine engine =
        InstalledEngines.load()
            .choose(options.platform().files(), directory)
            .open(
                directory,
                options.platform(),
                StorageListener.both(StorageListener.logging(), events),
                Map.of());
    return open(engine, options, events, directory);
  }

  /** Opens a store with the default options. The store takes ownership of the engine. */
  public static EmbeddedKv open(StorageEngine engine) {
    return open(engine, EmbeddedOptions.defaults());
  }

  /**
   * Opens a store on an engine.
   *
   * @throws dev.quoin.kv.KvException WRONG_ENGINE if the engine holds the data of a replica;
   *     FORMAT_TOO_NEW, DAMAGED or IO_ERROR if the data cannot be read
   */
  public static EmbeddedKv open(StorageEngine engine, EmbeddedOptions options) {
    return open(engine, options, new EngineEvents());
  }

  /** Opens a store on an engine that reports to {@code events}, and so to the store's meters. */
  @Internal
  public static EmbeddedKv open(
      StorageEngine engine, EmbeddedOptions options, EngineEvents events) {
    return open(engine, options, events, null);
  }

  private static EmbeddedKv open(
      StorageEngine engine,
      EmbeddedOptions options,
      EngineEvents events,
      @Nullable Path directory) {
    boolean opened = false;
    try {
      EmbeddedKv kv = new EmbeddedKv(new EmbeddedStore(engine, options, events), directory);
      opened = true;
      return kv;
    } finally {
      if (!opened && options.closesEngine()) {
        engine.close();
      }
    }
  }

  EmbeddedStore store() {
    return store;
  }

  @Override
  public Keyspace keyspace(String name) {
    return api.keyspace(name);
  }

  @Override
  public Set<String> keyspaces() {
    return api.keyspaces();
  }

  @Override
  public void createKeyspace(String name, Route route) {
    api.createKeyspace(name, route);
  }

  /**
   * {@inheritDoc}
   *
   * <p>The space of the entries is reclaimed at once. A failure with the outcome PARTIAL means that
   * the keyspace was dropped, but its space is reclaimed only when the store is reopened.
   */
  @Override
  public void dropKeyspace(String name) {
    api.dropKeyspace(name);
  }

  @Override
  public SizeLimits raiseLimits(String keyspace, int keyBytes, int valueBytes) {
    return api.raiseLimits(keyspace, keyBytes, valueBytes);
  }

  @Override
  public Capacity capacity(String keyspace) {
    return api.capacity(keyspace);
  }

  @Override
  public void setCapacity(String keyspace, Capacity capacity) {
    api.setCapacity(keyspace, capacity);
  }

  @Override
  public <T extends @Nullable Object> T transact(Function<Transaction, T> work) {
    return api.transact(work);
  }

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> transactAsync(
      Function<Transaction, T> work) {
    return api.transactAsync(work);
  }

  @Override
  public TransactionResult transact(TransactionRequest request) {
    return api.transact(request);
  }

  @Override
  public OpenTransaction begin() {
    return api.begin();
  }

  @Override
  public <T extends @Nullable Object> T read(
      Set<String> keyspaces, Duration lifetime, Function<ReadView, T> work) {
    return api.read(keyspaces, lifetime, work);
  }

  @Override
  public OpenReadView openView(Set<String> keyspaces, Duration lifetime) {
    return api.openView(keyspaces, lifetime);
  }

  @Override
  public Lease lease(Duration time) {
    return api.lease(time);
  }

  /**
   * Deletes the expired entries, then has the engine reclaim the space of all deleted and
   * overwritten ones. Blocks until done; reads and writes can continue meanwhile.
   *
   * @throws dev.quoin.kv.KvException NO_SPACE if the disk is too full to compact; UNSUPPORTED if
   *     the store is read-only
   */
  public void compact() {
    store.checkOpen();
    store.expiries.sweepAll();
    store.engine.compact();
  }

  /**
   * Verifies the checksum of every entry, then has the engine verify its files. Blocks until done;
   * reads and writes can continue meanwhile. {@link Salvage} verifies a store that does not open.
   *
   * @param listener receives progress reports and each damaged entry
   * @throws dev.quoin.kv.KvException DAMAGED if the engine's own structures are too damaged to
   *     continue; CLOSED or IO_ERROR
   */
  public VerifyReport verify(VerifyListener listener) {
    store.checkOpen();
    return new Verification(store, listener).run();
  }

  /**
   * Waits up to {@link EmbeddedOptions#timeout()} for the asynchronous calls, stops the node that
   * serves the store if there is one, and closes the store.
   */
  @Override
  public void close() {
    store.close();
  }
}
