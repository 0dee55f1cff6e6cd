package dev.quoin.kv.cluster.catalog;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cluster.catalog.CatalogState.ActiveMove;
import dev.quoin.kv.cluster.catalog.CatalogState.Group;
import dev.quoin.kv.cluster.catalog.CatalogState.Node;
import dev.quoin.kv.cluster.catalog.CatalogState.NodeState;
import dev.quoin.kv.cluster.catalog.CatalogState.Pool;
import dev.quoin.kv.cluster.catalog.CatalogState.Quota;
import dev.quoin.kv.cluster.catalog.CatalogState.Traits;
import dev.quoin.kv.cluster.placement.Placement;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Encodes a catalog snapshot as a format byte, the applied index, and the fields of {@link
 * CatalogState} in order, with maps sorted by key. An optional tail holds the names of the eventual
 * pools and then all moves but the first. A state that uses a feature of level 10 has format 2,
 * with those fields before the tail. One with capacities has format 3, in which they follow those
 * fields. Each state has exactly one encoding, so equal replicas have equal snapshots.
 */
final class CatalogStateCodec {
  private static final int FORMAT = 1;
  private static final int ELASTIC_FORMAT = 2;
  private static final int CAPACITIES_FORMAT = 3;

  /** A catalog state and the log index of the last command that it includes. */
  record Snapshot(long appliedIndex, CatalogState state) {}

  private CatalogStateCodec() {}

  static Bytes encode(Snapshot snapshot) {
    CatalogState state = snapshot.state();
    int format =
        !state.capacities().isEmpty()
            ? CAPACITIES_FORMAT
            : isElastic(state) ? ELASTIC_FORMAT : FORMAT;
    BinaryWriter out = new BinaryWriter().octet(format).number(snapshot.appliedIndex());
    out.text(state.clusterId()).number(state.epoch()).number(state.featureLevel());
    out.number(state.nodes().size());
    for (Node node : state.nodes().values()) {
      out.text(node.name()).number(node.incarnation()).number(node.disk());
      out.number(node.state().number()).number(node.featureLevel());
      CatalogFields.endpoints(node.endpoints(), out);
    }
    out.number(state.pools().size());
    for (Pool pool : state.pools().values()) {
      out.text(pool.name()).text(pool.engine()).list(pool.groups(), out::number);
    }
    out.number(state.groups().size());
    for (Group group : state.groups().values()) {
      out.number(group.number()).text(group.pool());
      CatalogFields.texts(group.originalMembers(), out);
      CatalogFields.texts(group.replicas(), out);
      group.replicas().forEach(node -> out.number(group.joined().getOrDefault(node, 0L)));
    }
    out.number(state.keyspaces().size());
    for (KeyspaceRoute keyspace : state.keyspaces().values()) {
      out.text(keyspace.name()).number(keyspace.number()).text(keyspace.pool());
      out.text(keyspace.rule().toString());
      out.number(keyspace.keyLimitBytes()).number(keyspace.valueLimitBytes());
    }
    out.number(state.lastGroup()).number(state.lastKeyspace());
    List<ActiveMove> moves = List.copyOf(state.moves().values());
    if (moves.isEmpty()) {
      out.number(0);
    } else {
      move(moves.get(0), out);
    }
    if (format >= ELASTIC_FORMAT) {
      elastic(state, out);
    }
    if (format >= CAPACITIES_FORMAT) {
      out.list(
          state.capacities().entrySet(),
          each -> CatalogFields.capacity(each.getValue(), out.number(each.getKey())));
    }
    List<String> eventual =
        state.pools().values().stream()
            .filter(pool -> pool.mode() == PoolMode.EVENTUAL)
            .map(Pool::name)
            .toList();
    if (!eventual.isEmpty() || moves.size() > 1) {
      CatalogFields.texts(eventual, out);
    }
    moves.stream().skip(1).forEach(move -> move(move, out));
    return out.finish();
  }

