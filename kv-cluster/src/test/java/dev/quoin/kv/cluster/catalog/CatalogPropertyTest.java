package dev.quoin.kv.cluster.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cluster.catalog.CatalogCommand.AbandonMove;
import dev.quoin.kv.cluster.catalog.CatalogCommand.AdmitNode;
import dev.quoin.kv.cluster.catalog.CatalogCommand.CreatePool;
import dev.quoin.kv.cluster.catalog.CatalogCommand.DrainNode;
import dev.quoin.kv.cluster.catalog.CatalogCommand.DropKeyspace;
import dev.quoin.kv.cluster.catalog.CatalogCommand.FinishStep;
import dev.quoin.kv.cluster.catalog.CatalogCommand.RaiseFeatureLevel;
import dev.quoin.kv.cluster.catalog.CatalogCommand.RegisterNode;
import dev.quoin.kv.cluster.catalog.CatalogCommand.RemoveNode;
import dev.quoin.kv.cluster.catalog.CatalogCommand.StartMove;
import dev.quoin.kv.cluster.catalog.CatalogState.Group;
import dev.quoin.kv.cluster.catalog.CatalogState.NodeState;
import dev.quoin.kv.cluster.catalog.CatalogState.Pool;
import dev.quoin.kv.cluster.catalog.CatalogState.Stage;
import dev.quoin.kv.cluster.placement.Move;
import dev.quoin.kv.cluster.placement.Placement;
import dev.quoin.kv.cluster.placement.Topology;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import dev.quoin.kv.tck.Seeds;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Applies random commands to two catalogs, one of which often restarts from a snapshot. */
@Tag("extended")
class CatalogPropertyTest {
  private final long seed = Seeds.next("catalog commands");
  private final SplittableRandom random = new SplittableRandom(seed);

  @Test
  void randomCommandsKeepReplicasEqualAndPreserveInvariants() {
    Map<Refusal, Integer> refused = new EnumMap<>(Refusal.class);
    int accepted = 0;
    for (int round = 0; round < 20; round++) {
      Catalog catalog = new Catalog();
      Catalog follower = new Catalog();
      Map<Integer, String> keyspaces = new HashMap<>();
      for (int index = 1; index <= 300; index++) {
        CatalogState before = catalog.state();
        Bytes command = next(before, index).encode();
        Bytes result = catalog.apply(index, command);
        assertThat(follower.apply(index, command)).as("seed %d", seed).isEqualTo(result);
        if (random.nextInt(20) == 0) {
          Bytes snapshot = follower.snapshot();
          follower = new Catalog();
          follower.restore(snapshot);
        }
        assertThat(follower.snapshot()).as("seed %d", seed).isEqualTo(catalog.snapshot());
        if (CatalogResult.decode(result) instanceof CatalogResult.Refused refusal) {
          refused.merge(refusal.reason(), 1, Integer::sum);
          assertThat(catalog.state()).isSameAs(before);
        } else {
          accepted++;
        }
        check(before, catalog.state(), keyspaces);
      }
      settle(catalog);
    }
    assertThat(accepted).as("seed %d", seed).isGreaterThan(1_000);
    assertThat(refused.keySet())
        .as("seed %d", seed)
        .contains(
            Refusal.ALREADY_BOOTSTRAPPED,
            Refusal.EXISTS,
            Refusal.NOT_FOUND,
            Refusal.SUPERSEDED,
            Refusal.REMOVED,
            Refusal.WRONG_STATE,
            Refusal.TOO_FEW_NODES,
            Refusal.FEATURE_LEVEL);
  }

  private CatalogCommand next(CatalogState state, int index) {
    String node = "n" + (1 + random.nextInt(8));
    String keyspace = "k" + random.nextInt(10);
    if (index == 1) {
      return Samples.bootstrap(1 + random.nextInt(5), 1 + random.nextInt(8));
    }
    return switch (random.nextInt(15)) {
      case 0 -> random.nextInt(10) == 0 ? Samples.bootstrap(3, 2) : Samples.keyspace("default");
      case 1 -> Samples.keyspace(keyspace);
      case 2 -> new DropKeyspace(keyspace);
      case 3 -> Samples.register(node, random.nextInt(3), 1 + random.nextInt(2));
      case 4 ->
          new RegisterNode(
              node, 0, 1 + random.nextInt(2), 1 + random.nextInt(2), Samples.endpoints(node));
      case 5 -> new AdmitNode(node);
      case 6 -> new DrainNode(node, random.nextInt(4) == 0);
      case 7 -> new RemoveNode(node);
      case 8 -> pool(state);
      case 9 -> new RaiseFeatureLevel(1 + random.nextInt(2));
      case 10 -> new AbandonMove(random.nextInt(4));
      default -> step(state);
    };
  }

