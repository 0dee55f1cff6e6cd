package dev.quoin.kv.simulation;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Lease;
import dev.quoin.kv.Page;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.TransactionRequest;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.shard.replica.Applied;
import dev.quoin.kv.core.entry.Condition;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.Operation;
import dev.quoin.kv.core.operation.PutOperation;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.core.operation.TransactionId;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads beside transactions across shards. */
@Tag("simulation")
class BusyReadsTest {
  private static final String NAME = Kv.DEFAULT_KEYSPACE;
  private static final int WRITERS = 32;

  private ClusterDriver cluster;
  private Keyspace keyspace;
  private boolean isOver;

  private void start(int nodes, int shards) {
    cluster = ClusterOperations.start(nodes, shards);
    keyspace = cluster.client().keyspace(NAME);
  }

  @AfterEach
  void close() {
    isOver = true;
    try (ClusterDriver ending = cluster) {
      ending.join();
    }
  }

  private static List<Bytes> keys(int from, int count) {
    return IntStream.range(from, from + count).mapToObj(i -> utf8("k" + (1_000 + i))).toList();
  }

  private Duration timeOf(Runnable call) {
    long began = cluster.world().time().nanos();
    call.run();
    return Duration.ofNanos(cluster.world().time().nanos() - began);
  }

  /** With five nodes, some shards have no replica on the node that gets the call. */
  @ParameterizedTest
  @Tag("integration")
  @ValueSource(ints = {3, 5})
  void wideReadsEndBesideTransactionsThatAlwaysOverlap(int nodes) {
    start(nodes, 3);
    List<Bytes> all = keys(0, 4 * WRITERS);
    all.forEach(key -> keyspace.increment(key, 1));
    for (int writer = 0; writer < WRITERS; writer++) {
      TransactionRequest.Builder request = TransactionRequest.builder();
      keys(4 * writer, 4)
          .forEach(key -> request.then(TransactionRequest.Operation.increment(NAME, key, 1)));
      Kv kv = cluster.client();
      cluster.thread(
          "writer",
          () -> {
            while (!isOver) {
              kv.transact(request.build());
              // Otherwise the writers soon share their log entries, and release their locks
              // together.
              cluster.run(Duration.ofNanos(cluster.world().random().nextInt(3_000_000)));
            }
          });
    }
    cluster.run(Duration.ofMillis(50));
    ReadOptions sequential = ReadOptions.of(Consistency.SEQUENTIAL);

    assertThat(
            List.<Runnable>of(
                () -> assertThat(keyspace.scan(Scan.all()).entries()).hasSameSizeAs(all),
                () -> assertThat(keyspace.count(KeyRange.all())).isEqualTo(all.size()),
                () -> assertThat(keyspace.getAll(all, sequential)).hasSameSizeAs(all)))
        .allSatisfy(read -> assertThat(timeOf(read)).isLessThan(Duration.ofSeconds(1)));
    for (Bytes key : keys(0, 8)) {
      assertThat(timeOf(() -> keyspace.get(key))).isLessThan(Duration.ofMillis(50));
      assertThat(timeOf(() -> keyspace.get(key, sequential))).isLessThan(Duration.ofMillis(50));
    }
  }

  /** The later write may have followed from the transaction's effect on another shard. */
  @Test
  void pageDoesNotShowAWriteWithoutAnEarlierTransactionAndThenHoldsBackNewOnes() {
    start(3, 1);
    cluster.await(prepare(1, "a"));
    writeFor(Duration.ofMillis(50));
    CompletableFuture<Page> page = keyspace.async().scan(Scan.all());
    writeFor(Duration.ofMillis(50));
    cluster.await(prepare(2, "b"));
    keyspace.put(utf8("c"), utf8("later"));
    commit(1);
    writeFor(Duration.ofMillis(400));

    CompletableFuture<Applied> third = prepare(3, "d");
    writeFor(Duration.ofMillis(50));
    assertThat(page).isNotDone();
    assertThat(third).isNotDone();

    commit(2);
    assertThat(cluster.await(page).entries())
        .extracting(entry -> entry.key().toUtf8())
        .containsExactly("a", "b", "c");
    assertThat(timeOf(() -> cluster.await(third))).isLessThan(Duration.ofMillis(50));
  }

