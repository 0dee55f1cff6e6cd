package dev.quoin.kv.cluster.shard.state;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Version;
import dev.quoin.kv.core.entry.Condition;
import dev.quoin.kv.core.operation.BatchOperation;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.CommandCodec;
import dev.quoin.kv.core.operation.IncrementOperation;
import dev.quoin.kv.core.operation.Operation;
import dev.quoin.kv.core.operation.PutOperation;
import dev.quoin.kv.core.operation.ReadOperation;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.core.operation.TransactOperation;
import dev.quoin.kv.core.operation.TransactionId;
import dev.quoin.kv.tck.internal.Stores;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A replica applies, and can reopen after, the largest log entries that any release has proposed.
 */
@Tag("extended")
class LargeEntriesTest {
  private static final Bytes KEY = utf8("key");
  private static final TransactionId ID = new TransactionId(Long.MAX_VALUE, 1);
  private static final long SESSION = 5;

  @TempDir Path directory;

  private static Operation put(Bytes key, int valueBytes) {
    return new PutOperation(1, key, Bytes.copyOf(new byte[valueBytes]), Condition.ALWAYS, 0);
  }

  @Test
  void transactionsWhoseResultsExceedAnEngineValueExecuteOnce() {
    Bytes counter = utf8("counter");
    Command read =
        new TransactOperation(
            List.of(),
            List.of(new ReadOperation(1, KEY), new IncrementOperation(1, counter, 1)),
            List.of());
    List<Submission> reads =
        IntStream.rangeClosed(1, 128).mapToObj(i -> new Submission(SESSION, i, 0, read)).toList();
    try (TestReplica replica = new TestReplica(directory)) {
      replica.apply(new Command.RegisterSession(SESSION), put(KEY, 200_000));

      List<Result> first = replica.apply(reads);
      List<Result> resent = replica.apply(reads);
      replica.reopen();

      assertThat(first).hasOnlyElementsOfType(Result.Transacted.class);
      assertThat(resent.get(0)).isEqualTo(first.get(0));
      assertThat(((Result.Refused) resent.get(127)).outcome()).isEqualTo(Outcome.IN_DOUBT);
      assertThat(replica.apply(reads)).isEqualTo(resent);
      assertThat(replica.machine.get(1, counter).value()).isEqualTo(utf8("128"));
    }
  }

  @Test
  void resultWithTheReadsOfManyShardsSurvivesAReopen() {
    Result found =
        new Result.Found(new Entry(KEY, Bytes.copyOf(new byte[200_000]), new Version(1, 0)));
    Command decide =
        new Command.Decide(
            ID,
            List.of(2L),
            Result.Transacted.ALL_HOLD,
            List.of(),
            List.of(),
            Collections.nCopies(6, found),
            List.of(),
            0);
    List<Submission> commit = List.of(new Submission(SESSION, 1, 0, decide));
    try (TestReplica replica = new TestReplica(directory)) {
      replica.apply(new Command.RegisterSession(SESSION));
      List<Result> first = replica.apply(commit);
      replica.reopen();

      assertThat(replica.apply(commit))
          .isEqualTo(first)
          .hasOnlyElementsOfType(Result.Decided.class);
    }
  }

  @Test
  void prepareOfTheLargestValueSurvivesAReopen() {
    Bytes key = Bytes.copyOf(new byte[CommandCodec.MAX_KEY_BYTES]);
    try (TestReplica replica = new TestReplica(directory)) {
      replica.apply(
          new Command.Prepare(
              ID, 2, List.of(), List.of(put(key, CommandCodec.MAX_VALUE_BYTES)), true));
      replica.reopen();
      replica.apply(new Command.Resolve(ID, 1));

      assertThat(replica.machine.get(1, key).value().length())
          .isEqualTo(CommandCodec.MAX_VALUE_BYTES);
      assertThat(Stores.countRecords(replica.engine, "transaction")).isZero();
    }
  }

  @Test
  void batchWhoseIndexRecordsExceedAnEngineBatchIsAtomicDespiteACrash() {
    List<Batch.Write> writes = new ArrayList<>();
    for (int i = 0; i < 23_000; i++) {
      writes.add(
          new Batch.Put(utf8("%480s".formatted(i)), Bytes.EMPTY, Expiry.after(Duration.ofDays(1))));
    }
    Command batch = new BatchOperation(1, writes);
    try (TestReplica replica = new TestReplica(directory)) {
      replica.execute(batch);
      replica.reopen();
      assertThat(Stores.countRecords(replica.engine, "d1")).isZero();

      assertThat(replica.apply(batch)).containsExactly(new Result.Written(new Version(1, 0)));
      assertThat(Stores.countRecords(replica.engine, "d1")).isEqualTo(writes.size());
      assertThat(Stores.countRecords(replica.engine, "d0")).isEqualTo(writes.size());
    }
  }
}
