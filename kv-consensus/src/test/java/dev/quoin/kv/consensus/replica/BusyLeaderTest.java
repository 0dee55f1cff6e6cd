package dev.quoin.kv.consensus.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Version;
import dev.quoin.kv.core.history.StoredChange;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.spi.message.Feature;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A leader that always has further writes waiting, and so postpones its engine batches. */
class BusyLeaderTest {
  private static final long LATER = Long.MAX_VALUE / 2;

  private TestGroup group;

  @BeforeEach
  void open(@TempDir Path directory) {
    group = TestGroup.open(directory, ReplicaOptions.defaults());
  }

  @AfterEach
  void close() {
    group.close();
  }

  /** Commits the entry of the commands submitted so far, while {@code next} waits behind it. */
  private CompletableFuture<Result> commitBefore(Command next) {
    group.runLoop();
    CompletableFuture<Result> result = group.submit(next);
    group.commitAll();
    group.settle();
    return result;
  }

  private void postponeOnePut() {
    CompletableFuture<Result> put = group.submit(TestGroup.put("a", "1"));
    var unused = commitBefore(TestGroup.put("b", "2"));
    assertThat(put).isCompletedWithValue(new Result.Written(new Version(1, 0)));
    assertThat(group.replica.appliedIndex()).isZero();
  }

  @Test
  void bufferedEngineWritesAreVisibleToLaterWritesAndFlushedWhenIdle() {
    group.write(TestGroup.put("a", "1"));
    CompletableFuture<Result> second = commitBefore(TestGroup.putIfAbsent("a", "2"));
    var unused = commitBefore(TestGroup.put("b", "3"));
    assertThat(second).isCompletedWithValue(new Result.ConditionFailed(new Version(1, 0)));
    assertThat(group.replica.appliedIndex()).isZero();

    group.run();
    assertThat(group.replica.appliedIndex()).isEqualTo(3);
    assertThat(group.value("a")).isEqualTo("1");
    assertThat(group.replica.history().export(1, 0).rows()).hasSize(2);
  }

  @Test
  void eventuallyConsistentReadSeesAnAcknowledgedWriteThatIsStillBuffered() {
    postponeOnePut();
    CompletableFuture<Long> read = group.replica.eventual(LATER);
    assertThat(read).isNotDone();
    group.settle();
    assertThat(read).isCompletedWithValue(1L);
    assertThat(group.value("a")).isEqualTo("1");
  }

  @Test
  void newWatchSkipsAnEarlierAcknowledgedWriteThatIsStillBuffered() {
    postponeOnePut();
    var start =
        group.replica.changes(
            new Query.ReadChanges(1, KeyRange.all(), 1, Query.ReadChanges.NOW, false, 1, 0));
    group.settle();
    assertThat(start.join().position()).isEqualTo(StoredChange.endOf(1));
  }

  @Test
  void bufferedWriteReachesTheEngineEvenIfTheNextLogEntryNeverCommits() {
    postponeOnePut();
    group.clock.advance(Duration.ofMillis(100));
    group.settle();
    assertThat(group.value("a")).isEqualTo("1");
  }

  @Test
  void replicaAppliesACommittedSessionRegistrationWithoutBufferingIt() {
    group.write(new Command.RegisterSession(7));
    var unused = commitBefore(TestGroup.put("a", "1"));
    assertThat(group.replica.appliedIndex()).isEqualTo(1);
  }

  @Test
  void writesShareALogEntryOnlyAfterTheClusterIsUpgraded() {
    for (int level :
        List.of(Feature.COMBINED_WRITES.level() - 1, Feature.COMBINED_WRITES.level())) {
      group.featureLevel = level;
      for (int sequence = 1; sequence <= 3; sequence++) {
        var unused = group.submit(new Submission(7, sequence, 0, TestGroup.put("a", "1")));
        group.write(TestGroup.put("b", "1"));
      }
      group.run();
    }
    int countAt = 1 + Long.BYTES;
    assertThat(group.log)
        .extracting(entry -> entry.asByteBuffer().getInt(countAt))
        .containsExactly(6, 2);
  }
}
