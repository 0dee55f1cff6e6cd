package dev.quoin.kv.client.keyspace;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Watch;
import dev.quoin.kv.WatchOptions;
import dev.quoin.kv.api.internal.DurableReads;
import dev.quoin.kv.client.call.CallFuture;
import dev.quoin.kv.client.call.Calls;
import dev.quoin.kv.internal.call.BackgroundCalls;
import dev.quoin.kv.internal.call.BlockingKeyspace;
import dev.quoin.kv.internal.call.CallObserver;
import dev.quoin.kv.internal.call.RemoteKeyspace;
import dev.quoin.kv.internal.call.StoreMember;
import dev.quoin.kv.internal.transaction.TransactionalStore;
import dev.quoin.kv.internal.watch.PollingWatch;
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
import org.jspecify.annotations.Nullable;

/** The blocking view of a client's keyspace. */
public final class ClientKeyspace extends BlockingKeyspace
    implements StoreMember, RemoteKeyspace, BackgroundCalls, DurableReads<Bytes, Entry> {
  final ClientAsyncKeyspace awaited;
  private final ClientAsyncKeyspace async;
  private final ClientTransactions transactions;
  private final Platform platform;

  /** The last other client that was found to use the same store. */
  private volatile @Nullable Calls verified;

  /** Makes blocking calls on {@code awaited}; {@link #async()} returns {@code async}. */
  public ClientKeyspace(
      ClientAsyncKeyspace awaited,
      ClientAsyncKeyspace async,
      ClientTransactions transactions,
      Platform platform) {
    super(awaited);
    this.awaited = awaited;
    this.async = async;
    this.transactions = transactions;
    this.platform = platform;
  }

  @Override
  protected <T> T await(CompletableFuture<T> call) {
    return awaited.calls.await((CallFuture<T>) call);
  }

  @Override
  public Object owner() {
    return awaited.calls.accepted();
  }

  @Override
  public boolean sharesStoreWith(StoreMember other) {
    if (!(other instanceof ClientKeyspace remote)) {
      return false;
    }
    Calls client = remote.awaited.calls;
    if (client.equals(awaited.calls) || client.equals(verified)) {
      return true;
    }
    boolean isSame = await(awaited.storeId()).equals(await(remote.awaited.storeId()));
    verified = isSame ? client : null;
    return isSame;
  }

  @Override
  public Keyspace withTimeout(Duration timeout) {
    return new ClientKeyspace(
        awaited.withTimeout(timeout), async.withTimeout(timeout), transactions, platform);
  }

  @Override
  public Keyspace validatedReads() {
    return new ClientKeyspace(
        awaited.validatedReads(), async.validatedReads(), transactions, platform);
  }

  @Override
  public Optional<Entry> get(Bytes key) {
    return get(key, ReadOptions.DEFAULT);
  }

  @Override
  public Map<Bytes, Entry> getAll(Collection<Bytes> keys) {
    return getAll(keys, ReadOptions.DEFAULT);
  }

  @Override
  public void awaitDurable(Collection<Bytes> keys) {
    durableReads().await(keys);
  }

  @Override
  public void awaitDurableScans(Bytes anyKey) {
    durableReads().awaitAll(anyKey);
  }

  @Override
  public Optional<Entry> getToWrite(Bytes key, Ends ends) {
    return transactions.maps().isStandalone()
        ? await(awaited.durableIf(ends).get(key, ReadOptions.DEFAULT))
        : DurableReads.super.getToWrite(key, ends);
  }

  @Override
  public Map<Bytes, Entry> getAllToWrite(List<Bytes> keys, Bytes decisive, Ends ends) {
    return transactions.maps().isStandalone()
        ? await(awaited.durableIf(ends).getAll(keys, ReadOptions.DEFAULT))
        : DurableReads.super.getAllToWrite(keys, decisive, ends);
  }

  private ClientDurableReads durableReads() {
    return new ClientDurableReads(
        awaited.calls, transactions.maps(), name(), Arguments.nanos(timeout()));
  }

  @Override
  public AsyncKeyspace async() {
    return async;
  }

  @Override
  public AsyncKeyspace background() {
    return awaited;
  }

  @Override
  public Watch watch(KeyRange range, WatchOptions options) {
    return PollingWatch.begin(awaited.watches(), platform, name(), range, options);
  }

  @Override
  public Watch watchWithExpiries(KeyRange range) {
    return PollingWatch.withExpiries(awaited.watches(), platform, name(), range);
  }

  @Override
  public TransactionalStore transactions() {
    return transactions;
  }

  @Override
  public Platform platform() {
    return platform;
  }

  @Override
  public Response execute(Request request) {
    return await(awaited.calls.call(Arguments.nanos(timeout()), request, Function.identity()));
  }

  @Override
  public CompletableFuture<Response> send(Request request, Duration timeout) {
    return async.calls.call(Arguments.nanos(timeout), request, Function.identity());
  }

  @Override
  public CompletableFuture<Response> sendInBackground(Request request, Duration timeout) {
    return awaited
        .calls
        .call(Arguments.nanos(timeout), request, Function.identity())
        .whenCompleteAsync((response, failure) -> {}, platform.scheduler()::execute);
  }

  @Override
  public Runnable observe(CallObserver observer) {
    return awaited.calls.observe(observer);
  }
}
