package dev.quoin.kv.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.simulation.scenario.RoutineEvents.Event;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("simulation")
class OrdinaryServiceTest {
  private static int run(SimulationOptions options, long seed, Event... events) {
    ClusterDriver cluster = RoutineEvents.start(options, seed);
    return Simulation.explained(
        cluster, seed, () -> new OrdinaryService(cluster).run(List.of(events)));
  }

  static List<Event> steadyEvents() {
    return Event.STEADY;
  }

  @ParameterizedTest
  @MethodSource("steadyEvents")
  @Tag("integration")
  void noCallFailsAndResourcesLevelOff(Event event) {
    int calls = run(SimulationOptions.defaults(), Seeds.next("an ordinary service"), event);

    assertThat(calls).isGreaterThan(1_000);
  }

  @Test
  void oneRefusedCallIsAViolation() {
    int[] puts = new int[1];
    SimulationOptions refusing =
        SimulationOptions.defaults()
            .door(node ->
                (context, request, responder) -> {
                  // In an eventual pool, the client would turn to another replica.
                  if (request instanceof Request.Put put
                      && put.keyspace().equals(Kv.DEFAULT_KEYSPACE)
                      && ++puts[0] == 50) {
                    responder.fail(KvException.notApplied(ErrorCode.NO_SPACE, "full"));
                  } else {
                    node.handle(context, request, responder);
                  }
                });

    assertThatThrownBy(() -> run(refusing, 1))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("failed although a majority is up: NO_SPACE");
  }
}
