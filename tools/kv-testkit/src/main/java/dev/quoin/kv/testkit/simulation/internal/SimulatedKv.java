package dev.quoin.kv.testkit.simulation.internal;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Capacity;
import dev.quoin.kv.KeyRange;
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
import dev.quoin.kv.Watch;
import dev.quoin.kv.WatchOptions;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.internal.call.BlockingKeyspace;
import dev.quoin.kv.internal.call.CallObserver;
import dev.quoin.kv.internal.call.Edits;
import dev.quoin.kv.internal.call.KeyspaceChanges;
import dev.quoin.kv.internal.call.RemoteKeyspace;
import dev.quoin.kv.internal.call.SnapshotView;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.internal.lease.Leases;
import dev.quoin.kv.internal.transaction.TransactionRunner;
import dev.quoin.kv.internal.transaction.TransactionalStore;
import dev.quoin.kv.internal.watch.PollingWatch;
import dev.quoin.kv.internal.watch.WatchableStore;
import dev.quoin.kv.spi.backup.BackupSource;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.time.Duration;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A client whose blocking calls advance the simulation until they complete. It may be used only by
 * the thread that drives the simulation and by simulated threads.
 */
public final class SimulatedKv implements Kv, BackupSource, TransactionalStore {
  public static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final KvClient client;
  private final ClusterDriver cluster;
  private final Platform platform;
  private final CallDeadlines deadlines;
  private final TransactionRunner transactions;

  public SimulatedKv(KvClient client, ClusterDriver cluster) {
    this.client = client;
    this.cluster = cluster;
    World world = cluster.world();
    this.deadlines = world.deadlines();
    SplittableRandom random = world.random().split();
    // A transaction function sees its own puts expire by this clock.
    Clock clock =
        new Clock() {
          @Override
          public long nanos() {
            return world.time().nanos();
          }

          @Override
          public long wallMillis() {
            return SimulatedProcess.EPOCH_MILLIS + world.time().wallMillis();
          }
        };
    this.platform = new Platform(clock, world.time(), random::nextLong, Platform.system().files());
    this.transactions = new TransactionRunner(this, platform, TIMEOUT);
  }

  public Platform platform() {
    return platform;
  }

  @Override
  public <T extends @Nullable Object> T transact(Function<Transaction, T> work) {
    return transactions.run(work);
  }

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> transactAsync(
      Function<Transaction, T> work) {
    return Futures.unwrapping(
        CompletableFuture.supplyAsync(
            () -> transact(work), task -> cluster.thread("transaction", task)));
  }

  @Override
  public TransactionResult transact(TransactionRequest request) {
    return deadlines.call("a transaction", TIMEOUT, () -> transactions.run(request));
  }

  @Override
  public <T extends @Nullable Object> T read(
      Set<String> keyspaces, Duration lifetime, Function<ReadView, T> work) {
    return SnapshotView.run(this, keyspaces, lifetime, work);
  }

  @Override
  public OpenReadView openView(Set<String> keyspaces, Duration lifetime) {
    SnapshotView.Requests requests =
        (request, time) ->
            cluster.await(
                deadlines.track("a snapshot request", time, client.snapshot(request, time)));
    return SnapshotView.open(this, requests, TIMEOUT, keyspaces, lifetime);
  }

  @Override
  public OpenTransaction begin() {
    return transactions.begin();
  }

  @Override
  public Lease lease(Duration time) {
    return Leases.begin(this, this, platform, time);
  }

  /** Returns a lease whose writes go through {@code store}. */
  public Lease lease(Duration time, TransactionalStore store) {
    return Leases.begin(this, store, platform, time);
  }

  public Lease lease(Duration time, Renewals renewals) {
    return Leases.begin(this, this, platform.withScheduler(renewals), time);
  }

  @Override
  public Response.Transacted commit(Request.Transact request, long nanos) {
    return cluster.await(commitAsync(request, nanos, platform.scheduler()));
  }

  @Override
  public CompletableFuture<Response.Transacted> commitAsync(
      Request.Transact request, long nanos, Scheduler scheduler) {
    Duration timeout = Duration.ofNanos(Math.max(1, nanos));
    return deadlines.track("a commit", timeout, client.commit(request, timeout));
  }

  @Override
  public void pause(Duration time) {
    cluster.run(time);
  }

  @Override
  public void await(CompletableFuture<?> event, Duration atMost) {
    CompletableFuture<Boolean> over = new CompletableFuture<>();
    var _ = event.thenRun(() -> over.complete(true));
    var late = cluster.world().time().schedule(() -> over.complete(false), atMost);
    cluster.await(over);
    late.cancel();
  }

