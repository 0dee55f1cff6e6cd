package dev.quoin.kv.simulation.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Hold;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Lease;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.time.Duration;
import java.util.Random;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Locks on simulated clusters with node faults and up to four seconds of clock skew. */
class LocksTest {
  private static final int CLIENTS = 5;
  private static final int TIMES = 6;

  private static final Duration LEASE = Duration.ofSeconds(12);

  private static void lockRepeatedly(
      ClusterDriver cluster, Holders holders, SplittableRandom random) {
    Kv kv = cluster.client();
    for (int i = 0; i < TIMES; i++) {
      try (Lease lease = kv.lease(LEASE);
          Hold hold = lease.lock("register").lock(Duration.ofMinutes(10))) {
        holders.add(hold);
        cluster.run(Duration.ofMillis(random.nextInt(2_500)));
      } catch (KvException e) {
        assertThat(e.code()).isNotEqualTo(ErrorCode.INTERNAL);
      }
    }
  }

  private static void check(long seed) {
    Random random = new Random(seed);
    ClusterDriver cluster = ClusterDriver.start(SimulationOptions.defaults(), seed);
    Holders holders = new Holders(cluster.world(), "the lock", 1);
    for (int client = 0; client < CLIENTS; client++) {
      SplittableRandom holderRandom = new SplittableRandom(random.nextLong());
      cluster.thread("client " + client, () -> lockRepeatedly(cluster, holders, holderRandom));
    }
    for (int i = 0; i < 8; i++) {
      String node = cluster.nodes().get(random.nextInt(cluster.nodes().size()));
      if (random.nextBoolean()) {
        cluster.losePower(node);
        cluster.run(Duration.ofMillis(random.nextInt(4_000)));
        cluster.restart(node);
      } else {
        cluster.pause(node);
        cluster.run(Duration.ofMillis(random.nextInt(3_000)));
        cluster.resume(node);
      }
      cluster.run(Duration.ofMillis(500 + random.nextInt(3_000)));
    }
    cluster.join();
    assertThat(holders.grants()).as("seed %s", seed).isGreaterThan(CLIENTS * TIMES / 2);
  }

  @Test
  @Tag("integration")
  void fencingTokensIncreaseAcrossLockHoldersUnderNodeFaults() {
    long seed = Seeds.next("locks");
    for (int i = 0; i < Seeds.rounds(3); i++) {
      check(seed + i);
    }
  }
}
