package dev.quoin.kv.consensus.catalog;

import dev.quoin.kv.consensus.catalog.CatalogState.ActiveMove;
import dev.quoin.kv.consensus.catalog.CatalogState.Group;
import dev.quoin.kv.consensus.catalog.CatalogState.Node;
import dev.quoin.kv.consensus.catalog.CatalogState.Pool;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A mutable copy of the catalog state, which one command edits. */
final class Draft {
  final CatalogState before;
  String clusterId;
  int featureLevel;
  final Map<String, Node> nodes;
  final Map<String, Pool> pools;
  final Map<Long, Group> groups;
  final Map<String, KeyspaceRoute> keyspaces;
  long lastGroup;
  int lastKeyspace;
  final Map<Long, ActiveMove> moves;

  Draft(CatalogState before) {
    this.before = before;
    this.clusterId = before.clusterId();
    this.featureLevel = before.featureLevel();
    this.nodes = new TreeMap<>(before.nodes());
    this.pools = new TreeMap<>(before.pools());
    this.groups = new TreeMap<>(before.groups());
    this.keyspaces = new TreeMap<>(before.keyspaces());
    this.lastGroup = before.lastGroup();
    this.lastKeyspace = before.lastKeyspace();
    this.moves = new TreeMap<>(before.moves());
  }

  /** Adds a pool with a new group for each shard, and returns the first group's number. */
  long addPool(CatalogCommand.CreatePool create) {
    long first = lastGroup + 1;
    List<Long> numbers = new ArrayList<>();
    for (List<String> replicas : create.shards()) {
      lastGroup++;
      numbers.add(lastGroup);
      groups.put(lastGroup, Group.of(lastGroup, create.name(), replicas));
    }
    pools.put(create.name(), new Pool(create.name(), create.engine(), numbers, create.mode()));
    return first;
  }

  /** Adds a keyspace and returns its number. */
  int addKeyspace(CatalogCommand.CreateKeyspace create) {
    lastKeyspace++;
    keyspaces.put(create.name(), create.route(lastKeyspace));
    return lastKeyspace;
  }

  /** Returns the edited state in the next epoch, or the original state if nothing changed. */
  CatalogState finish() {
    CatalogState same = after(before.epoch());
    return same.equals(before) ? before : after(before.epoch() + 1);
  }

  private CatalogState after(long epoch) {
    return new CatalogState(
        clusterId,
        epoch,
        featureLevel,
        nodes,
        pools,
        groups,
        keyspaces,
        lastGroup,
        lastKeyspace,
        moves);
  }
}
