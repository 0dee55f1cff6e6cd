package dev.quoin.kv.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Codec;
import dev.quoin.kv.simulation.scenario.Testbed;
import dev.quoin.kv.spi.routing.RouteRule;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The status of a queue, the reports of its attempts and its metrics, in simulated time. */
@Tag("simulation")
class QueueMonitoringTest {
  private final Testbed cluster = Application.startCluster(1, RouteRule.single());
  private final List<Application> applications = new ArrayList<>();
  private final Application app = start();
  private final WorkQueue<String> mails = app.store.queue("mails", Codec.utf8());
  private final List<AttemptReport> reports = new ArrayList<>();
  private final WorkerOptions options = WorkerOptions.DEFAULT.listener(reports::add);
  private final MeterRegistry registry = new SimpleMeterRegistry();
  private final QueueMetrics metrics = new QueueMetrics();

  private Application start() {
    Application application = new Application(cluster);
    application.process.setSkew(0);
    applications.add(application);
    return application;
  }

  @AfterEach
  void stop() {
    metrics.close();
    applications.forEach(Application::close);
    cluster.close();
  }

  private void run(int seconds) {
    cluster.run(Duration.ofSeconds(seconds));
  }

  private List<String> results(String id) {
    return reports.stream()
        .filter(report -> report.id().equals(id))
        .map(report -> report.attempt() + " " + report.result())
        .toList();
  }

  private double gauge(String name) {
    return registry.get("quoin.queue." + name).tag("queue", "mails").gauge().value();
  }

  private long attempts(String queue, String result) {
    return registry
        .get("quoin.queue.attempts")
        .tags("queue", queue, "result", result)
        .timer()
        .count();
  }

  @Test
  void statusCountsNeitherDelayedNorRunningJobs() {
    assertThat(mails.status()).isEqualTo(new QueueStatus(Duration.ZERO, 0, 0));
    mails.add("tomorrow", Duration.ofDays(1));
    mails.add("slow");
    run(2);
    mails.add("behind it");
    mails.start(1, job -> run(3_600));
    run(7);

    QueueStatus status = mails.status();
    assertThat(status.due()).isEqualTo(1);
    assertThat(status.dueAge().toSeconds()).isEqualTo(7);
    assertThat(status.dead()).isZero();
  }

  @Test
  void statusCountsUpToItsLimit() {
    for (int i = 0; i <= QueueStatus.COUNT_LIMIT; i += 500) {
      app.kv.inTransaction(tx -> IntStream.range(0, 500).forEach(each -> mails.in(tx).add("a")));
    }
    assertThat(mails.status().due()).isEqualTo(QueueStatus.COUNT_LIMIT);
  }

  @Test
  void listenerHearsOfEachAttemptOnce() {
    for (String id : List.of("good", "bad", "permanent", "later", "hung")) {
      mails.addIfAbsent(id, id);
    }
    run(3);
    AtomicBoolean hasWaited = new AtomicBoolean();
    mails.start(
        5,
        options.maxAttempts(2).timeLimit(Duration.ofSeconds(5)),
        job -> {
          switch (job.payload()) {
            case "good" -> run(2);
            case "bad" -> throw new IOException("refused");
            case "permanent" -> throw new PermanentFailureException("no such user");
            case "hung" -> app.process.platform().scheduler().await(new CompletableFuture<>());
            default -> {
              if (!hasWaited.getAndSet(true)) {
                throw new RetryLaterException(Duration.ofSeconds(1));
              }
            }
          }
        });
    run(20);

    assertThat(results("good")).containsExactly("1 COMPLETED");
    assertThat(results("bad")).containsExactly("1 FAILED", "2 DEAD");
    assertThat(results("permanent")).containsExactly("1 DEAD");
    assertThat(results("later")).containsExactly("1 POSTPONED", "1 COMPLETED");
    assertThat(results("hung")).containsExactly("1 FAILED", "2 DEAD");
    assertThat(mails.status().dead()).isEqualTo(3);
    AttemptReport good = reports.stream().filter(each -> each.id().equals("good")).findAny().get();
    assertThat(good.waitTime().toSeconds()).isEqualTo(3);
    assertThat(good.runTime().toSeconds()).isEqualTo(2);
    assertThat(reports)
        .allMatch(
            each -> each.failure().isEmpty() == (each.result() == AttemptReport.Result.COMPLETED));
  }

  @Test
  void workersReportTheLastAttemptOfADeadProcess() {
    mails.addIfAbsent("poison", "a");
    Application victim = start();
    victim.store.queue("mails", Codec.utf8()).start(1, job -> run(3_600));
    run(2);
    victim.close();
    run(35);
    assertThat(mails.status().due()).isEqualTo(1);

    mails.start(1, options.maxAttempts(1), job -> {});
    run(2);
    assertThat(results("poison")).containsExactly("1 DEAD");
  }

