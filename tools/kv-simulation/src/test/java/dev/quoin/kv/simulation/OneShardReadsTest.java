package dev.quoin.kv.simulation;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Scan;
import dev.quoin.kv.TransactionRequest;
import dev.quoin.kv.TransactionResult;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.core.entry.Condition;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.PutOperation;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.core.operation.TransactionId;
import dev.quoin.kv.internal.store.Decoders;
import dev.quoin.kv.spi.message.ReplicaStatus;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.tck.internal.ForwardingStore;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.SimulatedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Read-only transactions and snapshots of one shard. */
@Tag("simulation")
class OneShardReadsTest {
  private static final String NAME = "orders";
  private static final Bytes KEY = utf8("key");
  private static final Bytes OTHER = utf8("other");

  enum Way {
    REQUEST,
    FUNCTION,
    SNAPSHOT
  }

  private final ClusterDriver cluster = ClusterOperations.start(3, 2);
  private final Kv kv = cluster.client();
  private final Keyspace orders = kv.keyspace(NAME);

  @BeforeEach
  void createKeyspace() {
    orders.put(OTHER, OTHER);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private boolean exists(Way way) {
    TransactionRequest get =
        TransactionRequest.builder().then(TransactionRequest.Operation.get(NAME, KEY)).build();
    return switch (way) {
      case REQUEST -> kv.transact(get).entries().get(0).isPresent();
      case FUNCTION -> kv.transact(tx -> tx.stream(NAME, Scan.prefix(KEY)).count() == 1);
      case SNAPSHOT -> kv.read(Set.of(NAME), view -> view.get(NAME, KEY).isPresent());
    };
  }

  private long group() {
    ShardMap map = cluster.shardMap();
    return map.shard(map.keyspace(NAME), KEY).group();
  }

  private long logIndex() {
    return cluster.nodes().stream()
        .flatMap(node -> cluster.running(node).replicas().stream())
        .filter(replica -> replica.group() == group())
        .mapToLong(ReplicaStatus::lastIndex)
        .max()
        .orElseThrow();
  }

  @ParameterizedTest
  @EnumSource
  void readLogsNothingUntilAnEntryExpiresAndThenShowsTheExpiry(Way way) {
    cluster.nodes().forEach(node -> cluster.node(node).setSkew(0));
    cluster.run(Duration.ofSeconds(10));
    orders.put(KEY, KEY, Expiry.after(Duration.ofSeconds(70)));
    assertThat(exists(way)).isTrue();
    cluster.run(Duration.ofMillis(69_700));
    long index = logIndex();

    assertThat(exists(way)).isTrue();
    assertThat(logIndex()).isEqualTo(index);

    cluster.run(Duration.ofMillis(310));
    assertThat(exists(way)).isFalse();
    assertThat(orders.expire(KEY, Expiry.NEVER)).isFalse();
  }

  @ParameterizedTest
  @EnumSource(names = {"REQUEST", "SNAPSHOT"})
  void readOfAKeyThatStaysLockedQueuesForItThroughTheLog(Way way) {
    SimulatedNode node = cluster.node("n1");
    long notAfter = HybridLogicalClock.at(node.cluster().time().latestMillis() + 10_000);
    TransactionId id = new TransactionId(notAfter, 1);
    Runnable stopCoordinating = node.cluster().coordinate(id);
    int number = cluster.shardMap().keyspace(NAME).number();
    var put = new PutOperation(number, KEY, KEY, Condition.ALWAYS, 0);
    Function<Command, CompletableFuture<?>> submit =
        command ->
            node.cluster()
                .shard(group())
                .submit(Submission.of(command), node.deadline(Duration.ofSeconds(5)));
    cluster.await(submit.apply(new Command.Prepare(id, group(), List.of(), List.of(put), true)));
    long now = HybridLogicalClock.at(node.cluster().time().latestMillis());
    cluster.after(
        500,
        () -> {
          var _ = submit.apply(new Command.Resolve(id, now));
        });

    assertThat(exists(way)).isTrue();
    stopCoordinating.run();
  }

  @ParameterizedTest
  @EnumSource
  void readLeavesALeaderThatIsCutOff(Way way) {
    orders.put(KEY, KEY);

    cluster.cut(cluster.running("n1").shard(group()).leader());

    assertThat(exists(way)).isTrue();
  }

  @Test
  void snapshotsGoToTheLeaderAndBeyondItsLimitToTheOtherReplicas() {
    KvClient client = cluster.connect();
    cluster.await(client.keyspace(NAME).async().put(KEY, KEY));
    Cluster leader = cluster.running(cluster.running("n1").shard(group()).leader());
    Request open =
        new Request.OpenSnapshot(
            List.of(new Request.OpenSnapshot.Part(NAME, KeyRange.all())), 60_000);

    for (int count = 1; count <= 300; count++) {
      cluster.await(
          ForwardingStore.behind(client)
              .submit(open, Duration.ofSeconds(1).toNanos(), Decoders.RESPONSE));
      assertThat(leader.snapshots()).isEqualTo(Math.min(count, 128));
    }
  }

  @Test
  void snapshotReadsHoldNoSnapshotWhileTheyWaitForAnExpiryToBeLogged() {
    cluster.nodes().forEach(node -> cluster.node(node).setSkew(0));
    cluster.run(Duration.ofSeconds(10));
    KvClient client = cluster.connect();
    cluster.await(
        client.keyspace(NAME).async().put(KEY, KEY, Expiry.after(Duration.ofSeconds(70))));
    cluster.run(Duration.ofMillis(70_010));
    SimulatedNode leader = cluster.node(cluster.running("n1").shard(group()).leader());
    long index = logIndex();
    Request open =
        new Request.OpenSnapshot(
            List.of(new Request.OpenSnapshot.Part(NAME, KeyRange.all())), 60_000);

    List<CompletableFuture<?>> calls = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      calls.add(
          ForwardingStore.behind(client)
              .submit(open, Duration.ofSeconds(1).toNanos(), Decoders.RESPONSE));
    }
    while (!calls.stream().allMatch(CompletableFuture::isDone)) {
      cluster.run(Duration.ofNanos(50_000));
      assertThat(leader.engines().openSnapshots()).isEqualTo(leader.cluster().snapshots());
    }

    assertThat(leader.cluster().snapshots()).isEqualTo(50);
    assertThat(logIndex()).as("the expiry was logged").isGreaterThan(index);
  }

  @Test
  void failedComparisonSelectsTheOtherBranch() {
    TransactionResult result =
        kv.transact(
            TransactionRequest.builder()
                .ifAbsent(NAME, OTHER)
                .then(TransactionRequest.Operation.get(NAME, KEY))
                .otherwise(TransactionRequest.Operation.get(NAME, OTHER))
                .build());

    assertThat(result.succeeded()).isFalse();
    assertThat(result.entries()).containsExactly(orders.get(OTHER));
  }

  @Test
  void functionRunsAgainIfItsRangeHasChanged() {
    List<Long> counts = new ArrayList<>();

    kv.transact(tx -> {
      counts.add(tx.stream(NAME, Scan.all()).count());
      return counts.size() == 1 ? cluster.await(cluster.asyncKeyspace(NAME).put(KEY, KEY)) : null;
    });

    assertThat(counts).containsExactly(1L, 2L);
  }
}
