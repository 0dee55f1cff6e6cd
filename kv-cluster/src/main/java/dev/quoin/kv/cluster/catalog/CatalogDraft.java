package dev.quoin.kv.cluster.catalog;

import dev.quoin.kv.Capacity;
import dev.quoin.kv.cluster.catalog.CatalogState.ActiveMove;
import dev.quoin.kv.cluster.catalog.CatalogState.Group;
import dev.quoin.kv.cluster.catalog.CatalogState.Node;
import dev.quoin.kv.cluster.catalog.CatalogState.Pool;
import dev.quoin.kv.cluster.catalog.CatalogState.Quota;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** A mutable copy of the catalog state, which one command edits. */
final class CatalogDraft {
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
  final Set<Long> pinned;
  final Map<Integer, Quota> quotas;
  final Map<Integer, Capacity> capacities;

  /** The splits, by the number of their first child. */
  final Map<Long, Split> splits = new TreeMap<>();

  final Map<Long, Long> recoveries;

  CatalogDraft(CatalogState before) {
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
    this.pinned = new TreeSet<>(before.pinned());
    this.quotas = new TreeMap<>(before.quotas());
    this.capacities = new TreeMap<>(before.capacities());
    this.recoveries = new TreeMap<>(before.lineage().recoveries());
    before.lineage().splits().forEach(split -> splits.put(split.firstChild(), split));
  }

  void put(Split split) {
    splits.put(split.firstChild(), split);
  }

  /** Adds a group that is in no pool's list yet, and returns its number. */
  long addGroup(String pool, List<String> replicas) {
    lastGroup++;
    groups.put(lastGroup, Group.of(lastGroup, pool, replicas));
    return lastGroup;
  }

  void removeGroup(long group) {
    groups.remove(group);
    moves.remove(group);
    pinned.remove(group);
  }

  /** Returns the epoch that this command creates, which is unique. */
  long nextEpoch() {
    return before.epoch() + 1;
  }

  /** Adds a pool with a new group for each shard, and returns the first group's number. */
  long addPool(CatalogCommand.CreatePool create) {
    long first = lastGroup + 1;
    List<Long> numbers = new ArrayList<>();
    for (List<String> replicas : create.shards()) {
      numbers.add(addGroup(create.name(), replicas));
    }
    pools.put(
        create.name(),
        new Pool(create.name(), create.engine(), numbers, create.mode(), create.copies()));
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
    CatalogState same = in(before.epoch());
    return same.equals(before) ? before : in(nextEpoch());
  }

  CatalogState in(long epoch) {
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
        moves,
        pinned,
        quotas,
        capacities,
        new Lineage(List.copyOf(splits.values()), recoveries));
  }
}
