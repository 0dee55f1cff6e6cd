package dev.quoin.kv.records;

import static dev.quoin.kv.records.Checks.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Kv;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.testkit.TestClock;
import dev.quoin.kv.testkit.TestKv;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Queues on real threads. {@code QueueTimingTest} covers what depends on time. */
class WorkQueueTest {
  private static final WorkerOptions TWICE =
      WorkerOptions.DEFAULT.maxAttempts(2).backoff(Duration.ZERO, Duration.ZERO);

  private final List<String> ran = new CopyOnWriteArrayList<>();

  private static WorkQueue<String> mails(Kv kv) {
    return RecordStore.of(kv, "shop").queue("mails", Codec.utf8());
  }

  private void record(Job<String> job) {
    ran.add(job.payload() + job.attempt());
  }

  private void swallowInterrupt(Job<String> job) {
    record(job);
    try {
      new CountDownLatch(1).await();
    } catch (InterruptedException e) {
      ran.add("interrupted");
    }
  }

  private void drain(Kv kv, WorkerOptions options) throws Exception {
    try (Workers workers = mails(kv).start(1, options, this::record)) {
      Awaits.until("an empty keyspace", () -> kv.keyspace("shop").count(KeyRange.all()) == 0);
    }
  }

  @Test
  void committedJobsRunInOrderAndAnIdIsFreeAfterwards(@TestKv Kv kv) throws Exception {
    WorkQueue<String> mails = mails(kv);
    assertThat(mails.addIfAbsent("0", "a")).isTrue();
    assertThat(mails.addIfAbsent("0", "duplicate")).isFalse();
    kv.transact(tx -> List.of(mails.in(tx).add("b"), mails.in(tx).add("c"), mails.in(tx).add("d")));
    assertThat(mails.delete(mails.add("deleted", Duration.ofDays(1)))).isTrue();
    assertFails(
        ErrorCode.INVALID_ARGUMENT,
        () -> kv.transact(tx -> List.of(mails.in(tx).add("aborted"), mails.in(tx).delete(""))),
        "job ID");
    assertThat(mails.counts()).isEqualTo(new QueueCounts(4, 0, 0));
    assertThat(mails.waitingIds()).hasSize(4).startsWith("0");

    drain(kv, WorkerOptions.DEFAULT);
    assertThat(ran).containsExactly("a1", "b1", "c1", "d1");
    assertThat(mails.addIfAbsent("0", "again")).isTrue();
  }

