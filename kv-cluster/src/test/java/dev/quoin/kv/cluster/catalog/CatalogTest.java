package dev.quoin.kv.cluster.catalog;

import static dev.quoin.kv.cluster.catalog.Samples.accepted;
import static dev.quoin.kv.cluster.catalog.Samples.execute;
import static dev.quoin.kv.cluster.catalog.Samples.keyspace;
import static dev.quoin.kv.cluster.catalog.Samples.register;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.cluster.catalog.CatalogCommand.AbandonMove;
import dev.quoin.kv.cluster.catalog.CatalogCommand.AdmitNode;
import dev.quoin.kv.cluster.catalog.CatalogCommand.Bootstrap;
import dev.quoin.kv.cluster.catalog.CatalogCommand.CreateKeyspace;
import dev.quoin.kv.cluster.catalog.CatalogCommand.CreatePool;
import dev.quoin.kv.cluster.catalog.CatalogCommand.DrainNode;
import dev.quoin.kv.cluster.catalog.CatalogCommand.DropKeyspace;
import dev.quoin.kv.cluster.catalog.CatalogCommand.FinishStep;
import dev.quoin.kv.cluster.catalog.CatalogCommand.NewNode;
import dev.quoin.kv.cluster.catalog.CatalogCommand.RaiseFeatureLevel;
import dev.quoin.kv.cluster.catalog.CatalogCommand.RegisterNode;
import dev.quoin.kv.cluster.catalog.CatalogCommand.RemoveNode;
import dev.quoin.kv.cluster.catalog.CatalogCommand.StartMove;
import dev.quoin.kv.cluster.catalog.CatalogState.NodeState;
import dev.quoin.kv.cluster.catalog.CatalogState.Stage;
import dev.quoin.kv.cluster.placement.Move;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.transport.Endpoint;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CatalogTest {
  private final Catalog catalog = Samples.catalog();

  private void assertRefused(CatalogCommand command, Refusal reason, String why) {
    assertRefused(catalog, command, reason, why);
  }

  /** Asserts that a command is refused with this reason and message, and changes no state. */
  private static void assertRefused(
      Catalog target, CatalogCommand command, Refusal reason, String why) {
    CatalogState before = target.state();
    CatalogResult result = execute(target, command);
    assertThat(target.state()).isSameAs(before);
    assertThat(result).isInstanceOf(CatalogResult.Refused.class);
    CatalogResult.Refused refused = (CatalogResult.Refused) result;
    assertThat(refused.reason()).as(refused.message()).isEqualTo(reason);
    // Unless the caller quotes the message to its end, it must also give advice or valid values.
    assertThat(refused.message())
        .contains(why)
        .satisfiesAnyOf(
            message -> assertThat(message).endsWith(why),
            message -> assertThat(message).containsAnyOf("expected: ", "; ", "must be"));
    KvException failure = refused.toException();
    assertThat(failure.code()).isEqualTo(reason.code());
    assertThat(failure.outcome()).isEqualTo(Outcome.NOT_APPLIED);
  }

  private NodeState stateOf(String node) {
    return catalog.state().nodes().get(node).state();
  }

  private List<Long> held(String node) {
    return catalog.state().held(catalog.state().nodes().get(node));
  }

  @Test
  void bootstrapInitializesTheCatalogAndCannotBeRepeated() {
    Catalog empty = new Catalog();
    assertThat(empty.state().isBootstrapped()).isFalse();
    assertThat(empty.state().nextMove(node -> true)).isEmpty();
    assertRefused(
        empty,
        keyspace("users"),
        Refusal.NOT_BOOTSTRAPPED,
        "the cluster has not been bootstrapped yet");
    Bootstrap bootstrap = Samples.bootstrap(3, 2);
    assertThat(execute(empty, bootstrap)).isEqualTo(new CatalogResult.Accepted(1, 0));
    CatalogState state = empty.state();
    assertThat(state.clusterId()).isEqualTo("sample");
    assertThat(state.featureLevel()).isEqualTo(Samples.LEVEL);
    assertThat(state.groups().keySet()).containsExactly(0L, 1L, 2L);
    assertThat(state.groups().get(2L).originalMembers()).containsExactly("n1#1", "n2#1", "n3#1");
    assertThat(state.keyspaces().get("default").number()).isEqualTo(1);
    assertThat(state.usable()).containsExactly("n1#1", "n2#1", "n3#1");
    assertThat(state.nextMove(node -> true)).isEmpty();
    assertRefused(
        empty, bootstrap, Refusal.ALREADY_BOOTSTRAPPED, "cluster sample is already bootstrapped");
  }

  @Test
  void bootstrapRejectsInvalidIdsNodesAndEndpoints() {
    Bootstrap good = Samples.bootstrap(3, 2);
    List<NewNode> twice = List.of(good.nodes().get(0), good.nodes().get(0));
    Catalog empty = new Catalog();
    assertRefused(
        empty, with(good, "a b", good.nodes(), good.catalog()), Refusal.INVALID, "\"a b\"");
    assertRefused(
        empty, with(good, "c", twice, good.catalog()), Refusal.INVALID, "duplicate node name n1");
    assertRefused(empty, with(good, "c", List.of(), good.catalog()), Refusal.INVALID, "nodes: 0");
    assertRefused(
        empty,
        with(good, "c", good.nodes(), List.of("n4#1")),
        Refusal.WRONG_STATE,
        "the replicas of catalog must be on distinct nodes among [n1#1, n2#1, n3#1], but are on"
            + " [n4#1]");
    NewNode portZero = new NewNode("n1", 1, 1, Map.of("native", new Endpoint("h", 0)));
    assertRefused(
        empty,
        with(good, "c", List.of(portZero), good.catalog()),
        Refusal.INVALID,
        "endpoint: h:0");
    NewNode badProtocol = new NewNode("n1", 1, 1, Map.of("a b", new Endpoint("h", 1)));
    assertRefused(
        empty,
        with(good, "c", List.of(badProtocol), good.catalog()),
        Refusal.INVALID,
        "protocol: \"a b\"");
  }

  private static Bootstrap with(Bootstrap b, String id, List<NewNode> nodes, List<String> catalog) {
    return new Bootstrap(id, nodes, catalog, b.pool(), b.keyspace());
  }

  @Test
  void keyspaceNumbersAreNotReusedAfterADrop() {
    assertThat(accepted(catalog, keyspace("users"))).isEqualTo(2);
    assertThat(accepted(catalog, keyspace("carts"))).isEqualTo(3);
    assertThat(accepted(catalog, new DropKeyspace("carts"))).isEqualTo(3);
    assertThat(accepted(catalog, keyspace("carts"))).isEqualTo(4);
    CatalogState state = catalog.state();
    assertThat(state.keyspaces().keySet()).containsExactly("carts", "default", "users");
    assertThat(state.isDropped(3)).isTrue();
    assertThat(state.isDropped(4)).isFalse();
    assertThat(state.isDropped(5)).as("not assigned yet").isFalse();
  }

  @Test
  void createAndDropKeyspaceRejectInvalidArguments() {
    RouteRule rule = RouteRule.whole();
    assertRefused(keyspace("default"), Refusal.EXISTS, "keyspace default already exists");
    assertRefused(keyspace("-x"), Refusal.INVALID, "keyspace: \"-x\"");
    assertRefused(new CreateKeyspace("k", "main", rule, 481, 1), Refusal.INVALID, "key limit: 481");
    assertRefused(new CreateKeyspace("k", "main", rule, 0, 1), Refusal.INVALID, "key limit: 0");
    assertRefused(
        new CreateKeyspace("k", "main", rule, 1, (16 << 20) + 1), Refusal.INVALID, "value limit");
    assertRefused(
        new CreateKeyspace("k", "other", rule, 1, 1), Refusal.NOT_FOUND, "in pool other; choose");
    assertRefused(
        new CreateKeyspace("k", "catalog", rule, 1, 1),
        Refusal.NOT_FOUND,
        "in pool catalog; choose");
    assertRefused(new DropKeyspace("carts"), Refusal.NOT_FOUND, "keyspace carts does not exist");
    assertRefused(
        new DropKeyspace("default"),
        Refusal.INVALID,
        "keyspace default cannot be dropped because every cluster must have it");
    for (int i = 2; i <= ClusterCommands.MAX_KEYSPACES; i++) {
      accepted(catalog, keyspace("k" + i));
    }
    assertRefused(keyspace("more"), Refusal.LIMIT, "1024 keyspaces; the limit is 1024");
  }

  @Test
  void createPoolAddsGroupsAndRejectsInvalidArguments() {
    List<String> ids = List.of("n1#1", "n2#1");
    assertThat(accepted(catalog, new CreatePool("hot", "rocks", List.of(ids, ids)))).isEqualTo(3);
    assertThat(catalog.state().pools().get("hot").groups()).containsExactly(3L, 4L);
    assertRefused(
        new CreatePool("hot", "rocks", List.of(ids)), Refusal.EXISTS, "pool hot already exists");
    assertRefused(
        new CreatePool("catalog", "rocks", List.of(ids)),
        Refusal.EXISTS,
        "pool catalog already exists");
    assertRefused(new CreatePool("x", "", List.of(ids)), Refusal.INVALID, "engine: \"\"");
    assertRefused(new CreatePool("x", "rocks", List.of()), Refusal.INVALID, "shards: 0");
    assertRefused(new CreatePool("x", "rocks", List.of(List.of())), Refusal.INVALID, "replicas: 0");
    assertRefused(
        new CreatePool("x", "rocks", List.of(List.of("n1#1", "n1#1"))),
        Refusal.WRONG_STATE,
        "distinct");
    assertRefused(
        new CreatePool("x", "rocks", List.of(List.of("n1#2"))), Refusal.WRONG_STATE, "[n1#2]");
    for (int i = catalog.state().pools().size(); i < ClusterCommands.MAX_POOLS; i++) {
      accepted(catalog, new CreatePool("p" + i, "rocks", List.of(ids)));
    }
    assertRefused(new CreatePool("x", "rocks", List.of(ids)), Refusal.LIMIT, "64 pools");
  }

  @Test
  void createPoolAcceptsAtMost4096Shards() {
    List<List<String>> shards = Collections.nCopies(4_097, List.of("n1#1", "n2#1", "n3#1"));
    assertRefused(new CreatePool("wide", "rocks", shards), Refusal.INVALID, "shards: 4097");
    accepted(catalog, new CreatePool("wide", "rocks", shards.subList(0, 4_096)));
    assertThat(catalog.state().pools().get("wide").groups()).hasSize(4_096);
  }

  @Test
  void nodeThatRegistersAgainWithTheSameDiskKeepsItsIncarnationNumber() {
    assertThat(accepted(catalog, register("n1", 0, 1))).isEqualTo(1);
    long epoch = catalog.state().epoch();
    assertThat(accepted(catalog, register("n1", 0, 1))).as("repeated").isEqualTo(1);
    assertThat(accepted(catalog, register("n1", 1, 1))).as("restarted").isEqualTo(1);
    assertThat(catalog.state().epoch()).isEqualTo(epoch);
    accepted(catalog, new RegisterNode("n1", 1, 1, 2, Map.of("native", new Endpoint("moved", 1))));
    assertThat(catalog.state().epoch()).isEqualTo(epoch + 1);
    assertThat(catalog.state().shardMap().nodes().get("n1").endpoints())
        .isEqualTo(Map.of("native", new Endpoint("moved", 1)));
  }

  @Test
  void nodeThatRegistersWithANewDiskGetsANewIncarnationNumberAndTheOldOneIsRejected() {
    accepted(catalog, register("n1", 0, 1));
    assertThat(accepted(catalog, register("n1", 0, 78))).isEqualTo(2);
    assertThat(stateOf("n1")).isEqualTo(NodeState.UP);
    assertThat(catalog.state().usable()).containsExactly("n1#2", "n2#1", "n3#1");
    assertRefused(register("n1", 1, 1), Refusal.SUPERSEDED, "node n1#1 was superseded by n1#2");
    assertRefused(register("n1", 2, 77), Refusal.SUPERSEDED, "node n1#2");
    Move move = catalog.state().nextMove(node -> true).orElseThrow();
    assertThat(move).isEqualTo(new Move(0, "n1#2", "n1#1"));
    assertThat(catalog.state().shardMap().pools().get("main").shards().get(0).replicas())
        .containsExactly("n2", "n3");
  }

  @Test
  void registerNodeRejectsInvalidArguments() {
    assertRefused(
        register("n9", 3, 7), Refusal.NOT_FOUND, "node n9#3 is not a member of cluster sample");
    assertRefused(register("n9", 0, 0), Refusal.INVALID, "disk: 0");
    assertRefused(register("n 9", 0, 7), Refusal.INVALID, "node: \"n 9\"");
    assertRefused(
        new RegisterNode("n9", 0, 7, 0, Map.of()), Refusal.FEATURE_LEVEL, "feature level 0");
    for (int i = 4; i <= NodeCommands.MAX_NODES; i++) {
      accepted(catalog, register("n" + i, 0, i));
    }
    assertRefused(register("more", 0, 7), Refusal.LIMIT, "1024 nodes");
  }

  @Test
  void nodeIsAdmittedDrainedAndRemovedOnlyInThatOrder() {
    assertThat(accepted(catalog, register("n4", 0, 4))).isEqualTo(1);
    assertThat(stateOf("n4")).isEqualTo(NodeState.JOINING);
    assertThat(catalog.state().nextMove(node -> true)).isEmpty();
    assertRefused(new DrainNode("n4", true), Refusal.WRONG_STATE, "n4 is JOINING");
    accepted(catalog, new AdmitNode("n4"));
    accepted(catalog, new AdmitNode("n4"));
    assertThat(stateOf("n4")).isEqualTo(NodeState.UP);
    assertRefused(new RemoveNode("n4"), Refusal.WRONG_STATE, "drain it first");
    runMoves();
    assertThat(held("n4")).isNotEmpty();
    accepted(catalog, new DrainNode("n4", false));
    accepted(catalog, new DrainNode("n4", false));
    assertRefused(new RemoveNode("n4"), Refusal.WRONG_STATE, "node n4 holds replicas of");
    runMoves();
    accepted(catalog, new RemoveNode("n4"));
    long epoch = catalog.state().epoch();
    accepted(catalog, new RemoveNode("n4"));
    assertThat(catalog.state().epoch()).as("repeated").isEqualTo(epoch);
    assertThat(catalog.state().shardMap().nodes().keySet()).containsExactly("n1", "n2", "n3");
    assertRefused(register("n4", 1, 4), Refusal.REMOVED, "node n4#1 was removed");
    assertRefused(new AdmitNode("n4"), Refusal.REMOVED, "node n4#1 was removed");
    assertRefused(new DrainNode("n4", false), Refusal.WRONG_STATE, "n4 is REMOVED");
    assertThat(accepted(catalog, register("n4", 0, 5))).as("with an empty disk").isEqualTo(2);
    assertThat(stateOf("n4")).isEqualTo(NodeState.JOINING);
    accepted(catalog, new RemoveNode("n4"));
    assertRefused(
        new RemoveNode("n5"),
        Refusal.NOT_FOUND,
        "node n5 is not among the known nodes [n1, n2, n3, n4]");
  }

  @Test
  void drainingANodeRequiresForceIfFewerNodesThanReplicasWouldRemain() {
    assertRefused(
        new DrainNode("n1", false), Refusal.TOO_FEW_NODES, "draining n1 would leave 2 nodes");
    accepted(catalog, new DrainNode("n1", true));
    accepted(catalog, new DrainNode("n2", true));
    assertRefused(
        new DrainNode("n3", true), Refusal.TOO_FEW_NODES, "draining n3 would leave 0 nodes");
    accepted(catalog, new AdmitNode("n2"));
    assertThat(catalog.state().usable()).containsExactly("n2#1", "n3#1");
    runMoves();
    assertThat(held("n1")).isEmpty();
    assertThat(catalog.state().groups().get(1L).replicas()).containsExactly("n2#1", "n3#1");
  }

  private void runMoves() {
    Optional<Move> next = catalog.state().nextMove(node -> true);
    while (next.isPresent()) {
      Move move = next.get();
      accepted(catalog, new StartMove(move));
      if (move.add() != null) {
        accepted(catalog, new FinishStep(move.group(), Stage.ADDING));
      }
      if (move.remove() != null) {
        accepted(catalog, new FinishStep(move.group(), Stage.REMOVING));
      }
      next = catalog.state().nextMove(node -> true);
    }
  }

  @Test
  void moveAddsTheNewReplicaBeforeRemovingTheOldOne() {
    accepted(catalog, register("n4", 0, 4));
    accepted(catalog, new AdmitNode("n4"));
    Move move = new Move(1, "n4#1", "n2#1");
    accepted(catalog, new StartMove(move));
    accepted(catalog, new StartMove(move));
    assertThat(catalog.state().nextMove(node -> true)).as("one at a time").isEmpty();
    assertRefused(
        new StartMove(new Move(2, "n4#1", "n2#1")),
        Refusal.WRONG_STATE,
        "another move is in progress: ");
    assertRefused(
        new FinishStep(1, Stage.REMOVING),
        Refusal.WRONG_STATE,
        "group 1 has no move in stage REMOVING");
    assertRefused(
        new FinishStep(2, Stage.ADDING),
        Refusal.WRONG_STATE,
        "group 2 has no move in stage ADDING");
    accepted(catalog, new FinishStep(1, Stage.ADDING));
    assertThat(catalog.state().groups().get(1L).replicas())
        .containsExactly("n1#1", "n2#1", "n3#1", "n4#1");
    assertRefused(new FinishStep(1, Stage.ADDING), Refusal.WRONG_STATE, "REMOVING");
    assertRefused(new AbandonMove(1), Refusal.WRONG_STATE, "its current move is");
    accepted(catalog, new FinishStep(1, Stage.REMOVING));
    assertThat(catalog.state().groups().get(1L).replicas()).containsExactly("n1#1", "n3#1", "n4#1");
    assertThat(catalog.state().groups().get(1L).originalMembers())
        .containsExactly("n1#1", "n2#1", "n3#1");
    assertThat(catalog.state().moves()).isEmpty();
    assertRefused(
        new FinishStep(1, Stage.REMOVING), Refusal.WRONG_STATE, "its current move is none");
  }

  @Test
  void nodeThatRejoinsAGroupGetsANewMemberId() {
    accepted(catalog, register("n4", 0, 4));
    accepted(catalog, new AdmitNode("n4"));
    assertThat(catalog.state().member(1, "n2#1")).isEqualTo(new NodeId("n2#1"));
    assertThat(catalog.state().member(1, "n4#1")).isNull();
    move(1, "n4#1", "n2#1");
    assertThat(catalog.state().member(1, "n2#1")).isNull();
    accepted(catalog, new StartMove(new Move(1, "n2#1", "n4#1")));
    NodeId back = catalog.state().member(1, "n2#1");
    assertThat(back).isEqualTo(new NodeId("n2#1").joined(catalog.state().epoch()));
    accepted(catalog, new FinishStep(1, Stage.ADDING));
    accepted(catalog, new FinishStep(1, Stage.REMOVING));
    assertThat(catalog.state().member(1, "n2#1")).isEqualTo(back);
  }

  private void move(long group, String add, String remove) {
    accepted(catalog, new StartMove(new Move(group, add, remove)));
    accepted(catalog, new FinishStep(group, Stage.ADDING));
    accepted(catalog, new FinishStep(group, Stage.REMOVING));
  }

  @Test
  void abandonedMoveLeavesTheReplicasUnchanged() {
    accepted(catalog, register("n4", 0, 4));
    accepted(catalog, new AdmitNode("n4"));
    accepted(catalog, new StartMove(new Move(1, "n4#1", "n2#1")));
    accepted(catalog, new DrainNode("n4", false));
    assertRefused(new RemoveNode("n4"), Refusal.WRONG_STATE, "is part of a move");
    accepted(catalog, new AbandonMove(1));
    accepted(catalog, new RemoveNode("n4"));
    assertThat(catalog.state().groups().get(1L).replicas()).containsExactly("n1#1", "n2#1", "n3#1");
  }

  @Test
  void startMoveRejectsInvalidGroupsNodesAndReplicaCounts() {
    accepted(catalog, register("n4", 0, 4));
    assertRefused(
        new StartMove(new Move(9, "n1#1", null)), Refusal.NOT_FOUND, "group 9 does not exist");
    assertRefused(
        new StartMove(new Move(1, "n4#1", "n1#1")),
        Refusal.WRONG_STATE,
        "add a replica of group 1 on n4#1");
    assertRefused(
        new StartMove(new Move(1, "n1#1", "n2#1")),
        Refusal.WRONG_STATE,
        "add a replica of group 1 on n1#1");
    accepted(catalog, new AdmitNode("n4"));
    assertRefused(
        new StartMove(new Move(1, "n4#1", "n9#1")), Refusal.WRONG_STATE, "has no replica on n9#1");
    assertRefused(new StartMove(new Move(1, "n4#1", null)), Refusal.WRONG_STATE, "with 4 replicas");
    accepted(catalog, new StartMove(new Move(1, null, "n1#1")));
    accepted(catalog, new FinishStep(1, Stage.REMOVING));
    accepted(catalog, new StartMove(new Move(1, null, "n2#1")));
    accepted(catalog, new FinishStep(1, Stage.REMOVING));
    assertRefused(new StartMove(new Move(1, null, "n3#1")), Refusal.WRONG_STATE, "with 0 replicas");
  }

  @Test
  void featureLevelRisesOnlyWhenEveryNodeSupportsTheNewLevel() {
    CatalogState before = catalog.state();
    assertThat(accepted(catalog, new RaiseFeatureLevel(0))).isEqualTo(before.featureLevel());
    assertThat(catalog.state()).isEqualTo(before);
    assertRefused(new RaiseFeatureLevel(2), Refusal.FEATURE_LEVEL, "node n1 supports");
    for (int i = 1; i <= 3; i++) {
      accepted(catalog, new RegisterNode("n" + i, 0, i, 2, Samples.endpoints("n" + i)));
    }
    accepted(catalog, register("n4", 0, 4));
    assertRefused(new RaiseFeatureLevel(2), Refusal.FEATURE_LEVEL, "node n4 supports");
    accepted(catalog, new RemoveNode("n4"));
    assertThat(accepted(catalog, new RaiseFeatureLevel(2))).isEqualTo(2);
    assertThat(catalog.state().featureLevel()).isEqualTo(2);
    assertRefused(register("n5", 0, 5), Refusal.FEATURE_LEVEL, "upgrade the node");
  }

  @Test
  void shardMapContainsTheClusterIdTheEpochAndTheReplicasOfEachShard() {
    ShardMap map = catalog.state().shardMap();
    assertThat(map.clusterId()).isEqualTo("sample");
    assertThat(map.epoch()).isEqualTo(catalog.state().epoch());
    assertThat(map.shard(map.keyspace("default"), Bytes.utf8("k")).replicas())
        .containsExactly("n1", "n2", "n3");
    assertThat(map.pools().get("catalog").shards())
        .containsExactly(new ShardMap.Shard(0, List.of("n1", "n2", "n3"), null));
    assertThat(ShardMap.decode(map.encode())).isEqualTo(map);
  }

  @Test
  void clusterCatalogRejectsAStaleLogIndexOrAnUnknownCommand() {
    long before = catalog.appliedIndex();
    assertThatThrownBy(() -> catalog.apply(before, keyspace("x").encode()))
        .hasMessage("index: " + before + " (expected: > " + before + ")");
    assertThatThrownBy(() -> catalog.apply(before + 5, Bytes.copyOf(new byte[] {2, 1})))
        .extracting(e -> ((KvException) e).code())
        .isEqualTo(ErrorCode.FORMAT_TOO_NEW);
    assertThatThrownBy(() -> catalog.apply(before + 5, Bytes.copyOf(new byte[] {1, 99})))
        .hasMessageContaining("kind: 99");
    assertThat(catalog.appliedIndex()).isEqualTo(before);
    catalog.apply(before + 5, keyspace("x").encode());
    assertThat(catalog.appliedIndex()).isEqualTo(before + 5);
  }
}
