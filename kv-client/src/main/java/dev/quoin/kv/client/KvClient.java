package dev.quoin.kv.client;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Lease;
import dev.quoin.kv.Transaction;
import dev.quoin.kv.TransactionRequest;
import dev.quoin.kv.TransactionResult;
import dev.quoin.kv.spi.backup.BackupSource;
import dev.quoin.kv.spi.lease.Leases;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Callbacks;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.transaction.Transactions;
import dev.quoin.kv.spi.transport.ClientTransport;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The key-value API over a network: the drop-in for an embedded store.
 *
 * <pre>{@code
 * try (Kv kv = KvClient.builder().transport(transport).endpoints("localhost:7400").build()) {
 *   kv.keyspace("users").put(utf8("user:1"), utf8("Alice"));
 * }
 * }</pre>
 *
 * <p>Thread-safe; made once and shared. Connects when it is first called, and again by itself
 * whenever a connection breaks. Calls are repeated within their deadline where that is safe, and
 * writes belong to a session, so that one that is sent twice happens once. Blocking calls may be
 * made on virtual threads; an interrupt gives the call up, with CANCELLED and the outcome it then
 * has.
 *
 * <p>The client owns the transport it was built with, unless {@link KvClientBuilder#keepTransport}
 * was asked for.
 */
public final class KvClient implements Kv, BackupSource {
  private final Calls calls;
  private final Bulkhead bulkhead;
  private final Nodes nodes;
  private final ClientTransport transport;
  private final Duration timeout;
  private final Duration closePatience;
  private final Platform platform;
  private final Scheduler scheduler;
  private final Callbacks callbacks;
  private final ClientListener listener;
  private final boolean ownsTransport;
  private final ClientTransactions blocking;
  private final Transactions transactions;
  private final AtomicBoolean closed = new AtomicBoolean();
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

  KvClient(
      KvClientBuilder builder,
      ClientTransport transport,
      Calls calls,
      Bulkhead bulkhead,
      Nodes nodes) {
    this.calls = calls;
    this.bulkhead = bulkhead;
    this.nodes = nodes;
    this.transport = transport;
    this.timeout = builder.timeout;
    this.closePatience = builder.closePatience;
    this.platform = builder.platform;
    this.scheduler = builder.platform.scheduler();
    this.callbacks = new Callbacks(builder.platform);
    this.listener = builder.listener;
    this.ownsTransport = builder.ownsTransport;
    this.blocking = new ClientTransactions(calls, this::keyspace, scheduler);
    this.transactions = new Transactions(blocking, platform, timeout);
  }

  /** Returns a builder with what holds unless told otherwise. */
  public static KvClientBuilder builder() {
    return new KvClientBuilder();
  }

  @Override
  public Keyspace keyspace(String name) {
    Arguments.checkKeyspace(name);
    bulkhead.checkOpen();
    return new ClientKeyspace(
        new ClientAsyncKeyspace(calls, name, timeout),
        new ClientAsyncKeyspace(calls.handingOut(callbacks), name, timeout),
        platform);
  }

  @Override
  public <T extends @Nullable Object> T transact(Function<Transaction, T> work) {
    bulkhead.checkOpen();
    return transactions.run(work);
  }

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> transactAsync(
      Function<Transaction, T> work) {
    return CompletableFuture.supplyAsync(() -> transact(work), scheduler::execute);
  }

  @Override
  public TransactionResult transact(TransactionRequest request) {
    bulkhead.checkOpen();
    return transactions.run(request);
  }

  @Override
  public Lease lease(Duration time) {
    bulkhead.checkOpen();
    return Leases.begin(this, blocking, platform, time);
  }

  @Override
  public Set<String> keyspaces() {
    return Calls.await(
        calls.call(
            Arguments.nanos(timeout),
            new Request.ListKeyspaces(),
            Response.Names.class,
            names -> Collections.unmodifiableSet(new TreeSet<>(names.names()))));
  }

  /**
   * Carries a transaction out, for those who wait for futures in a way of their own; others have
   * {@link #transact}.
   */
  public CompletableFuture<Response.Transacted> commit(Request.Transact request, Duration time) {
    return calls
        .handingOut(callbacks)
        .call(Arguments.nanos(time), request, Response.Transacted.class, done -> done);
  }

  /**
   * Asks what has changed, for those who wait for futures in a way of their own; others have {@link
   * Keyspace#watch}.
   */
  public CompletableFuture<Response.Changes> changes(Request.Watch request) {
    return new ClientWatches(calls.handingOut(callbacks), scheduler, Arguments.nanos(timeout))
        .ask(request);
  }

  /**
   * Asks a node what it says of itself, in the order in which it is to be shown. Blocks.
   *
   * @throws dev.quoin.kv.KvException UNAVAILABLE, DEADLINE_EXCEEDED, CLOSED
   */
  public Map<String, String> describe() {
    return Calls.await(
        calls.call(
            Arguments.nanos(timeout),
            new Request.Describe(),
            Response.Described.class,
            Response.Described::facts));
  }

  /**
   * Asks a node whether it is there. Blocks.
   *
   * @throws dev.quoin.kv.KvException UNAVAILABLE, DEADLINE_EXCEEDED, CLOSED
   */
  public void ping() {
    Response.Done done =
        Calls.await(
            calls.call(
                Arguments.nanos(timeout), new Request.Ping(), Response.Done.class, it -> it));
    assert done != null;
  }

  @Override
  public Bytes export(Bytes call) {
    return Calls.await(
        calls.call(
            Arguments.nanos(timeout),
            new Request.Export(call),
            Response.Exported.class,
            Response.Exported::answer));
  }

  /** Returns what somebody who looks after the cluster needs; as long as this client is open. */
  public ClusterAdmin admin() {
    return new ClusterAdmin(calls, bulkhead, nodes, transport.name(), Arguments.nanos(timeout));
  }

  /** Returns what the client does now; also of a closed one. */
  public ClientStatus status() {
    return new ClientStatus(bulkhead.inFlight(), bulkhead.waiting(), nodes.status());
  }

  /**
   * Lets no new calls in, waits for those under way for at most the patience it was built with,
   * ends the others with CLOSED, and closes the connections, and the transport if it is the
   * client's. On an interrupt nothing more is waited for, and the thread stays interrupted.
   */
  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      try {
        end();
      } finally {
        listener.closed(this);
        ended.complete(true);
      }
    } else {
      await(ended);
    }
  }

  private void end() {
    CompletableFuture<Boolean> drained = bulkhead.close();
    Scheduler.Cancellable closeTimeout =
        drained.isDone()
            ? () -> {}
            : scheduler.schedule(() -> drained.complete(false), closePatience);
    await(drained);
    closeTimeout.cancel();
    bulkhead.evict();
    nodes.close();
    if (ownsTransport) {
      transport.close();
    }
  }

  private static void await(CompletableFuture<Boolean> end) {
    try {
      end.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException e) {
      throw new IllegalStateException("never completed with a failure", e);
    }
  }
}
