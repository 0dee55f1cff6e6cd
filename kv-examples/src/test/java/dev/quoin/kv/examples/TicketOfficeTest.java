package dev.quoin.kv.examples;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Kv;
import dev.quoin.kv.testkit.simulation.SimulatedCluster;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.VirtualCluster;
import java.time.Duration;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class TicketOfficeTest {
  private static final int TICKETS = 5;

  /** Sells at two counters that rarely overlap, while one node loses power. */
  private static int sold(VirtualCluster cluster, Predicate<TicketOffice> sale) {
    new TicketOffice(cluster.client().keyspace(Kv.DEFAULT_KEYSPACE)).open(TICKETS);
    int[] sold = new int[1];
    for (int counter = 1; counter <= 2; counter++) {
      TicketOffice office = new TicketOffice(cluster.client().keyspace(Kv.DEFAULT_KEYSPACE));
      Duration pause = Duration.ofMillis(17L * counter);
      cluster.thread(
          "counter " + counter,
          () -> {
            while (sale.test(office)) {
              sold[0]++;
              cluster.run(pause);
            }
          });
    }
    cluster.losePower("n2");
    cluster.run(Duration.ofMillis(300));
    cluster.restart("n2");
    cluster.join();
    return sold[0];
  }

  @SimulatedCluster(seeds = 10)
  void ticketOfficeSellsExactlyItsStockDespiteAPowerLoss(VirtualCluster cluster) {
    assertThat(sold(cluster, TicketOffice::sell)).isEqualTo(TICKETS);
  }

  /** Most seeds miss the race, but a seed that hits it does so every time. */
  @Test
  void simulationOfTheTicketExampleFindsAnOversellingRaceThatItsSeedReproduces() {
    long seed =
        LongStream.rangeClosed(1, 200)
            .filter(each -> soldWithRace(each) > TICKETS)
            .findFirst()
            .orElseThrow();
    int tooMany = soldWithRace(seed);
    assertThat(tooMany).isGreaterThan(TICKETS);
    assertThat(soldWithRace(seed)).isEqualTo(tooMany);
    System.out.println("seed " + seed + " sells " + tooMany + " of " + TICKETS + " tickets");
  }

  private static int soldWithRace(long seed) {
    try (VirtualCluster cluster = VirtualCluster.start(SimulationOptions.defaults(), seed)) {
      return sold(cluster, TicketOffice::sellWithRace);
    }
  }
}
