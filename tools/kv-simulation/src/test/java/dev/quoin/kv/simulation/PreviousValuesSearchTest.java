package dev.quoin.kv.simulation;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.tck.internal.KvAssertions.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Change;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Watch;
import dev.quoin.kv.WatchOptions;
import dev.quoin.kv.cluster.LayoutOptions;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.tck.internal.search.SeedSearch;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.NodeLimits;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A watch with previous values follows counters, so each change must replace the number before its
 * own. Only the loss of several nodes at once may end the watch.
 */
@Tag("simulation")
class PreviousValuesSearchTest {
  private static final String NAME = "counters";
  private static final int KEYS = 6;
  private static final WatchOptions OPTIONS = WatchOptions.DEFAULT.withPrevious();

  @Test
  void watchThatPausesForFiveMinutesGetsEveryPreviousValue() {
    try (Program program = new Program(1)) {
      program.idle(Duration.ofMinutes(5));
      program.catchUp();
    }
  }

  @Test
  void rollingRestartEndsNoWatchThatIsPausedOrReading() {
    try (Program program = new Program(2)) {
      program.restartEachNode();
      program.idle(Duration.ofSeconds(70));
      program.restartEachNode();
      program.catchUp();
      program.whileReading(program::restartEachNode);
      program.catchUp();
    }
  }

  @Test
  void nodeThatMissedTheStartOfAWatchGetsPreviousValuesFromAnother() {
    try (ClusterDriver cluster = ClusterDriver.start(SimulationOptions.defaults().shards(1), 1)) {
      Bytes key = utf8("k");
      cluster.client().keyspace(NAME).increment(key, 1);
      cluster.run(Duration.ofSeconds(2));
      String missed = cluster.nodes().getFirst();
      cluster.cut(missed);
      cluster.run(Duration.ofSeconds(5));
      Keyspace counters = through(cluster, cluster.nodes().subList(1, 3));
      String token;
      try (Watch first = counters.watch(KeyRange.all(), OPTIONS)) {
        token = first.token();
      }
      cluster.run(Duration.ofSeconds(5));
      cluster.heal();
      counters.increment(key, 1);
      cluster.run(Duration.ofSeconds(5));

      try (Watch watch =
          through(cluster, List.of(missed)).watch(KeyRange.all(), OPTIONS.from(token))) {
        assertThat(watch.next(Duration.ofSeconds(5)).orElseThrow().previous()).contains(utf8("1"));
      }
    }
  }

  @Test
  void clusterInWhichNobodyAsksRecordsNoPreviousValuesAfterARestart() {
    try (ClusterDriver cluster = ClusterDriver.start(SimulationOptions.defaults(), 1)) {
      Keyspace counters = cluster.client().keyspace(NAME);
      counters.increment(utf8("k"), 1);
      cluster.nodes().forEach(cluster::kill);
      cluster.nodes().forEach(cluster::restart);
      cluster.until("the shards to serve", cluster::isServing);
      cluster.run(Duration.ofSeconds(3));
      try (Watch plain = counters.watch(KeyRange.all())) {
        counters.increment(utf8("k"), 1);
        cluster.run(Duration.ofSeconds(2));
        assertFails(
            ErrorCode.HISTORY_GONE,
            () -> counters.watch(KeyRange.all(), OPTIONS.from(plain.token())));
      }
    }
  }

  private static Keyspace through(ClusterDriver cluster, List<String> nodes) {
    return cluster.connect(Set.copyOf(nodes)).keyspace(NAME);
  }

  @Test
  void keyspaceInAPoolThatIsNewerThanTheWatchHasPreviousValues() {
    try (ClusterDriver cluster = ClusterDriver.start(SimulationOptions.defaults(), 1)) {
      Keyspace counters = cluster.client().keyspace(NAME);
      try (Watch watch = counters.watch(KeyRange.all(), OPTIONS)) {
        cluster.setUp(new Request.CreatePool("new", PoolMode.RAFT, 1, ""));
        cluster.run(Duration.ofSeconds(15));
        cluster.createKeyspace(NAME, "new", RouteRule.whole());
        counters.increment(utf8("k"), 1);
        counters.increment(utf8("k"), 1);
        cluster.run(Duration.ofSeconds(2));

        assertThat(watch.next(Duration.ofSeconds(5)).orElseThrow().previous()).isEmpty();
        assertThat(watch.next(Duration.ofSeconds(5)).orElseThrow().previous()).contains(utf8("1"));
      }
    }
  }

  @Test
  void previousValuesAreRightForOneSeed() {
    previousValuesAreRight(1);
  }

  @SeedSearch(seeds = 30)
  void previousValuesAreRight(long seed) {
    try (Program program = new Program(seed)) {
      List<Consumer<Program>> events =
          List.of(
              Program::restartEachNode,
              Program::isolateOneNode,
              Program::resume,
              Program::split,
              Program::crashAllNodes,
              Program::openAnotherWatch,
              it -> it.idle(Duration.ofSeconds(70)));
      for (int step = 0; step < 8; step++) {
        Consumer<Program> event = events.get(program.random.nextInt(events.size()));
        if (program.random.nextBoolean()) {
          event.accept(program);
        } else {
          program.whileReading(() -> event.accept(program));
        }
        if (program.random.nextInt(3) == 0) {
          program.catchUp();
        }
      }
      program.catchUp();
    }
  }

