package dev.quoin.kv.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.quoin.kv.Codec;
import dev.quoin.kv.Kv;
import dev.quoin.kv.simulation.scenario.Testbed;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.testkit.TestClock;
import dev.quoin.kv.testkit.TestKv;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("simulation")
class RecurringTaskTest {
  private static final Schedule NIGHTLY =
      Schedule.daily(LocalTime.of(2, 30), ZoneId.of("Europe/Berlin"));

  private final List<Job<Instant>> runs = new CopyOnWriteArrayList<>();

  private static RecurringTask nightly(Kv kv, TestClock clock) {
    return RecordStore.of(kv, "shop").withPlatform(clock.platform()).task("report", NIGHTLY);
  }

  /** Waits until the stored job is waiting for a time after the clock's. */
  private static void awaitIdle(Kv kv, TestClock clock) throws Exception {
    QueueLayout layout =
        QueueLayout.ofTask(
            new StoreContext(kv, kv.keyspace("shop"), "shop", clock.platform()), "report");
    WorkQueue<?> job = new WorkQueue<>(layout, Codec.bytes());
    Awaits.until(() ->
        job.get("task").flatMap(QueuedJob::dueTime).filter(clock.now()::isBefore).isPresent());
  }

  @ParameterizedTest
  @CsvSource({
    "2027-03-26T12:00:00Z, 2027-03-27T01:30:00Z, 2027-03-28T01:30:00Z, 2027-03-29T00:30:00Z",
    "2027-10-29T12:00:00Z, 2027-10-30T00:30:00Z, 2027-10-31T00:30:00Z, 2027-11-01T01:30:00Z"
  })
  void dailyTaskRunsOnceWhenTheClocksChange(
      Instant start, Instant before, Instant during, Instant after, @TestKv Kv kv)
      throws Exception {
    TestClock clock = new TestClock(start);
    try (Workers worker = nightly(kv, clock).start(runs::add)) {
      awaitIdle(kv, clock);
      for (int halfHours = 0; halfHours < 3 * 48; halfHours++) {
        clock.advance(Duration.ofMinutes(30));
        awaitIdle(kv, clock);
      }
    }
    assertThat(runs).extracting(Job::payload).containsExactly(before, during, after);
  }

  @Test
  void firstOccurrenceCountsFromTheCallOfStart(@TestKv Kv kv) throws Exception {
    TestClock clock = new TestClock(Instant.parse("2027-01-10T12:00:00Z"));
    try (Workers worker = nightly(kv, clock).start(runs::add)) {
      clock.advance(Duration.ofDays(1));
      awaitIdle(kv, clock);
    }
    assertThat(runs)
        .extracting(Job::payload)
        .containsExactly(Instant.parse("2027-01-11T01:30:00Z"));
  }

  @Test
  void threeDaysWithoutWorkersBecomeOneRunAndAQueueOfThatNameSeesNothing(@TestKv Kv kv)
      throws Exception {
    TestClock clock = new TestClock(Instant.parse("2027-01-10T12:00:00Z"));
    try (Workers worker = nightly(kv, clock).start(runs::add)) {
      awaitIdle(kv, clock);
    }
    clock.advance(Duration.ofDays(3));
    assertThat(RecordStore.of(kv, "shop").queue("report", Codec.bytes()).waitingIds()).isEmpty();
    try (LoggedWarnings warnings = LoggedWarnings.ofAllThreads()) {
      try (Workers worker = nightly(kv, clock).start(runs::add)) {
        awaitIdle(kv, clock);
      }
      assertThat(warnings.messages())
          .filteredOn(message -> message.contains("skipped"))
          .singleElement(InstanceOfAssertFactories.STRING)
          .containsSubsequence("task report", "2027-01-11T01:30:00Z", "2027-01-13T01:30:00Z");
    }
    assertThat(runs).extracting(Job::id).containsExactly("report@2027-01-13T01:30:00Z");
  }

