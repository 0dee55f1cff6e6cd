package dev.quoin.kv.cluster.catalog;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Capacity;
import dev.quoin.kv.cluster.placement.Move;
import dev.quoin.kv.cluster.placement.PlacedGroup;
import dev.quoin.kv.cluster.placement.Placement;
import dev.quoin.kv.cluster.placement.Topology;
import dev.quoin.kv.core.export.KeyspaceDefinition;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import dev.quoin.kv.spi.transport.Endpoint;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The cluster's metadata at one epoch. Immutable.
 *
 * @param clusterId the cluster's id; empty until the cluster is bootstrapped
 * @param epoch increases with every change
 * @param featureLevel the enabled feature level, which all nodes support; never decreases
 * @param nodes the nodes by name, including removed ones
 * @param pools the pools by name, including {@link #CATALOG_POOL}
 * @param lastGroup the highest group number ever assigned
 * @param lastKeyspace the highest keyspace number ever assigned
 * @param moves the moves in progress by group; at most one before feature level 6
 * @param pinned the groups whose replicas must not move, because an operator cancelled a move
 * @param quotas the quotas by keyspace number
 * @param capacities the capacities of the keyspaces that have one, by keyspace number
 */
public record CatalogState(
    String clusterId,
    long epoch,
    int featureLevel,
    Map<String, Node> nodes,
    Map<String, Pool> pools,
    Map<Long, Group> groups,
    Map<String, KeyspaceRoute> keyspaces,
    long lastGroup,
    int lastKeyspace,
    Map<Long, ActiveMove> moves,
    Set<Long> pinned,
    Map<Integer, Quota> quotas,
    Map<Integer, Capacity> capacities,
    Lineage lineage) {
  /** The number of the Raft group that replicates the catalog. */
  public static final long CATALOG_GROUP = 0;

  /** The pool that contains only the catalog's group. It has no keyspaces. */
  public static final String CATALOG_POOL = "catalog";

  /** The state before the cluster is bootstrapped. */
  public static final CatalogState EMPTY =
      new CatalogState(
          "",
          0,
          0,
          Map.of(),
          Map.of(),
          Map.of(),
          Map.of(),
          0,
          0,
          Map.of(),
          Set.of(),
          Map.of(),
          Map.of(),
          Lineage.NONE);

  /** The lifecycle state of a node. The numbers are persisted and must not change. */
  public enum NodeState {
    /** The node is registered and waiting to be admitted. */
    JOINING(1),
    /** The node can be assigned replicas. */
    UP(2),
    /** The node's replicas are being moved to other nodes. */
    DRAINING(3),
    /** The node is no longer part of the cluster. */
    REMOVED(4);

    private final int number;

    NodeState(int number) {
      this.number = number;
    }

    int number() {
      return number;
    }
  }

  /**
   * A registered node.
   *
   * @param incarnation how many times the node has started with an empty disk, from 1; each
   *     incarnation is a separate voter, because it has lost the votes of the earlier ones
   * @param disk the random id that the node chose for its empty disk
   * @param featureLevel the highest feature level that the node supports
   * @param endpoints the node's endpoints, by protocol name
   */
  public record Node(
      String name,
      int incarnation,
      long disk,
      NodeState state,
      int featureLevel,
      Map<String, Endpoint> endpoints,
      Traits traits) {
    public Node {
      endpoints = Collections.unmodifiableSortedMap(new TreeMap<>(endpoints));
    }

    /** Returns the id of this incarnation, such as {@code n1#2}, to which replicas are assigned. */
    public String id() {
      return name + "#" + incarnation;
    }

    /** Returns whether the node was admitted and not removed. */
    public boolean isMember() {
      return state == NodeState.UP || state == NodeState.DRAINING;
    }

    /** Returns whether {@code id} denotes any incarnation of this node. */
    boolean isIncarnation(@Nullable String id) {
      return id != null && id.startsWith(name + "#");
    }

    Node withState(NodeState other) {
      return new Node(name, incarnation, disk, other, featureLevel, endpoints, traits);
    }

    Node withTraits(Traits other) {
      return new Node(name, incarnation, disk, state, featureLevel, endpoints, other);
    }
  }

  /**
   * What placement must know about a node.
   *
   * @param zone its failure domain, or empty
   * @param isLost whether it has been down for so long that its replicas are rebuilt elsewhere
   * @param isInMaintenance whether it passes the leadership of its groups to other nodes
   */
  public record Traits(String zone, boolean isLost, boolean isInMaintenance) {
    static final Traits NONE = new Traits("", false, false);

    Traits lost(boolean now) {
      return new Traits(zone, now, isInMaintenance);
    }
  }

  /**
   * The limit on the total size of a keyspace's keys and values, and whether it was found exceeded.
   */
  public record Quota(long bytes, boolean isExceeded) {}

  /**
   * A set of shards with a common engine and replication mode. Its groups are in shard order, and
   * each should have {@code copies} replicas.
   */
  public record Pool(String name, String engine, List<Long> groups, PoolMode mode, int copies) {
    public Pool {
      groups = List.copyOf(groups);
    }

    Pool withGroups(List<Long> others) {
      return new Pool(name, engine, others, mode, copies);
    }
  }

  /**
   * The replicas of one shard, or of the catalog.
   *
   * @param originalMembers the ids of its initial nodes, which a joining replica needs
   * @param replicas the ids of the nodes that hold it now
   * @param joined for each replica that was added later, the number of the move that added it
   */
  public record Group(
      long number,
      String pool,
      List<String> originalMembers,
      List<String> replicas,
      Map<String, Long> joined) {
    public Group {
      originalMembers = List.copyOf(originalMembers);
      replicas = List.copyOf(replicas);
      joined = Collections.unmodifiableSortedMap(new TreeMap<>(joined));
    }

    static Group of(long number, String pool, List<String> replicas) {
      return new Group(number, pool, replicas, replicas, Map.of());
    }

    /** Returns the member id that a node with a replica has in this group. */
    public NodeId member(String node) {
      Long number = joined.get(node);
      return number == null ? new NodeId(node) : new NodeId(node).joined(number);
    }

    Group with(String node, long number) {
      List<String> more = new ArrayList<>(replicas);
      more.add(node);
      Map<String, Long> numbers = new TreeMap<>(joined);
      numbers.put(node, number);
      return new Group(this.number, pool, originalMembers, more, numbers);
    }

    Group without(String node) {
      List<String> fewer = new ArrayList<>(replicas);
      fewer.remove(node);
      Map<String, Long> numbers = new TreeMap<>(joined);
      numbers.remove(node);
      return new Group(number, pool, originalMembers, fewer, numbers);
    }
  }

  /** The stage of a move. The numbers are persisted and must not change. */
  public enum Stage {
    /** The new replica is being added to the group. */
    ADDING(1),
    /** The old replica is being removed from the group. */
    REMOVING(2);

    private final int number;

    Stage(int number) {
      this.number = number;
    }

    int number() {
      return number;
    }
  }

  /** A move in progress. Its unique number becomes part of the new replica's member id. */
  public record ActiveMove(Move move, Stage stage, long number) {}

  public CatalogState {
    nodes = Collections.unmodifiableSortedMap(new TreeMap<>(nodes));
    pools = Collections.unmodifiableSortedMap(new TreeMap<>(pools));
    groups = Collections.unmodifiableSortedMap(new TreeMap<>(groups));
    keyspaces = Collections.unmodifiableSortedMap(new TreeMap<>(keyspaces));
    moves = Collections.unmodifiableSortedMap(new TreeMap<>(moves));
    pinned = Collections.unmodifiableSortedSet(new TreeSet<>(pinned));
    quotas = Collections.unmodifiableSortedMap(new TreeMap<>(quotas));
    capacities = Collections.unmodifiableSortedMap(new TreeMap<>(capacities));
  }

  public Bytes encode() {
    return CatalogStateCodec.encode(new CatalogStateCodec.Snapshot(0, this));
  }

  /** Decodes a state, or throws INVALID_ARGUMENT (with the offset) or FORMAT_TOO_NEW. */
  public static CatalogState decode(Bytes input) {
    return CatalogStateCodec.decode(input).state();
  }

  /** Returns the definition of each keyspace. */
  public List<KeyspaceDefinition> definitions() {
    return keyspaces.values().stream().map(this::definition).toList();
  }

  private KeyspaceDefinition definition(KeyspaceRoute route) {
    Quota quota = quotas.get(route.number());
    return new KeyspaceDefinition(
        route,
        quota == null ? KeyspaceDefinition.NO_QUOTA : quota.bytes(),
        capacities.getOrDefault(route.number(), Capacity.UNLIMITED));
  }

  /** Returns a copy in the next epoch, with other keyspaces and highest keyspace number. */
  public CatalogState withKeyspaces(Collection<KeyspaceDefinition> others, int last) {
    Map<String, KeyspaceRoute> routes = new TreeMap<>();
    Map<Integer, Quota> otherQuotas = new TreeMap<>();
    Map<Integer, Capacity> otherCapacities = new TreeMap<>();
    for (KeyspaceDefinition keyspace : others) {
      KeyspaceRoute route = keyspace.route();
      routes.put(route.name(), route);
      if (keyspace.quotaBytes() != KeyspaceDefinition.NO_QUOTA) {
        otherQuotas.put(route.number(), new Quota(keyspace.quotaBytes(), false));
      }
      if (!keyspace.capacity().isUnlimited()) {
        otherCapacities.put(route.number(), keyspace.capacity());
      }
    }

    return new CatalogState(
        clusterId,
        epoch + 1,
        featureLevel,
        nodes,
        pools,
        groups,
        routes,
        lastGroup,
        last,
        moves,
        pinned,
        otherQuotas,
        otherCapacities,
        lineage);
  }

  public boolean isBootstrapped() {
    return !clusterId.isEmpty();
  }

  /** Returns whether a group belongs to an eventual pool. */
  public boolean isEventual(long group) {
    Group known = groups.get(group);
    Pool pool = known == null ? null : pools.get(known.pool());
    return pool != null && pool.mode() == PoolMode.EVENTUAL;
  }

  /**
   * Returns whether a keyspace was dropped, so that its entries may be deleted. Returns false for a
   * keyspace that is newer than this state.
   */
  public boolean isDropped(int keyspace) {
    return keyspace <= lastKeyspace
        && keyspaces.values().stream().noneMatch(other -> other.number() == keyspace);
  }

  /** Returns the member id of a node id in a group that it is in or is joining, or else null. */
  public @Nullable NodeId member(long group, String node) {
    Group known = groups.get(group);
    if (known != null && known.replicas().contains(node)) {
      return known.member(node);
    }
    ActiveMove active = moves.get(group);
    return active != null && node.equals(active.move().add())
        ? new NodeId(node).joined(active.number())
        : null;
  }

  /** Returns the ids of the nodes that are UP and not lost, and so can be assigned replicas. */
  public Set<String> usable() {
    return topology().nodes();
  }

  /** Returns the usable nodes as input for {@link Placement}. */
  public Topology topology() {
    Map<String, String> zones = new TreeMap<>();
    for (Node node : nodes.values()) {
      if (node.state() == NodeState.UP && !node.traits().isLost()) {
        zones.put(node.id(), node.traits().zone());
      }
    }
    return new Topology(zones, this::copies);
  }

  /** Returns how many replicas a pool's groups should have. The catalog has as many as any pool. */
  public int copies(String pool) {
    if (pool.equals(CATALOG_POOL)) {
      return pools.values().stream().mapToInt(Pool::copies).max().orElse(Placement.COPIES);
    }
    Pool known = pools.get(pool);
    return known == null ? Placement.COPIES : known.copies();
  }

  /** Returns the pools that hold data, oldest first. */
  public List<Pool> dataPools() {
    return pools.values().stream()
        .filter(pool -> !pool.name().equals(CATALOG_POOL))
        .sorted(Comparator.comparing(pool -> pool.groups().get(0), lineage.order()))
        .toList();
  }

  /**
   * Returns the groups that are in the shard map, which omits those that a split fills or retires.
   */
  public List<Group> serving() {
    return groups.values().stream().filter(group -> isServing(group.number())).toList();
  }

  /**
   * Returns the groups that would lose their majority with one zone, although the nodes are in
   * several.
   */
  public List<Long> crowdedGroups() {
    Map<String, String> zones = new TreeMap<>();
    nodes.values().stream()
        .filter(Node::isMember)
        .forEach(node -> zones.put(node.id(), node.traits().zone()));
    Topology all = new Topology(zones, this::copies);
    return serving().stream()
        .filter(group -> !moves.containsKey(group.number()) && all.isCrowded(group.replicas()))
        .map(Group::number)
        .toList();
  }

  public boolean isInMaintenance(String name) {
    Node node = nodes.get(name);
    return node != null && node.traits().isInMaintenance();
  }

  public boolean isServing(long group) {
    return groups.containsKey(group)
        && !(lineage.isChanging() && (lineage.isFilling(group) || lineage.isRetired(group)));
  }

  /**
   * Returns the replicas for {@code shards} new groups, placed with regard to the other pools. If
   * the pool exists, they are to replace its groups.
   */
  public List<List<String>> place(String pool, int shards, int copies) {
    List<PlacedGroup> all =
        new ArrayList<>(
            placed().stream()
                .filter(group -> !group.pool().equals(pool))
                .map(this::afterMove)
                .toList());
    for (long group = lastGroup + 1; group <= lastGroup + shards; group++) {
      all.add(new PlacedGroup(group, pool, List.of()));
    }
    return Placement.place(
            all,
            new Topology(topology().zones(), name -> name.equals(pool) ? copies : copies(name)))
        .stream()
        .filter(group -> group.group() > lastGroup)
        .map(PlacedGroup::replicas)
        .toList();
  }

  /** Returns the serving groups and their replicas as input for {@link Placement}. */
  public List<PlacedGroup> placed() {
    return serving().stream()
        .map(group -> new PlacedGroup(group.number(), group.pool(), group.replicas()))
        .toList();
  }

  /** Returns the next move that can start now, assuming that those in progress will finish. */
  public Optional<Move> nextMove(Predicate<Move> isPossible) {
    if (!isBootstrapped() || (!moves.isEmpty() && featureLevel < Levels.CONCURRENT_MOVES)) {
      return Optional.empty();
    }
    List<PlacedGroup> planned = placed().stream().map(this::afterMove).toList();
    return Placement.moves(planned, topology()).stream()
        .filter(
            next -> !moves.containsKey(next.group()) && isWorthwhile(next) && isPossible.test(next))
        .findFirst();
  }

  private boolean isWorthwhile(Move move) {
    Node from = move.remove() == null ? null : nodes.get(new NodeId(move.remove()).name());
    boolean isOfCurrentDisk =
        from != null && from.state() == NodeState.UP && from.id().equals(move.remove());
    if (from != null && isOfCurrentDisk) {
      // A lost node may return, so it keeps a replica that nothing can replace. A group that is
      // being split is about to be replaced, so it is not moved just for balance.
      if (from.traits().isLost()
          ? move.add() == null
          : lineage.pending(Objects.requireNonNull(groups.get(move.group())).pool()) != null) {
        return false;
      }
    }
    return !pinned.contains(move.group());
  }

  private PlacedGroup afterMove(PlacedGroup group) {
    ActiveMove active = moves.get(group.group());
    if (active == null) {
      return group;
    }
    List<String> replicas = new ArrayList<>(group.replicas());
    String add = active.move().add();
    if (add != null && !replicas.contains(add)) {
      replicas.add(add);
    }
    replicas.remove(active.move().remove());
    return new PlacedGroup(group.group(), group.pool(), replicas);
  }

  /** Returns whether no move is in progress or needed. */
  public boolean isSettled() {
    return moves.isEmpty() && nextMove(move -> true).isEmpty();
  }

  /** Returns the groups that have a replica on any incarnation of a node. */
  List<Long> held(Node node) {
    return groups.values().stream()
        .filter(group -> group.replicas().stream().anyMatch(node::isIncarnation))
        .map(Group::number)
        .toList();
  }

  /** Returns the groups that keep a node from being removed, by a replica or by a move. */
  public Set<Long> involving(Node node) {
    Set<Long> found = new TreeSet<>(held(node));
    moves.forEach((group, active) -> {
      if (node.isIncarnation(active.move().add()) || node.isIncarnation(active.move().remove())) {
        found.add(group);
      }
    });
    return found;
  }

  /** Returns the shard map without leaders; see {@link #shardMap(LongFunction)}. */
  public ShardMap shardMap() {
    return shardMap(group -> null);
  }

  /**
   * Returns the shard map that clients and nodes route by. It omits the replicas of earlier
   * incarnations, which no longer exist.
   *
   * @param leaders returns the name of a group's presumed leader, or null
   */
  public ShardMap shardMap(LongFunction<@Nullable String> leaders) {
    Map<String, ShardMap.Node> members = new TreeMap<>();
    Map<String, String> names = new TreeMap<>();
    for (Node node : nodes.values()) {
      if (node.state() != NodeState.REMOVED) {
        members.put(node.name(), new ShardMap.Node(node.name(), node.endpoints()));
        names.put(node.id(), node.name());
      }
    }
    Map<String, ShardMap.Pool> mapped = new TreeMap<>();
    for (Pool pool : pools.values()) {
      List<ShardMap.Shard> shards = new ArrayList<>();
      for (long number : pool.groups()) {
        Group group = groups.get(number);
        if (group == null) {
          throw new IllegalStateException(
              "pool " + pool.name() + " refers to unknown group " + number);
        }
        List<String> replicas =
            group.replicas().stream().map(names::get).flatMap(Stream::ofNullable).toList();
        String leader = leaders.apply(number);
        shards.add(
            new ShardMap.Shard(
                number, replicas, leader != null && replicas.contains(leader) ? leader : null));
      }
      mapped.put(pool.name(), new ShardMap.Pool(pool.name(), shards));
    }
    return new ShardMap(clusterId, epoch, members, mapped, keyspaces);
  }
}