  private static boolean isElastic(CatalogState state) {
    return !state.pinned().isEmpty()
        || !state.quotas().isEmpty()
        || !state.lineage().equals(Lineage.NONE)
        || state.nodes().values().stream().anyMatch(node -> !node.traits().equals(Traits.NONE))
        || state.pools().values().stream().anyMatch(pool -> pool.copies() != Placement.COPIES);
  }

  private static void elastic(CatalogState state, BinaryWriter out) {
    for (Node node : state.nodes().values()) {
      out.text(node.traits().zone())
          .flag(node.traits().isLost())
          .flag(node.traits().isInMaintenance());
    }
    state.pools().values().forEach(pool -> out.number(pool.copies()));
    out.list(state.pinned(), out::number);
    out.list(
        state.quotas().entrySet(),
        each ->
            out.number(each.getKey())
                .number(each.getValue().bytes())
                .flag(each.getValue().isExceeded()));
    out.list(state.lineage().splits(), split -> split.write(out));
    CatalogFields.numbers(state.lineage().recoveries(), out);
  }

  private static CatalogState withElastic(BinaryReader in, CatalogState state) {
    CatalogDraft draft = new CatalogDraft(state);
    draft.nodes.replaceAll((name, node) ->
        node.withTraits(
            new Traits(CatalogFields.text(in, "zone"), in.flag("lost"), in.flag("maintenance"))));
    draft.pools.replaceAll((name, pool) ->
        new Pool(
            name,
            pool.engine(),
            pool.groups(),
            pool.mode(),
            in.number("replicas", Placement.COPIES, Placement.MAX_COPIES)));
    draft.pinned.addAll(in.list("pinned groups", BinaryReader::number));
    for (int left = CatalogFields.count(in, "quotas"); left > 0; left--) {
      draft.quotas.put(
          in.number("keyspace", 1, Integer.MAX_VALUE), new Quota(in.number(), in.flag("exceeded")));
    }
    in.list("splits", Split::read).forEach(draft::put);
    draft.recoveries.putAll(CatalogFields.numbers(in, "recoveries"));
    return draft.in(state.epoch());
  }

  private static CatalogState withCapacities(BinaryReader in, CatalogState state) {
    CatalogDraft draft = new CatalogDraft(state);
    for (int left = CatalogFields.count(in, "capacities"); left > 0; left--) {
      draft.capacities.put(in.number("keyspace", 1, Integer.MAX_VALUE), CatalogFields.capacity(in));
    }
    return draft.in(state.epoch());
  }

  private static void move(ActiveMove move, BinaryWriter out) {
    CatalogFields.move(move.move(), out.number(move.stage().number()));
    out.number(move.number());
  }

  static Snapshot decode(Bytes input) {
    BinaryReader in = new BinaryReader(input, "catalog snapshot");
    in.format(CAPACITIES_FORMAT);
    long appliedIndex = in.number();
    CatalogState state =
        new CatalogState(
            CatalogFields.text(in, "cluster"),
            in.number(),
            in.number("feature level", 0, Integer.MAX_VALUE),
            CatalogFields.sortedMap(in, "nodes", "node", name -> node(in, name)),
            CatalogFields.sortedMap(in, "pools", "pool", name -> pool(in, name)),
            groups(in),
            CatalogFields.sortedMap(in, "keyspaces", "keyspace", name -> keyspace(in, name)),
            in.number(),
            in.number("last keyspace", 0, Integer.MAX_VALUE),
            firstMove(in),
            Set.of(),
            Map.of(),
            Map.of(),
            Lineage.NONE);
    if (input.byteAt(0) >= ELASTIC_FORMAT) {
      state = withElastic(in, state);
    }
    if (input.byteAt(0) >= CAPACITIES_FORMAT) {
      state = withCapacities(in, state);
    }
    if (in.remaining() > 0) {
      state = withTail(in, state);
    }
    in.end();
    for (Pool pool : state.pools().values()) {
      if (!state.groups().keySet().containsAll(pool.groups())) {
        throw in.malformed(
            "pool " + pool.name() + " refers to an unknown group among " + pool.groups());
      }
    }
    return new Snapshot(appliedIndex, state);
  }

