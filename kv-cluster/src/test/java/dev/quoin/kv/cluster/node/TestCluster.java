package dev.quoin.kv.cluster.node;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.SizeLimits;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.ClusterOptions;
import dev.quoin.kv.cluster.ClusterParts;
import dev.quoin.kv.cluster.catalog.CatalogCommand;
import dev.quoin.kv.cluster.catalog.CatalogResult;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.consensus.raft.MicroRaftFactory;
import dev.quoin.kv.core.entry.Condition;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.PutOperation;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.spi.log.PhysicalLogFactory;
import dev.quoin.kv.spi.message.ReplicaStatus;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.storage.mmap.log.MmapLog;
import dev.quoin.kv.storage.mmap.log.MmapLogOptions;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.reference.LoopbackTransport;
import dev.quoin.kv.tck.reference.ReferenceEngineFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** An in-process cluster with real logs, on a private loopback network. */
public final class TestCluster implements AutoCloseable {
  private static final PhysicalLogFactory LOG =
      (directory, platform) ->
          MmapLog.open(MmapLogOptions.at(directory).withPlatform(platform).withFileBytes(1 << 20));

  private final Path directory;
  private final int shards;
  private final LoopbackTransport network = LoopbackTransport.in(Platform.system());
  private int firstPort = 7500;
  private final Map<String, Endpoint> founders = new TreeMap<>();
  public final Map<String, Cluster> nodes = new TreeMap<>();

  public TestCluster(Path directory, int founders, int shards) {
    this.directory = directory;
    this.shards = shards;
    for (int i = 1; i <= founders; i++) {
      this.founders.put("n" + i, endpoint("n" + i));
    }
  }

  Endpoint endpoint(String node) {
    return new Endpoint("localhost", firstPort + Integer.parseInt(node.substring(1)));
  }

  /** Changes the endpoints of all nodes, with effect from their next start. */
  void changeEndpoints() {
    firstPort += 100;
    founders.replaceAll((name, before) -> endpoint(name));
  }

  public Path directory(String node) {
    return directory.resolve(node);
  }

  public ClusterOptions options(String node) {
    return options(node, founders);
  }

  ClusterOptions options(String node, Map<String, Endpoint> listed) {
    return ClusterOptions.of(node, directory(node), listed, endpoint(node))
        .first(new ClusterOptions.InitialLayout(shards, SizeLimits.DEFAULT));
  }

  public ClusterParts parts() {
    return parts(new ReferenceEngineFactory());
  }

  ClusterParts parts(StorageEngineFactory engines) {
    return ClusterParts.builder(new MicroRaftFactory(), LOG, engines, network.peer()).build();
  }

  public Cluster start(String node) {
    return start(options(node));
  }

  /** Starts a node with its own list of founders. */
  Cluster start(String node, String... listed) {
    Map<String, Endpoint> endpoints = new TreeMap<>();
    Stream.of(listed).forEach(name -> endpoints.put(name, endpoint(name)));
    return start(options(node, endpoints));
  }

  Cluster start(ClusterOptions options) {
    return start(options, parts());
  }

  Cluster start(ClusterOptions options, ClusterParts parts) {
    Cluster started = ClusterNode.start(options, parts);
    nodes.put(options.node(), started);
    return started;
  }

  public void startAll() {
    founders.keySet().forEach(this::start);
  }

  public void stop(String node) {
    Cluster stopped = nodes.remove(node);
    if (stopped != null) {
      stopped.close();
    }
  }

  /** Waits until every node knows a leader for every shard. */
  public void awaitLeaders() throws Exception {
    for (Cluster node : nodes.values()) {
      Awaits.until(
          node.node() + " knows the leaders of " + shards + " shards",
          () -> {
            List<ShardMap.Pool> pools = List.copyOf(node.shardMap().pools().values());
            return !pools.isEmpty()
                && pools.stream()
                    .flatMap(pool -> pool.shards().stream())
                    .allMatch(shard -> shard.leader() != null);
          });
    }
  }

  /** Returns the node that leads the catalog. */
  String catalogLeader() {
    return nodes.values().stream()
        .filter(node ->
            node.replicas().stream()
                .anyMatch(replica ->
                    replica.group() == CatalogState.CATALOG_GROUP
                        && replica.role() == ReplicaStatus.Role.LEADER))
        .findFirst()
        .orElseThrow()
        .node();
  }

  public static long deadline() {
    return Platform.system().clock().nanos() + TimeUnit.SECONDS.toNanos(20);
  }

  public CatalogResult.Accepted change(String node, CatalogCommand command) {
    return nodes.get(node).change(command, deadline()).join();
  }

  void put(String node, long group, String key, String value) {
    put(node, group, 1, key, value);
  }

  void put(String node, long group, int keyspace, String key, String value) {
    Command put =
        new PutOperation(keyspace, Bytes.utf8(key), Bytes.utf8(value), Condition.ALWAYS, 0);
    nodes.get(node).shard(group).submit(Submission.of(put), deadline()).join();
  }

  String get(String node, long group, String key) {
    Query get = new Query.Get(1, Bytes.utf8(key));
    Response found =
        nodes
            .get(node)
            .shard(group)
            .read(get, Consistency.LINEARIZABLE, 0, deadline())
            .join()
            .response();
    Entry entry = ((Response.Found) found).entry();
    return entry == null ? "" : entry.value().toUtf8();
  }

  /** Writes a value to the key "k" of every shard. */
  public void putAll(String node, String value) {
    for (long group = 1; group <= shards; group++) {
      put(node, group, "k", value);
    }
  }

  /** Reads the key "k" of every shard. */
  public List<String> getAll(String node) {
    List<String> found = new ArrayList<>();
    for (long group = 1; group <= shards; group++) {
      found.add(get(node, group, "k"));
    }
    return found;
  }

  /** Returns the number of entries of a keyspace in all shards. */
  long count(String node, int keyspace) {
    long count = 0;
    Query all = new Query.Count(keyspace, KeyRange.all());
    for (long group = 1; group <= shards; group++) {
      Response counted =
          nodes
              .get(node)
              .shard(group)
              .read(all, Consistency.LINEARIZABLE, 0, deadline())
              .join()
              .response();
      count += ((Response.Counted) counted).count();
    }
    return count;
  }

  public static void deleteRecursively(Path root) throws IOException {
    try (Stream<Path> all = Files.walk(root)) {
      for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    }
  }

  /** Returns whether no node's catalog has a pending move. */
  boolean settled() {
    return nodes.values().stream().map(Cluster::catalog).allMatch(CatalogState::isSettled);
  }

  /** Waits until every node's catalog shows all groups on exactly these nodes. */
  void awaitReplicas(String... ids) throws Exception {
    Set<String> wanted = Set.of(ids);
    Awaits.until(
        "replicas are on " + wanted,
        () ->
            settled()
                && nodes.values().stream()
                    .flatMap(node -> node.catalog().groups().values().stream())
                    .allMatch(group -> Set.copyOf(group.replicas()).equals(wanted)));
  }

  @Override
  public void close() {
    nodes.values().forEach(Cluster::close);
  }
}
