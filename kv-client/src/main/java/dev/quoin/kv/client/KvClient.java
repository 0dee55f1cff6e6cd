package dev.quoin.kv.client;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Capacity;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Lease;
import dev.quoin.kv.OpenReadView;
import dev.quoin.kv.OpenTransaction;
import dev.quoin.kv.ReadView;
import dev.quoin.kv.Route;
import dev.quoin.kv.SizeLimits;
import dev.quoin.kv.Transaction;
import dev.quoin.kv.TransactionRequest;
import dev.quoin.kv.TransactionResult;
import dev.quoin.kv.client.call.Bulkhead;
import dev.quoin.kv.client.call.Calls;
import dev.quoin.kv.client.call.FirstUse;
import dev.quoin.kv.client.keyspace.RemoteStore;
import dev.quoin.kv.client.pool.Breakers;
import dev.quoin.kv.client.pool.Nodes;
import dev.quoin.kv.client.routing.ShardMaps;
import dev.quoin.kv.internal.call.AcceptedCalls;
import dev.quoin.kv.internal.kv.StoreKv;
import dev.quoin.kv.spi.backup.BackupSource;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Closers;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.transport.ClientTransport;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A client for a Quoin server or cluster. It implements the same {@link Kv} API as an embedded
 * store.
 *
 * <pre>{@code
 * try (Kv kv = KvClient.builder().transport(transport).endpoints("localhost:7400").build()) {
 *   kv.keyspace("users").put(utf8("user:1"), utf8("Alice"));
 * }
 * }</pre>
 *
 * <p>The client is thread-safe; create one and share it. It connects on first use and reconnects
 * automatically. Failed calls are retried until their deadline when that is safe. Writes belong to
 * a session, so a write that is sent twice is applied only once. Once an outage has outlasted a
 * call's timeout, further calls fail at once with {@code UNAVAILABLE} until it ends.
 *
 * <p>Blocking methods may be called on virtual threads. An interrupt cancels the call, which fails
 * with {@code CANCELLED}; the exception's outcome says whether a write may have been applied.
 *
 * <p>Closing the client also closes its transport, unless the client was built with {@link
 * KvClientBuilder#keepTransport}.
 *
 * <p>Continuations of asynchronous calls may block. They run on one background thread, and threads
 * are added when waiting continuations have made no progress for 10 ms. If the transport's thread
 * is blocked, the client ends a call itself, at most 0.2 seconds after its deadline.
 *
 * <p>The client stays usable whatever the application's code throws. A codec, a transaction
 * function or a continuation runs on the caller's thread or a background thread, and its exception
 * fails only that call or stage. A watch's subscriber runs on a background thread, except for
 * {@code onSubscribe}; if it throws, the watch closes, and {@code onError} receives the cause. What
 * a listener, a tracer, {@code Lease.onLost} or {@code Election.onChange} throws is logged.
 *
 * <p>Writes and linearizable reads go to the shard's leader, and weaker reads to any replica. A
 * call that spans shards goes to any healthy node, which forwards it. While a shard has no leader,
 * its calls wait. If only this client cannot reach the leader, it sends the calls through other
 * nodes. When several nodes can serve a call, the client picks the healthy node with the fewest
 * calls in flight.
 */
public final class KvClient implements Kv, BackupSource {
  private final Calls calls;
  private final FirstUse firstUse;
  private final Bulkhead bulkhead;
  private final Nodes nodes;
  private final Breakers breakers;
  private final ClientTransport transport;
  private final Duration timeout;
  private final Duration closeTimeout;
  private final Scheduler scheduler;
  private final AcceptedCalls accepted;
  private final ClientListener listener;
  private final boolean ownsTransport;
  private final StoreKv api;
  private final Closers closeActions = new Closers();
  private final AtomicBoolean closed = new AtomicBoolean();
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

  KvClient(
      KvClientBuilder builder,
      ClientTransport transport,
      Calls calls,
      FirstUse firstUse,
      Bulkhead bulkhead,
      Nodes nodes,
      Breakers breakers,
      ShardMaps maps,
      ClientListener listener) {
    this.calls = calls;
    this.firstUse = firstUse;
    builder.closeActions.forEach(closeActions::add);
    this.bulkhead = bulkhead;
    this.nodes = nodes;
    this.breakers = breakers;
    this.transport = transport;
    this.timeout = builder.timeout;
    this.closeTimeout = builder.closeTimeout;
    this.scheduler = builder.platform.scheduler();
    this.accepted = calls.accepted();
    this.listener = listener;
    this.ownsTransport = builder.ownsTransport;
    this.api = new StoreKv(this, new RemoteStore(calls, maps, builder.platform), timeout);
  }

  /** Returns a new builder with the default settings. */
  public static KvClientBuilder builder() {
    return new KvClientBuilder();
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
   * Returns the properties that one of the nodes reports about itself, in display order. Blocks.
   *
   * @throws dev.quoin.kv.KvException {@code UNAVAILABLE} or {@code DEADLINE_EXCEEDED} if no node
   *     responds; {@code CLOSED} if the client is closed
   */
  public Map<String, String> describe() {
    return api.call(new Request.Describe(), Response.Described.class).facts();
  }

  /**
   * Checks that a node is reachable. Blocks until one responds.
   *
   * @throws dev.quoin.kv.KvException {@code UNAVAILABLE} or {@code DEADLINE_EXCEEDED} if no node
   *     responds; {@code CLOSED} if the client is closed
   */
  public void ping() {
    var _ = api.call(new Request.Ping(), Response.Done.class);
  }

  @Override
  public Bytes export(Bytes call) {
    return api.call(new Request.Export(call), Response.Exported.class).answer();
  }

  /** Returns the cluster administration API, which is usable until this client is closed. */
  public ClusterAdmin admin() {
    return new ClusterAdmin(
        calls, firstUse, bulkhead, nodes, transport.name(), Arguments.nanos(timeout));
  }

  String name() {
    return breakers.client();
  }

  /** Returns a snapshot of the client's calls and connections. Also works after {@link #close}. */
  public ClientStatus status() {
    return new ClientStatus(
        bulkhead.inFlight(), bulkhead.waiting() + accepted.waitingForRoom(), nodes.status());
  }

  /**
   * Closes the client. Rejects new calls, waits up to {@link KvClientBuilder#closeTimeout} for
   * those that it has accepted, including waiting calls and asynchronous transactions, and fails
   * the remaining ones with {@code CLOSED}. Then closes the connections and, if the client owns it,
   * the transport. An interrupt ends the wait early, and the interrupt status is preserved.
   */
  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      try (closeActions) {
        end();
      } finally {
        listener.closed(this);
        ended.complete(true);
      }
    } else {
      awaitEnd();
    }
  }

  private void end() {
    accepted.close(closeTimeout);
    bulkhead.close();
    nodes.close();
    breakers.close();
    if (ownsTransport) {
      transport.close();
    }
  }

  private void awaitEnd() {
    try {
      scheduler.await(ended);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
