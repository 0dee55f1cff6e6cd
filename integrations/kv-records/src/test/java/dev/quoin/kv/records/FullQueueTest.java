package dev.quoin.kv.records;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.records.Checks.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Codec;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.testkit.simulation.Testbed;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A backlog on a full store runs without an operator. */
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
                  application.kv.transact(
                      tx -> {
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
}