  private static CatalogState withTail(BinaryReader in, CatalogState state) {
    List<String> names = CatalogFields.texts(in, "eventual pools");
    Map<String, Pool> pools = new TreeMap<>(state.pools());
    if ((names.isEmpty() && in.remaining() == 0)
        || !names.equals(pools.keySet().stream().filter(names::contains).toList())) {
      throw in.malformed(
          "eventual pools: %s (expected: some of %s, in order)".formatted(names, pools.keySet()));
    }
    for (String name : names) {
      pools.computeIfPresent(
          name,
          (same, pool) ->
              new Pool(name, pool.engine(), pool.groups(), PoolMode.EVENTUAL, pool.copies()));
    }
    TreeMap<Long, ActiveMove> moves = new TreeMap<>(state.moves());
    while (in.remaining() > 0) {
      ActiveMove next = move(in, in.number("stage", 1, 2));
      if (moves.isEmpty() || next.move().group() <= moves.lastKey()) {
        throw in.malformed("the moves are not sorted by group");
      }
      moves.put(next.move().group(), next);
    }
    return new CatalogState(
        state.clusterId(),
        state.epoch(),
        state.featureLevel(),
        state.nodes(),
        pools,
        state.groups(),
        state.keyspaces(),
        state.lastGroup(),
        state.lastKeyspace(),
        moves,
        state.pinned(),
        state.quotas(),
        state.capacities(),
        state.lineage());
  }

  private static Node node(BinaryReader in, String name) {
    return new Node(
        name,
        in.number("incarnation", 1, Integer.MAX_VALUE),
        in.number(),
        nodeState(in),
        in.number("feature level", 0, Integer.MAX_VALUE),
        CatalogFields.endpoints(in),
        Traits.NONE);
  }

  private static NodeState nodeState(BinaryReader in) {
    int number = in.number("state", 1, NodeState.values().length);
    for (NodeState state : NodeState.values()) {
      if (state.number() == number) {
        return state;
      }
    }
    throw in.malformed("state: " + number);
  }

  private static Pool pool(BinaryReader in, String name) {
    String engine = CatalogFields.text(in, "engine");
    return new Pool(
        name, engine, in.list("groups", BinaryReader::number), PoolMode.RAFT, Placement.COPIES);
  }

  private static Map<Long, Group> groups(BinaryReader in) {
    Map<Long, Group> groups = new TreeMap<>();
    long last = -1;
    for (int left = CatalogFields.count(in, "groups"); left > 0; left--) {
      long number = in.number();
      if (number <= last) {
        throw in.malformed("group " + number + " is out of order after group " + last);
      }
      last = number;
      groups.put(number, group(in, number));
    }
    return groups;
  }

  private static Group group(BinaryReader in, long number) {
    String pool = CatalogFields.text(in, "pool");
    List<String> originals = CatalogFields.texts(in, "original members");
    List<String> replicas = CatalogFields.texts(in, "replicas");
    Map<String, Long> joined = new TreeMap<>();
    for (String replica : replicas) {
      long move = in.number();
      if (move != 0 && joined.put(replica, move) != null) {
        throw in.malformed("duplicate replica " + replica);
      }
    }
    return new Group(number, pool, originals, replicas, joined);
  }

  private static KeyspaceRoute keyspace(BinaryReader in, String name) {
    return new KeyspaceRoute(
        name,
        in.number("number", 1, Integer.MAX_VALUE),
        CatalogFields.text(in, "pool"),
        CatalogFields.rule(in),
        in.number("key limit", 1, Integer.MAX_VALUE),
        in.number("value limit", 1, Integer.MAX_VALUE));
  }

  private static Map<Long, ActiveMove> firstMove(BinaryReader in) {
    int stage = in.number("stage", 0, 2);
    if (stage == 0) {
      return Map.of();
    }
    ActiveMove first = move(in, stage);
    return Map.of(first.move().group(), first);
  }

  private static ActiveMove move(BinaryReader in, int stage) {
    return new ActiveMove(
        CatalogFields.move(in),
        stage == 1 ? CatalogState.Stage.ADDING : CatalogState.Stage.REMOVING,
        in.number());
  }
}
