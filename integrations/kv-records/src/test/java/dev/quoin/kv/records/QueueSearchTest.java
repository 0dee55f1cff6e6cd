package dev.quoin.kv.records;

import static dev.quoin.kv.Bytes.utf8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.TupleCodec;
import dev.quoin.kv.simulation.scenario.Testbed;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.tck.internal.search.SeedSearch;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs producers and workers in processes that have skewed clocks, pause for longer than a claim,
 * and are killed or closed. The seed also chooses the cluster's {@link Trouble}.
 *
 * <p>The transaction that adds a job also creates a counter at 0, and the one that completes it
 * increments that counter. So in the end, every counter is 1, or 0 for a dead letter.
 *
 * <p>Two further queues run afterwards, whose handlers count their own starts. One has a job that
 * kills its process, and the other's jobs meet periods in which their tenants have no space.
 * Neither may repeat a healthy job more often as its attempts or the time grow.
 *
 * <p>The processes also run a recurring task, whose schedule changes with some starts. Each
 * occurrence increments a counter of its own, which must never reach 2. Once the faults and the
 * failures of its handler have ended, it must run at every occurrence of the last schedule.
 */
@Tag("simulation")
class QueueSearchTest {
  private static final int PROCESSES = 3;
  private static final int EVENTS = 14;
  private static final int CLAIM_MILLIS = 900;
  private static final List<Integer> INTERVALS = List.of(700, 400, 1_900, 60_000);
  private static final String TASKS = "tasks";
  private static final WorkerOptions OPTIONS =
      WorkerOptions.DEFAULT
          .maxAttempts(4)
          .backoff(Duration.ofMillis(20), Duration.ofMillis(200))
          .claimTime(Duration.ofMillis(CLAIM_MILLIS))
          .closeTimeout(Duration.ofMillis(300));

  private static final class Run {
    private final Testbed cluster;
    private final SplittableRandom random;
    private final List<Application> all = new ArrayList<>();
    private final Map<Application, Workers> workers = new HashMap<>();
    private final Set<Long> acknowledged = new HashSet<>();
    private final Map<Long, Long> dueMillis = new HashMap<>();

    /** The jobs whose handlers have returned without using a transaction. */
    private final Set<Long> returned = new HashSet<>();

    private final Map<Application, Workers> tasks = new HashMap<>();

    /** The occurrences whose transactions have committed, in milliseconds. */
    private final NavigableSet<Long> occurrences = new TreeSet<>();

    private int intervalMillis = INTERVALS.get(0);
    private long numbers;
    private boolean isOver;

    Run(Testbed cluster) {
      this.cluster = cluster;
      this.random = cluster.newRandom();
    }

    private static WorkQueue<Long> queue(Application application) {
      return application.store.queue("jobs", Codec.int64());
    }

    private static Bytes counter(long number) {
      return utf8("counter{shop}" + number);
    }

    private static boolean usesTransaction(long number) {
      return number % 3 != 0;
    }

    private Application start() {
      Application application = new Application(cluster);
      all.add(application);
      if (random.nextInt(3) > 0) {
        application.process.setSkew(random.nextInt(100));
      }
      application.repeat(200, () -> !isOver, () -> add(application));
      workers.put(
          application,
          queue(application).start(random.nextInt(2, 9), OPTIONS, job -> handle(application, job)));
      if (random.nextInt(3) == 0) {
        intervalMillis = INTERVALS.get(random.nextInt(INTERVALS.size()));
      }
      startTask(application);
      return application;
    }

    private void startTask(Application application) {
      tasks.put(
          application,
          RecordStore.of(application.kv, TASKS)
              .withPlatform(application.process.platform())
              .task("report", Schedule.every(Duration.ofMillis(intervalMillis)))
              .start(OPTIONS, job -> handleOccurrence(application, job)));
    }

