package dev.quoin.kv.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Hold;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Lease;
import dev.quoin.kv.spi.lease.Leases;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.tck.Seeds;
import java.time.Duration;
import java.util.Random;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Locks on simulated clusters with node faults and up to four seconds of clock skew. */
class LocksTest {
  private static final int CLIENTS = 5;
  private static final int TIMES = 6;

  /** A scheduler that never runs its tasks, as in a paused process. */
  private static final Scheduler PAUSED =
      new Scheduler() {
        @Override
        public void execute(Runnable task) {}

        @Override
        public Cancellable schedule(Runnable task, Duration delay) {
          return () -> {};
        }
      };

  private static Platform pausedPlatform(VirtualCluster cluster) {
    World world = cluster.world();
    return new Platform(
        world.time(), PAUSED, world.random().split()::nextLong, Platform.system().files());
  }

  /** Acquires the lock, pauses beyond its lease, and then writes with the stale token. */
  private static void writeWithExpiredLock(
      VirtualCluster cluster, Kv kv, LockHolder.Register register) {
    Hold hold =
        Leases.begin(kv, pausedPlatform(cluster), cluster::run, LockHolder.LEASE)
            .lock("register")
            .lock(Duration.ofMinutes(10));
    register.got(hold.token());
    cluster.run(LockHolder.LEASE.multipliedBy(2));
    assertThat(hold.isValid()).isFalse();
    register.write(hold.token());
  }

  private static LockHolder.Register check(long seed, boolean withEarlierClient) {
    Random random = new Random(seed);
    VirtualCluster cluster = VirtualCluster.start(SimulationOptions.defaults(), seed);
    LockHolder.Register register = new LockHolder.Register();
    if (withEarlierClient) {
      Kv slow = cluster.client();
      // Tokens of both protocols are ordered from the first time an earlier client takes the lock.
      try (Lease first =
          Leases.begin(slow, pausedPlatform(cluster), cluster::run, LockHolder.LEASE)) {
        first.lock("register").lock(Duration.ofMinutes(10)).close();
      }
      cluster.thread("slow client", () -> writeWithExpiredLock(cluster, slow, register));
    }
    for (int client = 0; client < CLIENTS; client++) {
      SplittableRandom holderRandom = new SplittableRandom(random.nextLong());
      cluster.thread("client " + client, new LockHolder(cluster, register, holderRandom, TIMES));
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
    assertThat(register.holders()).as("seed %s", seed).isGreaterThan(CLIENTS * TIMES / 2);
    return register;
  }

  @Test
  @Tag("integration")
  void fencingTokensIncreaseAcrossLockHoldersUnderNodeFaults() {
    long seed = Seeds.next("locks");
    int refused = 0;
    for (int i = 0; i < Seeds.rounds(3); i++) {
      check(seed + i, false);
      refused += check(seed + i, true).refused();
    }
    assertThat(refused).isPositive();
  }
}
