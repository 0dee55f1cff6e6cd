package dev.quoin.kv.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.records.QueuedJob.Status;
import dev.quoin.kv.simulation.scenario.Testbed;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.RouteRule;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When jobs run, with default options and simulated time. */
@Tag("simulation")
class QueueTimingTest {
  private final Testbed cluster = Application.startCluster(1, RouteRule.single());
  private final List<Application> applications = new ArrayList<>();
  private final Application first = start();
  private final WorkQueue<String> mails = mails(start());
  private final List<Long> startMillis = new ArrayList<>();

  private Application start() {
    Application application = new Application(cluster);
    application.process.setSkew(0);
    applications.add(application);
    return application;
  }

  private static WorkQueue<String> mails(Application application) {
    return application.store.queue("mails", Codec.utf8());
  }

  private long now() {
    return first.process.wallMillis();
  }

  private JobHandler<String> taking(int seconds) {
    return job -> {
      startMillis.add(now());
      cluster.run(Duration.ofSeconds(seconds));
    };
  }

  private void awaitStarts(int count) {
    cluster.until(count + " jobs to start", () -> startMillis.size() == count);
  }

  @AfterEach
  void stop() {
    applications.forEach(Application::close);
    cluster.close();
  }

  @Test
  void idleWorkersSendFewRequestsAndStartJobsOnTime() {
    mails(first).start(8, taking(0));
    cluster.run(Duration.ofSeconds(2));
    first.requests.clear();
    cluster.run(Duration.ofSeconds(10));
    assertThat(first.requests).hasSizeBetween(1, 20);

    for (long delay : List.of(0L, 300L, 0L, 2_500L)) {
      startMillis.clear();
      long added = now();
      mails.add("a", Duration.ofMillis(delay));
      awaitStarts(1);
      assertThat(now() - added).isBetween(delay, delay + 50);
      cluster.run(Duration.ofMillis(130));
    }
  }

  @Test
  void retriesBackOff() {
    mails.add("a");
    mails(first)
        .start(
            1,
            job -> {
              startMillis.add(now());
              throw new IOException();
            });
    awaitStarts(3);
    assertThat(startMillis.get(1) - startMillis.get(0)).isBetween(1_000L, 1_200L);
    assertThat(startMillis.get(2) - startMillis.get(1)).isBetween(2_000L, 2_300L);
  }

  @Test
  void claimIsExtendedWhileCloseWaitsForTheHandler() {
    mails.add("a");
    Workers workers =
        mails(first)
            .start(1, WorkerOptions.DEFAULT.closeTimeout(Duration.ofMinutes(1)), taking(45));
    awaitStarts(1);
    mails.start(1, taking(0));
    cluster.runOnThread("close", workers::close);

    assertThat(startMillis).hasSize(1);
    assertThat(mails.counts()).isEqualTo(new QueueCounts(0, 0, 0));
  }

  @Test
  void pausedWorkerIsInterruptedAndCannotComplete() {
    mails.add("a");
    CompletableFuture<Job<String>> interrupted = new CompletableFuture<>();
    mails(first)
        .start(
            1,
            job -> {
              taking(35).handle(job);
              if (Thread.interrupted()) {
                interrupted.complete(job);
              }
            });
    awaitStarts(1);
    first.process.pause();
    mails.start(1, taking(60));
    awaitStarts(2);
    assertThat(now() - startMillis.get(0)).isBetween(29_900L, 30_100L);
    first.process.resume();

    Job<String> job = cluster.await(interrupted);
    assertThatThrownBy(() ->
            first.kv.transact(tx -> {
              job.complete(tx);
              return true;
            }))
        .hasMessageContaining("the claim was lost");
  }

  @ParameterizedTest
  @CsvSource({"2, 31000", "5, 61000"})
  void retriesOfADeadProcessResumeTogether(int lostAttempt, long withinMillis) {
    for (int i = 0; i < 32; i++) {
      mails.add("export");
    }
    mails(first)
        .start(
            32,
            job -> {
              if (job.attempt() < lostAttempt) {
                throw new IOException();
              }
              taking(300).handle(job);
            });
    awaitStarts(32);
    first.close();
    mails.start(32, taking(300));
    awaitStarts(64);
    assertThat(startMillis.get(63) - startMillis.get(0)).isLessThan(withinMillis);
  }

