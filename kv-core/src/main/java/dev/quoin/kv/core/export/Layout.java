package dev.quoin.kv.core.export;

import dev.quoin.kv.Capacity;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.internal.Internal;
import dev.quoin.kv.spi.message.ClusterStatus;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The metadata of a store or cluster: everything but its entries. Immutable.
 *
 * @param store the identity of the data, which a restore preserves
 * @param timeline identifies one change history. A restore starts a new timeline, and so does every
 *     opening of an embedded store or standalone node
 * @param engine the name of the engine
 * @param nodes the names of the nodes; empty unless this is a cluster
 * @param pools the pools, oldest first
 * @param keyspaces the keyspaces, including recently dropped ones
 * @param lastKeyspace the highest keyspace number ever assigned
 * @param millis the time that this layout describes, in milliseconds since 1970
 */
@Internal
public record Layout(
    String store,
    String timeline,
    String engine,
    List<String> nodes,
    List<Pool> pools,
    List<Lifetime> keyspaces,
    int lastKeyspace,
    long millis) {
  private static final int MAX_NAME_BYTES = 255;

  /** A pool, its groups in shard order, and the number of replicas that each should have. */
  public record Pool(String name, PoolMode mode, List<Long> groups, int replicas) {
    /** Creates a pool with the default number of replicas. */
    public Pool(String name, PoolMode mode, List<Long> groups) {
      this(name, mode, groups, ClusterStatus.COPIES);
    }
  }

  /** A keyspace and the times at which it was created and dropped. */
  public record Lifetime(KeyspaceDefinition definition, long createdMillis, long droppedMillis) {
    /** The drop time of a keyspace that still exists. */
    public static final long NEVER = Long.MAX_VALUE;

    public KeyspaceRoute route() {
      return definition.route();
    }

    public Lifetime with(KeyspaceDefinition other) {
      return new Lifetime(other, createdMillis, droppedMillis);
    }

    /** Returns whether the keyspace existed at the end of the given millisecond. */
    public boolean covers(long millis) {
      return createdMillis <= millis && millis < droppedMillis;
    }
  }

  public boolean isCluster() {
    return !nodes.isEmpty();
  }

  public Pool pool(KeyspaceRoute keyspace) {
    return pools.stream()
        .filter(pool -> pool.name().equals(keyspace.pool()))
        .findFirst()
        .orElseThrow();
  }

  /** Returns the groups that have a change history: all except those of eventual pools. */
  public List<Long> orderedGroups() {
    return pools.stream()
        .filter(pool -> pool.mode() == PoolMode.RAFT)
        .flatMap(pool -> pool.groups().stream())
        .toList();
  }

  /** Returns the keyspaces that existed at {@link #millis}, by name. */
  public SortedMap<String, KeyspaceDefinition> definitions() {
    SortedMap<String, KeyspaceDefinition> byName = new TreeMap<>();
    keyspaces.stream()
        .filter(keyspace -> keyspace.covers(millis))
        .map(Lifetime::definition)
        .forEach(each ->
            byName.merge(
                each.route().name(),
                each,
                (a, b) -> a.route().number() > b.route().number() ? a : b));
    return byName;
  }

  /** Returns the routes of the {@link #definitions}. */
  public SortedMap<String, KeyspaceRoute> routes() {
    SortedMap<String, KeyspaceRoute> routes = new TreeMap<>();
    definitions().forEach((name, definition) -> routes.put(name, definition.route()));
    return routes;
  }

  public Layout at(long other) {
    return new Layout(store, timeline, engine, nodes, pools, keyspaces, lastKeyspace, other);
  }

  public Layout withKeyspaces(Collection<Lifetime> others) {
    return new Layout(
        store, timeline, engine, nodes, pools, List.copyOf(others), lastKeyspace, millis);
  }

  /** Writes everything but the {@link LayoutSupplement}. */
  public void write(BinaryWriter out) {
    out.text(store).text(timeline).text(engine).list(nodes, out::text);
    out.list(
        pools,
        pool ->
            out.text(pool.name())
                .flag(pool.mode() == PoolMode.EVENTUAL)
                .list(pool.groups(), out::number));
    out.list(
        keyspaces,
        keyspace -> {
          KeyspaceRoute route = keyspace.route();
          out.text(route.name()).number(route.number()).text(route.pool());
          out.text(route.rule().toString());
          out.number(route.keyLimitBytes()).number(route.valueLimitBytes());
          out.number(keyspace.createdMillis()).number(keyspace.droppedMillis());
        });
    out.number(lastKeyspace).number(millis);
  }

  public static Layout read(BinaryReader in) {
    return new Layout(
        name(in),
        name(in),
        name(in),
        in.list("nodes", Layout::name),
        in.list("pools", Layout::readPool),
        in.list("keyspaces", Layout::readLifetime),
        number(in),
        in.number());
  }

  private static Pool readPool(BinaryReader in) {
    return new Pool(
        name(in),
        in.flag("mode") ? PoolMode.EVENTUAL : PoolMode.RAFT,
        in.list("groups", BinaryReader::number));
  }

  private static Lifetime readLifetime(BinaryReader in) {
    KeyspaceRoute route =
        new KeyspaceRoute(
            name(in), number(in), name(in), RouteRule.parse(name(in)), number(in), number(in));
    return new Lifetime(KeyspaceDefinition.of(route, Capacity.UNLIMITED), in.number(), in.number());
  }

  private static String name(BinaryReader in) {
    return in.text("name", MAX_NAME_BYTES);
  }

  private static int number(BinaryReader in) {
    return in.number("number", 0, Integer.MAX_VALUE);
  }
}
