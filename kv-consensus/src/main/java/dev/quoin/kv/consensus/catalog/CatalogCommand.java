package dev.quoin.kv.consensus.catalog;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.consensus.catalog.CatalogState.Stage;
import dev.quoin.kv.consensus.placement.Move;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import dev.quoin.kv.spi.transport.Endpoint;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A change of the catalog. Immutable. {@link Refusal} says for what reasons it may be refused; what
 * is done already is done again without effect where that can be told, so that a command of unknown
 * fate may be repeated. Each, when it is accepted, answers with the epoch and the number it says.
 */
public sealed interface CatalogCommand {
  /**
   * Makes a cluster, once; the nodes are up at once. Answers 0.
   *
   * @param clusterId its id: a name
   * @param nodes its first nodes, under their incarnation 1
   * @param catalog the ids of those that hold the catalog: as many as the group has members
   * @param pool its first pool
   * @param keyspace its first keyspace, which cannot be dropped
   */
  record Bootstrap(
      String clusterId,
      List<NewNode> nodes,
      List<String> catalog,
      CreatePool pool,
      CreateKeyspace keyspace)
      implements CatalogCommand {
    /** Keeps copies. */
    public Bootstrap {
      nodes = List.copyOf(nodes);
      catalog = List.copyOf(catalog);
    }
  }

  /**
   * One of the first nodes.
   *
   * @param name its name
   * @param disk the number it drew when its disk was empty, not 0
   * @param featureLevel the highest level it understands
   * @param endpoints where it listens, by the name of the wire
   */
  record NewNode(String name, long disk, int featureLevel, Map<String, Endpoint> endpoints) {
    /** Keeps an ordered copy. */
    public NewNode {
      endpoints = Collections.unmodifiableSortedMap(new TreeMap<>(endpoints));
    }
  }

  /**
   * Says that a node is there and where, whenever it starts. One that nobody knew is to be admitted
   * then; one that comes with an empty disk is a new incarnation of itself. Answers its
   * incarnation.
   *
   * @param name its name
   * @param incarnation the one under which it is, or 0 if its disk was empty
   * @param disk the number it drew when its disk was empty, not 0
   * @param featureLevel the highest level it understands
   * @param endpoints where it listens, by the name of the wire
   */
  record RegisterNode(
      String name, int incarnation, long disk, int featureLevel, Map<String, Endpoint> endpoints)
      implements CatalogCommand {
    /** Keeps an ordered copy. */
    public RegisterNode {
      endpoints = Collections.unmodifiableSortedMap(new TreeMap<>(endpoints));
    }
  }

  /**
   * Lets a node have replicas: one that is new, or one that was being drained. Answers its
   * incarnation.
   *
   * @param name its name
   */
  record AdmitNode(String name) implements CatalogCommand {}

  /**
   * Begins to move the replicas of a node elsewhere. Answers its incarnation.
   *
   * @param name its name
   * @param force even if groups then have fewer copies than {@code Placement.COPIES}
   */
  record DrainNode(String name, boolean force) implements CatalogCommand {}

  /**
   * Ends a node's membership, once it holds no replica. Answers its incarnation.
   *
   * @param name its name
   */
  record RemoveNode(String name) implements CatalogCommand {}

  /**
   * Makes a pool. Answers the number of its first group; the others follow.
   *
   * @param name its name
   * @param engine the engine of its replicas
   * @param shards for each shard the ids of the nodes that hold it
   * @param mode how they agree
   */
  record CreatePool(String name, String engine, List<List<String>> shards, PoolMode mode)
      implements CatalogCommand {
    /** Keeps a copy. */
    public CreatePool {
      shards = shards.stream().map(List::copyOf).toList();
    }

    /** Makes a pool of the mode that every release knows. */
    public CreatePool(String name, String engine, List<List<String>> shards) {
      this(name, engine, shards, PoolMode.RAFT);
    }
  }

  /**
   * Makes a keyspace. Answers its number.
   *
   * @param name its name
   * @param pool the name of its pool
   * @param rule which part of a key is its route
   * @param keyLimitBytes the longest key
   * @param valueLimitBytes the longest value
   * @param maxKeyspaces it is refused if there are so many already; anything but {@link #NO_LIMIT}
   *     needs feature level 6
   */
  record CreateKeyspace(
      String name,
      String pool,
      RouteRule rule,
      int keyLimitBytes,
      int valueLimitBytes,
      int maxKeyspaces)
      implements CatalogCommand {
    /** Only the catalog's own limit applies. */
    public static final int NO_LIMIT = Integer.MAX_VALUE;

    /** Creates the command without a limit on the number of keyspaces. */
    public CreateKeyspace(
        String name, String pool, RouteRule rule, int keyLimitBytes, int valueLimitBytes) {
      this(name, pool, rule, keyLimitBytes, valueLimitBytes, NO_LIMIT);
    }

    /** Returns the keyspace that is made if it gets this number. */
    public KeyspaceRoute route(int number) {
      return new KeyspaceRoute(name, number, pool, rule, keyLimitBytes, valueLimitBytes);
    }
  }

  /**
   * Drops a keyspace with all its entries. Answers the number it had.
   *
   * @param name its name
   */
  record DropKeyspace(String name) implements CatalogCommand {}

  /**
   * Begins to move a replica. Answers the number of the group.
   *
   * @param move the move
   */
  record StartMove(Move move) implements CatalogCommand {}

  /**
   * Says that a step of the move under way is done. Answers the number of the group.
   *
   * @param group the number of the group
   * @param stage the step
   */
  record FinishStep(long group, Stage stage) implements CatalogCommand {}

  /**
   * Gives up the move under way, whose new replica is no member, and will not become one. Answers
   * the number of the group.
   *
   * @param group the number of the group
   */
  record AbandonMove(long group) implements CatalogCommand {}

  /**
   * Lets commands of a level be used from now on, for good. Answers the level.
   *
   * @param level the level
   */
  record RaiseFeatureLevel(int level) implements CatalogCommand {}

  /** Returns the binary form. */
  default Bytes encode() {
    return CatalogCommandCodec.encode(this);
  }

  /**
   * Returns the command of a binary form.
   *
   * @throws dev.quoin.kv.KvException INVALID_ARGUMENT with the place if it is not one,
   *     FORMAT_TOO_NEW
   */
  static CatalogCommand decode(Bytes input) {
    return CatalogCommandCodec.decode(input);
  }
}
