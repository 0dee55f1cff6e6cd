package dev.quoin.kv.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Codec;
import dev.quoin.kv.Kv;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.EmbeddedOptions;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.testkit.TestClock;
import dev.quoin.kv.testkit.TestKv;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Jobs in a test that advances a clock. */
class TestClockTest {
  private static final Duration DELAY = Duration.ofMinutes(10);

  private final TestClock clock = new TestClock();

  @ParameterizedTest
  @CsvSource({"false, 60", "true, 60", "false, 4", "true, 4"})
  void delayOfARetryCountsFromTheEndOfTheAttempt(boolean asksForDelay, int minutes, @TestKv Kv kv)
      throws Exception {
    WorkQueue<String> mails =
        RecordStore.of(kv, "shop").withPlatform(clock.platform()).queue("mails", Codec.utf8());
    Instant before = clock.now();
    String id = mails.add("ann");
    AtomicInteger starts = new AtomicInteger();
    // The listener runs before the workers are told to store the result.
    WorkerOptions options =
        WorkerOptions.DEFAULT
            .backoff(DELAY, DELAY)
            .claimTime(Duration.ofDays(1))
            .listener(report -> clock.advance(Duration.ofMinutes(minutes)));
    try (Workers workers =
        mails.start(
            1,
            options,
            job -> {
              if (starts.incrementAndGet() == 1) {
                throw asksForDelay ? new RetryLaterException(DELAY) : new IOException();
              }
            })) {
      if (minutes > DELAY.toMinutes()) {
        Awaits.until(() -> starts.get() == 2);
      } else {
        Awaits.until(() -> starts.get() == 1 && mails.counts().waiting() == 1);
        assertThat(mails.get(id).flatMap(QueuedJob::dueTime).orElseThrow())
            .isBetween(before.plus(DELAY), before.plus(Duration.ofMinutes(13)));
      }
    }
  }

  private static void startAndClose(RecordStore store) {
    store.queue("mails", Codec.utf8()).start(1, job -> {}).close();
  }

  @Test
  void workersWarnOnceIfOnlyTheStoreHasTheClock(@TestKv Kv ordinary, @TempDir Path directory) {
    try (LoggedWarnings warnings = new LoggedWarnings();
        Kv kv =
            EmbeddedKv.open(
                MmapEngine.open(MmapOptions.at(directory)),
                EmbeddedOptions.defaults().platform(clock.platform()))) {
      startAndClose(RecordStore.of(ordinary, "shop"));
      startAndClose(RecordStore.of(kv, "shop").withPlatform(clock.platform()));
      RecordStore shop = RecordStore.of(kv, "shop");
      shop.table("orders", Long.class, Order.CODEC).insert(1L, Order.of("ann", "r1"));
      shop.table("orders", Long.class, Order.CODEC, Order.CUSTOMER).put(2L, Order.of("bob", "r2"));
      assertThat(warnings.messages()).isEmpty();

      startAndClose(RecordStore.of(kv, "shop"));
      startAndClose(RecordStore.of(kv, "other"));
      assertThat(warnings.messages()).singleElement().asString().contains("withPlatform");
    }
  }
}
