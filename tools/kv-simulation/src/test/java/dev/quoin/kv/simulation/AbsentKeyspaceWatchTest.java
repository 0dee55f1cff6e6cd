package dev.quoin.kv.simulation;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Change;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Watch;
import dev.quoin.kv.WatchOptions;
import dev.quoin.kv.internal.store.WatchRequests;
import dev.quoin.kv.internal.watch.PollingWatch;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Watches of a keyspace that does not exist yet, or no longer. */
@Tag("simulation")
class AbsentKeyspaceWatchTest {
  private static final String NAME = "alerts";
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final ClusterDriver cluster = ClusterOperations.start(3, 2);
  private final Keyspace alerts = cluster.client().keyspace(NAME);

  @AfterEach
  void close() {
    cluster.close();
  }

  private long nanos() {
    return cluster.world().time().nanos();
  }

  private String token() {
    try (Watch watch = alerts.watch(KeyRange.all())) {
      return watch.token();
    }
  }

  private Watch resume(String token) {
    return alerts.watch(KeyRange.all(), WatchOptions.DEFAULT.from(token));
  }

  private List<Bytes> write(int count) {
    List<Bytes> keys = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      keys.add(utf8("key-" + i));
      alerts.put(keys.get(i), utf8("v"));
    }
    return keys;
  }

  /** Resumes from the token of each change, as a consumer that restarts all the time would. */
  private List<Bytes> changesAfter(String token) {
    List<Bytes> keys = new ArrayList<>();
    for (String from = token; ; ) {
      try (Watch watch = resume(from)) {
        Optional<Change> next = watch.next(SECOND);
        if (next.isEmpty()) {
          return keys;
        }
        keys.add(next.get().key());
        from = next.get().token();
      }
    }
  }

  /** A client that reaches only this node would lose time on trying the others. */
  private WatchRequests pollsOf(String node) {
    return new WatchRequests() {
      @Override
      public CompletableFuture<Response.Changes> ask(Request.Watch request) {
        return cluster
            .node(node)
            .call(request, Duration.ofSeconds(15), context -> context)
            .thenApply(Response.Changes.class::cast);
      }

      @Override
      public Response.Changes await(CompletableFuture<Response.Changes> answer) {
        // In place of the network, since a node may answer at once that nothing has changed.
        cluster.run(Duration.ofMillis(1));
        return cluster.await(answer);
      }

      @Override
      public void pause(Duration time) {
        cluster.run(time);
      }
    };
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 7, 40})
  void everyNodeReportsTheFirstWriteSoonAfterASplit(int idleSeconds) {
    List<Long> reported = new ArrayList<>();
    for (String node : cluster.nodes()) {
      Watch watch =
          PollingWatch.begin(
              pollsOf(node), cluster.platform(), NAME, KeyRange.all(), WatchOptions.DEFAULT);
      cluster.thread(
          node,
          () -> {
            assertThat(watch.iterator().next().key()).isEqualTo(utf8("key-0"));
            reported.add(nanos());
          });
    }
    ClusterOperations.split(cluster);
    cluster.run(Duration.ofSeconds(idleSeconds));

    write(1);
    long written = nanos();
    cluster.join();

    assertThat(reported)
        .hasSize(3)
        .allSatisfy(
            at -> assertThat(Duration.ofNanos(at - written)).isLessThan(Duration.ofMillis(200)));
  }

  @Test
  void pollThatDoesNotWaitAnswersAtOnceAndAdvancesTheToken() {
    try (Watch watch = alerts.watch(KeyRange.all())) {
      String first = watch.token();
      ClusterOperations.fill(cluster.client().keyspace("other"), 5);
      long began = nanos();

      assertThat(watch.next(Duration.ZERO)).isEmpty();

      assertThat(Duration.ofNanos(nanos() - began)).isLessThan(Duration.ofMillis(50));
      assertThat(watch.token()).isNotEqualTo(first);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void savedTokenCoversAKeyspaceInAPoolThatIsNewerThanIt(boolean isSplit) {
    String token = token();
    cluster.setUp(new Request.CreatePool("later", PoolMode.RAFT, 2, ""));
    cluster.createKeyspace(NAME, "later", RouteRule.whole());
    List<Bytes> keys = write(8);
    if (isSplit) {
      ClusterOperations.administer(cluster, Request.Action.SPLIT_POOL, "later", 2);
      cluster.until("the cutover", () -> ClusterOperations.groups(cluster, "later").size() == 4);
      keys.addAll(write(4));
    }

    assertThat(changesAfter(token)).containsExactlyInAnyOrderElementsOf(keys);
  }

  @Test
  void savedTokenCoversAKeyspaceThatIsCreatedAfterASplit() {
    String token = token();
    ClusterOperations.split(cluster);
    cluster.createKeyspace(NAME, "", RouteRule.whole());
    List<Bytes> keys = write(8);

    assertThat(changesAfter(token)).containsExactlyInAnyOrderElementsOf(keys);
  }

  @Test
  void tokenOfADroppedKeyspaceIsRejectedBeforeAndAfterTheRefill() {
    write(1);
    String token = token();
    cluster.setUp(new Request.DropKeyspace(NAME));
    assertThat(ClusterOperations.failure(() -> resume(token)).code())
        .isEqualTo(ErrorCode.NOT_FOUND);

    String absent = token();
    List<Bytes> keys = write(2);

    assertThat(ClusterOperations.failure(() -> resume(token)).code())
        .isEqualTo(ErrorCode.NOT_FOUND);
    assertThat(changesAfter(absent)).isEqualTo(keys);
  }
}
