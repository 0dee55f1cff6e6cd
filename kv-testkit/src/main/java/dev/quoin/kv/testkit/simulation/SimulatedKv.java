package dev.quoin.kv.testkit.simulation;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Lease;
import dev.quoin.kv.Page;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Transaction;
import dev.quoin.kv.TransactionRequest;
import dev.quoin.kv.TransactionResult;
import dev.quoin.kv.Version;
import dev.quoin.kv.Watch;
import dev.quoin.kv.WatchOptions;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.spi.lease.Leases;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.spi.transaction.TransactionalStore;
import dev.quoin.kv.spi.transaction.Transactions;
import dev.quoin.kv.spi.watch.StoreWatch;
import dev.quoin.kv.spi.watch.WatchableStore;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A client whose blocking calls let the simulation go on until they are answered. For the
 * simulation's own thread and those it has started.
 */
final class SimulatedKv implements Kv, TransactionalStore, WatchableStore {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final KvClient client;
  private final VirtualCluster cluster;
  private final Platform platform;
  private final Transactions transactions;

  SimulatedKv(KvClient client, VirtualCluster cluster) {
    this.client = client;
    this.cluster = cluster;
    World world = cluster.world();
    SplittableRandom random = world.random().split();
    this.platform =
        new Platform(world.time(), world.time(), random::nextLong, Platform.system().files());
    this.transactions = new Transactions(this, platform, TIMEOUT);
  }

  @Override
  public <T extends @Nullable Object> T transact(Function<Transaction, T> work) {
    return transactions.run(work);
  }

  @Override
  public TransactionResult transact(TransactionRequest request) {
    return transactions.run(request);
  }

  @Override
  public Lease lease(Duration time) {
    return Leases.begin(this, this, platform, time);
  }

  @Override
  public Response.Transacted commit(Request.Transact request, long nanos) {
    return cluster.await(client.commit(request, Duration.ofNanos(Math.max(1, nanos))));
  }

  @Override
  public CompletableFuture<Response.Transacted> commitAsync(
      Request.Transact request, long nanos, Scheduler scheduler) {
    return client.commit(request, Duration.ofNanos(Math.max(1, nanos)));
  }

  @Override
  public CompletableFuture<Response.Changes> ask(Request.Watch request) {
    return client.changes(request);
  }

  @Override
  public Response.Changes await(CompletableFuture<Response.Changes> answer) {
    return cluster.await(answer);
  }

  @Override
  public void pause(Duration time) {
    cluster.run(time);
  }

  @Override
  public void await(CompletableFuture<?> event, Duration atMost) {
    CompletableFuture<Boolean> over = new CompletableFuture<>();
    var unused = event.thenRun(() -> over.complete(true));
    var late = cluster.world().time().schedule(() -> over.complete(false), atMost);
    cluster.await(over);
    late.cancel();
  }

  @Override
  public Keyspace keyspace(String name) {
    return new Blocking(client.keyspace(name).async());
  }

  /** Returns the keyspaces that the nodes know of now. */
  @Override
  public Set<String> keyspaces() {
    return cluster.shardMap().keyspaces().keySet();
  }

  /** Does nothing: what belongs to a simulation ends with it. */
  @Override
  public void close() {}

  private final class Blocking implements Keyspace {
    private final AsyncKeyspace async;

    Blocking(AsyncKeyspace async) {
      this.async = async;
    }

    @Override
    public String name() {
      return async.name();
    }

    @Override
    public Duration timeout() {
      return async.timeout();
    }

    @Override
    public Keyspace withTimeout(Duration timeout) {
      return new Blocking(async.withTimeout(timeout));
    }

    @Override
    public AsyncKeyspace async() {
      return async;
    }

    @Override
    public Optional<Entry> get(Bytes key, ReadOptions options) {
      return cluster.await(async.get(key, options));
    }

    @Override
    public Map<Bytes, Entry> getAll(Collection<Bytes> keys, ReadOptions options) {
      return cluster.await(async.getAll(keys, options));
    }

    @Override
    public Version put(Bytes key, Bytes value, PutOptions options) {
      return cluster.await(async.put(key, value, options));
    }

    @Override
    public Optional<Version> putIfAbsent(Bytes key, Bytes value) {
      return cluster.await(async.putIfAbsent(key, value));
    }

    @Override
    public Optional<Version> compareAndSet(Bytes key, Version expected, Bytes value) {
      return cluster.await(async.compareAndSet(key, expected, value));
    }

    @Override
    public Optional<Instant> expiry(Bytes key) {
      return cluster.await(async.expiry(key));
    }

    @Override
    public boolean expire(Bytes key, Expiry expiry) {
      return cluster.await(async.expire(key, expiry));
    }

    @Override
    public long increment(Bytes key, long delta) {
      return cluster.await(async.increment(key, delta));
    }

    @Override
    public long append(Bytes key, Bytes suffix) {
      return cluster.await(async.append(key, suffix));
    }

    @Override
    public boolean delete(Bytes key, DeleteOptions options) {
      return cluster.await(async.delete(key, options));
    }

    @Override
    public long deleteRange(KeyRange range) {
      return cluster.await(async.deleteRange(range));
    }

    @Override
    public Version batch(Batch batch) {
      return cluster.await(async.batch(batch));
    }

    @Override
    public Page scan(Scan scan) {
      return cluster.await(async.scan(scan));
    }

    @Override
    public Watch watch(KeyRange range, WatchOptions options) {
      return StoreWatch.begin(SimulatedKv.this, platform, name(), range, options);
    }

    @Override
    public long count(KeyRange range) {
      return cluster.await(async.count(range));
    }
  }
}
