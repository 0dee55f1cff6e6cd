package dev.quoin.kv.records;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.records.Checks.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Codec;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.simulation.scenario.Testbed;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.tck.Awaits;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A backlog on a full store runs without an operator, and jobs that lack space wait for it. */
@Tag("simulation")
class FullQueueTest {
  private static final WorkerOptions TWICE =
      WorkerOptions.DEFAULT
          .maxAttempts(2)
          .backoff(Duration.ZERO, Duration.ZERO)
          .claimTime(Duration.ofSeconds(3));

  /** Adds jobs until the store rejects one, and returns their number. */
  private static int fill(WorkQueue<String> queue) {
    for (int added = 0; ; added++) {
      try {
        queue.add("a");
      } catch (KvException e) {
        assertThat(e.code()).isEqualTo(ErrorCode.NO_SPACE);
        return added;
      }
    }
  }

  @Test
  void backlogThatHasFilledTheMemoryDrains(@TempDir Path directory) throws Exception {
    MmapOptions options = MmapOptions.builder(directory).indexMemoryBytes(1 << 20).build();
    try (Kv kv = EmbeddedKv.open(MmapEngine.open(options))) {
      WorkQueue<String> mails = RecordStore.of(kv, "shop").queue("mails", Codec.utf8());
      int added = fill(mails);
      AtomicInteger ran = new AtomicInteger();
      try (Workers workers = mails.start(512, job -> ran.incrementAndGet())) {
        Awaits.until(() -> ran.get() == added);
      }
      assertThat(fill(mails)).isGreaterThan(added / 2);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "QUOTA,false",
    "QUOTA,true",
    "MEMORY,false",
    "MEMORY,true",
    "DISK,false",
    "DISK,true"
  })
  void fullClusterClaimsExtendsRetriesAndEndsJobs(Testbed.Limit limit, boolean spansShards) {
    try (Testbed cluster =
            Application.startCluster(1, spansShards ? RouteRule.whole() : RouteRule.tag());
        Application application = new Application(cluster)) {
      WorkQueue<String> mails = application.store.queue("mails", Codec.utf8());
      List.of("slow", "fails", "writes").forEach(mails::add);
      // The other jobs free memory, but neither this disk nor this quota.
      int stuck = limit == Testbed.Limit.MEMORY ? 0 : 1;
      Collections.nCopies(stuck, "grows").forEach(mails::add);
      for (int i = 0; i < 300; i++) {
        mails.add("plain");
      }
      cluster.reach(limit, Application.KEYSPACE);
      assertFails(ErrorCode.NO_SPACE, () -> mails.add("more"), "delete entries");

      List<String> ran = new ArrayList<>();
      mails.start(
          4,
          TWICE,
          job -> {
            switch (job.payload()) {
              case "slow" -> cluster.run(Duration.ofSeconds(5));
              case "fails" -> throw new IOException("x".repeat(500));
              case "writes", "grows" ->
                  application.kv.transact(tx -> {
                    job.complete(tx);
                    int bytes = job.payload().equals("grows") ? 100_000 : 100;
                    tx.put(Application.KEYSPACE, utf8("{shop}row"), utf8("x".repeat(bytes)));
                    return true;
                  });
              default -> {}
            }
            ran.add(job.payload());
          });
      cluster.until("the backlog to run", () -> ran.size() == 302);
      cluster.run(Duration.ofSeconds(10));

      assertThat(ran).hasSize(302).containsOnlyOnce("slow", "writes");
      assertThat(mails.deadLetters(10, null).entries())
          .as("a job that lacks space is no dead letter")
          .singleElement()
          .satisfies(letter -> assertThat(letter.error()).startsWith("java.io.IOException: xxx"));
      QueueCounts counts = mails.counts();
      assertThat(counts.waiting() + counts.running()).isEqualTo(stuck);
    }
  }

  /**
   * The payload of a job is the keyspace of its tenant. Its handler sends a mail, and then writes.
   */
  @Nested
  class WithTenantsAtTheirQuotas {
    private final Testbed cluster = Application.startCluster(1, RouteRule.tag());
    private final List<Application> applications = new ArrayList<>();
    private final WorkQueue<String> jobs = jobs(newApplication());
    private final Map<String, Integer> mails = new HashMap<>();
    private final Map<String, Integer> done = new HashMap<>();