  @Test
  void countAndSequentialScanWaitOnlyForTheTransactionsBeforeThem() {
    start(3, 1);
    cluster.await(prepare(1, "a"));
    writeFor(Duration.ofMillis(50));
    CompletableFuture<Long> count = keyspace.async().count(KeyRange.all());
    CompletableFuture<Page> page =
        keyspace.async().scan(Scan.all().with(ReadOptions.of(Consistency.SEQUENTIAL)));
    writeFor(Duration.ofMillis(50));
    cluster.await(prepare(2, "b"));
    assertThat(List.of(count, page)).noneMatch(CompletableFuture::isDone);

    commit(1);
    cluster.run(Duration.ofMillis(50));

    assertThat(count).isCompletedWithValue(2L);
    assertThat(page).isCompletedWithValueMatching(found -> found.entries().size() == 2);
  }

  @Test
  void readThatWaitsForAStuckTransactionHoldsBackNoOther() {
    start(3, 1);
    cluster.await(prepare(1, "a"));
    CompletableFuture<Page> page = cluster.asyncKeyspace(NAME).scan(Scan.all());
    writeFor(Duration.ofSeconds(1));

    assertThat(timeOf(() -> cluster.await(prepare(2, "b")))).isLessThan(Duration.ofMillis(50));
    assertThat(page).isNotDone();
  }

  @Test
  void pageWaitsOnlyForLocksWithinIt() {
    start(3, 1);
    List.of("b", "d", "f").forEach(key -> keyspace.put(utf8(key), Bytes.EMPTY));
    cluster.await(prepare(1, "e"));

    assertThat(timeOf(() -> keyspace.scan(Scan.all().limit(2)))).isLessThan(Duration.ofMillis(50));
    assertThat(timeOf(() -> keyspace.scan(Scan.all().reversed().limit(1))))
        .isLessThan(Duration.ofMillis(50));
    CompletableFuture<Page> page = cluster.asyncKeyspace(NAME).scan(Scan.all().reversed().limit(2));
    cluster.run(Duration.ofMillis(100));
    commit(1);
    assertThat(cluster.await(page).entries())
        .extracting(Entry::key)
        .containsExactly(utf8("f"), utf8("e"));
  }

  @Test
  void sequentialReadShowsNoEntryOfALeaseThatWasClosedAfterASplit() {
    start(3, 1);
    Kv kv = cluster.client();
    List<Lease> leases =
        IntStream.range(0, 8).mapToObj(i -> kv.lease(Duration.ofMinutes(5))).toList();
    for (int i = 0; i < leases.size(); i++) {
      for (Bytes key : keys(10 * i, 10)) {
        leases.get(i).put(NAME, key, Bytes.EMPTY);
      }
    }
    ClusterOperations.split(cluster);
    cluster.until("the split to settle", cluster::isSettled);

    for (int i = 0; i < leases.size(); i++) {
      leases.get(i).close();
      assertThat(kv.keyspace(NAME).getAll(keys(10 * i, 10), ReadOptions.of(Consistency.SEQUENTIAL)))
          .isEmpty();
    }
  }

  /** Keeps log entries coming, as other clients would. */
  private void writeFor(Duration time) {
    for (long left = time.toMillis(); left > 0; left -= 25) {
      keyspace.put(utf8("c"), utf8("later"));
      cluster.run(Duration.ofMillis(25));
    }
  }

  private Cluster node() {
    return Objects.requireNonNull(cluster.node("n1").cluster());
  }

  private CompletableFuture<Applied> prepare(int number, String key) {
    TransactionId id = new TransactionId(Long.MAX_VALUE, number);
    var _ = node().coordinate(id);
    int keyspaceNumber = cluster.shardMap().keyspace(NAME).number();
    Operation put = new PutOperation(keyspaceNumber, utf8(key), utf8("v"), Condition.ALWAYS, 0);
    return submit(new Command.Prepare(id, group(), List.of(), List.of(put), false));
  }

  private void commit(int number) {
    cluster.await(submit(new Command.Resolve(new TransactionId(Long.MAX_VALUE, number), 1)));
  }

  private long group() {
    ShardMap map = cluster.shardMap();
    return map.shard(map.keyspace(NAME), Bytes.EMPTY).group();
  }

  private CompletableFuture<Applied> submit(Command command) {
    return node()
        .shard(group())
        .submit(Submission.of(command), cluster.node("n1").deadline(Duration.ofSeconds(10)));
  }
}
