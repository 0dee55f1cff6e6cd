package dev.quoin.kv.cluster.catalog;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Capacity;
import dev.quoin.kv.cluster.catalog.CatalogState.Stage;
import dev.quoin.kv.cluster.placement.Move;
import dev.quoin.kv.cluster.placement.Placement;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import dev.quoin.kv.spi.transport.Endpoint;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A change to the catalog. Immutable. Commands are idempotent wherever a repetition can be
 * detected, so that a command in doubt can be retried. An accepted command returns the epoch and a
 * number, which each command documents as its result. {@link Refusal} lists the reasons for
 * refusing one.
 */
public sealed interface CatalogCommand {
  /**
   * Creates the cluster, with all of its nodes UP. Accepted only once. The result is 0.
   *
   * @param clusterId the cluster's id, which must be a valid name
   * @param nodes the initial nodes, each in incarnation 1
   * @param catalog the ids of the nodes that hold the catalog's replicas
   */
  record Bootstrap(
      String clusterId,
      List<NewNode> nodes,
      List<String> catalog,
      CreatePool pool,
      CreateKeyspace keyspace)
      implements CatalogCommand {
    public Bootstrap {
      nodes = List.copyOf(nodes);
      catalog = List.copyOf(catalog);
    }
  }

  /** One of a cluster's initial nodes. See {@link RegisterNode} for its fields. */
  record NewNode(String name, long disk, int featureLevel, Map<String, Endpoint> endpoints) {
    public NewNode {
      endpoints = Collections.unmodifiableSortedMap(new TreeMap<>(endpoints));
    }
  }

  /**
   * Registers a starting node and its endpoints. An unknown node becomes JOINING and must be
   * admitted; a known node with an empty disk gets a new incarnation. The result is the node's
   * incarnation.
   *
   * @param incarnation the node's current incarnation, or 0 if its disk was empty
   * @param disk the random nonzero id that the node chose for its empty disk
   * @param featureLevel the highest feature level that the node supports
   * @param endpoints the node's endpoints, by protocol name
   */
  record RegisterNode(
      String name, int incarnation, long disk, int featureLevel, Map<String, Endpoint> endpoints)
      implements CatalogCommand {
    public RegisterNode {
      endpoints = Collections.unmodifiableSortedMap(new TreeMap<>(endpoints));
    }
  }

  /** Allows a joining or draining node to hold replicas. The result is the node's incarnation. */
  record AdmitNode(String name) implements CatalogCommand {}

  /**
   * Starts moving all replicas off a node. The result is the node's incarnation.
   *
   * @param force whether to drain even if fewer than {@code Placement.COPIES} nodes remain
   */
  record DrainNode(String name, boolean force) implements CatalogCommand {}

  /** Removes a node that holds no replicas. The result is the node's incarnation. */
  record RemoveNode(String name) implements CatalogCommand {}

  /**
   * Creates a pool with consecutively numbered groups. The result is the first group's number.
   *
   * @param shards for each shard, the ids of the nodes that hold its replicas
   * @param copies how many replicas a shard should have; any value but {@link Placement#COPIES}
   *     needs feature level 10
   */
  record CreatePool(
      String name, String engine, List<List<String>> shards, PoolMode mode, int copies)
      implements CatalogCommand {
    public CreatePool {
      shards = shards.stream().map(List::copyOf).toList();
    }

    /** Creates the command for a pool with the usual number of replicas. */
    public CreatePool(String name, String engine, List<List<String>> shards, PoolMode mode) {
      this(name, engine, shards, mode, Placement.COPIES);
    }

    /** Creates the command for a Raft pool, which every release supports. */
    public CreatePool(String name, String engine, List<List<String>> shards) {
      this(name, engine, shards, PoolMode.RAFT);
    }
  }

  /**
   * Creates a keyspace. The result is its number.
   *
   * @param rule selects the part of a key that determines its shard
   * @param maxKeyspaces the command is refused if this many keyspaces already exist; any value but
   *     {@link #NO_LIMIT} needs feature level 6
   */
  record CreateKeyspace(
      String name,
      String pool,
      RouteRule rule,
      int keyLimitBytes,
      int valueLimitBytes,
      int maxKeyspaces)
      implements CatalogCommand {
    /** The value of {@code maxKeyspaces} with which only the catalog's own limit applies. */
    public static final int NO_LIMIT = Integer.MAX_VALUE;

    /** Creates the command without a limit on the number of keyspaces. */
    public CreateKeyspace(
        String name, String pool, RouteRule rule, int keyLimitBytes, int valueLimitBytes) {
      this(name, pool, rule, keyLimitBytes, valueLimitBytes, NO_LIMIT);
    }

    /** Returns the keyspace that this command creates if it is assigned {@code number}. */
    public KeyspaceRoute route(int number) {
      return new KeyspaceRoute(name, number, pool, rule, keyLimitBytes, valueLimitBytes);
    }
  }

