package dev.quoin.kv.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.testkit.simulation.EventualDrill.Episode;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class EventualDrillTest {
  @ParameterizedTest
  @EnumSource
  void replicasConvergeOnTheLastWritesAfterAFaultThatOutlastsTheTombstones(Episode episode) {
    long seed = Seeds.next("a drill of an eventual pool");
    ClusterDriver cluster = EventualDrill.start(SimulationOptions.defaults(), seed);

    assertThat(
            Simulation.explained(
                cluster, seed, () -> new EventualDrill(cluster).run(List.of(episode))))
        .isGreaterThan(50);
  }
}
