package dev.quoin.kv.cluster.shard.replica;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.tck.internal.FailureAssertions.assertFailed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Version;
import dev.quoin.kv.core.entry.Condition;
import dev.quoin.kv.core.operation.AppendOperation;
import dev.quoin.kv.core.operation.BatchOperation;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.PutOperation;
import dev.quoin.kv.core.operation.ReadOperation;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.core.operation.TransactOperation;
import dev.quoin.kv.core.operation.TransactionId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The leader proposes only log entries in which every command and result has room. */
@Tag("extended")
class CostlyCommandsTest {
  private TestGroup group;

  @BeforeEach
  void open(@TempDir Path directory) {
    group = TestGroup.open(directory, ReplicaOptions.defaults());
  }

  @AfterEach
  void close() {
    group.close();
  }

  private List<Result> submitTogether(List<Submission> submissions) {
    List<CompletableFuture<Result>> results = submissions.stream().map(group::submit).toList();
    group.run();
    return results.stream().map(CompletableFuture::join).toList();
  }

  private List<Result> submitTogether(Command... commands) {
    return submitTogether(Stream.of(commands).map(Submission::of).toList());
  }

  @Test
  void concurrentTransactionsKeepTheirLargeResultsForARetry() {
    submitTogether(new Command.RegisterSession(5), TestGroup.put("k", 200_000));
    Command read =
        new TransactOperation(List.of(), List.of(new ReadOperation(1, utf8("k"))), List.of());
    List<Submission> reads =
        IntStream.rangeClosed(1, 128).mapToObj(i -> new Submission(5, i, 0, read)).toList();

    List<Result> first = submitTogether(reads);

    assertThat(submitTogether(reads))
        .isEqualTo(first)
        .hasOnlyElementsOfType(Result.Transacted.class);
  }

  @Test
  void concurrentBatchesOfTinyEntriesAllSucceed() {
    Command batch = new BatchOperation(1, Collections.nCopies(50_000, new Batch.Delete(utf8("k"))));

    assertThat(submitTogether(Collections.nCopies(8, Submission.of(batch))))
        .hasOnlyElementsOfType(Result.Written.class);
  }

  @Test
  void concurrentTransactionsThatRewriteALargeValueAllSucceed() {
    submitTogether(TestGroup.put("k", 1_000_000));
    Command append =
        new TransactOperation(
            List.of(), List.of(new AppendOperation(1, utf8("k"), utf8("x"), 1 << 20)), List.of());

    assertThat(submitTogether(Collections.nCopies(30, Submission.of(append))))
        .hasOnlyElementsOfType(Result.Transacted.class);
  }

  @Test
  void commitOfALargeTransactionLeavesRoomForTheNextCommand() {
    TransactionId id = new TransactionId(Long.MAX_VALUE, 1);
    submitTogether(
        TestGroup.put("a", 13 << 20),
        new Command.Prepare(id, 2, List.of(), List.of(TestGroup.put("b", 13 << 20)), true));

    List<Result> results =
        submitTogether(
            new Command.Resolve(id, 1), new AppendOperation(1, utf8("a"), utf8("x"), 16 << 20));

    assertThat(results).hasExactlyElementsOfTypes(Result.Done.class, Result.Updated.class);
  }

  @Test
  void batchWhoseIndexRecordsExceedAnEngineBatchIsNotLogged() {
    Batch.Write put =
        new Batch.Put(Bytes.copyOf(new byte[480]), Bytes.EMPTY, Expiry.after(Duration.ofDays(1)));
    CompletableFuture<Result> result =
        group.submit(new BatchOperation(1, Collections.nCopies(23_000, put)));
    group.run();

    assertFailed(result, ErrorCode.TOO_LARGE, Outcome.NOT_APPLIED);
    assertThat(group.log).isEmpty();
  }

  @Test
  void writeDoesNotFollowARemovalOfExpiredEntriesThatMayFillItsLogEntry() {
    submitTogether(new PutOperation(2, utf8("k"), Bytes.EMPTY, Condition.ALWAYS, -100_000));

    List<Result> results =
        submitTogether(TestGroup.put("a", 1), new Command.Purge(2, 1), TestGroup.put("b", 1));

    assertThat(results)
        .containsExactly(
            new Result.Written(new Version(2, 0)),
            new Result.Deleted(1, false),
            new Result.Written(new Version(3, 0)));
  }
}