  @Test
  void failingListenerAffectsNoJob() {
    mails.add("a");
    mails.start(
        1,
        WorkerOptions.DEFAULT.listener(report -> {
          reports.add(report);
          throw new IllegalStateException("broken listener");
        }),
        job -> {});
    run(5);
    assertThat(reports).hasSize(1);
    assertThat(mails.counts()).isEqualTo(new QueueCounts(0, 0, 0));
  }

  @Test
  void metricsCoverTheQueuesAndTasksOfAStoreAndOutlastTheirWorkers() {
    metrics.watch(app.kv).bindTo(registry);
    Workers workers =
        mails.start(
            1,
            job -> {
              if (job.payload().equals("bad")) {
                throw new PermanentFailureException("no such user");
              }
            });
    app.store.task("report", Schedule.every(Duration.ofSeconds(2))).start(job -> {});
    assertThat(attempts("mails", "dead")).isZero();
    mails.add("good");
    mails.add("bad");
    run(10);
    assertThat(attempts("mails", "completed")).isEqualTo(1);
    assertThat(attempts("mails", "dead")).isEqualTo(1);
    assertThat(attempts("report", "completed")).isBetween(4L, 5L);
    assertThat(gauge("dead.letters")).isEqualTo(1);
    assertThat(gauge("due.age")).isZero();

    cluster.runOnThread("close", workers::close);
    mails.add("waits");
    run(60);
    assertThat(gauge("due.age")).isBetween(54.0, 61.0);
    assertThat(gauge("due.jobs")).isEqualTo(1);

    metrics.close();
    assertThat(registry.find("quoin.queue.due.age").gauges()).isEmpty();
  }

  private double taskGauge(String name) {
    return registry.get("quoin.task." + name).tag("queue", "report").gauge().value();
  }

  @Test
  void gaugesOfATaskShowWhatAnotherProcessDoes() {
    Schedule every = after -> after.plusSeconds(100);
    Duration delay = Duration.ofSeconds(10);
    WorkerOptions slow =
        WorkerOptions.DEFAULT.backoff(delay, delay).claimTime(Duration.ofSeconds(5));
    List<Job<Instant>> runs = new ArrayList<>();
    Application other = start();
    other
        .store
        .task("report", every)
        .start(
            slow,
            job -> {
              runs.add(job);
              if (runs.size() < 3) {
                throw new IOException();
              }
              run(20);
            });
    metrics.watch(app.kv).watch(mails).bindTo(registry);
    cluster.runOnThread("close", app.store.task("report", every).start(slow, job -> {})::close);
    run(7);
    double first = taskGauge("next.run.timestamp");
    assertThat(first - app.process.wallMillis() / 1e3).isBetween(90.0, 94.0);
    assertThat(taskGauge("failed.attempts") + taskGauge("running")).isZero();

    cluster.until("two failures", () -> runs.size() == 2);
    run(6);
    assertThat(taskGauge("failed.attempts")).isEqualTo(2);
    assertThat(taskGauge("next.run.timestamp") - first).isBetween(20.0, 23.0);

    cluster.until("the long run", () -> runs.size() == 3);
    run(18);
    assertThat(taskGauge("running")).isBetween(12.0, 18.1);
    assertThat(taskGauge("failed.attempts")).isEqualTo(2);
    assertThat(taskGauge("next.run.timestamp") - first).isBetween(99.9, 100.1);

    run(8);
    assertThat(taskGauge("failed.attempts") + taskGauge("running")).isZero();
    assertThat(registry.find("quoin.task.running").gauges()).as("none for a queue").hasSize(1);
  }

  @Test
  void gaugesHaveNoValueWhileTheStoreCannotBeRead() {
    mails.add("a");
    metrics.bindTo(registry);
    metrics.watch(mails);
    run(2);
    assertThat(gauge("due.jobs")).isEqualTo(1);

    cluster.cluster().nodes().forEach(cluster.cluster()::kill);
    run(20);
    assertThat(gauge("due.jobs")).isEqualTo(1);
    run(20);
    assertThat(gauge("due.jobs")).isNaN();

    cluster.cluster().nodes().forEach(cluster.cluster()::restart);
    run(60);
    assertThat(gauge("due.jobs")).isEqualTo(1);
  }

  @Test
  void onlyTheFirstQueuesGetMeters() {
    metrics.bindTo(registry);
    for (int i = 0; i <= QueueMetrics.MAX_QUEUES; i++) {
      metrics.watch(app.store.queue("q" + i, Codec.utf8()));
    }
    assertThat(registry.find("quoin.queue.due.age").gauges()).hasSize(QueueMetrics.MAX_QUEUES);
    metrics.close();
  }

  @Test
  void slowReadsOfTheStatusAreRarer() {
    assertThat(StatusPoller.pauseAfter(Duration.ofMillis(1))).hasSeconds(5);
    assertThat(StatusPoller.pauseAfter(Duration.ofMillis(240))).hasSeconds(24);
    assertThat(StatusPoller.pauseAfter(Duration.ofSeconds(9))).hasMinutes(1);
  }
}
