package dev.quoin.kv.cluster.requests;

import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.ClusterTime;
import dev.quoin.kv.cluster.EventualPoolStatus;
import dev.quoin.kv.cluster.Shard;
import dev.quoin.kv.cluster.catalog.Catalog;
import dev.quoin.kv.cluster.catalog.CatalogCommand;
import dev.quoin.kv.cluster.catalog.CatalogResult;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.core.operation.TransactionId;
import dev.quoin.kv.core.operation.WorkingMemory;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.message.Feature;
import dev.quoin.kv.spi.message.ReplicaStatus;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.tck.reference.ReferenceEngineFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** A cluster as its node n1 sees it: the real catalog, and one replica of each shard. */
final class FakeCluster implements Cluster {
  static final String NODE = "n1";
  static final int SHARDS = 4;

  final Map<Long, FakeShard> shards = new TreeMap<>();
  private final Catalog catalog = new Catalog();
  private final List<StorageEngine> engines = new ArrayList<>();
  private long index;

  int catchUps;

  /** The level that the founders support. */
  int featureLevel = Feature.MIN_LEVEL;

  WorkingMemory workingMemory = new WorkingMemory(64 << 20);

  /** Creates a cluster that has not been founded yet. */
  FakeCluster() {}

  /** Founds the cluster: a pool of four shards, and a keyspace for each rule. */
  void found(Path directory) {
    List<String> ids = List.of("n1#1", "n2#1", "n3#1");
    change(
        new CatalogCommand.Bootstrap(
            "test",
            List.of(node("n1"), node("n2"), node("n3")),
            ids,
            new CatalogCommand.CreatePool("main", "reference", Collections.nCopies(SHARDS, ids)),
            keyspace("default", RouteRule.whole())));
    change(keyspace("tag", RouteRule.tag()));
    change(keyspace("single", RouteRule.single()));
    for (ShardMap.Shard shard : shardMap().pools().get("main").shards()) {
      StorageEngine engine =
          new ReferenceEngineFactory()
              .open(
                  directory.resolve("g" + shard.group()),
                  Platform.system(),
                  StorageListener.NONE,
                  Map.of());
      engines.add(engine);
      shards.put(shard.group(), new FakeShard(shard.group(), engine));
    }
  }

  private CatalogCommand.NewNode node(String name) {
    return new CatalogCommand.NewNode(
        name, 1, featureLevel, Map.of("native", new Endpoint(name, 7400)));
  }

  private static CatalogCommand.CreateKeyspace keyspace(String name, RouteRule rule) {
    return new CatalogCommand.CreateKeyspace(name, "main", rule, 480, 1 << 20);
  }

  private void change(CatalogCommand command) {
    change(command, 0).join();
  }

  @Override
  public String node() {
    return NODE;
  }

  @Override
  public CatalogState catalog() {
    return catalog.state();
  }

  @Override
  public ShardMap shardMap() {
    return catalog.state().shardMap();
  }

  @Override
  public long firstEpochOf(String keyspace) {
    return 0;
  }

  @Override
  public CompletableFuture<CatalogResult.Accepted> change(
      CatalogCommand command, long deadlineNanos) {
    CatalogResult result = CatalogResult.decode(catalog.apply(++index, command.encode()));
    return result instanceof CatalogResult.Accepted accepted
        ? CompletableFuture.completedFuture(accepted)
        : CompletableFuture.failedFuture(((CatalogResult.Refused) result).toException());
  }

  @Override
  public CompletableFuture<Void> catchUp(long deadlineNanos) {
    catchUps++;
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public Shard shard(long group) {
    FakeShard found = shards.get(group);
    if (found == null) {
      throw new AssertionError("no group " + group);
    }
    return found;
  }

  @Override
  public List<ReplicaStatus> replicas() {
    return shards.values().stream()
        .map(shard ->
            new ReplicaStatus(
                shard.group(),
                "main",
                ReplicaStatus.Role.LEADER,
                shard.leader(),
                1,
                9,
                8,
                7,
                0,
                100,
                false))
        .toList();
  }

  @Override
  public ClusterTime time() {
    return new ClusterTime(Platform.system().clock().wallMillis(), 0, 0, 0);
  }

  @Override
  public long logBytes() {
    return 1_000;
  }

  @Override
  public void serves(Map<String, Endpoint> endpoints) {
    throw new AssertionError("unexpected call of serves");
  }

  @Override
  public CompletableFuture<KvException> failure() {
    return new CompletableFuture<>();
  }

  @Override
  public void handOver() {}

  @Override
  public void close() {
    engines.forEach(StorageEngine::close);
  }

  @Override
  public WorkingMemory workingMemory() {
    return workingMemory;
  }

  @Override
  public Runnable coordinate(TransactionId id) {
    return () -> {};
  }

  @Override
  public Map<String, EventualPoolStatus> eventualStatus() {
    return Map.of(
        "carts",
        new EventualPoolStatus(4, 2, 0, List.of("n3"), Duration.ofSeconds(7), 0, 0, 0),
        "new",
        new EventualPoolStatus(4, 1, 4, List.of("n3"), null, 0, 0, 0));
  }
}
