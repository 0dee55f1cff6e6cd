package dev.quoin.kv.simulation;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.TransactionRequest;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.core.entry.Condition;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.Operation;
import dev.quoin.kv.core.operation.PutOperation;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.core.operation.TransactionId;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Limits on how long a transaction holds its locks. */
@Tag("simulation")
class SlowTransactionsTest {
  private static final TransactionId ID = new TransactionId(Long.MAX_VALUE, 1);
  private static final Operation PUT =
      new PutOperation(1, utf8("k"), utf8("v"), Condition.ALWAYS, 0);

  @Test
  void largeTransactionCommitsEvenWhenDiskSyncsAreSlow() {
    try (ClusterDriver cluster =
        ClusterDriver.start(
            SimulationOptions.defaults().shards(16), Seeds.next("a simulated cluster"))) {
      cluster.nodes().forEach(node -> cluster.node(node).slowSyncs(90_000_000));
      TransactionRequest.Builder wide = TransactionRequest.builder();
      for (int i = 0; i < 100; i++) {
        wide.then(TransactionRequest.Operation.put(Kv.DEFAULT_KEYSPACE, utf8("k" + i), utf8("v")));
      }
      assertThat(cluster.client().transact(wide.build()).succeeded()).isTrue();
    }
  }

  @ParameterizedTest
  @CsvSource({"false, 150, 500", "true, 2900, 3300"})
  void abandonedTransactionIsUnlockedSoonerThanOneWithALiveCoordinator(
      boolean isCoordinated, long minMillis, long maxMillis) {
    try (ClusterDriver cluster =
        ClusterDriver.start(SimulationOptions.defaults(), Seeds.next("a simulated cluster"))) {
      cluster.run(Duration.ofSeconds(5));
      String follower = "n1".equals(node(cluster, "n1").shard(1).leader()) ? "n2" : "n1";
      if (isCoordinated) {
        var _ = node(cluster, follower).coordinate(ID);
      }
      submit(cluster, new Command.Prepare(ID, 2, List.of(), List.of(PUT), false));
      long began = cluster.world().time().nanos();
      submit(cluster, PUT);
      assertThat((cluster.world().time().nanos() - began) / 1_000_000)
          .isBetween(minMillis, maxMillis);
    }
  }

  @Test
  void lockOfAnAbandonedTransactionIsReleasedOnANodeThatRecoveredFromAFullDisk() {
    try (ClusterDriver cluster =
        ClusterDriver.start(
            SimulationOptions.defaults().nodes(1), Seeds.next("a simulated cluster"))) {
      cluster.node("n1").fillDisk(0);
      Command large =
          new PutOperation(1, utf8("large"), Bytes.copyOf(new byte[20_000]), Condition.ALWAYS, 0);
      var _ =
          node(cluster, "n1")
              .shard(1)
              .submit(Submission.of(large), cluster.node("n1").deadline(Duration.ofSeconds(1)));
      cluster.run(Duration.ofSeconds(1));
      cluster.node("n1").fillDisk(1L << 40);
      cluster.run(Duration.ofSeconds(3));
      submit(cluster, new Command.Prepare(ID, 2, List.of(), List.of(PUT), false));
      assertThatCode(() -> submit(cluster, PUT)).doesNotThrowAnyException();
    }
  }

  private static Cluster node(ClusterDriver cluster, String name) {
    return Objects.requireNonNull(cluster.node(name).cluster());
  }

  private static void submit(ClusterDriver cluster, Command command) {
    cluster.await(
        node(cluster, "n1")
            .shard(1)
            .submit(Submission.of(command), cluster.node("n1").deadline(Duration.ofSeconds(10))));
  }

  @Test
  void backToBackTransactionsDoNotStarveReads() {
    try (ClusterDriver cluster =
        ClusterDriver.start(
            SimulationOptions.defaults().shards(3), Seeds.next("a simulated cluster"))) {
      cluster.run(Duration.ofSeconds(5));
      List<Bytes> keys = IntStream.range(0, 8).mapToObj(i -> utf8("k" + i)).toList();
      TransactionRequest.Builder all = TransactionRequest.builder();
      keys.forEach(
          key -> all.then(TransactionRequest.Operation.increment(Kv.DEFAULT_KEYSPACE, key, 1)));
      TransactionRequest request = all.build();
      Kv writer = cluster.client();
      writer.transact(request);
      AtomicBoolean isDone = new AtomicBoolean();
      cluster.thread(
          "writer",
          () -> {
            while (!isDone.get()) {
              writer.transact(request);
            }
          });
      Keyspace reader = cluster.client().keyspace(Kv.DEFAULT_KEYSPACE);
      List<Long> counts = new ArrayList<>();
      long slowestNanos = 0;
      for (int i = 0; i < 200; i++) {
        long began = cluster.world().time().nanos();
        counts.add(Long.parseLong(reader.get(keys.get(i % 8)).orElseThrow().value().toUtf8()));
        slowestNanos = Math.max(slowestNanos, cluster.world().time().nanos() - began);
      }
      isDone.set(true);
      cluster.join();
      assertThat(counts).as("no read misses a transaction that an earlier read saw").isSorted();
      assertThat(counts.get(199)).isGreaterThan(counts.get(0) + 10);
      assertThat(Duration.ofNanos(slowestNanos)).isLessThan(Duration.ofMillis(30));
    }
  }
}
