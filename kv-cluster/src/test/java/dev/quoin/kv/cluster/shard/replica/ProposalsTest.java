package dev.quoin.kv.cluster.shard.replica;

import static dev.quoin.kv.tck.internal.FailureAssertions.assertFailed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Version;
import dev.quoin.kv.core.entry.Condition;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.operation.BatchOperation;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.CommandCodec;
import dev.quoin.kv.core.operation.DeleteOperation;
import dev.quoin.kv.core.operation.EntryCodec;
import dev.quoin.kv.core.operation.LogEntry;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.Submission;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProposalsTest {
  private static final ReplicaOptions SMALL =
      new ReplicaOptions(
          100, 20 << 20, 2, 10, 1 << 20, Duration.ofSeconds(1), 1 << 20, Duration.ofHours(1), 2);

  private TestGroup group;

  @BeforeEach
  void open(@TempDir Path directory) {
    group = TestGroup.open(directory, SMALL);
  }

  @AfterEach
  void close() {
    group.close();
  }

  private LogEntry entry(int index) {
    return EntryCodec.decode(index, java.util.Objects.requireNonNull(group.log.get(index - 1)));
  }

  @Test
  void commandsSubmittedTogetherShareALogEntryAndGetSeparateResults() {
    CompletableFuture<Result> first = group.submit(TestGroup.putIfAbsent("a", "1"));
    CompletableFuture<Result> second = group.submit(TestGroup.putIfAbsent("a", "2"));
    CompletableFuture<Result> third = group.submit(TestGroup.put("b", "3"));
    group.settle();
    assertThat(group.log).hasSize(1);
    assertThat(first).isNotDone();
    group.run();
    assertThat(first).isCompletedWithValue(new Result.Written(new Version(1, 0)));
    assertThat(second).isCompletedWithValue(new Result.ConditionFailed(new Version(1, 0)));
    assertThat(third).isCompletedWithValue(new Result.Written(new Version(1, 2)));
    assertThat(group.value("a")).isEqualTo("1");
  }

  @Test
  void leaderBatchesCommandsIntoOneLogEntryWhileTooManyEntriesAreUncommitted() {
    List<CompletableFuture<Result>> all = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      all.add(group.submit(TestGroup.put("k" + i, "v")));
      group.runLoop();
    }
    assertThat(group.log).as("the limit of in-flight entries").hasSize(2);
    group.commitAll();
    group.runLoop();
    assertThat(group.log).as("the rest is proposed before anything is applied").hasSize(3);
    assertThat(entry(3).submissions()).hasSize(48);
    assertThat(all.get(0)).isNotDone();
    group.run();
    assertThat(all).allMatch(future -> future.join() instanceof Result.Written);
  }

  @Test
  void leaderLimitsLogEntrySizeAndGivesALargeCommandItsOwnEntry() {
    int mib = 1 << 20;
    List<CompletableFuture<Result>> all = new ArrayList<>();
    all.add(group.submit(TestGroup.put("a", "small")));
    all.add(group.submit(TestGroup.put("b", 10 * mib)));
    all.add(group.submit(TestGroup.put("c", 2 * mib)));
    all.add(group.submit(TestGroup.put("d", mib)));
    all.add(group.submit(TestGroup.put("e", mib)));
    group.run();
    assertThat(group.log).hasSize(4);
    assertThat(entry(1).submissions()).hasSize(1);
    assertThat(entry(2).submissions()).hasSize(1);
    assertThat(entry(3).submissions()).hasSize(2);
    assertThat(all).allMatch(future -> future.join() instanceof Result.Written);
  }

  @Test
  void invalidOrOversizedCommandIsRejectedBeforeProposal() {
    Bytes key = Bytes.copyOf(new byte[CommandCodec.MAX_KEY_BYTES + 1]);
    assertFailed(
        group.submit(new DeleteOperation(1, key, Condition.ALWAYS)),
        ErrorCode.INVALID_ARGUMENT,
        Outcome.NOT_APPLIED);
    dev.quoin.kv.Batch.Builder large = dev.quoin.kv.Batch.builder();
    for (int i = 0; i < 2; i++) {
      large.put(Bytes.utf8("k" + i), Bytes.copyOf(new byte[9 << 20]));
    }
    assertFailed(
        group.submit(new BatchOperation(1, large.build().writes())),
        ErrorCode.TOO_LARGE,
        Outcome.NOT_APPLIED);
    assertThat(group.runLoop()).isFalse();
    assertThat(group.submit(TestGroup.put("a", "1"))).isNotDone();
  }

  @Test
  void replicaRejectsWritesOverThePendingLimitUntilEarlierOnesComplete() {
    for (int round = 0; round < 3; round++) {
      List<CompletableFuture<Result>> all = new ArrayList<>();
      for (int i = 0; i < 100; i++) {
        all.add(group.submit(TestGroup.put("k" + i, "v")));
      }
      assertFailed(
          group.submit(TestGroup.put("over", "v")), ErrorCode.OVERLOADED, Outcome.NOT_APPLIED);
      group.run();
      assertThat(all).allMatch(future -> future.join() instanceof Result.Written);
    }
    assertThat(group.value("over")).isNull();
  }

  @Test
  void replicaRejectsWritesOverThePendingByteLimitUntilAnEarlierOneFails() {
    int large = 12 << 20;
    for (int round = 0; round < 4; round++) {
      CompletableFuture<Result> admitted = group.submit(TestGroup.put("a", large));
      assertFailed(
          group.submit(TestGroup.put("b", large)), ErrorCode.OVERLOADED, Outcome.NOT_APPLIED);
      switch (round) {
        case 0 -> admitted.cancel(false);
        case 1 -> group.clock.advance(Duration.ofSeconds(2));
        case 2 -> {
          group.settle();
          group.pending.remove(0).rejected(unavailable());
          group.log.remove(0);
        }
        default -> {
          group.settle();
          group.pending.get(0).inDoubt(unavailable());
        }
      }
      group.settle();
      assertThat(admitted).isDone();
    }
    group.run();
    assertThat(group.replica.appliedIndex()).as("the in-doubt command was applied").isEqualTo(1);
    assertThat(group.submit(TestGroup.put("c", large))).isNotDone();
    assertFailed(
        group.submit(TestGroup.put("d", large)), ErrorCode.OVERLOADED, Outcome.NOT_APPLIED);
  }

  private static KvException unavailable() {
    return KvException.notApplied(ErrorCode.UNAVAILABLE, "no leader");
  }

  @Test
  void failedRaftProposalIsReportedAsNotAppliedOnlyIfItWasDefinitelyRejected() {
    CompletableFuture<Result> one = group.submit(TestGroup.put("a", "1"));
    group.settle();
    CompletableFuture<Result> two = group.submit(TestGroup.put("b", "1"));
    group.settle();
    group.pending.get(0).rejected(unavailable());
    group.pending.get(1).inDoubt(unavailable());
    assertFailed(one, ErrorCode.UNAVAILABLE, Outcome.NOT_APPLIED);
    assertFailed(two, ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
    group.pending.get(1).rejected(unavailable());
    assertFailed(two, ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT);
  }

  @Test
  void timedOutWriteIsDroppedIfQueuedButStillAppliedIfAlreadyProposed() {
    List<CompletableFuture<Result>> inFlight = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      inFlight.add(group.submit(TestGroup.put("under" + i, "v")));
      group.settle();
    }
    CompletableFuture<Result> queued = group.submit(TestGroup.put("waits", "v"));
    group.settle();
    assertThat(group.log).hasSize(2);
    group.clock.advance(Duration.ofMillis(999));
    group.replica.tick();
    group.settle();
    assertThat(queued).isNotDone();
    group.clock.advance(Duration.ofMillis(1));
    group.replica.tick();
    group.settle();
    assertFailed(queued, ErrorCode.DEADLINE_EXCEEDED, Outcome.NOT_APPLIED);
    assertFailed(inFlight.get(0), ErrorCode.DEADLINE_EXCEEDED, Outcome.IN_DOUBT);
    group.run();
    assertThat(group.value("under0")).as("a proposed command is still applied").isEqualTo("v");
    assertThat(group.value("waits")).isNull();
    assertThat(group.log).hasSize(2);
  }

  @Test
  void conditionalWriteThatFailsItsConditionStillReturnsItsLogIndex() {
    group.write(TestGroup.put("a", "1"));
    group.run();
    CompletableFuture<Applied> refused =
        group.replica.submit(Submission.of(TestGroup.putIfAbsent("a", "2")), Long.MAX_VALUE);
    group.run();
    assertThat(refused)
        .isCompletedWithValue(new Applied(2, new Result.ConditionFailed(new Version(1, 0))));
  }

  @Test
  void cancelledCommandIsNotProposed() {
    CompletableFuture<Applied> cancelled =
        group.replica.submit(Submission.of(TestGroup.put("a", "1")), Long.MAX_VALUE);
    cancelled.cancel(false);
    CompletableFuture<Result> other = group.submit(TestGroup.put("b", "1"));
    group.run();
    assertThat(other).isCompleted();
    assertThat(group.value("a")).isNull();
  }

  @Test
  void entryTimestampsIncreaseEvenIfTheLocalClockIsBehind() {
    long future = HybridLogicalClock.at(group.clock.wallMillis() + 5_000);
    Bytes foreign =
        EntryCodec.encode(future, List.of(Submission.of(TestGroup.put("a", "1"))), 0, false);
    group.log.add(foreign);
    group.replica.committed(1, foreign, null);
    group.settle();
    group.write(TestGroup.put("a", "2"));
    group.run();
    group.write(TestGroup.put("a", "3"));
    group.run();
    assertThat(entry(2).timestamp()).isGreaterThan(future);
    assertThat(entry(3).timestamp()).isGreaterThan(entry(2).timestamp());
  }

  @Test
  void closingAReplicaFailsProposedWritesAsInDoubtAndQueuedOnesAsNotApplied() {
    CompletableFuture<Result> applied = group.submit(TestGroup.put("a", "1"));
    group.run();
    CompletableFuture<Result> proposed = group.submit(TestGroup.put("b", "1"));
    group.settle();
    CompletableFuture<Result> committed = group.submit(TestGroup.put("c", "1"));
    group.runLoop();
    group.commitAll();
    CompletableFuture<Result> waiting = group.submit(TestGroup.put("d", "1"));
    group.replica.close();
    group.settle();
    assertThat(applied).isCompleted();
    assertFailed(proposed, ErrorCode.CLOSED, Outcome.IN_DOUBT);
    assertFailed(committed, ErrorCode.CLOSED, Outcome.IN_DOUBT);
    assertFailed(waiting, ErrorCode.CLOSED, Outcome.NOT_APPLIED);
    CompletableFuture<Result> late = group.submit(TestGroup.put("e", "1"));
    group.settle();
    assertFailed(late, ErrorCode.CLOSED, Outcome.NOT_APPLIED);
    group.replica.close();
    assertThat(group.failures).isEmpty();
  }

  @Test
  void oldestSessionIsEvictedAtTheSessionLimit() {
    group.replica.leading(true);
    group.write(new Command.RegisterSession(1));
    group.run();
    group.clock.advance(Duration.ofMillis(10));
    group.write(new Command.RegisterSession(2));
    group.run();
    assertFailed(
        group.submit(new Command.RegisterSession(3)), ErrorCode.OVERLOADED, Outcome.NOT_APPLIED);
    group.run();
    CompletableFuture<Result> again = group.submit(new Command.RegisterSession(3));
    CompletableFuture<Result> oldest =
        group.submit(new Submission(1, 1, 0, TestGroup.put("a", "1")));
    CompletableFuture<Result> kept = group.submit(new Submission(2, 1, 0, TestGroup.put("a", "2")));
    group.run();
    assertThat(again).isCompleted();
    assertThat(oldest.join()).isInstanceOf(Result.Refused.class);
    assertThat(kept.join()).isInstanceOf(Result.Written.class);
  }

  @Test
  void leaderExpiresIdleSessionsThroughTheLog() {
    group.replica.leading(true);
    group.write(new Command.RegisterSession(1));
    group.write(new Command.RegisterSession(2));
    group.run();
    group.clock.advance(Duration.ofMinutes(40));
    var _ = group.submit(new Submission(2, 1, 0, TestGroup.put("a", "1")));
    group.replica.tick();
    group.run();
    group.clock.advance(Duration.ofMinutes(21));
    int entries = group.log.size();
    group.replica.leading(false);
    group.replica.tick();
    group.run();
    assertThat(group.log).as("only the leader ends sessions").hasSize(entries);
    group.replica.leading(true);
    group.replica.tick();
    group.replica.tick();
    group.run();
    assertThat(group.log).hasSize(entries + 1);
    int left = group.replica.read(machine -> machine.sessions());
    assertThat(left).isEqualTo(1);
    CompletableFuture<Result> retry =
        group.submit(new Submission(1, 1, 0, TestGroup.put("a", "2")));
    CompletableFuture<Result> kept = group.submit(new Submission(2, 1, 0, TestGroup.put("a", "3")));
    group.run();
    assertThat(retry.join())
        .isInstanceOfSatisfying(
            Result.Refused.class, r -> assertThat(r.outcome()).isEqualTo(Outcome.IN_DOUBT));
    assertThat(kept.join())
        .as("the result of the first attempt")
        .isInstanceOf(Result.Written.class);
    assertThat(group.value("a")).isEqualTo("1");
    group.replica.tick();
    group.run();
    assertThat(group.log).as("an idle group writes nothing").hasSize(entries + 2);
  }

  @Test
  void writesShareALogEntry() {
    for (int sequence = 1; sequence <= 3; sequence++) {
      var _ = group.submit(new Submission(7, sequence, 0, TestGroup.put("a", "1")));
      group.write(TestGroup.put("b", "1"));
    }
    group.run();
    int countAt = 1 + Long.BYTES;
    assertThat(group.log)
        .extracting(entry -> entry.asByteBuffer().getInt(countAt))
        .containsExactly(2);
  }
}
