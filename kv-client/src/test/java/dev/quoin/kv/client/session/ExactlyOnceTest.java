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
import dev.quoin.kv.tck.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Increments counters by compare-and-set on a node that loses requests and responses, breaks
 * connections, rejects calls and executes some late. With sessions, no increment is lost or applied
 * twice. Without them, every increment with an unknown outcome is reported as in doubt.
 */
@Tag("extended")
class ExactlyOnceTest {
  private static final int ROUNDS = Seeds.rounds(5);
  private static final int WORKERS = 30;
  private static final int INCREMENTS = 25;

  private SplittableRandom random = new SplittableRandom(0);
  private ClientFixture fixture = new ClientFixture();
  private MemoryNode node = MemoryNode.withStoppedClock();

  /** Increments its own counter repeatedly. */
  private final class Worker {
    final AsyncKeyspace keyspace;
    final Bytes key;
    final CompletableFuture<Boolean> done = new CompletableFuture<>();
    int confirmed;
    int inDoubt;

    Worker(int number, Duration timeout) {
      this.keyspace = fixture.withTimeout(timeout);
      this.key = Bytes.utf8("counter-" + number);
    }

    void increment(int left) {
      if (left == 0) {
        done.complete(true);
        return;
      }
      var _ =
          keyspace
              .get(key)
              .whenComplete((found, failure) -> {
                if (failure == null) {
                  increment(left, found);
                } else {
                  // A call fails at once while the breaker stays open beyond its deadline.
                  fixture.time.schedule(() -> increment(left), Duration.ofMillis(250));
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
      var _ =
          write.whenComplete((version, failure) -> {
            if (failure instanceof KvException e && e.outcome() == Outcome.IN_DOUBT) {
              inDoubt++;
            } else if (failure == null && version.isPresent()) {
              confirmed++;
            }
            increment(left - 1);
          });
    }
  }

  private void handleWithFaults(ScriptedCall call) {
    switch (random.nextInt(12)) {
      case 0 -> {} // the request is lost
      case 1 -> node.execute(call.context, call.request); // the answer is lost
      case 2 -> {
        node.execute(call.context, call.request);
        fixture.node.breakConnections();
      }
      case 3 -> fixture.node.breakConnections();
      case 4 -> call.fail(ErrorCode.OVERLOADED, Outcome.NOT_APPLIED);
      case 5 ->
          fixture.time.schedule(() -> execute(call), Duration.ofMillis(random.nextInt(1, 3_000)));
      default -> execute(call);
    }
  }

  private void execute(ScriptedCall call) {
    call.answer(node.execute(call.context, call.request));
  }

  private List<Worker> run(long seed, KvClientBuilder options, Duration timeout) {
    random = new SplittableRandom(seed);
    node = MemoryNode.withStoppedClock();
    fixture.node.opensSessions = false;
    fixture.node.behaviour = this::handleWithFaults;
    assertThat(options).isSameAs(fixture.builder);
    List<Worker> workers = new ArrayList<>();
    for (int i = 0; i < WORKERS; i++) {
      workers.add(new Worker(i, timeout));
    }
    workers.forEach(worker -> worker.increment(INCREMENTS));
    for (int i = 0; i < 10_000 && !workers.stream().allMatch(w -> w.done.isDone()); i++) {
      fixture.advanceMillis(1_000);
    }
    assertThat(workers).allMatch(worker -> worker.done.isDone());
    fixture.advanceMillis(10_000);
    fixture.node.behaviour = this::execute;
    return workers;
  }

  private int storedCount(Worker worker) {
    CompletableFuture<Optional<Entry>> read = worker.keyspace.get(worker.key);
    fixture.advanceMillis(5_000);
    return read.join().map(entry -> Integer.parseInt(entry.value().toUtf8())).orElse(0);
  }

  private void rounds(LongConsumer round) {
    ClientFixture.forRandomSeeds(
        ROUNDS,
        seed -> {
          fixture = new ClientFixture();
          round.accept(seed);
        });
  }

  @Test
  void incrementsInASessionApplyExactlyOnceUnderFaults() {
    rounds(seed -> {
      KvClientBuilder options =
          fixture.builder.retry(RetryOptions.defaults().attemptTimeout(Duration.ofMillis(400)));
      for (Worker worker : run(seed, options, Duration.ofMinutes(10))) {
        assertThat(worker.inDoubt).isZero();
        assertThat(worker.confirmed)
            .as("no retry conflicts with its own earlier attempt")
            .isEqualTo(INCREMENTS);
        assertThat(storedCount(worker)).isEqualTo(worker.confirmed);
      }
    });
  }

  @Test
  void incrementsApplyExactlyOnceWithBatchingAndHedgedReads() {
    rounds(seed -> {
      KvClientBuilder options =
          fixture
              .builder
              .batching(BatcherOptions.defaults())
              .hedgeReadsAfter(Duration.ofMillis(100))
              .retry(RetryOptions.defaults().attemptTimeout(Duration.ofMillis(400)));
      for (Worker worker : run(seed, options, Duration.ofMinutes(10))) {
        assertThat(worker.inDoubt).isZero();
        assertThat(storedCount(worker)).isEqualTo(worker.confirmed);
      }
      assertThat(node.largestBatch()).isGreaterThan(1);
    });
  }

  @Test
  void incrementsWithShortDeadlinesAreReportedAsInDoubtIfTheyMayHaveBeenApplied() {
    rounds(seed -> {
      KvClientBuilder options =
          fixture.builder.retry(RetryOptions.defaults().attemptTimeout(Duration.ofMillis(200)));
      int totalInDoubt = 0;
      for (Worker worker : run(seed, options, Duration.ofMillis(500))) {
        totalInDoubt += worker.inDoubt;
        assertThat(storedCount(worker))
            .isBetween(worker.confirmed, worker.confirmed + worker.inDoubt);
      }
      assertThat(totalInDoubt).isPositive();
    });
  }

  @Test
  void incrementsWithoutASessionAreReportedAsInDoubtIfTheyMayHaveBeenApplied() {
    rounds(seed -> {
      KvClientBuilder options = fixture.builder.sessions(false);
      int totalInDoubt = 0;
      for (Worker worker : run(seed, options, Duration.ofSeconds(2))) {
        totalInDoubt += worker.inDoubt;
        assertThat(storedCount(worker))
            .isBetween(worker.confirmed, worker.confirmed + worker.inDoubt);
      }
      assertThat(totalInDoubt).isPositive();
    });
  }
}