  @Test
  void scheduleWithoutALaterInstantIsRejected(@TestKv Kv kv) {
    RecurringTask task = RecordStore.of(kv, "shop").task("report", after -> after);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> task.start(runs::add))
        .withMessageContaining("task report of shop");
    assertThatIllegalArgumentException().isThrownBy(() -> Schedule.every(Duration.ZERO));
  }

  @Nested
  class InSimulatedTime {
    private final Testbed cluster = Application.startCluster(1, RouteRule.tag());
    private final List<Application> applications = new ArrayList<>();

    private Application start(
        Schedule schedule, WorkerOptions options, JobHandler<Instant> handler) {
      Application application = new Application(cluster);
      application.process.setSkew(0);
      applications.add(application);
      application
          .store
          .task("report", schedule)
          .start(
              options,
              job -> {
                runs.add(job);
                handler.handle(job);
              });
      return application;
    }

    private Application start(Schedule schedule) {
      return start(schedule, WorkerOptions.DEFAULT.claimTime(Duration.ofSeconds(1)), job -> {});
    }

    private Schedule every(int seconds) {
      return Schedule.every(Duration.ofSeconds(seconds));
    }

    private void awaitRuns(int count) {
      cluster.until(count + " runs", () -> runs.size() >= count);
    }

    private long secondsBetween(int first, int second) {
      return Duration.between(runs.get(first).payload(), runs.get(second).payload()).toSeconds();
    }

    @AfterEach
    void stop() {
      applications.forEach(Application::close);
      cluster.close();
    }

    @Test
    void restartsDoNotPostponeATask() {
      for (int i = 0; i < 8; i++) {
        try (Application application = start(after -> after.plusSeconds(10))) {
          cluster.run(Duration.ofSeconds(3));
        }
      }
      assertThat(runs).hasSize(2);
      assertThat(secondsBetween(0, 1)).isEqualTo(10);
    }

    @Test
    void failuresAreRetriedUntilTheNextOccurrence() {
      Duration delay = Duration.ofMillis(100);
      start(
          every(5),
          WorkerOptions.DEFAULT.backoff(delay, delay),
          job -> {
            throw new IOException();
          });
      cluster.until(
          "a second occurrence", () -> runs.size() > 1 && secondsBetween(0, runs.size() - 1) > 0);
      assertThat(secondsBetween(0, runs.size() - 1)).isEqualTo(5);
      assertThat(runs.get(runs.size() - 2).attempt()).isGreaterThan(25);
      assertThat(runs.getLast().attempt()).isEqualTo(1);
    }

    @Test
    void noKindOfFailureEndsOrDelaysTheSeries() {
      start(
          every(5),
          WorkerOptions.DEFAULT.maxAttempts(2),
          job -> {
            switch (runs.size()) {
              case 1 -> throw new PermanentFailureException("wrong");
              case 2 -> throw new RetryLaterException(Duration.ofDays(1));
              default -> throw new IOException();
            }
          });
      awaitRuns(5);
      assertThat(runs).extracting(Job::attempt).containsExactly(1, 1, 1, 2, 1);
      assertThat(secondsBetween(0, 4)).isEqualTo(15);
    }

    @Test
    void taskThatOutlastsItsIntervalWarnsOfItsSkipsOnce() {
      try (LoggedWarnings warnings = LoggedWarnings.ofAllThreads()) {
        start(every(1), WorkerOptions.DEFAULT, job -> cluster.run(Duration.ofSeconds(3)));
        awaitRuns(5);
        assertThat(warnings.messages()).filteredOn(each -> each.contains("skipped")).hasSize(1);
      }
    }

    @Test
    void scheduleOfTheLastProcessToStartApplies() {
      start(every(86_400 * 365));
      cluster.run(Duration.ofSeconds(1));
      start(every(2));
      awaitRuns(4);
      assertThat(secondsBetween(0, 3)).isEqualTo(6);

      cluster.run(Duration.ofMillis(100));
      start(every(10));
      awaitRuns(8);
      assertThat(secondsBetween(4, 7)).isEqualTo(30);
    }

    @Test
    void taskKeepsRunningAtAQuota() {
      start(every(2));
      cluster.reach(Testbed.Limit.QUOTA, Application.KEYSPACE);
      awaitRuns(runs.size() + 5);
      assertThat(secondsBetween(0, runs.size() - 1)).isEqualTo(2L * (runs.size() - 1));
    }
  }
}
