package dev.quoin.kv.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.tck.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Increments counters in a cluster that restarts nodes, changes leaders, and loses requests and
 * responses. No increment may be lost or applied twice, and no sequential read may return an older
 * value than the client has seen.
 */
@Tag("extended")
class ClusterChaosTest {
  private static final int ROUNDS = Seeds.rounds(100);
  private static final int COUNTERS = 12;
  private static final int INCREMENTS = 25;
  private static final ReadOptions SEQUENTIAL = ReadOptions.of(Consistency.SEQUENTIAL);

  private SplittableRandom random = new SplittableRandom(0);
  private ClusterFixture cluster = new ClusterFixture();
  private Map<Long, FakeGroup> groups = new TreeMap<>();
  private boolean faultsStopped;

  /** Increments its own counter, and reads it after each increment. */
  private final class Counter {
    final AsyncKeyspace keyspace = cluster.keyspace().withTimeout(Duration.ofMinutes(10));
    final Bytes key;
    final CompletableFuture<Boolean> done = new CompletableFuture<>();
    int value;

    Counter(int number) {
      this.key = Bytes.utf8("counter-" + number);
    }

    void increment(Optional<Entry> found) {
      if (valueOf(found) != value) {
        done.completeExceptionally(
            new AssertionError(key + ": " + found + " (expected: " + value + ")"));
      } else if (value == INCREMENTS) {
        done.complete(true);
      } else {
        Bytes next = Bytes.utf8(Integer.toString(value + 1));
        CompletableFuture<Optional<Version>> write =
            found.isEmpty()
                ? keyspace.putIfAbsent(key, next)
                : keyspace.compareAndSet(key, found.get().version(), next);
        then(write, this::written);
      }
    }

    private void written(Optional<Version> version) {
      assertThat(version).as("the only writer of %s succeeds", key).isPresent();
      value++;
      boolean sequential = random.nextBoolean();
      then(sequential ? keyspace.get(key, SEQUENTIAL) : keyspace.get(key), this::increment);
    }

    private <T> void then(CompletableFuture<T> call, java.util.function.Consumer<T> next) {
      var _ =
          call.thenAccept(next)
              .exceptionally(failure -> {
                done.completeExceptionally(failure);
                return null;
              });
    }
  }

  private static int valueOf(Optional<Entry> entry) {
    return entry.map(it -> Integer.parseInt(it.value().toUtf8())).orElse(0);
  }

  private void handleWithFaults(String name, ScriptedCall call) {
    switch (faultsStopped ? 9 : random.nextInt(20)) {
      case 0 -> {} // the request is lost
      case 1 -> execute(name, call.context, call.request); // the answer is lost
      case 2 -> {
        execute(name, call.context, call.request);
        cluster.node(name).breakConnections();
      }
      case 3 -> call.fail(ErrorCode.OVERLOADED, Outcome.NOT_APPLIED);
      case 4 ->
          cluster.time.schedule(
              () -> answer(name, call), Duration.ofMillis(random.nextInt(1, 1_000)));
      default -> answer(name, call);
    }
  }

  private void answer(String name, ScriptedCall call) {
    call.answer(execute(name, call.context, call.request));
  }

  private Response execute(String name, RequestContext context, Request request) {
    if (request instanceof Request.OpenSession) {
      groups.values().forEach(group -> group.executeOnLeader(context, request));
      return Response.Done.INSTANCE;
    }
    return executeOne(name, context, request);
  }

  private Response executeOne(String name, RequestContext context, Request request) {
    long number = cluster.groupOf(request.keys().get(0));

    FakeGroup group = groups.get(number);
    String leader = cluster.leaders.get(number);
    if (request.consistency() == Consistency.SEQUENTIAL) {
      return group.readFromReplica(context, request, random);
    } else if (context.mapEpoch() > 0 && !name.equals(leader)) {
      return new Response.Moved(number, leader, cluster.epoch);
    }
    return leader == null
        ? new Response.Failed(ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED, "no leader")
        : group.executeOnLeader(context, request);
  }

  /** Injects a random fault and schedules the next one. */
  private void injectFault() {
    if (faultsStopped) {
      return;
    }
    String name = cluster.members.get(random.nextInt(cluster.members.size()));
    long group = random.nextLong(1, ClusterFixture.GROUPS + 1);
    switch (random.nextInt(4)) {
      case 0 -> crashAndRestart(name);
      case 1 -> {
        cluster.epoch++;
        cluster.publish();
      }
      default -> {
        cluster.leaders.put(group, name);
        if (random.nextBoolean()) {
          cluster.publish();
        }
      }
    }
    cluster.time.schedule(this::injectFault, Duration.ofMillis(random.nextInt(50, 2_000)));
  }

  private void crashAndRestart(String name) {
    cluster.node(name).die();
    cluster.leaders.values().removeIf(name::equals);
    cluster.time.schedule(
        () -> {
          cluster.node(name).restart();
          for (long group = 1; group <= ClusterFixture.GROUPS; group++) {
            cluster.leaders.putIfAbsent(
                group, cluster.members.get(random.nextInt(cluster.members.size())));
          }
          cluster.publish();
        },
        Duration.ofMillis(random.nextInt(200, 1_500)));
  }

  private void round(long seed, boolean batching) {
    random = new SplittableRandom(seed);
    cluster = new ClusterFixture();
    groups = new TreeMap<>();
    faultsStopped = false;
    for (long group = 1; group <= ClusterFixture.GROUPS; group++) {
      groups.put(group, new FakeGroup(group));
    }
    for (String name : cluster.members) {
      cluster.node(name).opensSessions = false;
      cluster.node(name).behaviour = call -> handleWithFaults(name, call);
    }
    cluster.builder.retry(RetryOptions.defaults().attemptTimeout(Duration.ofMillis(400)));
    cluster.builder.batching(
        batching ? BatcherOptions.defaults().sends(1) : BatcherOptions.never());
    List<Counter> counters = new ArrayList<>();
    for (int i = 0; i < COUNTERS; i++) {
      counters.add(new Counter(i));
    }
    counters.forEach(counter -> counter.increment(Optional.empty()));
    injectFault();
    for (int i = 0; i < 600 && !counters.stream().allMatch(it -> it.done.isDone()); i++) {
      cluster.advanceMillis(1_000);
    }
    faultsStopped = true;
    cluster.advanceMillis(10_000);
    assertThat(counters).allSatisfy(counter -> assertThat(counter.done.join()).isTrue());
  }

  @Test
  void incrementsApplyOnceAndReadsAreMonotonicUnderClusterFaults() {
    ClientFixture.forRandomSeeds(ROUNDS, seed -> round(seed, false));
  }

  @Test
  void batchedIncrementsApplyOnceAndReadsAreMonotonicUnderClusterFaults() {
    ClientFixture.forRandomSeeds(ROUNDS, seed -> round(seed, true));
  }
}
