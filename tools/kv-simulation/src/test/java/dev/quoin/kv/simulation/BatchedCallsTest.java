package dev.quoin.kv.simulation;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Change;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Watch;
import dev.quoin.kv.client.BatcherOptions;
import dev.quoin.kv.client.KvClientBuilder;
import dev.quoin.kv.cluster.Cluster;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.shard.replica.Applied;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.Operation;
import dev.quoin.kv.core.operation.PrepareMode;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.core.operation.TransactionId;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a cluster does with the gets and writes that a client has batched. */
@Tag("simulation")
class BatchedCallsTest {
  private static final String KEYSPACE = Kv.DEFAULT_KEYSPACE;
  private static final long SESSION = 7;
  private static final int KEYS = 20;
  private static final Response LEFT_OUT = Request.WriteAll.LEFT_OUT;

  private final ClusterDriver cluster = ClusterOperations.start(3, 1);

  @BeforeEach
  void openSession() {
    ClusterOperations.call(cluster, new Request.OpenSession(SESSION));
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private static Bytes key(int number) {
    return utf8("key-" + number);
  }

  private static Request put(int key, String value) {
    return new Request.Put(KEYSPACE, key(key), utf8(value), PutOptions.ALWAYS);
  }

  private static Request delete(int key) {
    return new Request.Delete(KEYSPACE, key(key), DeleteOptions.ALWAYS);
  }

  private static List<Request> puts(String value) {
    return IntStream.range(0, KEYS).mapToObj(i -> put(i, value)).toList();
  }

  private List<Response> send(long sequence, List<Request> writes) {
    return send(sequence, new Request.WriteAll(KEYSPACE, writes));
  }

  private List<Response> send(long sequence, Request.WriteAll request) {
    Response response =
        cluster.await(
            cluster
                .node("n1")
                .call(
                    request,
                    Duration.ofSeconds(10),
                    context -> context.withSession(SESSION, sequence, 0)));
    return ((Response.Many) response).responses();
  }

  @Test
  void resentBatchGetsItsFirstResultsAfterAPowerLoss() {
    send(1, List.of(put(1, "old")));
    List<Request> writes = List.of(put(0, "first"), delete(1), delete(2));
    List<Response> results = send(2, writes);
    assertThat(results).endsWith(new Response.Counted(1), new Response.Counted(0));
    send(3, List.of(put(0, "later")));

    cluster.nodes().forEach(cluster::losePower);
    cluster.nodes().forEach(cluster::restart);
    cluster.until("a leader", cluster::isServing);
    assertThat(send(2, writes)).isEqualTo(results);
    assertThat(cluster.contents(KEYSPACE)).isEqualTo(Map.of(key(0), utf8("later")));
  }

  @Test
  void batchThatTheParentAppliedGetsItsResultsAfterTwoSplits() {
    List<Response> results = send(1, puts("first"));
    assertThat(results).hasOnlyElementsOfType(Response.Written.class);
    send(2, puts("later"));
    for (int splits = 0; splits < 2; splits++) {
      cluster.until(
          "the last split to end",
          () -> cluster.catalog().lineage().pending(ClusterOperations.POOL) == null);
      ClusterOperations.split(cluster);
      assertThat(send(1, puts("first"))).isEqualTo(results);
    }
    assertThat(cluster.contents(KEYSPACE).values()).hasSize(KEYS).containsOnly(utf8("later"));
  }

  @Test
  void batchThatASplitHasSeparatedIsAppliedNowhere() {
    ClusterOperations.split(cluster);
    assertThat(send(1, puts("late"))).hasSize(KEYS).containsOnly(LEFT_OUT);
    assertThat(cluster.contents(KEYSPACE)).isEmpty();
  }

  @Test
  void invalidRepeatedAndExcludedWritesAreLeftOutForGood() {
    Request longKey = new Request.Delete(KEYSPACE, utf8("k".repeat(481)), DeleteOptions.ALWAYS);
    List<Request> writes = List.of(longKey, put(0, "first"), put(0, "second"), put(1, "excluded"));
    List<Response> results = send(1, new Request.WriteAll(KEYSPACE, writes, Set.of(3)));
    assertThat(results.stream().map(LEFT_OUT::equals)).containsExactly(true, false, true, true);
    assertThat(send(1, writes)).as("with more rights").isEqualTo(results);
    assertThat(cluster.contents(KEYSPACE)).isEqualTo(Map.of(key(0), utf8("first")));
  }

  @Test
  void fullQuotaLeavesOutOnlyThePuts() {
    send(1, puts("value"));
    ClusterOperations.administer(cluster, Request.Action.SET_QUOTA, KEYSPACE, 1);
    cluster.until(
        "the quota to be exceeded",
        () ->
            cluster.node("n1").cluster().catalog().quotas().values().stream()
                .anyMatch(CatalogState.Quota::isExceeded));
    assertThat(send(2, List.of(put(0, "more"), delete(1))))
        .containsExactly(LEFT_OUT, new Response.Counted(1));
  }

  /** Returns a keyspace whose calls are batched as soon as one is in flight. */
  private AsyncKeyspace batching() {
    KvClientBuilder client = cluster.builder(cluster.world().network().client());
    return client.batching(BatcherOptions.defaults()).build().keyspace(KEYSPACE).async();
  }

  @Test
  void lockedKeyDoesNotStallTheOtherWritesOfItsBatch() {
    AsyncKeyspace keyspace = batching().withTimeout(Duration.ofSeconds(30));
    IntFunction<CompletableFuture<?>> call = i -> keyspace.put(key(i), key(i));
    // The first calls fetch the shard map, and find out that the nodes support batches.
    IntStream.range(0, KEYS).mapToObj(call).toList().forEach(cluster::await);
    int locked = KEYS / 2;
    prepareAndAbandon(put(locked, "undecided"));

    List<CompletableFuture<?>> calls = IntStream.range(0, KEYS).mapToObj(call).toList();
    cluster.run(Duration.ofMillis(500));
    assertThat(calls).filteredOn(each -> !each.isDone()).containsExactly(calls.get(locked));
    calls.forEach(cluster::await);
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 1_000})
  void lockedKeyThatIsReadAgainAndAgainFailsNoOtherGet(int timeoutMillis) {
    AsyncKeyspace keyspace = batching();
    cluster.await(keyspace.put(key(0), key(0)));
    prepareAndAbandon(put(1, "undecided"));
    AsyncKeyspace hurried = keyspace.withTimeout(Duration.ofMillis(timeoutMillis));
    List<CompletableFuture<?>> locked = new ArrayList<>();
    List<CompletableFuture<?>> others = new ArrayList<>();
    for (int round = 0; round < 200; round++) {
      for (int i = 0; i < 5; i++) {
        (i == 1 ? locked : others).add(hurried.get(key(i)));
      }
      cluster.run(Duration.ofMillis(10));
    }
    others.forEach(cluster::await);
    assertThat(locked.get(0)).isCompletedExceptionally();
  }

