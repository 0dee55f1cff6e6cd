package dev.quoin.kv.cluster.recovery;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.catalog.Catalog;
import dev.quoin.kv.cluster.catalog.CatalogCommand;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.hosting.CatalogReplica;
import dev.quoin.kv.cluster.membership.CatalogFile;
import dev.quoin.kv.cluster.membership.FoundingRecord;
import dev.quoin.kv.cluster.membership.NodeDirectory;
import dev.quoin.kv.cluster.placement.PlacedGroup;
import dev.quoin.kv.cluster.placement.Placement;
import dev.quoin.kv.cluster.placement.Topology;
import dev.quoin.kv.cluster.shard.log.GroupLog;
import dev.quoin.kv.cluster.shard.log.SharedLog;
import dev.quoin.kv.cluster.shard.log.StoredGroup;
import dev.quoin.kv.cluster.shard.state.KeyspaceStateMachine;
import dev.quoin.kv.cluster.shard.state.LastWriteWinsStore;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.export.EngineImport;
import dev.quoin.kv.core.export.Image;
import dev.quoin.kv.core.export.KeyspaceDefinition;
import dev.quoin.kv.core.export.Layout;
import dev.quoin.kv.core.export.Row;
import dev.quoin.kv.core.export.VersionFloor;
import dev.quoin.kv.core.operation.KeyspaceLimits;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Feature;
import dev.quoin.kv.spi.routing.KeyHash;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.runtime.Closers;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * Creates the directories of all nodes of a new cluster from a backup image. The new cluster has a
 * new id and no stored addresses, so it never mixes with nodes of the old one.
 */
public final class ClusterImport {
  private static final long MAX_BUFFERED_BYTES = 16 << 20;

  private final Image image;
  private final NodeStorage storage;
  private final Map<String, NodeDirectory> nodes = new TreeMap<>();

  private final List<Seed> seeds = new ArrayList<>();

  /** The shards of each keyspace, by its number. */
  private final Map<Integer, Shards> keyspaces = new HashMap<>();

  private long bufferedBytes;

  private record Shards(RouteRule rule, List<Seed> seeds) {}

  /** The first replica of a group; the other replicas are copied from it. */
  private record Seed(
      CatalogState.Group group, PoolMode mode, StorageEngine engine, EngineImport rows) {}

  private ClusterImport(Image image, NodeStorage storage) {
    this.image = image;
    this.storage = storage;
  }

