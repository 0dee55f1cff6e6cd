package dev.quoin.kv.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.catalog.CatalogCommand.AdmitNode;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.spi.message.ReplicaStatus.Role;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.NodeLimits;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("simulation")
class RestartedLearnerTest {
  private static final String JOINING = "n4";

  @Test
  void joiningNodeBecomesAReplicaDespiteRestartingWhileItIsARaftLearner() {
    long seed = Seeds.next("a learner that is restarted");
    ClusterDriver cluster =
        ClusterDriver.start(SimulationOptions.defaults().nodes(4), NodeLimits.TIGHT, 3, seed);
    cluster.restart(JOINING);
    cluster.until("the node to be known", () -> catalog(cluster).nodes().containsKey(JOINING));
    cluster.await(cluster.node("n1").change(new AdmitNode(JOINING), Duration.ofSeconds(10)));
    int restarts = 0;
    while (restarts < 5 && !cluster.isSettled()) {
      cluster.until("a learner", () -> hasLearner(cluster) || cluster.isSettled());
      restarts++;
      // Gives the learner time to record its membership in its log.
      cluster.run(Duration.ofMillis(restarts));
      cluster.kill(JOINING);
      cluster.restart(JOINING);
    }
    cluster.until("placement to settle", cluster::isSettled);
    assertThat(restarts).isPositive();
    assertThat(catalog(cluster).groups().values())
        .anyMatch(group -> group.replicas().contains(JOINING + "#1"));
  }

  private static CatalogState catalog(ClusterDriver cluster) {
    return Objects.requireNonNull(cluster.node("n1").cluster()).catalog();
  }

  private static boolean hasLearner(ClusterDriver cluster) {
    Cluster joining = cluster.node(JOINING).cluster();
    return joining != null
        && joining.replicas().stream().anyMatch(replica -> replica.role() == Role.LEARNER);
  }
}
