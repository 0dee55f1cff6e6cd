package dev.quoin.kv.simulation.workload;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.SizeLimits;
import dev.quoin.kv.Version;
import dev.quoin.kv.cluster.EventualPoolStatus;
import dev.quoin.kv.cluster.catalog.CatalogCommand;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.placement.PlacedGroup;
import dev.quoin.kv.cluster.placement.Placement;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.simulation.check.Replicas;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.tck.history.History;
import dev.quoin.kv.tck.history.Operation;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A workload on an eventual pool with two keyspaces. In one, all writes are STRONG and quorum reads
 * must be linearizable. In the other, all writes are FAST, and an acknowledged write may disappear
 * only if another write supersedes it.
 */
public final class EventualPool implements Workload {
  static final String STRONG = "strong";
  static final String FAST = "fast";

  private static final String POOL = "loose";
  private static final int SHARDS = 2;
  private static final int CLIENTS = 2;
  private static final int KEYS = 6;
  private static final int MAX_PAUSE_NANOS = 30_000_000;
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final ClusterDriver cluster;
  private final RandomCalls.Surroundings around;
  private final History history = new History();
  private final List<RandomCalls> strong = new ArrayList<>();
  private final List<FastWriter> fast = new ArrayList<>();
  private final SoleWriter sole;
  private final BooleanSupplier hasLostDisk;

  /** The highest acknowledged version of each key. */
  private final Map<Bytes, Version> latest = new HashMap<>();

  /** The keys that a client has tried to delete. */
  private final Set<Bytes> removed = new HashSet<>();

  /**
   * Creates the pool and its keyspaces.
   *
   * @param around creates the environment of the clients, given the consumer of their calls
   * @param hasLostDisk whether a node has lost its disk, in which case FAST writes may be lost
   */
  public EventualPool(
      ClusterDriver cluster,
      Function<Consumer<Operation>, RandomCalls.Surroundings> around,
      BooleanSupplier hasLostDisk) {
    this.hasLostDisk = hasLostDisk;
    this.cluster = cluster;
    this.around = around.apply(history::add);
    cluster.until("the first node to load the catalog", () -> catalog().isBootstrapped());
    CatalogState state = catalog();
    List<PlacedGroup> groups = new ArrayList<>(state.placed());
    for (int i = 1; i <= SHARDS; i++) {
      groups.add(new PlacedGroup(state.lastGroup() + i, POOL, List.of()));
    }
    List<List<String>> replicas =
        Placement.place(groups, state.topology()).stream()
            .filter(placed -> placed.pool().equals(POOL))
            .map(PlacedGroup::replicas)
            .toList();
    change(new CatalogCommand.CreatePool(POOL, "mmap", replicas, PoolMode.EVENTUAL));
    for (String name : List.of(STRONG, FAST)) {
      change(
          new CatalogCommand.CreateKeyspace(
              name, POOL, RouteRule.whole(), SizeLimits.MAX.keyBytes(), 1 << 20));
    }
    this.sole = new SoleWriter(cluster, FAST);
  }

  private CatalogState catalog() {
    return Objects.requireNonNull(cluster.node(cluster.nodes().get(0)).cluster()).catalog();
  }

  private void change(CatalogCommand command) {
    cluster.await(cluster.node(cluster.nodes().get(0)).change(command, TIMEOUT));
  }

  private static List<Bytes> keys() {
    List<Bytes> keys = new ArrayList<>();
    for (int i = 0; i < KEYS; i++) {
      keys.add(Bytes.utf8("key-" + i));
    }
    return keys;
  }

  @Override
  public void begin() {
    for (int i = 0; i < CLIENTS; i++) {
      SplittableRandom random = cluster.world().random().split();
      AsyncKeyspace keyspace = cluster.asyncKeyspace(STRONG);
      strong.add(new RandomCalls("s" + i, keyspace, keys(), random, around).strongly());
      fast.add(new FastWriter("f" + i, random.split()));
    }
    strong.forEach(RandomCalls::next);
    fast.forEach(FastWriter::next);
    sole.next();
  }