  private CatalogCommand pool(CatalogState state) {
    List<String> usable = new ArrayList<>(state.usable());
    List<String> replicas = usable.subList(0, Math.min(usable.size(), 1 + random.nextInt(3)));
    return new CreatePool("p" + random.nextInt(3), "mmap", List.of(replicas, replicas));
  }

  private static CatalogCommand step(CatalogState state) {
    if (!state.moves().isEmpty()) {
      CatalogState.ActiveMove first = state.moves().values().iterator().next();
      return new FinishStep(first.move().group(), first.stage());
    }
    return state
        .nextMove(node -> true)
        .<CatalogCommand>map(StartMove::new)
        .orElse(new FinishStep(1, Stage.ADDING));
  }

  private void check(CatalogState before, CatalogState after, Map<Integer, String> keyspaces) {
    assertThat(after.epoch()).isBetween(before.epoch(), before.epoch() + 1);
    assertThat(after.featureLevel()).isGreaterThanOrEqualTo(before.featureLevel());
    for (KeyspaceRoute keyspace : after.keyspaces().values()) {
      if (!before.keyspaces().containsKey(keyspace.name())) {
        assertThat(keyspaces.put(keyspace.number(), keyspace.name()))
            .as("seed %d: keyspace %d is used again", seed, keyspace.number())
            .isNull();
      }
    }
    Set<Long> inPools = new HashSet<>();
    for (Pool pool : after.pools().values()) {
      for (long group : pool.groups()) {
        assertThat(inPools.add(group)).isTrue();
        assertThat(after.groups().get(group).pool()).isEqualTo(pool.name());
      }
    }
    assertThat(inPools).isEqualTo(after.groups().keySet());
    for (Group group : after.groups().values()) {
      assertThat(group.replicas()).as("seed %d", seed).isNotEmpty().doesNotHaveDuplicates();
      assertThat(group.replicas()).hasSizeLessThanOrEqualTo(Placement.COPIES + 1);
      Group earlier = before.groups().get(group.number());
      if (earlier != null) {
        assertThat(group.originalMembers()).isEqualTo(earlier.originalMembers());
        Set<String> both = new HashSet<>(group.replicas());
        both.addAll(earlier.replicas());
        int kept = group.replicas().size() + earlier.replicas().size() - both.size();
        assertThat(both.size() - kept).as("one replica at a time").isLessThanOrEqualTo(1);
      }
    }
    after.nodes().values().stream()
        .filter(node -> node.state() == NodeState.REMOVED)
        .forEach(node -> assertThat(after.held(node)).as("seed %d", seed).isEmpty());
    ShardMap map = after.shardMap();
    assertThat(ShardMap.decode(map.encode())).isEqualTo(map);
  }

  /** Runs all pending moves, and checks that every replica ends up where placement wants it. */
  private void settle(Catalog catalog) {
    long index = catalog.appliedIndex();
    int steps = 0;
    while (!catalog.state().isSettled()) {
      index++;
      Bytes result = catalog.apply(index, step(catalog.state()).encode());
      if (CatalogResult.decode(result) instanceof CatalogResult.Refused refusal) {
        throw new AssertionError("seed " + seed + ": " + refusal);
      }
      steps++;
      assertThat(steps).as("seed %d", seed).isLessThan(1_000);
    }
    CatalogState state = catalog.state();
    List<Move> left =
        Placement.moves(state.placed(), Topology.of(state.usable(), Placement.COPIES));
    assertThat(left).isEmpty();
    for (Group group : state.groups().values()) {
      assertThat(state.usable()).as("seed %d", seed).containsAll(group.replicas());
      assertThat(group.replicas()).hasSize(Math.min(Placement.COPIES, state.usable().size()));
    }
  }
}