  /** Drops a keyspace and all of its entries. The result is the keyspace's number. */
  record DropKeyspace(String name, int number) implements CatalogCommand {
    /** Drops whichever keyspace has the name, which the number 0 stands for. */
    public DropKeyspace(String name) {
      this(name, 0);
    }
  }

  /**
   * Raises those limits of a keyspace that are lower. Needs {@link Levels#LONG_KEYS}. The result is
   * the keyspace's number.
   */
  record RaiseLimits(String keyspace, int keyBytes, int valueBytes) implements CatalogCommand {}

  /** Starts moving a replica. The result is the group's number. */
  record StartMove(Move move) implements CatalogCommand {}

  /** Records that a stage of a group's move is complete. The result is the group's number. */
  record FinishStep(long group, Stage stage) implements CatalogCommand {}

  /** Abandons a move whose new replica is not a member yet. The result is the group's number. */
  record AbandonMove(long group) implements CatalogCommand {}

  /** Irreversibly raises the cluster's feature level. The result is the new level. */
  record RaiseFeatureLevel(int level) implements CatalogCommand {}

  /**
   * A command that needs {@link Levels#ELASTIC_POOLS}. Its result is 0 unless it says otherwise.
   */
  sealed interface Elastic extends CatalogCommand {}

  /** Records a node's zone. */
  record SetZone(String node, String zone) implements Elastic {}

  /** Sets whether a node has been down for so long that its replicas are rebuilt elsewhere. */
  record SetLost(String node, boolean isLost) implements Elastic {}

  /** Sets whether a node passes the leadership of its groups to other nodes. */
  record SetMaintenance(String node, boolean isInMaintenance) implements Elastic {}

  /** Cancels a group's move, and starts no other move of that group until {@link ResumeMoves}. */
  record CancelMove(long group) implements Elastic {}

  /** Lets the replicas of all groups move again. */
  record ResumeMoves() implements Elastic {}

  /** Sets a keyspace's quota, or removes it if {@code bytes} is 0. */
  record SetQuota(String keyspace, long bytes) implements Elastic {}

  /** Sets or removes a keyspace's capacity. */
  record SetCapacity(String keyspace, Capacity capacity) implements Elastic {}

  /**
   * Records whether a keyspace exceeds its quota, provided that the quota is still {@code bytes}.
   */
  record JudgeQuota(int keyspace, long bytes, boolean isExceeded) implements Elastic {}

  /**
   * Creates the children of a {@link Split}.
   *
   * @param children for each child, the ids of the nodes that hold its replicas
   */
  record StartSplit(String pool, List<List<String>> children, long baseIndex, long bytes)
      implements Elastic {
    public StartSplit {
      children = children.stream().map(List::copyOf).toList();
    }
  }

  /**
   * Begins a new attempt of a split, after which no earlier one can finish. The result is the
   * attempt.
   */
  record RenewSplit(long firstChild) implements Elastic {}

  /** The cutover of a split: replaces the pool's groups with their children. */
  record FinishSplit(long firstChild, long attempt, Map<Long, Long> boundaries) implements Elastic {
    public FinishSplit {
      boundaries = Collections.unmodifiableSortedMap(new TreeMap<>(boundaries));
    }
  }

  /** Cancels a pool's split before its cutover, and removes the children. */
  record CancelSplit(String pool) implements Elastic {}

  /**
   * Takes a split that is cancelled or past its cutover to its next stage, if it is in {@code
   * stage}.
   */
  record EndSplit(long firstChild, Split.Stage stage) implements Elastic {}

  /**
   * Replaces a group that has lost its majority with the replica on one node.
   *
   * @param survivor the name of that node
   * @param lost the names of the nodes that are down
   */
  record RecoverGroup(long group, String survivor, List<String> lost) implements Elastic {
    public RecoverGroup {
      lost = List.copyOf(lost);
    }
  }

  /**
   * Replaces a group that has lost all its replicas with an empty one.
   *
   * @param node the name of the node that gets the first replica
   * @param lost the names of the nodes that are down
   */
  record RecreateGroup(long group, String node, List<String> lost) implements Elastic {
    public RecreateGroup {
      lost = List.copyOf(lost);
    }
  }

  default Bytes encode() {
    return CommandKinds.encode(this);
  }

  /** Decodes a command, or throws INVALID_ARGUMENT (with the offset) or FORMAT_TOO_NEW. */
  static CatalogCommand decode(Bytes input) {
    return CommandKinds.decode(input);
  }
}
