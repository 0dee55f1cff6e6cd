package dev.quoin.kv.cluster.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.TransactionId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LockWaitQueueTest {
  private static final TransactionId FIRST = new TransactionId(Long.MAX_VALUE, 1);
  private static final TransactionId SECOND = new TransactionId(Long.MAX_VALUE, 2);

  private TestGroup group;

  @BeforeEach
  void lockAKey(@TempDir Path directory) {
    group = TestGroup.open(directory, ReplicaOptions.defaults());
    group.replica.leading(true);
    group.write(prepare(FIRST));
    group.run();
  }

  @AfterEach
  void close() {
    group.close();
  }

  private static Command prepare(TransactionId id) {
    return new Command.Prepare(id, 2, List.of(), List.of(TestGroup.put("k", "v")), false);
  }

  @Test
  void commitIsAppliedAtOnceBecauseItsCallerWaits() {
    group.write(new Command.Resolve(FIRST, 1));
    group.run();
    assertThat(group.value("k")).isEqualTo("v");
  }

  @Test
  void abortSharesALogEntryWithTheNextWrite() {
    CompletableFuture<Result> abort = group.submit(new Command.Resolve(FIRST, 0));
    group.run();
    assertThat(group.log).hasSize(1);
    group.write(TestGroup.put("other", "v"));
    group.run();
    assertThat(group.log).hasSize(2);
    assertThat(abort).isCompleted();
  }

  @Test
  void abortIsAppliedAfterAShortDelayEvenIfNoWriteFollows() {
    CompletableFuture<Result> abort = group.submit(new Command.Resolve(FIRST, 0));
    group.clock.advance(Duration.ofMillis(25));
    group.run();
    assertThat(abort).isCompleted();
  }

  @Test
  void writeToALockedKeyWaitsUntilTheTransactionIsResolved() {
    CompletableFuture<Result> put = group.submit(TestGroup.put("k", "later"));
    for (int i = 0; i < 5; i++) {
      group.settle();
      group.commitAll();
    }
    assertThat(put).isNotDone();
    assertThat(group.log).hasSize(2);
    group.write(new Command.Resolve(FIRST, 1));
    group.run();
    assertThat(group.value("k")).isEqualTo("later");
  }

  @Test
  void retriedTransactionPrepareDoesNotQueueBehindWaitersForItsLock() {
    CompletableFuture<Result> second = group.submit(prepare(SECOND));
    group.run();
    CompletableFuture<Result> repeated = group.submit(prepare(FIRST));
    group.run();
    assertThat(repeated).isCompleted();
    assertThat(second).isNotDone();
  }
}
