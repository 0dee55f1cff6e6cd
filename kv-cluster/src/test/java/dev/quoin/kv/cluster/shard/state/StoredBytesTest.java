package dev.quoin.kv.cluster.shard.state;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.core.entry.Condition;
import dev.quoin.kv.core.operation.AppendOperation;
import dev.quoin.kv.core.operation.BatchOperation;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.EntryCodec;
import dev.quoin.kv.core.operation.IncrementOperation;
import dev.quoin.kv.core.operation.LogEntry;
import dev.quoin.kv.core.operation.Operation;
import dev.quoin.kv.core.operation.PutOperation;
import dev.quoin.kv.core.operation.ReadOperation;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.core.operation.TransactOperation;
import dev.quoin.kv.core.operation.TransactionId;
import dev.quoin.kv.tck.internal.Stores;
import dev.quoin.kv.tck.internal.TrackedEngine;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replica holds only those stored values that a command returns or rewrites. */
class StoredBytesTest {
  private static final int VALUES = 40;
  private static final int VALUE_BYTES = 100_000;

  private TrackedEngine engine;
  private TestReplica replica;

  @BeforeEach
  void open(@TempDir Path directory) {
    engine = new TrackedEngine(Stores.engine(directory));
    replica = new TestReplica(engine);
    replica.apply(forAll(StoredBytesTest::put).toArray(Command[]::new));
    replica.machine.takeChanges();
  }

  @AfterEach
  void close() {
    replica.close();
  }

  private static Operation put(Bytes key) {
    return new PutOperation(1, key, Bytes.copyOf(new byte[VALUE_BYTES]), Condition.ALWAYS, 0);
  }

  private static Operation read(Bytes key) {
    return new ReadOperation(1, key);
  }

  private static Operation append(Bytes key) {
    return new AppendOperation(1, key, utf8("x"), 1 << 20);
  }

  private static <T> List<T> forAll(Function<Bytes, T> step) {
    return IntStream.range(0, VALUES).mapToObj(i -> step.apply(utf8("k" + i))).toList();
  }

  private static Operation transaction(List<Operation> steps) {
    return new TransactOperation(List.of(), steps, List.of());
  }

  @Test
  void transactionKeepsNoValuesBeyondItsLimitAndHasTheResultOfEarlierReleases() {
    List<Result> results = new ArrayList<>();
    Command reads = transaction(forAll(StoredBytesTest::read));

    long held = engine.heldAtRead(VALUES, () -> results.addAll(replica.apply(reads)));

    assertThat(held).isLessThanOrEqualTo(3);
    assertThat(results)
        .containsExactly(
            new Result.Refused(
                ErrorCode.TOO_LARGE,
                Outcome.NOT_APPLIED,
                "the transaction reads 4000000 bytes (expected: <= 262144)"));
  }

  @Test
  void laterStepStillDecidesTheResultOfATransactionThatReadsTooMuch() {
    List<Operation> steps = new ArrayList<>(forAll(StoredBytesTest::read));
    steps.add(new IncrementOperation(1, utf8("k0"), 1));

    assertThat(((Result.Refused) replica.apply(transaction(steps)).get(0)).code())
        .isEqualTo(ErrorCode.CONDITION_FAILED);
  }

  @Test
  void batchThatKeepsExpiriesHoldsNoOldValues() {
    Command batch =
        new BatchOperation(1, forAll(key -> new Batch.Put(key, utf8("small"), Expiry.KEPT)));

    assertThat(engine.heldAtRead(VALUES, () -> replica.apply(batch))).isLessThanOrEqualTo(1);
  }

  @Test
  void executionStopsAfterTheEntryWhoseChangesOrResultsFillTheBatch() {
    Operation reads = transaction(List.of(read(utf8("k0"))));
    for (Operation small : List.of(append(utf8("k0")), reads)) {
      long first = replica.machine.appliedIndex() + 1;
      List<LogEntry> entries =
          LongStream.range(first, first + 10)
              .mapToObj(index -> new LogEntry(index, 0, List.of(Submission.of(small))))
              .toList();

      assertThat(replica.machine.execute(entries, 250_000, bytes -> {})).hasSize(3);
      replica.machine.write();
      assertThat(replica.machine.appliedIndex()).isEqualTo(first + 2);
    }
  }

  @Test
  void transactionReportsTheValuesThatItRewritesBeforeItWritesAny() {
    TransactionId id = new TransactionId(Long.MAX_VALUE, 1);
    Command dryRun = new Command.Prepare(id, 2, List.of(), forAll(StoredBytesTest::append), true);
    List<Long> reported = new ArrayList<>();

    replica.machine.execute(
        List.of(new LogEntry(2, 0, List.of(Submission.of(dryRun)))), 1, reported::add);

    assertThat(reported).isSorted().endsWith(VALUES * (VALUE_BYTES + 1L));
  }

  @Test
  void sessionKeepsALargeResultOnlyInItsRecordAndStillAnswersARetry() {
    replica.apply(new Command.RegisterSession(7));
    List<Submission> jobs = new ArrayList<>();
    for (int i = 0; i < VALUES; i++) {
      Operation count = new IncrementOperation(1, utf8("runs"), 1);
      jobs.add(new Submission(7, i + 1, 0, transaction(List.of(count, read(utf8("k" + i))))));
    }
    int first = replica.execute(jobs).hashCode();

    assertThat(replica.execute(jobs).hashCode()).as("before the batch").isEqualTo(first);
    replica.machine.write();
    assertThat(engine.held()).isZero();
    assertThat(replica.apply(jobs).hashCode()).as("from the engine").isEqualTo(first);
    replica.reopen();
    assertThat(replica.machine.sessionBytes()).isBetween(1L, 10_000L);
    assertThat(replica.apply(jobs).hashCode()).as("after a restart").isEqualTo(first);
    assertThat(replica.machine.get(1, utf8("runs")).value()).isEqualTo(utf8("" + VALUES));
  }

  @Test
  void sessionsReturnTheirBytesWhenTheyEnd() {
    replica.apply(new Command.RegisterSession(7), new Command.RegisterSession(8));
    long registered = replica.machine.sessionBytes();
    replica.apply(List.of(new Submission(7, 1, 0, append(utf8("new")))));

    assertThat(registered).isPositive().isLessThan(replica.machine.sessionBytes());
    replica.apply(new Command.ExpireSessions(Long.MAX_VALUE));
    assertThat(replica.machine.sessionBytes()).isZero();
  }

  @Test
  void preparedTransactionDoesNotKeepItsLogEntry() {
    TransactionId id = new TransactionId(Long.MAX_VALUE, 1);
    Command prepare = new Command.Prepare(id, 2, List.of(), List.of(append(utf8("a"))), true);

    WeakReference<byte[]> payload = applyTogether(prepare, transaction(List.of(read(utf8("k0")))));

    System.gc();
    assertThat(payload.refersTo(null)).isTrue();
    assertThat(replica.machine.preparedBytes()).isBetween(1L, 1_000L);
  }

  private WeakReference<byte[]> applyTogether(Command one, Command other) {
    Bytes payload =
        EntryCodec.encode(1, List.of(Submission.of(one), Submission.of(other)), 0, true);
    replica.machine.apply(List.of(EntryCodec.decode(2, payload)));
    replica.machine.takeChanges();
    return new WeakReference<>(UnsafeBytes.array(payload));
  }
}
