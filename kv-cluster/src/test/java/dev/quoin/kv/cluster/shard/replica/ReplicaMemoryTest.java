package dev.quoin.kv.cluster.shard.replica;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.operation.AppendOperation;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.EntryCodec;
import dev.quoin.kv.core.operation.Operation;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.core.operation.TransactionId;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.runtime.Platform;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the replicas of a node keep after a call has ended is limited for all of them together. */
class ReplicaMemoryTest {
  private static final int HEAP_BYTES = 1 << 20;

  private long spareBytes = HEAP_BYTES;
  private final ReplicaMemory memory =
      new ReplicaMemory(new HeapShare(HEAP_BYTES), () -> spareBytes);
  private final List<TestGroup> groups = new ArrayList<>();

  @TempDir Path directory;

  @AfterEach
  void close() {
    groups.forEach(TestGroup::close);
    assertThat(memory.retainedBytes()).isZero();
  }

  private TestGroup open() {
    TestGroup group =
        new TestGroup(
            TestEngine.REFERENCE.open(directory.resolve("g" + groups.size()), Platform.system()),
            ReplicaOptions.defaults(),
            new ArrayList<>(),
            memory);
    group.replica.leading(true);
    groups.add(group);
    return group;
  }

  private static Result run(TestGroup group, Submission submission) {
    CompletableFuture<Result> result = group.submit(submission);
    group.run();
    return result.join();
  }

  private static Result run(TestGroup group, Command command) {
    return run(group, Submission.of(command));
  }

  @Test
  void emptyReplicasCountAgainstTheBudget() {
    open();
    open();

    assertThat(memory.retainedBytes()).isBetween(600L << 10, 800L << 10);
  }

  private long sessionBytes() {
    return memory.retainedBytes() - groups.size() * ReplicaMemory.BYTES_PER_REPLICA;
  }

  @Test
  void idleLeaderKeepsNothingOfItsLastEntry() {
    TestGroup group = open();
    group.write(TestGroup.put("k", 1_000_000));
    group.settle();
    WeakReference<PendingEntry> entry = new WeakReference<>(group.pending.get(0));

    group.commitAll();
    group.runLoop();
    group.scheduler.runAll();

    System.gc();
    assertThat(group.replica.appliedIndex()).isEqualTo(1);
    assertThat(entry.refersTo(null)).isTrue();
  }

  @Test
  void followerAppliesTinyEntriesThatRewriteLargeValuesInSmallBatches() {
    TestGroup group = open();
    group.replica.leading(false);
    List<Operation> commands = new ArrayList<>(List.of(TestGroup.put("k", 1_000_000)));
    for (int i = 0; i < 30; i++) {
      commands.add(new AppendOperation(1, utf8("k"), utf8("x"), 1 << 20));
    }
    for (Operation command : commands) {
      Bytes payload = EntryCodec.encode(1, List.of(Submission.of(command)), 0, true);
      group.log.add(payload);
      group.replica.committed(group.log.size(), payload, null);
    }

    group.settle();

    assertThat(group.value("k")).hasSize(1_000_030);
    assertThat(group.batches).allMatch(entries -> entries <= 5);
  }

  @Test
  void shortClientsOfManyShardsEvictTheOldestSessionsAndNotABusyOne() {
    for (int shard = 0; shard < 4; shard++) {
      run(open(), new Command.RegisterSession(1));
    }
    for (int client = 2; client < 400; client++) {
      for (TestGroup group : groups) {
        group.clock.advance(Duration.ofMillis(1));
        assertThat(run(group, new Command.RegisterSession(client))).isEqualTo(new Result.Done());
        assertThat(run(group, new Submission(1, client, client - 1, TestGroup.put("k", "v"))))
            .isInstanceOf(Result.Written.class);
      }
    }

    assertThat(sessionBytes()).isBetween(HEAP_BYTES / 10L, HEAP_BYTES / 8L);

    spareBytes = 0;
    for (int tick = 0; tick < 100; tick++) {
      groups.forEach(TestGroup::run);
    }
    assertThat(sessionBytes())
        .as("with a full budget")
        .isBetween(HEAP_BYTES / 40L, HEAP_BYTES / 32L);
  }

  private static Command prepare(int number, long decider) {
    TransactionId id = new TransactionId(Long.MAX_VALUE, number);
    return new Command.Prepare(
        id, decider, List.of(), List.of(TestGroup.put("k" + number, 100_000)), false);
  }

  @Test
  void transactionsStopPilingUpBehindOneDeciderWhileOthersContinue() {
    TestGroup one = open();
    TestGroup other = open();
    run(one, prepare(1, 8));
    run(one, prepare(2, 8));

    assertThatThrownBy(() -> run(other, prepare(3, 8)))
        .cause()
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.OVERLOADED));
    assertThat(run(other, prepare(2, 8))).isInstanceOf(Result.Transacted.class);
    assertThat(run(other, prepare(4, 9))).isInstanceOf(Result.Transacted.class);
  }
}
