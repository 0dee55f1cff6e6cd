package dev.quoin.kv.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.simulation.scenario.ImpatientOperator.Signal;
import dev.quoin.kv.spi.message.ReplicaStatus;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.SimulatedNode;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("simulation")
class ImpatientOperatorTest {
  private static int run(long seed, Function<ClusterDriver, ImpatientOperator> operator) {
    ClusterDriver cluster = ImpatientOperator.start(SimulationOptions.defaults(), seed);
    return Simulation.explained(cluster, seed, () -> operator.apply(cluster).run());
  }

  @ParameterizedTest
  @EnumSource
  @Tag("integration")
  void noCallFailsIfTheOperatorWaitsOnlyForOneSignal(Signal signal) {
    int calls =
        run(
            Seeds.next("a simulated cluster"),
            cluster -> new ImpatientOperator(cluster, signal, SimulatedNode::isReady));

    assertThat(calls).isGreaterThan(50);
  }

  @Test
  @Tag("campaign")
  @Tag("mutants")
  void operatorFindsAReadinessRuleThatIgnoresReplacedDisks() {
    long first = Seeds.next("a simulated cluster");

    assertThatThrownBy(
            () -> {
              for (long seed = first; seed < first + 20; seed++) {
                run(seed, it -> new ImpatientOperator(it, Signal.READINESS, localReplicasOnly()));
              }
            })
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining(" failed: ");
  }

  /** Returns the rule of preview 5, by which a node is ready once the replicas that it has vote. */
  private static Predicate<SimulatedNode> localReplicasOnly() {
    Set<Cluster> haveBeenReady = new HashSet<>();
    return node -> {
      Cluster own = node.cluster();
      CatalogState.Node self = own == null ? null : own.catalog().nodes().get(node.name);
      if (own == null || self == null || !self.isMember()) {
        return false;
      }
      long assigned =
          own.shardMap().pools().values().stream()
              .flatMap(pool -> pool.shards().stream())
              .filter(shard -> shard.replicas().contains(node.name))
              .count();
      List<ReplicaStatus> replicas = own.replicas();
      if (replicas.size() >= assigned && replicas.stream().allMatch(ImpatientOperatorTest::votes)) {
        haveBeenReady.add(own);
      }
      return haveBeenReady.contains(own);
    };
  }

  private static boolean votes(ReplicaStatus replica) {
    return replica.leader() != null
        && replica.role() != ReplicaStatus.Role.LEARNER
        && !replica.catchingUp();
  }
}
