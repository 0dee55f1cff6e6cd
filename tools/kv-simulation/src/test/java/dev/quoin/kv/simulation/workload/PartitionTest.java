package dev.quoin.kv.simulation.workload;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.simulation.ClusterOperations;
import dev.quoin.kv.simulation.check.Replicas;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Partitions one node of three while clients on both sides use an eventual pool. */
@Tag("simulation")
class PartitionTest {
  /** The length of the partition, which {@code -Dquoin.tck.seconds} overrides. */
  private static final Duration LENGTH =
      Duration.ofSeconds(Integer.getInteger("quoin.tck.seconds", 10));

  private static final int CLIENTS = 8;

  /** Issues random puts and gets, one at a time. */
  private static final class Caller {
    private final ClusterDriver cluster;
    private final AsyncKeyspace keyspace;
    private final SplittableRandom random;
    private int calls;
    private int failures;
    private long slowestNanos;
    private boolean ending;

    Caller(ClusterDriver cluster, Set<String> side) {
      this.cluster = cluster;
      this.keyspace = cluster.connect(side).keyspace(EventualPool.FAST).async();
      this.random = cluster.world().random().split();
    }

    void next() {
      if (ending) {
        return;
      }
      calls++;
      long began = cluster.world().time().nanos();
      Bytes key = Bytes.utf8("k" + random.nextInt(1_000));
      CompletableFuture<?> call =
          random.nextBoolean() ? keyspace.put(key, Bytes.utf8("v" + calls)) : keyspace.get(key);
      var _ =
          call.whenComplete((done, failure) -> {
            failures += failure == null ? 0 : 1;
            slowestNanos = Math.max(slowestNanos, cluster.world().time().nanos() - began);
            var unusedPause = cluster.world().time().schedule(this::next, Duration.ofMillis(5));
          });
    }
  }

  @Test
  void eventuallyConsistentPoolServesBothSidesOfAPartitionAndThenConverges() {
    ClusterDriver cluster =
        ClusterDriver.start(SimulationOptions.defaults(), Seeds.next("a partition"));
    ClusterOperations.createEventualPool(cluster);
    List<Caller> callers = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      callers.add(new Caller(cluster, i % 2 == 0 ? Set.of("n1") : Set.of("n2", "n3")));
    }
    callers.forEach(Caller::next);
    cluster.run(Duration.ofSeconds(2));
    cluster.cut("n1");
    cluster.run(LENGTH);
    callers.forEach(caller -> caller.ending = true);
    cluster.heal();
    long healedAt = cluster.world().time().nanos();
    cluster.until("the replicas to converge", () -> Replicas.areEqual(cluster, EventualPool.FAST));
    long healing = cluster.world().time().nanos() - healedAt;
    int calls = callers.stream().mapToInt(caller -> caller.calls).sum();
    int failures = callers.stream().mapToInt(caller -> caller.failures).sum();
    System.out.printf(
        "[partition] %s calls on both sides, %s failed, slowest %s ms; equal after %s ms%n",
        calls,
        failures,
        callers.stream().mapToLong(caller -> caller.slowestNanos).max().orElse(0) / 1_000_000,
        healing / 1_000_000);
    assertThat(calls).isGreaterThan(100 * (int) LENGTH.toSeconds());
    assertThat(failures).isLessThanOrEqualTo(calls / 10_000);
    assertThat(healing).isLessThan(Duration.ofSeconds(10).toNanos());
  }
}
