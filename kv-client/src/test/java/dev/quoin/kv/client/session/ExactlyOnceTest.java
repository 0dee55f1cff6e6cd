package dev.quoin.kv.client.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Version;
import dev.quoin.kv.client.BatcherOptions;
import dev.quoin.kv.client.ClientFixture;
import dev.quoin.kv.client.KvClientBuilder;
import dev.quoin.kv.client.MemoryNode;
import dev.quoin.kv.client.RetryOptions;
import dev.quoin.kv.client.ScriptedCall;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.tck.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.Test;

/**
 * Counters are incremented by compare-and-set before a node that loses requests and answers, breaks
 * connections, turns calls away and carries some out late. With sessions no increment is lost and
 * none happens twice; without them every one of unknown fate is told as such.
 */
class ExactlyOnceTest {
  private static final int ROUNDS = Seeds.rounds(5);
  private static final int WORKERS = 30;
  private static final int INCREMENTS = 25;

  private SplittableRandom random = new SplittableRandom();
  private ClientFixture world = new ClientFixture();
  private MemoryNode node = new MemoryNode();

  /** One who increments a counter of his own, again and again. */
  private final class Worker {
    final AsyncKeyspace keyspace;
    final Bytes key;
    final CompletableFuture<Boolean> end = new CompletableFuture<>();
    int sure;
    int inDoubt;

    Worker(int number, Duration timeout) {
      this.keyspace = world.within(timeout);
      this.key = Bytes.utf8("counter-" + number);
    }

    void increment(int left) {
      if (left == 0) {
        end.complete(true);
        return;
      }
      CompletableFuture<?> unused =
          keyspace
              .get(key)
              .whenComplete(
                  (found, failure) -> {
                    if (failure == null) {
                      increment(left, found);
                    } else {
                      increment(left);
                    }
                  });
    }

    private void increment(int left, Optional<Entry> found) {
      int value = found.map(entry -> Integer.parseInt(entry.value().toUtf8())).orElse(0);
      Bytes next = Bytes.utf8(Integer.toString(value + 1));
      CompletableFuture<Optional<Version>> write =
          found.isEmpty()
              ? keyspace.putIfAbsent(key, next)
              : keyspace.compareAndSet(key, found.get().version(), next);
      CompletableFuture<?> unused =
          write.whenComplete(
              (version, failure) -> {
                if (failure instanceof KvException e && e.outcome() == Outcome.IN_DOUBT) {
                  inDoubt++;
                } else if (failure == null && version.isPresent()) {
                  sure++;
                }
                increment(left - 1);
              });
    }
  }

  private void misbehave(ScriptedCall call) {
    switch (random.nextInt(12)) {
      case 0 -> {} // the request is lost
      case 1 -> node.execute(call.context, call.request); // the answer is lost
      case 2 -> {
        node.execute(call.context, call.request);
        world.node.breakConnections();
      }
      case 3 -> world.node.breakConnections();
      case 4 -> call.fail(ErrorCode.OVERLOADED, Outcome.NOT_APPLIED);
      case 5 ->
          world.time.schedule(() -> carryOut(call), Duration.ofMillis(random.nextInt(1, 3_000)));
      default -> carryOut(call);
    }
  }

  private void carryOut(ScriptedCall call) {
    Response answer = node.execute(call.context, call.request);
    if (answer instanceof Response.Failed failed) {
      call.fail(failed.toException());
    } else {
      call.answer(answer);
    }
  }

  private List<Worker> run(long seed, KvClientBuilder options, Duration timeout) {
    random = new SplittableRandom(seed);
    node = new MemoryNode();
    world.node.opensSessions = false;
    world.node.behaviour = this::misbehave;
    assertThat(options).isSameAs(world.builder);
    List<Worker> workers = new ArrayList<>();
    for (int i = 0; i < WORKERS; i++) {
      workers.add(new Worker(i, timeout));
    }
    workers.forEach(worker -> worker.increment(INCREMENTS));
    for (int i = 0; i < 10_000 && !workers.stream().allMatch(w -> w.end.isDone()); i++) {
      world.pass(1_000);
    }
    assertThat(workers).allMatch(worker -> worker.end.isDone());
    world.pass(10_000);
    world.node.behaviour = this::carryOut;
    return workers;
  }

  private int counted(Worker worker) {
    CompletableFuture<Optional<Entry>> read = worker.keyspace.get(worker.key);
    world.pass(5_000);
    return read.join().map(entry -> Integer.parseInt(entry.value().toUtf8())).orElse(0);
  }

  private void rounds(String what, RoundOfSeed round) {
    Long given = Long.getLong("quoin.tck.seed");
    for (int i = 0; i < (given == null ? ROUNDS : 1); i++) {
      long seed = given == null ? ThreadLocalRandom.current().nextLong() : given;
      world = new ClientFixture();
      try {
        round.run(seed);
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError(what + ": repeat with -Dquoin.tck.seed=" + seed, e);
      }
    }
  }

  private interface RoundOfSeed {
    void run(long seed);
  }

  @Test
  void withSessionsNoIncrementIsLostOrDoubled() {
    rounds(
        "sessions",
        seed -> {
          KvClientBuilder options =
              world.builder.retry(RetryOptions.defaults().attemptTimeout(Duration.ofMillis(400)));
          for (Worker worker : run(seed, options, Duration.ofMinutes(10))) {
            assertThat(worker.inDoubt).isZero();
            assertThat(worker.sure)
                .as("no write is refused for its own sake")
                .isEqualTo(INCREMENTS);
            assertThat(counted(worker)).isEqualTo(worker.sure);
          }
        });
  }

  @Test
  void alsoWhenCallsTravelTogetherAndReadsAreHedged() {
    rounds(
        "batching",
        seed -> {
          KvClientBuilder options =
              world
                  .builder
                  .batching(BatcherOptions.defaults())
                  .hedgeReadsAfter(Duration.ofMillis(100))
                  .retry(RetryOptions.defaults().attemptTimeout(Duration.ofMillis(400)));
          for (Worker worker : run(seed, options, Duration.ofMinutes(10))) {
            assertThat(worker.inDoubt).isZero();
            assertThat(counted(worker)).isEqualTo(worker.sure);
          }
          assertThat(node.largestMany()).isGreaterThan(1);
        });
  }

  @Test
  void withLittleTimeEveryIncrementThatMayHaveHappenedIsToldAsSuch() {
    rounds(
        "short deadlines",
        seed -> {
          KvClientBuilder options =
              world.builder.retry(RetryOptions.defaults().attemptTimeout(Duration.ofMillis(200)));
          int doubts = 0;
          for (Worker worker : run(seed, options, Duration.ofMillis(500))) {
            doubts += worker.inDoubt;
            assertThat(counted(worker)).isBetween(worker.sure, worker.sure + worker.inDoubt);
          }
          assertThat(doubts).isPositive();
        });
  }

  @Test
  void withoutSessionsEveryIncrementThatMayHaveHappenedIsToldAsSuch() {
    rounds(
        "no sessions",
        seed -> {
          KvClientBuilder options = world.builder.sessions(false);
          int doubts = 0;
          for (Worker worker : run(seed, options, Duration.ofSeconds(2))) {
            doubts += worker.inDoubt;
            assertThat(counted(worker)).isBetween(worker.sure, worker.sure + worker.inDoubt);
          }
          assertThat(doubts).isPositive();
        });
  }
}
