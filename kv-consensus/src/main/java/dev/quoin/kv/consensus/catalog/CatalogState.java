package dev.quoin.kv.consensus.catalog;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.consensus.placement.Move;
import dev.quoin.kv.consensus.placement.PlacedGroup;
import dev.quoin.kv.consensus.placement.Placement;
import dev.quoin.kv.consensus.raft.codec.NodeId;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import dev.quoin.kv.spi.transport.Endpoint;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the catalog knows after one of its commands. Immutable.
 *
 * @param clusterId the cluster; empty until it was bootstrapped
 * @param epoch grows with every change
 * @param featureLevel which commands all nodes understand; never falls
 * @param nodes the nodes by name, removed ones too
 * @param pools the pools by name, among them {@link #CATALOG_POOL}
 * @param groups the groups by number
 * @param keyspaces the keyspaces by name
 * @param lastGroup the highest number a group ever had
 * @param lastKeyspace the highest number a keyspace ever had
 * @param moves the moves in progress by group; at most one before feature level 6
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
    Map<Long, ActiveMove> moves) {
  /** The group of the catalog itself. */
  public static final long CATALOG_GROUP = 0;

  /** The pool that holds the catalog's group and nothing else, and no keyspace. */
  public static final String CATALOG_POOL = "catalog";

  /** What is known before the cluster was bootstrapped: nothing. */
  public static final CatalogState EMPTY =
      new CatalogState("", 0, 0, Map.of(), Map.of(), Map.of(), Map.of(), 0, 0, Map.of());

  /** What may be done with a node. Numbers are stable. */
  public enum NodeState {
    /** It is known, and waits for being admitted. */
    JOINING(1),
    /** It gets replicas. */
    UP(2),
    /** Its replicas go elsewhere. */
    DRAINING(3),
    /** It is no part of the cluster any more. */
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
   * A node.
   *
   * @param name its name
   * @param incarnation how often it began with an empty disk, from 1: under an earlier one it may
   *     have voted, which it has forgotten
   * @param disk the number it drew when it began with an empty disk
   * @param state what may be done with it
   * @param featureLevel the highest level it understands
   * @param endpoints where it listens, by the name of the wire
   */
  public record Node(
      String name,
      int incarnation,
      long disk,
      NodeState state,
      int featureLevel,
      Map<String, Endpoint> endpoints) {
    /** Keeps an ordered copy. */
    public Node {
      endpoints = Collections.unmodifiableSortedMap(new TreeMap<>(endpoints));
    }

    /** Returns the name of this incarnation, by which replicas go. */
    public String id() {
      return name + "#" + incarnation;
    }

    /** Returns whether the node was admitted and not removed. */
    public boolean isMember() {
      return state == NodeState.UP || state == NodeState.DRAINING;
    }

    /** Returns whether an id is of this node, under whatever incarnation. */
    boolean isIncarnation(@Nullable String id) {
      return id != null && id.startsWith(name + "#");
    }

    Node in(NodeState other) {
      return new Node(name, incarnation, disk, other, featureLevel, endpoints);
    }
  }

  /**
   * A pool.
   *
   * @param name its name
   * @param engine the engine of its replicas
   * @param groups the numbers of its groups, in the order of its shards
   * @param mode how the replicas of a group agree
   */
  public record Pool(String name, String engine, List<Long> groups, PoolMode mode) {
    /** Keeps a copy. */
    public Pool {
      groups = List.copyOf(groups);
    }
  }

  /**
   * A group.
   *
   * @param number its number
   * @param pool the name of its pool
   * @param originalMembers the ids of the nodes with which it began: who joins it later must know
   * @param replicas the ids of the nodes that hold it now
   * @param joined of the replicas that joined it later, the number under which each did
   */
  public record Group(
      long number,
      String pool,
      List<String> originalMembers,
      List<String> replicas,
      Map<String, Long> joined) {
    /** Keeps copies. */
    public Group {
      originalMembers = List.copyOf(originalMembers);
      replicas = List.copyOf(replicas);
      joined = Collections.unmodifiableSortedMap(new TreeMap<>(joined));
    }

    /** Returns a group that begins with these replicas. */
    static Group of(long number, String pool, List<String> replicas) {
      return new Group(number, pool, replicas, replicas, Map.of());
    }

    /** Returns who a node that holds it is in the group. */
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

  /** What is done next of a move. Numbers are stable. */
  public enum Stage {
    /** The new replica is made a member. */
    ADDING(1),
    /** The old replica is taken out. */
    REMOVING(2);

    private final int number;

    Stage(int number) {
      this.number = number;
    }

    int number() {
      return number;
    }
  }

  /**
   * A move that is under way.
   *
   * @param move the move
   * @param stage what is done next
   * @param number of the moves no other one has it; the new replica joins the group under it
   */
  public record ActiveMove(Move move, Stage stage, long number) {}

  /** Keeps ordered copies. */
  public CatalogState {
    nodes = Collections.unmodifiableSortedMap(new TreeMap<>(nodes));
    pools = Collections.unmodifiableSortedMap(new TreeMap<>(pools));
    groups = Collections.unmodifiableSortedMap(new TreeMap<>(groups));
    keyspaces = Collections.unmodifiableSortedMap(new TreeMap<>(keyspaces));
    moves = Collections.unmodifiableSortedMap(new TreeMap<>(moves));
  }

  /** Returns the binary form. */
  public Bytes encode() {
    return CatalogStateCodec.encode(new CatalogStateCodec.Snapshot(0, this));
  }

  /**
   * Returns the state of a binary form.
   *
   * @throws dev.quoin.kv.KvException INVALID_ARGUMENT with the place if it is not one,
   *     FORMAT_TOO_NEW
   */
  public static CatalogState decode(Bytes input) {
    return CatalogStateCodec.decode(input).state();
  }

  /** Returns the same with other keyspaces, in the next epoch. */
  public CatalogState withKeyspaces(Map<String, KeyspaceRoute> others, int last) {
    return new CatalogState(
        clusterId, epoch + 1, featureLevel, nodes, pools, groups, others, lastGroup, last, moves);
  }

  /** Returns whether the cluster was bootstrapped. */
  public boolean isBootstrapped() {
    return !clusterId.isEmpty();
  }

  /**
   * Returns whether a keyspace was dropped, so that its entries may be deleted. One that this state
   * has not heard of yet was not.
   */
  public boolean isDropped(int keyspace) {
    return keyspace <= lastKeyspace
        && keyspaces.values().stream().noneMatch(other -> other.number() == keyspace);
  }

  /**
   * Returns who a node is in a group, or is about to become in it; null if it is to hold no replica
   * of it.
   *
   * @param node the id of the node
   */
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

  /** Returns the ids of the nodes that may hold replicas. */
  public Set<String> usable() {
    Set<String> ids = new TreeSet<>();
    for (Node node : nodes.values()) {
      if (node.state() == NodeState.UP) {
        ids.add(node.id());
      }
    }
    return ids;
  }

  /** Returns the groups with their replicas, in the form in which they are placed. */
  public List<PlacedGroup> placed() {
    return groups.values().stream()
        .map(group -> new PlacedGroup(group.number(), group.pool(), group.replicas()))
        .toList();
  }

  /**
   * Returns the move to start next, assuming that those in progress will finish.
   *
   * @param isPossible whether a move can make progress now
   */
  public Optional<Move> nextMove(Predicate<Move> isPossible) {
    if (!isBootstrapped() || (!moves.isEmpty() && featureLevel < FeatureLevel.IDENTITIES)) {
      return Optional.empty();
    }
    List<PlacedGroup> planned = placed().stream().map(this::afterMove).toList();
    return Placement.moves(planned, usable(), Placement.COPIES).stream()
        .filter(next -> !moves.containsKey(next.group()) && isPossible.test(next))
        .findFirst();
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

  /** Returns whether every replica is where it should be. */
  public boolean isSettled() {
    return moves.isEmpty() && nextMove(move -> true).isEmpty();
  }

  /** Returns the groups of which a node holds a replica, under whatever incarnation. */
  List<Long> held(Node node) {
    return groups.values().stream()
        .filter(group -> group.replicas().stream().anyMatch(node::isIncarnation))
        .map(Group::number)
        .toList();
  }

  /** Returns the map for clients and nodes, as {@link #shardMap(LongFunction)}, without leaders. */
  public ShardMap shardMap() {
    return shardMap(group -> null);
  }

  /**
   * Returns the map for clients and nodes. Replicas of earlier incarnations are not in it, since
   * nobody answers for them.
   *
   * @param leaders names the node that is thought to lead a group, or null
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
          throw new IllegalStateException("pool " + pool.name() + " has no group " + number);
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