    private void handleOccurrence(Application application, Job<Instant> job) throws IOException {
      long millis = job.payload().toEpochMilli();
      if (!isOver) {
        cluster.run(
            Duration.ofMillis(random.nextInt(random.nextInt(6) == 0 ? 2 * CLAIM_MILLIS : 30)));
        switch (random.nextInt(8)) {
          case 0, 1 -> throw new IOException("before the effect");
          case 2 -> throw new PermanentFailureException("for good");
          case 3 -> throw new RetryLaterException(Duration.ofMillis(random.nextInt(5_000)));
          default -> {}
        }
      }
      application.kv.transact(tx -> {
        job.complete(tx);
        tx.increment(TASKS, utf8("effect{tasks}" + millis), 1);
        return true;
      });
      occurrences.add(millis);
      if (random.nextInt(10) == 0) {
        throw new IOException("after the effect");
      }
    }

    /** Checks that the series has survived, and follows the schedule of a last deployment. */
    private void checkTask(List<Application> live) {
      long interval = intervalMillis;
      long now = live.get(0).process.wallMillis();
      if (interval < 2_000) {
        assertThat(occurrences.last()).as("the last occurrence").isGreaterThan(now - 4_000);
      }
      live.forEach(application ->
          cluster.runOnThread("close", requireNonNull(tasks.get(application))::close));
      intervalMillis = 500;
      live.forEach(this::startTask);
      cluster.run(Duration.ofSeconds(8));
      assertThat(occurrences.subSet(occurrences.last() - 2_000, true, Long.MAX_VALUE, true))
          .hasSize(5);
      assertThat(occurrences.last()).isGreaterThan(live.get(0).process.wallMillis() - 1_500);

      live.forEach(application ->
          cluster.runOnThread("close", requireNonNull(tasks.get(application))::close));
      Map<Bytes, Bytes> contents = cluster.contents(TASKS);
      assertThat(contents.keySet())
          .containsAll(occurrences.stream().map(millis -> utf8("effect{tasks}" + millis)).toList());
      contents.keySet().removeIf(key -> !key.startsWith(utf8("effect")));
      assertThat(contents.values()).as("effects of each occurrence").containsOnly(utf8("1"));
    }

    private void add(Application application) {
      long number = ++numbers;
      Duration delay = Duration.ofMillis(random.nextBoolean() ? 0 : random.nextInt(2_000));
      dueMillis.put(number, application.process.wallMillis() + delay.toMillis());
      try {
        boolean wasAdded =
            application.kv.transact(tx -> {
              // A few IDs are used again and again, so that late workers meet a new job under
              // an old ID.
              if (random.nextBoolean()) {
                queue(application).in(tx).add(number, delay);
              } else if (!queue(application)
                  .in(tx)
                  .addIfAbsent("id" + random.nextInt(10), number, delay)) {
                return false;
              }
              tx.put(Application.KEYSPACE, counter(number), utf8("0"));
              return true;
            });
        if (wasAdded) {
          acknowledged.add(number);
        }
      } catch (KvException e) {
        assertThat(e.code().isRetryable()).as("%s", e).isTrue();
      }
    }

    private void handle(Application application, Job<Long> job) throws IOException {
      long number = job.payload();
      if (application.process.wallMillis() < requireNonNull(dueMillis.get(number))
          || job.attempt() > 4) {
        cluster.defect(new AssertionError(job + " started too early or too often"));
      }
      cluster.run(
          Duration.ofMillis(random.nextInt(random.nextInt(6) == 0 ? 2 * CLAIM_MILLIS : 30)));
      if (number % 20 == 1 || random.nextInt(10) == 0) {
        throw new IOException("before the effect");
      } else if (!usesTransaction(number)) {
        returned.add(number);
        return;
      }
      application.kv.transact(tx -> {
        job.complete(tx);
        cluster.run(Duration.ofMillis(random.nextInt(random.nextInt(6) == 0 ? CLAIM_MILLIS : 2)));
        tx.increment(Application.KEYSPACE, counter(number), 1);
        return true;
      });
      if (random.nextInt(10) == 0) {
        throw new IOException("after the effect");
      }
    }