  /** Locks a key as a transaction does whose coordinator is stuck. */
  private void prepareAndAbandon(Request write) {
    Cluster node = cluster.node("n1").cluster();
    ShardMap.KeyspaceRoute route = node.shardMap().keyspace(KEYSPACE);
    cluster.setUp(new Request.CreatePool("deciding", PoolMode.RAFT, 1, ""));
    long decider = ClusterOperations.groups(cluster, "deciding").get(0);
    // A shard waits for some seconds if the coordinator is alive.
    TransactionId id = new TransactionId(Long.MAX_VALUE, 1);
    var _ = node.coordinate(id);
    Command prepare =
        new Command.Prepare(
            id, decider, List.of(), List.of(Operation.step(route, write)), PrepareMode.EXACT, 0);
    long deadline = cluster.world().time().nanos() + Duration.ofDays(1).toNanos();
    Applied applied =
        cluster.await(
            node.shard(node.shardMap().shard(route, write.key()).group())
                .submit(Submission.of(prepare), deadline));
    assertThat(applied.result()).isInstanceOf(Result.Prepared.class);
  }

  @Test
  void watchSeesEachBatchedWrite() {
    List<Object> seen = new ArrayList<>();
    cluster.thread(
        "watcher",
        () -> {
          Keyspace keyspace = cluster.client().keyspace(KEYSPACE);
          try (Watch watch = keyspace.watch(KeyRange.all())) {
            List<Response> results = send(1, puts("v".repeat(100)));
            for (int i = 0; i < KEYS; i++) {
              Change change = watch.next(Duration.ofSeconds(10)).orElseThrow();
              assertThat(new Response.Written(change.version())).isEqualTo(results.get(i));
              seen.add(change.key());
            }
          }
        });
    cluster.join();
    assertThat(seen).isEqualTo(IntStream.range(0, KEYS).mapToObj(BatchedCallsTest::key).toList());
  }
}
