package dev.quoin.kv.cluster.shard.replica;

import static dev.quoin.kv.tck.internal.FailureAssertions.assertFailed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReadsTest {
  private static final ReplicaOptions TEN_READS =
      new ReplicaOptions(
          100, 20 << 20, 2, 10, 1 << 20, Duration.ofSeconds(1), 1 << 20, Duration.ofHours(1), 2);

  private TestGroup group;

  @BeforeEach
  void open(@TempDir Path directory) {
    group = TestGroup.open(directory, TEN_READS);
  }

  @AfterEach
  void close() {
    group.close();
  }

  private CompletableFuture<Long> linearizable() {
    return group.replica.linearizable(group.clock.nanos() + 1_000_000_000L);
  }

  private CompletableFuture<Long> sequential(long index) {
    return group.replica.sequential(index, group.clock.nanos() + 1_000_000_000L);
  }

  private void write(String key) {
    group.write(TestGroup.put(key, "v"));
    group.run();
  }

  @Test
  void linearizableReadsArrivingDuringALeadershipCheckShareTheNextCheck() {
    CompletableFuture<Long> first = linearizable();
    CompletableFuture<Long> late = linearizable();
    CompletableFuture<Long> later = linearizable();
    assertThat(group.rounds).as("one round at a time").hasSize(1);
    group.rounds.get(0).complete(0L);
    assertThat(first).isCompletedWithValue(0L);
    assertThat(late).as("the round began before this read").isNotDone();
    assertThat(group.rounds).hasSize(2);
    group.rounds.get(1).complete(0L);
    assertThat(late).isCompleted();
    assertThat(later).isCompleted();
    group.settle();
    assertThat(group.rounds).as("no round without reads").hasSize(2);
  }

  @Test
  void linearizableReadWaitsUntilItsReadIndexIsApplied() {
    group.write(TestGroup.put("a", "1"));
    group.runLoop();
    group.commitAll();
    CompletableFuture<Long> read = linearizable();
    group.runLoop();
    assertThat(group.replica.committedIndex()).isEqualTo(1);
    group.rounds.get(0).complete(group.replica.committedIndex());
    assertThat(read).isNotDone();
    group.settle();
    assertThat(read).isCompletedWithValue(1L);
    assertThat(group.value("a")).isEqualTo("1");
  }

  @Test
  void failedLeadershipCheckFailsOnlyTheReadsThatWereWaitingForIt() {
    CompletableFuture<Long> first = linearizable();
    group.settle();
    CompletableFuture<Long> second = linearizable();
    group
        .rounds
        .get(0)
        .completeExceptionally(KvException.notApplied(ErrorCode.UNAVAILABLE, "no leader"));
    assertFailed(first, ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
    group.settle();
    group.rounds.get(1).completeExceptionally(new IllegalStateException("odd"));
    assertFailed(second, ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
  }

  @Test
  void readsWaitingForAQuorumOrForALogIndexFailAtTheirDeadline() {
    CompletableFuture<Long> inRound = linearizable();
    group.settle();
    CompletableFuture<Long> waiting = linearizable();
    CompletableFuture<Long> applied = sequential(3);
    group.clock.advance(Duration.ofMillis(999));
    group.replica.tick();
    assertThat(inRound).isNotDone();
    group.clock.advance(Duration.ofMillis(1));
    group.replica.tick();
    for (CompletableFuture<Long> late : List.of(inRound, waiting, applied)) {
      assertFailed(late, ErrorCode.DEADLINE_EXCEEDED, Outcome.NOT_APPLIED);
    }
    CompletableFuture<Long> next = linearizable();
    group.settle();
    assertThat(group.rounds).as("the old round is still in flight").hasSize(1);
    group.rounds.get(0).complete(0L);
    group.settle();
    group.rounds.get(1).complete(0L);
    assertThat(next).isCompleted();
  }

  @Test
  void sequentialReadWaitsUntilTheRequestedIndexIsApplied() {
    CompletableFuture<Long> second = sequential(2);
    CompletableFuture<Long> first = sequential(1);
    assertThat(sequential(0)).isCompletedWithValue(0L);
    write("a");
    assertThat(first).isCompletedWithValue(1L);
    assertThat(second).isNotDone();
    write("b");
    assertThat(second).isCompletedWithValue(2L);
    assertThat(sequential(1)).isCompletedWithValue(2L);
  }

  @Test
  void readsBeyondTheWaitingLimitFailWithAnOverloadError() {
    List<CompletableFuture<Long>> waiting = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      waiting.add(sequential(1));
      waiting.add(linearizable());
    }
    // The first linearizable read is in a round, and no longer waits for one.
    waiting.add(linearizable());
    assertThat(waiting).noneMatch(CompletableFuture::isDone);
    assertFailed(sequential(1), ErrorCode.OVERLOADED, Outcome.NOT_APPLIED);
    assertFailed(linearizable(), ErrorCode.OVERLOADED, Outcome.NOT_APPLIED);
    write("a");
    group.rounds.get(0).complete(1L);
    group.rounds.get(1).complete(1L);
    assertThat(waiting).allMatch(CompletableFuture::isDone);
    assertThat(linearizable()).isNotDone();
  }

  @Test
  void closingAReplicaFailsItsWaitingReads() {
    CompletableFuture<Long> inRound = linearizable();
    group.settle();
    CompletableFuture<Long> waiting = linearizable();
    CompletableFuture<Long> applied = sequential(1);
    group.replica.close();
    for (CompletableFuture<Long> read :
        List.of(inRound, waiting, applied, linearizable(), sequential(1))) {
      assertFailed(read, ErrorCode.CLOSED, Outcome.NOT_APPLIED);
    }
    group.rounds.get(0).complete(0L);
    assertThat(sequential(0)).as("a read of an applied index still succeeds").isCompleted();
  }
}