  @Override
  public void end() {
    strong.forEach(RandomCalls::end);
    sole.end();
    fast.forEach(writer -> writer.ending = true);
  }

  private boolean hasEnded() {
    return sole.hasEnded()
        && strong.stream().allMatch(RandomCalls::hasEnded)
        && fast.stream().allMatch(writer -> writer.ended);
  }

  @Override
  public int calls() {
    return sole.calls()
        + strong.stream().mapToInt(RandomCalls::calls).sum()
        + fast.stream().mapToInt(writer -> writer.calls).sum();
  }

  /**
   * Fails if the history is inconsistent, an acknowledged write is lost or a deleted key is back,
   * once the replicas have converged and again after they have purged tombstones.
   */
  @Override
  public void check(Map<Bytes, Bytes> contents) {
    cluster.until("the clients of the eventual pool to stop", this::hasEnded);
    boolean lostDisk = hasLostDisk.getAsBoolean();
    history.check();
    cluster.run(SoleWriter.MAX_LIFETIME);
    checkConverged(lostDisk);
    long before = Replicas.total(cluster, EventualPoolStatus::purgedTombstones);
    cluster.await(cluster.asyncKeyspace(FAST).delete(Bytes.utf8("last")));
    cluster.poll(
        "tombstones to be purged",
        () -> Replicas.total(cluster, EventualPoolStatus::purgedTombstones) > before);
    checkConverged(lostDisk);
  }

  private void checkConverged(boolean lostDisk) {
    for (String name : List.of(FAST, STRONG)) {
      cluster.poll("replicas of " + name + " to be equal", () -> Replicas.areEqual(cluster, name));
    }
    if (!lostDisk) {
      sole.check();
    }
    AsyncKeyspace keyspace = cluster.asyncKeyspace(FAST);
    for (Bytes key : keys()) {
      Entry found =
          cluster.await(keyspace.get(key, ReadOptions.of(Consistency.QUORUM))).orElse(null);
      Version minVersion = latest.get(key);
      boolean isGone =
          found == null
              ? minVersion != null && !removed.contains(key)
              : minVersion != null && found.version().compareTo(minVersion) < 0;
      if (isGone && !lostDisk) {
        throw new AssertionError(
            "fast write %s of %s is lost: found %s".formatted(minVersion, key, found));
      }
    }
  }

  /** A client that puts and deletes random keys, one call at a time. */
  private final class FastWriter {
    private final String name;
    private final SplittableRandom random;
    private final AsyncKeyspace keyspace = cluster.asyncKeyspace(FAST);
    private int calls;
    private boolean ending;
    private boolean ended;

    FastWriter(String name, SplittableRandom random) {
      this.name = name;
      this.random = random;
    }

    void next() {
      if (ending) {
        ended = true;
        return;
      }
      calls++;
      Bytes key = Bytes.utf8("key-" + random.nextInt(KEYS));
      CompletableFuture<?> call;
      if (random.nextInt(5) == 0) {
        removed.add(key);
        call = keyspace.delete(key);
      } else {
        call =
            keyspace
                .put(key, Bytes.utf8(name + "-" + calls))
                .thenAccept(
                    version -> latest.merge(key, version, (a, b) -> a.compareTo(b) > 0 ? a : b));
      }
      var _ =
          call.whenComplete((done, failure) -> {
            Throwable cause = failure == null ? null : Futures.unwrap(failure);
            if (cause != null
                && !(cause instanceof KvException why && why.code() != ErrorCode.INTERNAL)) {
              around.defects().accept(cause);
            }
            var unusedPause =
                around
                    .scheduler()
                    .schedule(this::next, Duration.ofNanos(random.nextInt(MAX_PAUSE_NANOS)));
          });
    }
  }
}
