package dev.quoin.kv.simulation.scenario;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.simulation.scenario.EventualDrill.POOL;
import static dev.quoin.kv.simulation.scenario.EventualDrill.group;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.catalog.CatalogCommand;
import dev.quoin.kv.cluster.catalog.CatalogState.ActiveMove;
import dev.quoin.kv.cluster.catalog.CatalogState.Stage;
import dev.quoin.kv.cluster.shard.eventual.Members;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.simulation.check.Replicas;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.tck.internal.search.SeedSearch;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.NodeLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Reads old keys of an eventual pool at every node while a replica gets its first copy, and a fault
 * strikes. Every answer must be complete, and a read may fail only at a node that has no filled
 * replica and reaches none. The seed chooses why the replica is new, and the fault.
 */
@Tag("simulation")
class NewReplicaSearchTest {
  private static final int KEYS = 2_000;

  private enum Cause {
    REPLACED_DISK,
    ADDED_NODE
  }

  private enum Fault {
    PAUSED_COORDINATOR,
    KILLED_COORDINATOR,
    ISOLATED_NEW_REPLICA,
    ISOLATED_FILLED_REPLICA
  }

  private static final class Run implements AutoCloseable {
    private final ClusterDriver cluster;
    private final SplittableRandom random;
    private final Map<String, AsyncKeyspace> readers = new TreeMap<>();
    private final List<CompletableFuture<?>> reads = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();

    /** Starts three of four nodes, which all have every key. */
    Run(long seed) {
      SimulationOptions options = SimulationOptions.defaults().nodes(4).shards(1);
      cluster = ClusterDriver.start(options, NodeLimits.TIGHT, 3, seed);
      random = cluster.world().random().split();
      cluster.until("placement to settle", cluster::isSettled);
      cluster.setUp(new Request.CreatePool(POOL, PoolMode.EVENTUAL, 1, ""));
      cluster.setUp(new Request.CreateKeyspace(POOL, POOL, RouteRule.single()));
      Batch.Builder batch = Batch.builder();
      for (int i = 0; i < KEYS; i++) {
        batch.put(key(i), utf8("an apple"));
      }
      cluster.client().keyspace(POOL).batch(batch.build());
      cluster.run(Duration.ofSeconds(3));
      cluster.poll("the replicas to be equal", () -> Replicas.areEqual(cluster, POOL));
      List.of("n1", "n2", "n3").forEach(this::connect);
    }

    private static Bytes key(int number) {
      return utf8("cart" + number);
    }

    private void connect(String node) {
      readers.put(node, cluster.connect(Set.of(node)).keyspace(POOL).async());
    }

    void search(Cause cause, Fault fault) {
      String leaving = "n" + random.nextInt(1, 4);
      String fresh = cause == Cause.ADDED_NODE ? "n4" : leaving;
      if (cause == Cause.REPLACED_DISK) {
        cluster.kill(fresh);
        cluster.node(fresh).replaceDisk();
      }
      cluster.restart(fresh);
      connect(fresh);
      if (cause == Cause.ADDED_NODE) {
        cluster.poll("the new node to be added", () -> change(new CatalogCommand.AdmitNode(fresh)));
        cluster.poll(
            "the old node to drain", () -> change(new CatalogCommand.DrainNode(leaving, false)));
      }
      cluster.until("the new replica to open", () -> isCopying(fresh));
      // The copy of so few keys would otherwise be over before any read.
      cluster.node(fresh).slowSyncs(Duration.ofMillis(random.nextInt(300, 900)).toNanos());
      cluster.run(Duration.ofMillis(random.nextInt(1, 20)));

      String coordinator = coordinator(fresh);
      switch (fault) {
        case PAUSED_COORDINATOR -> cluster.pause(coordinator);
        case KILLED_COORDINATOR -> cluster.kill(coordinator);
        case ISOLATED_NEW_REPLICA -> cluster.cut(fresh);
        case ISOLATED_FILLED_REPLICA -> cluster.cut(coordinator);
      }
      if (fault == Fault.PAUSED_COORDINATOR || fault == Fault.KILLED_COORDINATOR) {
        readers.remove(coordinator);
      }
      read(fault == Fault.ISOLATED_NEW_REPLICA ? fresh : null);

      cluster.node(fresh).slowSyncs(0);
      cluster.heal();
      if (fault == Fault.PAUSED_COORDINATOR) {
        cluster.resume(coordinator);
      } else if (fault == Fault.KILLED_COORDINATOR) {
        cluster.restart(coordinator);
      }
      connect(coordinator);
      read(null);
    }