  /** A cluster, a writer that never stops, and a watch that reads only when it is told to. */
  private static final class Program implements AutoCloseable {
    private final ClusterDriver cluster;
    private final SplittableRandom random;
    private final Keyspace counters;
    private final Map<Bytes, Long> seen = new HashMap<>();
    private Watch watch;
    private int writePauseMillis = 10;
    private boolean isReading;
    private boolean mayEnd;
    private boolean isSplit;
    private boolean isOver;

    Program(long seed) {
      SimulationOptions options = SimulationOptions.defaults().shards(1);
      LayoutOptions layout =
          new LayoutOptions("", LayoutOptions.DEFAULTS.repairDelay(), Duration.ofDays(1));
      cluster = ClusterDriver.start(options, NodeLimits.TIGHT, _ -> layout, options.nodes(), seed);
      random = cluster.world().random().split();
      cluster.createKeyspace(NAME, "default", RouteRule.whole());
      counters = cluster.connect().keyspace(NAME);
      for (int key = 0; key < KEYS; key++) {
        counters.increment(utf8("k" + key), 1);
      }
      Keyspace written = cluster.connect().keyspace(NAME);
      cluster.thread("writer", () -> write(written));
      cluster.run(Duration.ofSeconds(2));
      watch = counters.watch(KeyRange.all(), OPTIONS);
    }

    private void write(Keyspace keyspace) {
      while (!isOver) {
        try {
          keyspace.increment(utf8("k" + random.nextInt(KEYS)), 1);
        } catch (KvException e) {
          assertThat(e.code().isRetryable()).as("%s is retryable", e).isTrue();
        }
        cluster.run(Duration.ofMillis(random.nextInt(2 * writePauseMillis)));
      }
    }

    void idle(Duration time) {
      int usual = writePauseMillis;
      writePauseMillis = 500;
      cluster.run(time);
      writePauseMillis = usual;
    }

    void restartEachNode() {
      for (String node : cluster.nodes()) {
        cluster.kill(node);
        cluster.run(Duration.ofMillis(random.nextInt(2_000)));
        cluster.restart(node);
        cluster.until("the node to be ready", cluster.node(node)::isReady);
        cluster.run(Duration.ofSeconds(2));
      }
    }

    void isolateOneNode() {
      cluster.cut(cluster.nodes().get(random.nextInt(cluster.nodes().size())));
      cluster.run(Duration.ofSeconds(3));
      cluster.heal();
      cluster.run(Duration.ofSeconds(3));
    }

    void crashAllNodes() {
      mayEnd = true;
      cluster.nodes().forEach(cluster::losePower);
      cluster.nodes().forEach(cluster::restart);
      cluster.until("the shards to serve", cluster::isServing);
      cluster.run(Duration.ofSeconds(3));
    }

    void split() {
      if (!isSplit) {
        isSplit = true;
        cluster.setUp(new Request.Administer(Request.Action.SPLIT_POOL, "default", 1));
        cluster.until("the split", () -> cluster.catalog().lineage().pending("default") == null);
      }
    }

    /** A watch without previous values must not change what the store records. */
    void openAnotherWatch() {
      try (Watch plain = counters.watch(KeyRange.all())) {
        plain.next(Duration.ofSeconds(2)).ifPresent(it -> assertThat(it.previous()).isEmpty());
      }
    }

    void resume() {
      if (!isReading) {
        watch.close();
        unlessEnded(() -> watch = counters.watch(KeyRange.all(), OPTIONS.from(watch.token())));
      }
    }

    void whileReading(Runnable event) {
      isReading = true;
      CompletableFuture<Void> reader =
          CompletableFuture.runAsync(
              () -> {
                while (isReading) {
                  readNext();
                }
              },
              task -> cluster.thread("reader", task));
      event.run();
      isReading = false;
      cluster.await(reader);
    }

    /** Reads until the watch has delivered a write of each key that is made after this call. */
    void catchUp() {
      for (int i = 0; i < KEYS; i++) {
        Bytes key = utf8("k" + i);
        long target = counters.increment(key, 1);
        for (int polls = 0; seen.getOrDefault(key, 0L) < target; polls++) {
          assertThat(polls).as("polls for %s", key).isLessThan(100_000);
          readNext();
        }
      }
      mayEnd = false;
    }

    private void readNext() {
      unlessEnded(() -> watch.next(Duration.ofMillis(500)).ifPresent(this::check));
    }

    private void unlessEnded(Runnable call) {
      try {
        call.run();
      } catch (KvException e) {
        if (mayEnd && e.code() == ErrorCode.HISTORY_GONE) {
          watch.close();
          seen.clear();
          cluster.until("the shards to serve", cluster::isServing);
          watch = counters.watch(KeyRange.all(), OPTIONS);
        } else if (!e.code().isRetryable()) {
          throw e;
        }
      }
    }

    private void check(Change change) {
      long value = Long.parseLong(change.value().orElseThrow().toUtf8());
      assertThat(change.previous())
          .as("the value before %s", change)
          .contains(utf8(Long.toString(value - 1)));
      assertThat(Optional.ofNullable(seen.put(change.key(), value)).orElse(value - 1))
          .as("the change before %s", change)
          .isEqualTo(value - 1);
    }

    @Override
    public void close() {
      isOver = true;
      try (cluster) {
        cluster.join();
      }
    }
  }
}