    void search(Trouble trouble) {
      List<Application> live =
          new ArrayList<>(Stream.generate(this::start).limit(PROCESSES).toList());
      cluster.until("the first jobs", () -> returned.size() > 2);
      Testbed.Faults faults = cluster.failovers();
      if (trouble == Trouble.FAILOVERS) {
        faults.begin();
      }
      for (int i = 0; i < EVENTS; i++) {
        cluster.run(Duration.ofMillis(random.nextInt(1_500)));
        if (trouble == Trouble.ROUTINE_EVENTS && i % 5 == 1) {
          cluster.meetRoutineEvent();
        }
        int victim = random.nextInt(PROCESSES);
        Application application = live.get(victim);
        switch (random.nextInt(4)) {
          case 0 -> live.set(victim, start()).close();
          case 1 -> {
            live.set(victim, start());
            application.process.executeBlocking(() -> {
              requireNonNull(workers.get(application)).close();
              requireNonNull(tasks.get(application)).close();
              cluster.after(1, application::close);
            });
          }
          default -> {
            application.process.pause();
            cluster.after(
                random.nextInt(CLAIM_MILLIS, 4 * CLAIM_MILLIS), application.process::resume);
          }
        }
      }
      if (trouble == Trouble.FAILOVERS) {
        faults.end();
      }
      isOver = true;
      cluster.run(Duration.ofSeconds(10));
      check(new Application(cluster));
      checkTask(live);
    }

    private void check(Application checker) {
      WorkQueue<Long> queue = queue(checker);
      KeyRange dueList =
          KeyRange.prefix(
              utf8("{shop}").concat(TupleCodec.ofComponent(String.class).encode("jobs#due")));
      Keyspace keyspace = checker.kv.keyspace(Application.KEYSPACE);
      for (int seconds = 0; keyspace.count(dueList) > 0; seconds++) {
        assertThat(seconds).as("seconds until the queue is empty").isLessThan(150);
        cluster.run(Duration.ofSeconds(1));
      }
      Set<Long> dead =
          queue.deadLetters(10_000, null).entries().stream()
              .map(letter -> letter.payload().orElseThrow())
              .collect(Collectors.toSet());
      Map<Bytes, Bytes> contents = cluster.contents(Application.KEYSPACE);
      for (long number = 1; number <= numbers; number++) {
        Bytes count = contents.remove(counter(number));
        if (count == null) {
          assertThat(number).isNotIn(acknowledged).isNotIn(returned);
        } else if (usesTransaction(number)) {
          assertThat(count.toUtf8())
              .as("effects of job %s", number)
              .isEqualTo(dead.contains(number) ? "0" : "1");
        } else {
          assertThat(returned.contains(number) || dead.contains(number))
              .as("job %s ran", number)
              .isTrue();
        }
      }
      assertThat(queue.counts()).isEqualTo(new QueueCounts(0, 0, dead.size()));
      assertThat(contents).as("only dead letters remain").hasSize(3 * dead.size());
      assertThat(dead.size()).as("dead letters").isLessThan(acknowledged.size() / 2);
    }
  }

  private static void run(long seed) {
    RouteRule rule = seed % 5 == 0 ? RouteRule.whole() : RouteRule.tag();
    try (Testbed cluster = Application.startCluster(seed, rule, Trouble.of(seed))) {
      cluster.createKeyspace(TASKS, seed % 3 == 0 ? RouteRule.whole() : RouteRule.tag());
      Run run = new Run(cluster);
      try {
        run.search(Trouble.of(seed));
      } finally {
        run.all.forEach(Application::close);
      }
      RepeatedJobs repeats = new RepeatedJobs(cluster);
      repeats.besideAJobThatKillsItsProcess();
      repeats.whileTheirTenantsLackSpace();
    }
  }

  @Test
  void everyJobTakesEffectOnceOrBecomesADeadLetter() {
    run(1);
  }

  @SeedSearch(seeds = 10)
  void guaranteeHoldsInManySeeds(long seed) {
    run(seed);
  }
}
