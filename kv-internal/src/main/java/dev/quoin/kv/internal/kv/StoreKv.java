package dev.quoin.kv.internal.kv;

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
import dev.quoin.kv.internal.call.KeyspaceChanges;
import dev.quoin.kv.internal.call.SnapshotView;
import dev.quoin.kv.internal.lease.Leases;
import dev.quoin.kv.internal.store.Decoder;
import dev.quoin.kv.internal.store.SnapshotRequests;
import dev.quoin.kv.internal.store.Store;
import dev.quoin.kv.internal.transaction.TransactionRunner;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.time.Duration;
import java.util.Collections;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Implements each method of {@link Kv} on a store, except {@code close}. {@code EmbeddedKv} and
 * {@code KvClient} delegate to it. They cannot extend it, because an application on the module path
 * could then not call the inherited methods without reading this module.
 */
public final class StoreKv {
  private static final Decoder<Set<String>> NAMES =
      Decoder.of(
          Response.Names.class, all -> Collections.unmodifiableSet(new TreeSet<>(all.names())));

  private final Kv kv;
  private final Store store;
  private final Duration timeout;
  private final long nanos;
  private final TransactionRunner transactions;

  /** Creates the implementation of {@code kv}, whose calls have the given timeout. */
  public StoreKv(Kv kv, Store store, Duration timeout) {
    this.kv = kv;
    this.store = store;
    this.timeout = timeout;
    this.nanos = Arguments.nanos(timeout);
    this.transactions = new TransactionRunner(store, store.platform(), timeout);
  }

  public Keyspace keyspace(String name) {
    Arguments.checkKeyspace(name);
    store.checkOpen();
    return new StoreKeyspace(store, name, timeout);
  }

  public Set<String> keyspaces() {
    return store.call(new Request.ListKeyspaces(), nanos, NAMES);
  }

  public void createKeyspace(String name, Route route) {
    new KeyspaceChanges(store, nanos).create(name, route);
  }

  public void dropKeyspace(String name) {
    new KeyspaceChanges(store, nanos).drop(name);
  }

  public SizeLimits raiseLimits(String keyspace, int keyBytes, int valueBytes) {
    Request.RaiseLimits raise = new Request.RaiseLimits(keyspace, keyBytes, valueBytes);
    Arguments.checkLimits(raise);
    return call(raise, Response.Limited.class).limits();
  }

  public Capacity capacity(String keyspace) {
    Arguments.checkKeyspace(keyspace);
    return call(new Request.GetCapacity(keyspace), Response.Bounded.class).capacity();
  }

  public void setCapacity(String keyspace, Capacity capacity) {
    Arguments.checkKeyspace(keyspace);
    var _ = call(new Request.SetCapacity(keyspace, capacity), Response.Done.class);
  }

  /** Executes a request whose response has only one type. */
  public <R extends Response> R call(Request request, Class<R> kind) {
    return Decoder.as(kind, store.execute(request, nanos), request);
  }

  public <T extends @Nullable Object> T transact(Function<Transaction, T> work) {
    store.checkOpen();
    return transactions.run(work);
  }

  public <T extends @Nullable Object> CompletableFuture<T> transactAsync(
      Function<Transaction, T> work) {
    return store.submitTransaction(timeout, left -> transactions.run(work, left));
  }

  public TransactionResult transact(TransactionRequest request) {
    store.checkOpen();
    return transactions.run(request);
  }

  public OpenTransaction begin() {
    store.checkOpen();
    return transactions.begin();
  }

  public <T extends @Nullable Object> T read(
      Set<String> keyspaces, Duration lifetime, Function<ReadView, T> work) {
    Objects.requireNonNull(work, "work");
    SnapshotRequests requests = store.newSnapshot();
    try (OpenReadView view = SnapshotView.open(store, requests, timeout, keyspaces, lifetime)) {
      return requests.<T>inRead(() -> work.apply(view));
    }
  }

  public OpenReadView openView(Set<String> keyspaces, Duration lifetime) {
    return SnapshotView.open(store, store.newSnapshot(), timeout, keyspaces, lifetime);
  }

  public Lease lease(Duration time) {
    store.checkOpen();
    if (store.isReadOnly()) {
      throw KvException.notApplied(
          ErrorCode.UNSUPPORTED,
          "cannot start a lease because the store is open read-only; reopen it for writing");
    }
    return Leases.begin(kv, store, store.platform(), time);
  }
}
