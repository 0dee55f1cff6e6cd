package dev.quoin.kv.cluster.shard.state;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Version;
import dev.quoin.kv.core.entry.Condition;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.LogEntry;
import dev.quoin.kv.core.operation.PutOperation;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.core.session.ReplicaSessions;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.EngineLimits;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.WriteBatch;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.internal.EngineDecorator;
import dev.quoin.kv.tck.internal.Stores;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Applying several log entries in one engine batch equals applying them one by one. */
class JoinedEntriesTest {
  private static final Bytes A = utf8("a");

  @TempDir Path directory;

  /** Counts batches, and fails on any that exceeds the size that all engines guarantee. */
  private static final class CountingEngine extends EngineDecorator {
    int batches;

    CountingEngine(StorageEngine inner) {
      super(inner);
    }

    @Override
    public void write(WriteBatch batch, Durability durability) {
      assertThat(batch.bytes()).isLessThanOrEqualTo(EngineLimits.GUARANTEED_BATCH_BYTES);
      batches++;
      super.write(batch, durability);
    }
  }

  private static Submission put(Bytes key, Bytes value, Condition condition, long expiry) {
    return Submission.of(new PutOperation(1, key, value, condition, expiry));
  }

  @Test
  void logEntriesAppliedTogetherShareOneEngineWriteAndSeeEarlierEntries() {
    try (CountingEngine engine = new CountingEngine(Stores.engine(directory.resolve("e")))) {
      KeyspaceStateMachine machine = KeyspaceStateMachine.open(engine, Durability.BUFFERED);
      List<List<Result>> results =
          machine.apply(
              List.of(
                  new LogEntry(3, HybridLogicalClock.at(10), List.of(put(A, A, ABSENT, 20))),
                  new LogEntry(4, 0, List.of()),
                  new LogEntry(5, HybridLogicalClock.at(19), List.of(put(A, A, ABSENT, 20))),
                  new LogEntry(6, HybridLogicalClock.at(20), List.of(put(A, A, ABSENT, 0)))));
      assertThat(results)
          .containsExactly(
              List.of(new Result.Written(new Version(3, 0))),
              List.of(),
              List.of(new Result.ConditionFailed(new Version(3, 0))),
              List.of(new Result.Written(new Version(6, 0))));
      assertThat(engine.batches).isEqualTo(1);
      assertThat(machine.appliedIndex()).isEqualTo(6);
      assertThat(machine.appliedTimestamp()).isEqualTo(HybridLogicalClock.at(20));
      assertThat(machine.sync()).isEqualTo(6);
      assertThat(machine.apply(List.of(new LogEntry(6, 0, List.of(put(A, A, ABSENT, 0))))))
          .containsExactly(List.of());
      assertThat(engine.batches).isEqualTo(1);
    }
  }

  private static final Condition ABSENT = Condition.ABSENT;

  /** Each log entry has its own size budget, regardless of the entries applied with it. */
  @Test
  void oversizedLogEntriesGiveTheSameResultsAppliedSinglyOrTogether() {
    Bytes large = Bytes.copyOf(new byte[7 << 20]);
    List<LogEntry> log = new ArrayList<>();
    for (int i = 1; i <= 6; i++) {
      List<Submission> commands = new ArrayList<>();
      for (int n = 0; n < 4; n++) {
        commands.add(put(utf8("k" + n), large, Condition.ALWAYS, 0));
      }
      log.add(new LogEntry(i, 0, i % 2 == 0 ? commands : commands.subList(0, 1)));
    }
    List<List<Result>> oneByOne = new ArrayList<>();
    try (CountingEngine engine = new CountingEngine(Stores.engine(directory.resolve("e")))) {
      KeyspaceStateMachine machine = KeyspaceStateMachine.open(engine, Durability.BUFFERED);
      log.forEach(entry -> oneByOne.addAll(machine.apply(List.of(entry))));
    }
    try (CountingEngine engine = new CountingEngine(Stores.engine(directory.resolve("f")))) {
      KeyspaceStateMachine machine = KeyspaceStateMachine.open(engine, Durability.BUFFERED);
      assertThat(machine.apply(log)).isEqualTo(oneByOne);
      assertThat(engine.batches).isEqualTo(6);
    }
    assertThat(oneByOne.get(1).get(2)).isInstanceOf(Result.Written.class);
    assertThat(oneByOne.get(1).get(3)).isInstanceOf(Result.Refused.class);
  }