  @Override
  public Keyspace keyspace(String name) {
    return new Blocking(client.keyspace(name));
  }

  @Override
  public IntSupplier askKeyspaceNumber(String name, long nanos) {
    RemoteKeyspace remote = (RemoteKeyspace) client.keyspace(name);
    var call = remote.send(new Request.GetKeyspace(name), Duration.ofNanos(nanos));
    return () -> ((Response.Defined) cluster.await(call)).number();
  }

  @Override
  public Keyspace validatedReads(String name) {
    return ((RemoteKeyspace) keyspace(name)).validatedReads();
  }

  /** Returns the keyspaces in the newest shard map of any running node. */
  @Override
  public Set<String> keyspaces() {
    return cluster.shardMap().keyspaces().keySet();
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
            cluster.await(((RemoteKeyspace) client.keyspace(DEFAULT_KEYSPACE)).send(request, time)),
        platform.clock(),
        TIMEOUT);
  }

  @Override
  public SizeLimits raiseLimits(String keyspace, int keyBytes, int valueBytes) {
    Request raise = new Request.RaiseLimits(keyspace, keyBytes, valueBytes);
    return ((Response.Limited) execute(raise)).limits();
  }

  @Override
  public Capacity capacity(String keyspace) {
    return ((Response.Bounded) execute(new Request.GetCapacity(keyspace))).capacity();
  }

  @Override
  public void setCapacity(String keyspace, Capacity capacity) {
    execute(new Request.SetCapacity(keyspace, capacity));
  }

  /** The client routes a request by its contents, so any of its keyspaces can send it. */
  private Response execute(Request request) {
    return cluster.await(
        ((RemoteKeyspace) client.keyspace(DEFAULT_KEYSPACE)).send(request, TIMEOUT));
  }

  /** Does nothing, because simulated clients end with their simulation. */
  @Override
  public void close() {}

  /** Opens a watch within the timeout of its keyspace, as the real client does. */
  private final class Polls implements WatchableStore {
    private final RemoteKeyspace remote;
    private final Duration timeout;

    Polls(RemoteKeyspace remote, Duration timeout) {
      this.remote = remote;
      this.timeout = timeout;
    }

    @Override
    public CompletableFuture<Response.Changes> ask(Request.Watch request) {
      return request.token().isEmpty() && request.waitMillis() == 0
          ? remote.send(request, timeout).thenApply(Response.Changes.class::cast)
          : client.changes(request);
    }

    @Override
    public CompletableFuture<?> probe(Request.Revalidate request, Duration time) {
      return remote.send(request, time);
    }

    @Override
    public Response.Changes await(CompletableFuture<Response.Changes> answer) {
      return cluster.await(answer);
    }

    @Override
    public void pause(Duration time) {
      cluster.run(time);
    }
  }

  private final class Blocking extends BlockingKeyspace implements RemoteKeyspace {
    private final Keyspace real;
    private final RemoteKeyspace remote;

    Blocking(Keyspace real) {
      super((Edits.Async) real.async());
      this.real = real;
      this.remote = (RemoteKeyspace) real;
    }

    @Override
    public Platform platform() {
      return remote.platform();
    }

    @Override
    public Response execute(Request request) {
      return await(send(request, timeout()));
    }

    @Override
    public CompletableFuture<Response> send(Request request, Duration timeout) {
      return remote.send(request, timeout);
    }

    @Override
    public Keyspace validatedReads() {
      return new Blocking(remote.validatedReads());
    }

    @Override
    public Runnable observe(CallObserver observer) {
      return remote.observe(observer);
    }

    @Override
    protected <T> T await(CompletableFuture<T> call) {
      return cluster.await(deadlines.track("a call to " + name(), timeout(), call));
    }

    @Override
    public Keyspace withTimeout(Duration timeout) {
      return new Blocking(real.withTimeout(timeout));
    }

    @Override
    public AsyncKeyspace async() {
      return real.async();
    }

    @Override
    public Watch watch(KeyRange range, WatchOptions options) {
      return PollingWatch.begin(new Polls(remote, timeout()), platform, name(), range, options);
    }

    @Override
    public Watch watchWithExpiries(KeyRange range) {
      return PollingWatch.withExpiries(
          new Polls(remote, timeout()), remote.platform(), name(), range);
    }
  }

  @Override
  public Bytes export(Bytes call) {
    return ((Response.Exported) execute(new Request.Export(call))).answer();
  }
}