    private Application newApplication() {
      applications.add(new Application(cluster));
      return applications.getLast();
    }

    private WorkQueue<String> jobs(Application application) {
      return application.store.queue("jobs", Codec.utf8());
    }

    private void addTenant(String tenant, int count, boolean isFull) {
      cluster.createKeyspace(tenant, RouteRule.single());
      if (isFull) {
        applications.get(0).kv.keyspace(tenant).put(utf8("row"), utf8("value"));
        cluster.reach(Testbed.Limit.QUOTA, tenant);
      }
      Collections.nCopies(count, tenant).forEach(jobs::add);
    }

    private Application startWorkers() {
      return startWorkers(TWICE);
    }

    private Application startWorkers(WorkerOptions options) {
      Application application = newApplication();
      jobs(application)
          .start(
              8,
              options,
              job -> {
                mails.merge(job.payload(), 1, Integer::sum);
                application.kv.keyspace(job.payload()).put(utf8(job.id()), utf8("sent"));
                done.merge(job.payload(), 1, Integer::sum);
              });
      return application;
    }

    private void assertDoneWithin(int seconds, String tenant, int count) {
      long began = cluster.nanos();
      cluster.until("the jobs of " + tenant, () -> done.getOrDefault(tenant, 0) == count);
      assertThat(Duration.ofNanos(cluster.nanos() - began)).isLessThan(Duration.ofSeconds(seconds));
    }

    @AfterEach
    void stop() {
      applications.forEach(Application::close);
      cluster.close();
    }

    @Test
    void jobsThatLackSpaceRunOnceAndHoldUpNoOthersUntilThereIsRoom() {
      addTenant("full", 600, true);
      addTenant("healthy", 50, false);
      Application first = startWorkers();
      assertDoneWithin(10, "healthy", 50);
      cluster.run(Duration.ofSeconds(10));
      first.close();
      Application second = startWorkers();
      cluster.run(Duration.ofSeconds(20));

      assertThat(mails.get("full")).as("each job once, and the probes").isBetween(601, 630);
      assertThat(second.requests).as("a probe does not scan the backlog").hasSizeLessThan(150);
      assertThat(jobs.counts().dead()).isZero();

      startWorkers();
      cluster.removeQuota("full");
      assertDoneWithin(10, "full", 600);
    }

    @Test
    void briefLackOfSpaceDelaysAJobOnlyByItsBackoff() {
      addTenant("full", 1, true);
      startWorkers(WorkerOptions.DEFAULT);
      cluster.until("three attempts", () -> mails.getOrDefault("full", 0) == 3);
      cluster.run(Duration.ofMillis(200));
      cluster.removeQuota("full");
      assertDoneWithin(6, "full", 1);
    }

    @Test
    void tenantThatGetsRoomDoesNotWaitForAnotherNorRepeatsAllItsJobs() {
      addTenant("full", 200, true);
      addTenant("relieved", 100, true);
      startWorkers();
      cluster.run(Duration.ofSeconds(10));
      cluster.removeQuota("relieved");

      cluster.until("most jobs", () -> done.getOrDefault("relieved", 0) > 50);
      cluster.run(Duration.ofSeconds(30));

      assertThat(done).containsEntry("relieved", 100);
      assertThat(mails.get("full")).isLessThan(3 * 200);
    }

    @Test
    void jobsThatHaveLackedSpaceForHoursHoldUpNoOthersAndDrainOnceThereIsRoom() {
      addTenant("full", 300, true);
      addTenant("healthy", 0, false);
      Application workers = startWorkers(WorkerOptions.DEFAULT);
      cluster.until("the first attempts", () -> mails.getOrDefault("full", 0) >= 300);

      for (int hour = 1; hour <= 3; hour++) {
        workers.process.setSkew(Duration.ofHours(hour).toMillis());
        cluster.run(Duration.ofSeconds(61));
        jobs.add("healthy");
        assertDoneWithin(60, "healthy", hour);
      }
      assertThat(mails.get("full")).as("each job once, and the probes").isLessThan(330);

      cluster.removeQuota("full");
      assertDoneWithin(60, "full", 300);
    }
  }
}