  @Test
  void stateMachineSplitsManyLargeLogEntriesIntoAFewEngineWriteBatches() {
    Bytes value = Bytes.copyOf(new byte[1 << 20]);
    List<LogEntry> log = new ArrayList<>();
    for (int i = 1; i <= 20; i++) {
      log.add(new LogEntry(i, 0, List.of(put(utf8("k" + i), value, Condition.ALWAYS, 0))));
    }
    try (CountingEngine engine = new CountingEngine(Stores.engine(directory.resolve("e")))) {
      KeyspaceStateMachine machine = KeyspaceStateMachine.open(engine, Durability.BUFFERED);
      machine.apply(log);
      assertThat(engine.batches).isBetween(2, 5);
      assertThat(machine.appliedIndex()).isEqualTo(20);
    }
  }

  @Test
  void stateMachineExpiresALimitedNumberOfIdleSessionsPerCommand() {
    try (CountingEngine engine = new CountingEngine(Stores.engine(directory.resolve("e")))) {
      KeyspaceStateMachine machine = KeyspaceStateMachine.open(engine, Durability.BUFFERED);
      List<Submission> register = new ArrayList<>();
      for (int i = 1; i <= ReplicaSessions.MAX_EXPIRED_RECORDS + 10; i++) {
        register.add(Submission.of(new Command.RegisterSession(i)));
      }
      machine.apply(List.of(new LogEntry(1, HybridLogicalClock.at(5), register)));
      assertThat(machine.sessions()).isEqualTo(ReplicaSessions.MAX_EXPIRED_RECORDS + 10);
      assertThat(machine.hasSessionsIdleSince(HybridLogicalClock.at(5))).isFalse();
      long later = HybridLogicalClock.at(6);
      assertThat(machine.hasSessionsIdleSince(later)).isTrue();
      List<Submission> expire = List.of(Submission.of(new Command.ExpireSessions(later)));
      assertThat(machine.apply(List.of(new LogEntry(2, later, expire))).get(0))
          .containsExactly(new Result.Deleted(ReplicaSessions.MAX_EXPIRED_RECORDS, true));
      assertThat(machine.apply(List.of(new LogEntry(3, later, expire))).get(0))
          .containsExactly(new Result.Deleted(10, false));
      assertThat(machine.sessions()).isZero();
      assertThat(KeyspaceStateMachine.open(engine, Durability.BUFFERED).sessions()).isZero();
    }
  }

  @Test
  void applyingLogEntriesInBatchesGivesTheSameResultsAndStateAsOneByOne() {
    long seed = Seeds.next("JoinedEntriesTest");
    SplittableRandom random = new SplittableRandom(seed);
    List<LogEntry> log = KeyspaceStateMachineTest.randomLog(random, 400);
    try (StorageEngine first = Stores.engine(directory.resolve("e"));
        StorageEngine second = Stores.engine(directory.resolve("f"))) {
      KeyspaceStateMachine machine = KeyspaceStateMachine.open(first, Durability.BUFFERED);
      List<List<Result>> oneByOne = new ArrayList<>();
      log.forEach(entry -> oneByOne.addAll(machine.apply(List.of(entry))));
      List<List<Result>> joined = new ArrayList<>();
      KeyspaceStateMachine other = KeyspaceStateMachine.open(second, Durability.BUFFERED);
      for (int from = 0; from < log.size(); ) {
        int to = Math.min(log.size(), from + 1 + random.nextInt(40));
        joined.addAll(other.apply(log.subList(from, to)));
        if (random.nextInt(4) == 0) {
          other = KeyspaceStateMachine.open(second, Durability.BUFFERED);
        }
        from = to;
      }
      assertThat(joined).as("seed %d", seed).isEqualTo(oneByOne);
      assertThat(KeyspaceStateMachineTest.content(second))
          .as("seed %d", seed)
          .isEqualTo(KeyspaceStateMachineTest.content(first));
    }
  }
}