  /**
   * Creates one directory per node under {@code parent}, named after the node. Blocks. A node
   * refuses to start on a directory whose restore did not finish.
   */
  public static void run(Image image, List<String> names, Path parent, NodeStorage storage) {
    names.forEach(name -> Arguments.checkName("node", name));
    if (names.isEmpty() || Set.copyOf(names).size() < names.size()) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "nodes: " + names + " (expected: one or more distinct names)");
    }
    StorageEngineFactory engine = storage.engine();
    KeyspaceLimits.checkEngine(
        engine.name(), engine.holdsLongKeys(), image.layout().routes().values());
    try (Closers opened = new Closers()) {
      new ClusterImport(image, storage).createNodes(names, parent, opened);
    }
  }

  private void createNodes(List<String> names, Path parent, Closers opened) {
    Platform platform = storage.platform();
    Map<String, Long> disks = new TreeMap<>();
    for (String name : names) {
      NodeDirectory node =
          NodeDirectory.open(platform.files(), parent.resolve(name), name, platform.random());
      opened.add(node::close);
      node.beginRestore();
      nodes.put(name, node);
      disks.put(name, node.identity().disk());
    }
    String id =
        image.layout().store()
            + ClusterExport.RESTORED_SEPARATOR
            + "%016x".formatted(platform.random().nextLong());
    FoundingRecord founding = new FoundingRecord(id, disks);
    CatalogState state = catalog(founding);
    openSeeds(state, opened);
    image.replay(this::add);
    seeds.forEach(this::finish);
    Collection<KeyspaceDefinition> definitions = image.layout().definitions().values();
    for (Seed seed : seeds) {
      definitions = seed.rows().fitted(definitions);
    }
    CatalogState restored = state.withKeyspaces(definitions, state.lastKeyspace());
    nodes.values().forEach(node -> writeLog(node, restored));
    nodes.values().forEach(node -> node.save(node.identity().asFounder(founding)));
  }

  private CatalogState catalog(FoundingRecord founding) {
    Layout layout = image.layout();
    List<CatalogCommand.NewNode> founders = new ArrayList<>();
    founding
        .disks()
        .forEach((name, disk) ->
            founders.add(new CatalogCommand.NewNode(name, disk, Feature.LATEST_LEVEL, Map.of())));
    List<PlacedGroup> groups = new ArrayList<>();
    layout
        .pools()
        .forEach(pool ->
            pool.groups()
                .forEach(group -> groups.add(new PlacedGroup(group, pool.name(), List.of()))));
    Map<String, String> zones = new TreeMap<>();
    nodes.keySet().forEach(name -> zones.put(id(name), ""));
    Map<String, Integer> replicas = new TreeMap<>();
    layout.pools().forEach(pool -> replicas.put(pool.name(), pool.replicas()));
    List<PlacedGroup> placed =
        Placement.place(
            groups, new Topology(zones, pool -> replicas.getOrDefault(pool, Placement.COPIES)));

    Catalog catalog = new Catalog();
    for (Layout.Pool pool : layout.pools()) {
      List<List<String>> shards =
          placed.stream()
              .filter(group -> group.pool().equals(pool.name()))
              .map(PlacedGroup::replicas)
              .toList();
      CatalogCommand.CreatePool create =
          new CatalogCommand.CreatePool(
              pool.name(), storage.engine().name(), shards, pool.mode(), pool.replicas());
      // Bootstrap requires a keyspace; the image's keyspaces replace this placeholder below.
      CatalogCommand command =
          catalog.state().isBootstrapped()
              ? create
              : new CatalogCommand.Bootstrap(
                  founding.clusterId(),
                  founders,
                  founding.catalog(),
                  create,
                  new CatalogCommand.CreateKeyspace(
                      Kv.DEFAULT_KEYSPACE, pool.name(), RouteRule.tag(), 1, 1));
      StoreImport.change(catalog, catalog.appliedIndex() + 1, command.encode());
    }
    return catalog.state().withKeyspaces(layout.definitions().values(), layout.lastKeyspace());
  }

  private static String id(String node) {
    return node + "#1";
  }

  private void openSeeds(CatalogState state, Closers opened) {
    VersionFloor floor = image.reserveVersions(state.clusterId());
    for (Layout.Pool pool : image.layout().pools()) {
      List<Long> numbers = Objects.requireNonNull(state.pools().get(pool.name())).groups();
      List<Seed> shards = new ArrayList<>();
      for (long number : numbers) {
        CatalogState.Group group = Objects.requireNonNull(state.groups().get(number));
        StorageEngine engine = storage.open(engineDirectory(group, group.replicas().get(0)));
        opened.add(engine::close);
        shards.add(
            new Seed(
                group,
                pool.mode(),
                engine,
                new EngineImport(engine, floor, storage.platform().random())));
      }
      seeds.addAll(shards);
      state.keyspaces().values().stream()
          .filter(route -> route.pool().equals(pool.name()))
          .forEach(route -> keyspaces.put(route.number(), new Shards(route.rule(), shards)));
    }
  }

  private Path engineDirectory(CatalogState.Group group, String replica) {
    return Objects.requireNonNull(nodes.get(new NodeId(replica).name())).engine(group.number());
  }

  /** Adds a row to the shard of its key. The group that it came from may have been split since. */
  private void add(Row row) {
    Shards shards = Objects.requireNonNull(keyspaces.get(row.keyspace()));
    long hash = shards.rule().hash(row.keyspace(), row.key());
    shards.seeds().get(KeyHash.shard(hash, shards.seeds().size())).rows().add(row);
    bufferedBytes += row.bytes();
    if (bufferedBytes >= MAX_BUFFERED_BYTES) {
      seeds.forEach(seed -> seed.rows().flush());
      bufferedBytes = 0;
    }
  }

  private void finish(Seed seed) {
    seed.rows().flush();
    if (seed.mode() == PoolMode.EVENTUAL) {
      LastWriteWinsStore.initialize(seed.engine(), seed.rows().lastIndex());
    } else {
      KeyspaceStateMachine.initialize(
          seed.engine(),
          seed.rows().nextIndex(),
          HybridLogicalClock.at(image.layout().millis() + 1));
    }
    seed.engine().sync();
    seed.group().replicas().stream()
        .skip(1)
        .forEach(replica -> seed.engine().checkpoint(engineDirectory(seed.group(), replica)));
    seed.engine().close();
  }

  private void writeLog(NodeDirectory node, CatalogState state) {
    NodeId self = new NodeId(id(node.identity().node()));
    try (Closers opened = new Closers()) {
      SharedLog log = node.openLog(storage.log(), storage.platform(), opened);
      List<NodeId> catalogMembers =
          members(Objects.requireNonNull(state.groups().get(CatalogState.CATALOG_GROUP)));
      if (catalogMembers.contains(self)) {
        new StoredGroup(log.group(CatalogState.CATALOG_GROUP))
            .seed(self, catalogMembers, 1, CatalogReplica.chunks(Catalog.snapshotOf(state)));
      }
      for (Seed seed : seeds) {
        List<NodeId> members = members(seed.group());
        if (!members.contains(self)) {
          continue;
        }
        GroupLog groupLog = log.group(seed.group().number());
        if (seed.mode() == PoolMode.EVENTUAL) {
          new StoredGroup(groupLog).saveIdentity(self, true);
        } else {
          new StoredGroup(groupLog)
              .seed(self, members, seed.rows().nextIndex(), List.of(Bytes.EMPTY));
        }
      }
      log.sync();
    }
    new CatalogFile(storage.platform().files(), node.catalog()).save(state);
  }

  private static List<NodeId> members(CatalogState.Group group) {
    return group.replicas().stream().map(NodeId::new).toList();
  }
}
