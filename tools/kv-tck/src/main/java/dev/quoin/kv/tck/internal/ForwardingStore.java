package dev.quoin.kv.tck.internal;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.ResultPage;
import dev.quoin.kv.Scan;
import dev.quoin.kv.internal.kv.StoreKeyspace;
import dev.quoin.kv.internal.store.CallObserver;
import dev.quoin.kv.internal.store.Decoder;
import dev.quoin.kv.internal.store.SnapshotRequests;
import dev.quoin.kv.internal.store.Store;
import dev.quoin.kv.internal.store.WatchRequests;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.Collection;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A store that forwards its calls, for tests that watch or disturb some of them. It takes no
 * shortcut, so every blocking request passes {@link #execute}.
 */
public abstract class ForwardingStore implements Store {
  private final Supplier<Store> delegate;

  protected ForwardingStore(Store delegate) {
    this(() -> delegate);
  }

  /** Creates a store whose delegate may change. */
  protected ForwardingStore(Supplier<Store> delegate) {
    this.delegate = delegate;
  }

  /** Returns the store of an embedded store or a client. */
  public static Store behind(Kv kv) {
    return Objects.requireNonNull(Store.of(kv.keyspace(Kv.DEFAULT_KEYSPACE)));
  }

  /** Returns a keyspace like the given one, on a decorator of its store. */
  public static Keyspace decorate(Keyspace keyspace, UnaryOperator<Store> decorator) {
    Store store = decorator.apply(Objects.requireNonNull(Store.of(keyspace)));
    return new StoreKeyspace(store, keyspace.name(), keyspace.timeout());
  }

  @Override
  public Platform platform() {
    return delegate.get().platform();
  }

  @Override
  public Object owner() {
    return delegate.get().owner();
  }

  @Override
  public boolean isRemote() {
    return delegate.get().isRemote();
  }

  @Override
  public boolean isReadOnly() {
    return delegate.get().isReadOnly();
  }

  @Override
  public boolean isSameAs(Store other, long nanos) {
    return delegate.get().isSameAs(other, nanos);
  }

  @Override
  public void checkOpen() {
    delegate.get().checkOpen();
  }

  @Override
  public Response execute(Request request, long nanos) {
    return delegate.get().execute(request, nanos);
  }

  @Override
  public <T> CompletableFuture<T> submit(Request request, long nanos, Decoder<T> decoder) {
    return delegate.get().submit(request, nanos, decoder);
  }

  @Override
  public CompletableFuture<ResultPage<Entry>> submitPage(
      String keyspace, Scan scan, int size, @Nullable String token, long nanos) {
    return delegate.get().submitPage(keyspace, scan, size, token, nanos);
  }

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> submitTransaction(
      Duration timeout, Function<Duration, T> transaction) {
    return delegate.get().submitTransaction(timeout, transaction);
  }

  @Override
  public IntSupplier askKeyspaceNumber(String keyspace, long nanos) {
    return delegate.get().askKeyspaceNumber(keyspace, nanos);
  }

  @Override
  public WatchRequests newWatch(long nanos) {
    return delegate.get().newWatch(nanos);
  }

  @Override
  public SnapshotRequests newSnapshot() {
    return delegate.get().newSnapshot();
  }

  @Override
  public void pause(Duration time) {
    delegate.get().pause(time);
  }

  @Override
  public void awaitDurable(String keyspace, Collection<Bytes> keys, long nanos) {
    delegate.get().awaitDurable(keyspace, keys, nanos);
  }

  @Override
  public void awaitDurableScans(String keyspace, Bytes anyKey, long nanos) {
    delegate.get().awaitDurableScans(keyspace, anyKey, nanos);
  }

  @Override
  public Store background() {
    return delegate.get().background();
  }

  @Override
  public Runnable observe(CallObserver observer) {
    return delegate.get().observe(observer);
  }
}
