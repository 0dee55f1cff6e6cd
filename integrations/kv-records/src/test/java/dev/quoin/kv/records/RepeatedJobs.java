package dev.quoin.kv.records;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Codec;
import dev.quoin.kv.simulation.scenario.Testbed;
import dev.quoin.kv.spi.routing.RouteRule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * The parts of {@link QueueSearchTest} that bound how often a handler starts. They count the starts
 * themselves, because {@link Job#attempt} does not count a refunded attempt.
 */
final class RepeatedJobs {
  private static final int CLAIM_MILLIS = 600;
  private static final int ATTEMPTS = 25;
  private static final WorkerOptions OPTIONS =
      WorkerOptions.DEFAULT
          .maxAttempts(ATTEMPTS)
          .backoff(Duration.ofMillis(20), Duration.ofMillis(200))
          .claimTime(Duration.ofMillis(CLAIM_MILLIS));

  private static final String POISON = "poison";
  private static final String FULL = "full";

  private final Testbed cluster;
  private final SplittableRandom random;
  private final List<Application> applications = new ArrayList<>();

  /** How often each job's handler has started, by ID. */
  private final Map<String, Integer> starts = new HashMap<>();

  RepeatedJobs(Testbed cluster) {
    this.cluster = cluster;
    this.random = cluster.newRandom();
  }

  private Application newApplication() {
    Application application = new Application(cluster);
    applications.add(application);
    return application;
  }

  private void withQueue(String name, Consumer<WorkQueue<String>> part) {
    try {
      part.accept(newApplication().store.queue(name, Codec.utf8()));
    } finally {
      applications.forEach(Application::close);
      applications.clear();
      starts.clear();
    }
  }

  private int totalStarts() {
    return starts.values().stream().mapToInt(Integer::intValue).sum();
  }

  void besideAJobThatKillsItsProcess() {
    withQueue(
        "crashing",
        queue -> {
          int neighbors = random.nextInt(3, 8);
          int place = random.nextInt(neighbors);
          for (int i = 0; i <= neighbors; i++) {
            queue.add(i == place ? POISON : "mail");
          }
          for (int i = random.nextInt(1, 3); i > 0; i--) {
            startCrashingProcess();
          }
          while (!queue.counts().equals(new QueueCounts(0, 0, 1))) {
            assertThat(applications).as("processes").hasSizeLessThan(ATTEMPTS + 5);
            assertThat(queue.counts().dead()).as("dead letters").isLessThan(2);
            cluster.run(Duration.ofMillis(CLAIM_MILLIS));
          }
          assertThat(queue.deadLetters(1, null).entries().get(0).payload()).contains(POISON);
          assertThat(starts).hasSize(neighbors);
          assertThat(totalStarts()).as("starts of %s", starts).isLessThan(10 * neighbors);
        });
  }

  private void startCrashingProcess() {
    Application application = newApplication();
    application
        .store
        .queue("crashing", Codec.utf8())
        .start(
            8,
            OPTIONS,
            job -> {
              if (job.payload().equals(POISON)) {
                cluster.after(10, application::close);
                cluster.after(20, this::startCrashingProcess);
              } else {
                starts.merge(job.id(), 1, Integer::sum);
              }
              cluster.run(Duration.ofMillis(random.nextInt(30, 80)));
            });
  }

  void whileTheirTenantsLackSpace() {
    cluster.createKeyspace(FULL, RouteRule.single());
    withQueue(
        "tenants",
        queue -> {
          Set<String> done = new HashSet<>();
          int processes = random.nextInt(1, 3);
          applications.get(0).kv.keyspace(FULL).put(utf8("row"), utf8("value"));
          // A quota is measured on any replica, so each must have the row.
          cluster.run(Duration.ofSeconds(1));
          for (int period = 0; period < 2; period++) {
            cluster.reach(Testbed.Limit.QUOTA, FULL);
            for (int i = 0; period == 0 && i < processes; i++) {
              startTenantWorkers(done);
            }
            List<String> lacking = new ArrayList<>();
            List<String> healthy = new ArrayList<>();
            for (int i = random.nextInt(30, 60); i > 0; i--) {
              boolean isHealthy = i % 4 == 1;
              (isHealthy ? healthy : lacking)
                  .add(queue.add(isHealthy ? Application.KEYSPACE : FULL));
            }
            starts.clear();
            int claimTimes = random.nextInt(8, 16);
            cluster.run(Duration.ofMillis((long) claimTimes * CLAIM_MILLIS));

            assertThat(done).containsAll(healthy).doesNotContainAnyElementsOf(lacking);
            int probes = processes * (claimTimes + 4);
            assertThat(totalStarts())
                .as("starts of %s", starts)
                .isLessThanOrEqualTo(healthy.size() + lacking.size() + probes);

            cluster.removeQuota(FULL);
            cluster.run(Duration.ofSeconds(5));
            assertThat(done).containsAll(lacking);
            assertThat(queue.counts()).isEqualTo(new QueueCounts(0, 0, 0));
          }
        });
  }

  /** The payload of a job is the keyspace in which it records its effect. */
  private void startTenantWorkers(Set<String> done) {
    Application application = newApplication();
    application
        .store
        .queue("tenants", Codec.utf8())
        .start(
            random.nextInt(1, 9),
            OPTIONS,
            job -> {
              starts.merge(job.id(), 1, Integer::sum);
              application.kv.inTransaction(tx -> {
                job.complete(tx);
                tx.put(job.payload(), utf8("{shop}" + job.id()), utf8("sent"));
              });
              done.add(job.id());
            });
  }
}