  @Test
  void idAndDelayHaveAMaximum(@TestKv Kv kv) {
    WorkQueue<String> mails = mails(kv);
    String id = "i".repeat(160);
    Duration century = Duration.ofDays(36_525);
    assertThat(mails.addIfAbsent(id, "a", century)).isTrue();

    assertFails(ErrorCode.INVALID_ARGUMENT, () -> mails.addIfAbsent(id + "i", "b"), "161 bytes");
    assertThatThrownBy(() -> mails.add("c", century.plusMillis(1)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("100 years");
    assertThat(mails.waitingIds()).containsExactly(id);
  }

  @Test
  void everyKindOfFailureEndsInADeadLetterThatCanBeRetried(@TestKv Kv kv) throws Exception {
    WorkQueue<String> mails = mails(kv);
    List<String> kinds = List.of("error", "exception", "interrupt");
    kinds.forEach(kind -> mails.addIfAbsent(kind, kind));
    RecordStore.of(kv, "shop")
        .queue("mails", Codec.bytes())
        .addIfAbsent("junk", Bytes.copyOf(new byte[] {-1}));
    JobHandler<String> failing =
        job -> {
          switch (job.payload()) {
            case "error" -> throw new StackOverflowError();
            case "exception" -> throw new IOException("\uD83D\uDCE7".repeat(1_000));
            default -> Thread.currentThread().interrupt();
          }
        };
    try (Workers workers = mails.start(2, TWICE, failing)) {
      Awaits.until(() -> mails.counts().dead() == 4);
    }

    List<DeadLetter<String>> letters = mails.deadLetters(10, null).entries();
    assertThat(letters).extracting(DeadLetter::attempts).containsExactly(2, 2, 2, 2);
    assertThat(letters.get(0).payload()).contains("error");
    assertThat(letters.get(1).error()).startsWith("java.io.IOException").hasSize(1_000);
    assertThat(letters.get(3).payload()).isEmpty();
    assertThat(letters.get(3).error()).contains("queue mails", "job junk", "decode");

    assertThat(mails.delete("junk")).isTrue();
    assertThat(kinds).allMatch(mails::retry).noneMatch(mails::retry);
    drain(kv, TWICE);
    assertThat(ran).containsExactly("error1", "exception1", "interrupt1");
  }

  @Test
  void handlerThatSwallowsItsTimeLimitStillFails(@TestKv Kv kv) throws Exception {
    mails(kv).add("a");
    try (Workers workers =
        mails(kv).start(1, TWICE.timeLimit(Duration.ofMillis(10)), this::swallowInterrupt)) {
      Awaits.until(() -> mails(kv).counts().dead() == 1);
    }
    assertThat(ran).containsExactly("a1", "interrupted", "a2", "interrupted");
  }

  @Test
  void closeReleasesRunningAndUnstartedJobsWithoutCountingTheAttempt(@TestKv Kv kv)
      throws Exception {
    String id = mails(kv).add("a");
    mails(kv).add("a");
    ExecutorService oneThread = Executors.newSingleThreadExecutor();
    try (Workers workers =
        mails(kv)
            .start(
                2,
                TWICE.executor(oneThread).closeTimeout(Duration.ofMillis(10)),
                this::swallowInterrupt)) {
      Awaits.until(() -> !ran.isEmpty() && mails(kv).counts().running() == 2);
      assertThat(mails(kv).delete(id)).isFalse();
      assertThat(mails(kv).waitingIds()).isEmpty();
    }
    assertThat(mails(kv).counts()).isEqualTo(new QueueCounts(2, 0, 0));
    oneThread.shutdown();
    Awaits.until(oneThread::isTerminated);

    drain(kv, TWICE);
    assertThat(ran).containsExactly("a1", "interrupted", "a1", "a1");
  }

  @Test
  void jobThatTheExecutorRejectsOrDropsRunsLater(@TestKv Kv kv) throws Exception {
    mails(kv).add("a");
    AtomicInteger calls = new AtomicInteger();
    drain(
        kv,
        TWICE
            .claimTime(Duration.ofMillis(200))
            .executor(task -> {
              int call = calls.incrementAndGet();
              if (call == 1) {
                throw new RejectedExecutionException();
              } else if (call > 2) {
                task.run();
              }
            }));
    assertThat(ran).containsExactly("a1");
  }

  @Test
  void handlerMayCloseItsWorkersAndTheStoreMayCloseFirst(@TestKv Kv kv) throws Exception {
    CompletableFuture<Workers> self = new CompletableFuture<>();
    self.complete(
        mails(kv).start(1, TWICE.closeTimeout(Duration.ofDays(1)), job -> self.join().close()));
    mails(kv).add("a");
    Awaits.until(() -> mails(kv).counts().equals(new QueueCounts(0, 0, 0)));

    mails(kv).add("b");
    try (Workers workers = mails(kv).start(2, this::swallowInterrupt)) {
      Awaits.until(() -> !ran.isEmpty());
      kv.close();
      Awaits.until(() -> ran.size() == 2);
    }
    assertThat(ran).containsExactly("b1", "interrupted");
  }

  @Test
  void jobThatIsDueTomorrowRunsWhenTheTestAdvancesTheClock(@TestKv Kv kv) throws Exception {
    TestClock clock = new TestClock();
    WorkQueue<String> mails =
        RecordStore.of(kv, "shop").withPlatform(clock.platform()).queue("mails", Codec.utf8());
    mails.add("tomorrow", Duration.ofHours(24));
    mails.add("today");
    try (Workers workers = mails.start(1, this::record)) {
      Awaits.until(() -> mails.counts().equals(new QueueCounts(1, 0, 0)));
      clock.advance(Duration.ofHours(24));
      Awaits.until(() -> ran.size() == 2);
    }
    assertThat(ran).containsExactly("today1", "tomorrow1");
  }
}
