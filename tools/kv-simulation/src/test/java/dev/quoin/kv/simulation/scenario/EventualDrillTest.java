package dev.quoin.kv.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.simulation.scenario.EventualDrill.Episode;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("simulation")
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
