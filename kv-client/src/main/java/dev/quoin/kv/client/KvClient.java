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
import dev.quoin.kv.client.keyspace.ClientAsyncKeyspace;
import dev.quoin.kv.client.keyspace.ClientKeyspace;
import dev.quoin.kv.client.keyspace.ClientSnapshot;
import dev.quoin.kv.client.keyspace.ClientTransactions;
import dev.quoin.kv.client.keyspace.ClientWatches;
import dev.quoin.kv.client.pool.Breakers;
import dev.quoin.kv.client.pool.Nodes;
import dev.quoin.kv.client.routing.ShardMaps;
import dev.quoin.kv.internal.call.AcceptedCalls;
import dev.quoin.kv.internal.call.KeyspaceChanges;
import dev.quoin.kv.internal.call.SnapshotView;
import dev.quoin.kv.internal.call.WriteWait;
import dev.quoin.kv.internal.lease.Leases;
import dev.quoin.kv.internal.transaction.TransactionRunner;
import dev.quoin.kv.spi.backup.BackupSource;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Closers;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.transport.ClientTransport;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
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
  private final Platform platform;
  private final Scheduler scheduler;
  private final AcceptedCalls accepted;
  private final ClientListener listener;
  private final boolean ownsTransport;
  private final ClientTransactions blocking;
  private final TransactionRunner transactions;
  private final ClientSnapshot.Openings openings = new ClientSnapshot.Openings();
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
    this.platform = builder.platform;
    this.scheduler = builder.platform.scheduler();
    this.accepted = calls.accepted();
    this.listener = listener;
    this.ownsTransport = builder.ownsTransport;
    this.blocking = new ClientTransactions(calls, this::keyspace, maps);
    this.transactions = new TransactionRunner(blocking, platform, timeout);
  }

  /** Returns a new builder with the default settings. */
  public static KvClientBuilder builder() {
    return new KvClientBuilder();
  }

  @Override
  public Keyspace keyspace(String name) {
    Arguments.checkKeyspace(name);
    accepted.checkOpen();
    return new ClientKeyspace(
        new ClientAsyncKeyspace(calls, name, timeout),
        new ClientAsyncKeyspace(calls.async(), name, timeout),
        blocking,
        platform);
  }

  @Override
  public <T extends @Nullable Object> T transact(Function<Transaction, T> work) {
    accepted.checkOpen();
    return transactions.run(work);
  }

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> transactAsync(
      Function<Transaction, T> work) {
    return accepted.transactAsync(
        timeout,
        WriteWait.limitNanos(Arguments.nanos(timeout)),
        left -> transactions.run(work, left));
  }

  @Override
  public TransactionResult transact(TransactionRequest request) {
    accepted.checkOpen();
    return transactions.run(request);
  }

  @Override
  public <T extends @Nullable Object> T read(
      Set<String> keyspaces, Duration lifetime, Function<ReadView, T> work) {
    return SnapshotView.run(this, keyspaces, lifetime, work);
  }

  @Override
  public OpenReadView openView(Set<String> keyspaces, Duration lifetime) {
    SnapshotView.Requests requests =
        new ClientSnapshot(calls, openings, platform.clock(), scheduler);
    return SnapshotView.open(this, requests, timeout, keyspaces, lifetime);
  }

  @Override
  public OpenTransaction begin() {
    accepted.checkOpen();
    return transactions.begin();
  }

  @Override
  public Lease lease(Duration time) {
    accepted.checkOpen();
    return Leases.begin(this, blocking, platform, time);
  }

  @Override
  public Set<String> keyspaces() {
    return call(
        new Request.ListKeyspaces(),
        Response.Names.class,
        names -> Collections.unmodifiableSet(new TreeSet<>(names.names())));
  }

  @Override
  public void createKeyspace(String name, Route route) {
    keyspaceChanges().create(name, route);
  }

  @Override
  public void dropKeyspace(String name) {
    keyspaceChanges().drop(name);
  }

  private KeyspaceChanges keyspaceChanges() {
    return new KeyspaceChanges(
        (request, time) ->
            calls.await(calls.call(Arguments.nanos(time), request, Function.identity())),
        platform.clock(),
        timeout);
  }

  @Override
  public SizeLimits raiseLimits(String keyspace, int keyBytes, int valueBytes) {
    Request.RaiseLimits raise = new Request.RaiseLimits(keyspace, keyBytes, valueBytes);
    Arguments.checkLimits(raise);
    return call(raise, Response.Limited.class, Response.Limited::limits);
  }

  @Override
  public Capacity capacity(String keyspace) {
    Arguments.checkKeyspace(keyspace);
    return call(
        new Request.GetCapacity(keyspace), Response.Bounded.class, Response.Bounded::capacity);
  }

  @Override
  public void setCapacity(String keyspace, Capacity capacity) {
    Arguments.checkKeyspace(keyspace);
    var _ = call(new Request.SetCapacity(keyspace, capacity), Response.Done.class, done -> done);
  }

  /**
   * Sends a transaction request without blocking. This is a low-level method for callers that
   * manage their own waiting; most applications should use {@link #transact}.
   *
   * @param time the timeout of the call
   */
  public CompletableFuture<Response.Transacted> commit(Request.Transact request, Duration time) {
    return calls
        .async()
        .call(Arguments.nanos(time), request, Response.Transacted.class, done -> done);
  }

  /**
   * Sends a request that opens, reads or closes a snapshot, without blocking. This is a low-level
   * method for callers that manage their own waiting; most applications should use {@link #read}.
   *
   * @param time the timeout of the call
   */
  public CompletableFuture<Response> snapshot(Request request, Duration time) {
    if (!(request instanceof Request.OpenSnapshot
        || request instanceof Request.ReadSnapshot
        || request instanceof Request.CloseSnapshot)) {
      throw new IllegalArgumentException("not a request for a snapshot: " + request);
    }
    return calls.async().call(Arguments.nanos(time), request, Function.identity());
  }

  /**
   * Polls once for changes without blocking. This is a low-level method for callers that manage
   * their own waiting; most applications should use {@link Keyspace#watch}.
   */
  public CompletableFuture<Response.Changes> changes(Request.Watch request) {
    return new ClientWatches(calls.async(), Arguments.nanos(timeout)).ask(request);
  }

  /**
   * Returns the properties that one of the nodes reports about itself, in display order. Blocks.
   *
   * @throws dev.quoin.kv.KvException {@code UNAVAILABLE} or {@code DEADLINE_EXCEEDED} if no node
   *     responds; {@code CLOSED} if the client is closed
   */
  public Map<String, String> describe() {
    return call(new Request.Describe(), Response.Described.class, Response.Described::facts);
  }

  /**
   * Checks that a node is reachable. Blocks until one responds.
   *
   * @throws dev.quoin.kv.KvException {@code UNAVAILABLE} or {@code DEADLINE_EXCEEDED} if no node
   *     responds; {@code CLOSED} if the client is closed
   */
  public void ping() {
    var _ = call(new Request.Ping(), Response.Done.class, done -> done);
  }

  @Override
  public Bytes export(Bytes call) {
    return call(new Request.Export(call), Response.Exported.class, Response.Exported::answer);
  }

  private <R extends Response, T> T call(Request request, Class<R> kind, Function<R, T> decoder) {
    return calls.await(calls.call(Arguments.nanos(timeout), request, kind, decoder));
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