  @Test
  void holderThatReturnsAfterItsJobsWerePostponedLeavesNothingBehind() {
    for (int i = 0; i < 240; i++) {
      mails.add("export");
    }
    mails(first)
        .start(
            240,
            job -> {
              if (job.attempt() < 3) {
                throw new IOException();
              }
              taking(5).handle(job);
            });
    awaitStarts(240);
    first.process.pause();
    List<Integer> attempts = new ArrayList<>();
    mails.start(
        240,
        job -> {
          attempts.add(job.attempt());
          cluster.run(Duration.ofSeconds(5));
        });
    cluster.until("a takeover", () -> !attempts.isEmpty());
    cluster.run(Duration.ofSeconds(1));
    assertThat(attempts).as("some jobs are postponed").hasSizeLessThan(240);
    first.process.resume();
    cluster.run(Duration.ofSeconds(90));

    assertThat(attempts).containsOnly(4);
    assertThat(cluster.contents(Application.KEYSPACE)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 6, 25})
  void onlyTheJobThatKillsItsProcessBecomesADeadLetter(int attempts) {
    WorkerOptions options =
        WorkerOptions.DEFAULT.maxAttempts(attempts).claimTime(Duration.ofSeconds(1));
    List.of("a", "b", "poison", "c").forEach(mails::add);
    for (int restarts = 0; restarts <= attempts; restarts++) {
      Application worker = start();
      mails(worker)
          .start(
              8,
              options,
              job -> {
                if (job.payload().equals("poison")) {
                  cluster.after(10, worker::close);
                } else {
                  startMillis.add(now());
                }
                cluster.run(Duration.ofMillis(50));
              });
      cluster.run(Duration.ofSeconds(3));
    }

    assertThat(mails.counts()).isEqualTo(new QueueCounts(0, 0, 1));
    assertThat(mails.deadLetters(1, null).entries().get(0).payload()).contains("poison");
    assertThat(startMillis).as("the starts of three neighbors").hasSizeLessThan(3 * 8);
  }

  @Test
  void workersOutlastAnOutageThatIsLongerThanAClaim() {
    mails.add("finishes during the outage");
    mails.add("is due during the outage", Duration.ofSeconds(20));
    mails(first).start(2, taking(5));
    awaitStarts(1);
    cluster.cluster().nodes().forEach(cluster.cluster()::kill);
    cluster.run(Duration.ofSeconds(70));
    cluster.cluster().nodes().forEach(cluster.cluster()::restart);
    awaitStarts(2);
    cluster.run(Duration.ofSeconds(6));

    assertThat(startMillis).hasSize(2);
    assertThat(mails.counts()).isEqualTo(new QueueCounts(0, 0, 0));
  }

  @Test
  void hungHandlerFreesItsWorkerUpToALimitOfThreads() {
    WorkerOptions limited = WorkerOptions.DEFAULT.timeLimit(Duration.ofMillis(100)).maxAttempts(1);
    // The simulation's sleep ignores interrupts.
    mails(first).start(64, limited, taking(60));
    for (int i = 0; i < 400; i++) {
      mails.add("hangs");
    }
    cluster.run(Duration.ofSeconds(20));
    assertThat(startMillis).hasSize(64 + 256);
    assertThat(startMillis.get(64) - startMillis.get(0)).isGreaterThan(1_000);
    awaitStarts(400);
  }

  /** Adds jobs, and deletes all their entries except those of the due list. Returns the deleted. */
  private Map<Bytes, Bytes> leaveOnlyTheDueList(int jobs) {
    for (int i = 0; i < jobs; i++) {
      mails.add("a");
    }
    Map<Bytes, Bytes> deleted = new TreeMap<>(cluster.contents(Application.KEYSPACE));
    deleted.keySet().removeIf(key -> key.startsWith(mails.layout.dueList));
    deleted.keySet().forEach(first.kv.keyspace(Application.KEYSPACE)::delete);
    return deleted;
  }

  @Test
  void jobsRunIfARestoreWritesTheirStatesLongAfterTheDueList() {
    Map<Bytes, Bytes> rest = leaveOnlyTheDueList(20);
    mails(first).start(8, taking(0));
    cluster.run(Duration.ofSeconds(70));
    rest.forEach(first.kv.keyspace(Application.KEYSPACE)::put);
    awaitStarts(20);
  }