    private boolean change(CatalogCommand command) {
      try {
        cluster.await(cluster.node("n1").change(command, Duration.ofSeconds(2)));
        return true;
      } catch (KvException notKnownYet) {
        return false;
      }
    }

    private boolean isCopying(String node) {
      ActiveMove active = cluster.running(node).catalog().moves().get(group(cluster));
      return active != null
          && active.stage() == Stage.ADDING
          && node.equals(Members.name(Objects.requireNonNull(active.move().add())))
          && cluster.running(node).replicas().stream()
              .anyMatch(replica -> replica.group() == group(cluster));
    }

    private String coordinator(String fresh) {
      return Members.of(cluster.running(fresh).catalog(), group(cluster)).all().stream()
          .map(Members::name)
          .filter(name -> !name.equals(fresh))
          .findFirst()
          .orElseThrow();
    }

    /** Reads at every node for a while, and waits for the results before the fault may end. */
    void read(@Nullable String mayFail) {
      for (int round = 0; round < 30; round++) {
        readers.forEach((node, keyspace) -> {
          Bytes key = key(random.nextInt(KEYS));
          boolean mustSucceed = !node.equals(mayFail);
          expect(
              node + " has " + key,
              keyspace.get(key).thenApply(it -> it.isPresent()),
              true,
              mustSucceed);
          expect(node + " counts", keyspace.count(KeyRange.all()), (long) KEYS, mustSucceed);
        });
        cluster.run(Duration.ofMillis(random.nextInt(1, 200)));
      }
      cluster.until("the reads to end", () -> reads.stream().allMatch(CompletableFuture::isDone));
      assertThat(reads).hasSizeGreaterThan(100);
      assertThat(violations).isEmpty();
      reads.clear();
    }

    private <T> void expect(String what, CompletableFuture<T> read, T right, boolean mustSucceed) {
      reads.add(
          read.whenComplete((result, failure) -> {
            if (failure == null && !result.equals(right)) {
              violations.add(what + ": " + result);
            } else if (failure != null
                && (mustSucceed
                    || !(Futures.unwrap(failure) instanceof KvException why
                        && why.code().isRetryable()))) {
              violations.add(what + ": " + failure);
            }
          }));
    }

    @Override
    public void close() {
      cluster.close();
    }
  }

  private static void run(long seed) {
    try (Run run = new Run(seed)) {
      run.search(
          Cause.values()[Math.floorMod(seed, 2)], Fault.values()[Math.floorMod(seed >> 1, 4)]);
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 1, 2, 3, 4, 5, 6, 7})
  void onlyFilledReplicasAnswerAndReadsSucceedWhileOneIsReachable(long seed) {
    run(seed);
  }

  @SeedSearch(seeds = 40)
  void guaranteeHoldsInManySeeds(long seed) {
    run(seed);
  }

  @Test
  void filledReplicaAnswersAfterARestartInAPartition() {
    try (Run run = new Run(1)) {
      run.cluster.cut("n2");
      run.cluster.kill("n2");
      run.cluster.restart("n2");

      run.read(null);
    }
  }

  @Test
  void restartedNodeAnswersWhileTheCoordinatorTakesLongerThanOneAttempt() {
    try (Run run = new Run(1)) {
      String restarted = "n1";
      String coordinator = run.coordinator(restarted);
      run.cluster.kill(restarted);
      run.cluster.restart(restarted);
      run.cluster.until(
          "the replica to open", () -> run.cluster.running(restarted).replicas().size() > 2);
      run.cluster.pause(coordinator);
      run.readers.remove(coordinator);

      run.read(null);
    }
  }
}