  @Test
  void entriesOfTheDueListWithoutAJobAreDeletedInTheEnd() {
    leaveOnlyTheDueList(20);
    mails(first).start(8, WorkerOptions.DEFAULT.claimTime(Duration.ofMillis(100)), taking(0));
    cluster.run(Duration.ofSeconds(9));
    assertThat(cluster.contents(Application.KEYSPACE)).hasSize(20);
    cluster.run(Duration.ofSeconds(3));
    assertThat(cluster.contents(Application.KEYSPACE)).isEmpty();
  }

  @Test
  void idleProcessesDoNotRaceForEachJobYetStartItPromptly() {
    AtomicReference<Application> winner = new AtomicReference<>();
    List<Application> workers = Stream.generate(this::start).limit(12).toList();
    for (Application worker : workers) {
      mails(worker)
          .start(
              8,
              job -> {
                winner.set(worker);
                startMillis.add(now());
              });
    }
    cluster.run(Duration.ofSeconds(2));
    for (int job = 1; job <= 100; job++) {
      if (job % 20 == 0) {
        winner.get().close();
      }
      long added = now();
      mails.add("a");
      awaitStarts(job);
      assertThat(now() - added).as("delay of job %s", job).isLessThanOrEqualTo(50);
      cluster.run(Duration.ofMillis(50));
    }
    assertThat(workers.stream().flatMap(worker -> worker.requests.stream()))
        .filteredOn(Request.Transact.class::isInstance)
        .hasSizeBetween(200, 400);
  }

  @Test
  void jobOfASlowTransactionStartsSoonAlthoughTheWorkersAreBusy() {
    for (int i = 0; i < 10; i++) {
      mails.add("other");
    }
    mails(first)
        .start(
            1,
            job -> {
              if (job.payload().equals("slow")) {
                startMillis.add(now());
              } else {
                cluster.run(Duration.ofMillis(100));
                mails(first).add("other");
              }
            });
    Application producer = start();
    producer.kv.transact(tx -> {
      mails(producer).in(tx).add("slow");
      cluster.run(Duration.ofSeconds(9));
      return true;
    });
    long committed = now();
    awaitStarts(1);
    assertThat(now() - committed).isLessThan(5_000);
  }

  @Test
  void jobForAnInstantStartsThenAndCanBeLookedUpUntilItIsComplete() {
    Instant due = Instant.ofEpochMilli(now() + 3_000);
    assertThat(mails.addIfAbsent("id", "a", due)).isTrue();
    assertThat(mails.addIfAbsent("id", "b", Instant.MIN)).isFalse();
    assertThatThrownBy(() -> mails.add("b", Instant.MAX)).hasMessageContaining("100 years");
    assertThat(mails.get("id"))
        .contains(new QueuedJob<>("id", Optional.of("a"), Status.WAITING, 0, Optional.of(due)));

    mails(first).start(2, taking(1));
    awaitStarts(1);
    assertThat(now() - due.toEpochMilli()).isBetween(0L, 50L);
    assertThat(mails.get("id"))
        .contains(new QueuedJob<>("id", Optional.of("a"), Status.RUNNING, 1, Optional.empty()));
    mails.add("overdue", Instant.MIN);
    awaitStarts(2);
    assertThat(now() - due.toEpochMilli()).isLessThan(100);
    cluster.run(Duration.ofSeconds(2));
    assertThat(mails.get("id")).isEmpty();
  }

  @Test
  void handlerDelaysItsJobWithoutUsingAnAttemptAndThenFailsPermanently() {
    String id = mails.add("a");
    mails(first)
        .start(
            1,
            WorkerOptions.DEFAULT.maxAttempts(2),
            job -> {
              startMillis.add(now());
              if (startMillis.size() < 4) {
                throw new RetryLaterException(Duration.ofSeconds(7));
              }
              throw new CompletionException(new PermanentFailureException("no such address"));
            });
    awaitStarts(4);
    cluster.run(Duration.ofSeconds(5));

    assertThat(startMillis).hasSize(4);
    assertThat(startMillis.get(3) - startMillis.get(0)).isBetween(21_000L, 21_200L);
    assertThat(mails.get(id))
        .contains(new QueuedJob<>(id, Optional.of("a"), Status.DEAD, 1, Optional.empty()));
    assertThat(mails.deadLetters(1, null).entries().get(0).error()).contains("no such address");
  }
}
