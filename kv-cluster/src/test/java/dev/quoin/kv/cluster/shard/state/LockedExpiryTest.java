package dev.quoin.kv.cluster.shard.state;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.core.entry.Condition;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.ExpireOperation;
import dev.quoin.kv.core.operation.IncrementOperation;
import dev.quoin.kv.core.operation.LeaseOperation;
import dev.quoin.kv.core.operation.Operation;
import dev.quoin.kv.core.operation.Precondition;
import dev.quoin.kv.core.operation.PrepareMode;
import dev.quoin.kv.core.operation.PutOperation;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.SnapshotQuery;
import dev.quoin.kv.core.operation.TransactOperation;
import dev.quoin.kv.core.operation.TransactionId;
import dev.quoin.kv.core.snapshot.HeldSnapshot;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An expiry is a write: it needs a log entry, and it waits for locks. Entry n has the time n s. */
class LockedExpiryTest {
  private static final Bytes KEY = utf8("key");
  private static final long END_MILLIS = 3_500;
  private static final TransactionId ID = new TransactionId(Long.MAX_VALUE, 1);
  private static final List<Query> QUERIES =
      List.of(new Query.Get(1, KEY), new Query.Count(1, KeyRange.all()));

  private TestReplica replica;

  @BeforeEach
  void open(@TempDir Path directory) {
    replica = new TestReplica(directory);
    replica.apply(new PutOperation(1, KEY, utf8("10"), Condition.ALWAYS, END_MILLIS));
  }

  @AfterEach
  void close() {
    replica.close();
  }

  private static List<Precondition> reads(boolean isRange) {
    return List.of(
        isRange
            ? new Precondition.OfRange(
                1, KeyRange.prefix(KEY), Precondition.OfRange.MEASURED, 0, false)
            : new Precondition.OfEntry(1, KEY, Condition.ALWAYS, false));
  }

  private Result apply(Command command) {
    return replica.apply(command).get(0);
  }

  private List<Reading> readAt(long millis) {
    return QUERIES.stream()
        .map(query -> replica.machine.read(query, HybridLogicalClock.at(millis), () -> false))
        .toList();
  }

  @Test
  void expiryIsFinalOnlyOnceTheLogHasReachedIt() {
    assertThat(readAt(END_MILLIS - 1)).extracting(Reading::unloggedMillis).containsOnly(0L);
    assertThat(readAt(END_MILLIS)).extracting(Reading::unloggedMillis).containsOnly(END_MILLIS);

    apply(new Command.Advance(HybridLogicalClock.at(END_MILLIS)));

    assertThat(readAt(END_MILLIS)).extracting(Reading::unloggedMillis).containsOnly(0L);
    assertThat(readAt(0)).isEqualTo(readAt(END_MILLIS));
  }

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void readersShareAnEntryUntilItExpiresUnderALockEvenAfterARestart(
      boolean locksRange, boolean readsRange) {
    Command reader = new TransactOperation(reads(readsRange), List.of(), List.of());
    Result prepared =
        apply(new Command.Prepare(ID, 2, reads(locksRange), List.of(), PrepareMode.BOUNDED, 0));
    assertThat(((Result.Prepared) prepared).untilMillis()).isEqualTo(END_MILLIS);
    replica.reopen();

    assertThat(apply(reader)).isInstanceOf(Result.Transacted.class);
    assertThat(readAt(0)).noneMatch(Reading::isLocked);

    assertThat(apply(reader)).isEqualTo(new Result.Locked());
    assertThat(readAt(0)).allMatch(Reading::isLocked);

    apply(new Command.Resolve(ID, 0));
    assertThat(apply(reader)).isInstanceOf(Result.Transacted.class);
    assertThat(readAt(0)).noneMatch(Reading::isLocked);
  }

  private static Operation lease(Edit.Lease.Action action, long millis) {
    return new LeaseOperation(1, KEY, new Edit.Lease(action, 7, millis));
  }

  @Test
  void leaseIsRenewedButNotClosedUnderATransactionThatReadItsEntry() {
    apply(lease(Edit.Lease.Action.ATTACH, 60_000));
    apply(new Command.Prepare(ID, 2, reads(false), List.of(), PrepareMode.BOUNDED, 0));

    assertThat(apply(lease(Edit.Lease.Action.RENEW, 60_000))).isInstanceOf(Result.Updated.class);
    assertThat(apply(lease(Edit.Lease.Action.RENEW, 0))).isEqualTo(new Result.Locked());

    apply(new Command.Resolve(ID, 0));
    apply(lease(Edit.Lease.Action.RENEW, 0));
    assertThat(replica.machine.get(1, KEY)).isNull();
  }

  @Test
  void snapshotDelaysNoReadAndShowsALeaseThatEndedWhileOtherShardsWereLocking() {
    apply(lease(Edit.Lease.Action.ATTACH, 1_500));
    SnapshotQuery.Part part = new SnapshotQuery.Part(1, KeyRange.all());
    apply(new Command.Prepare(ID, 2, List.of(part.lock()), List.of(), true));
    apply(new Command.ExpireSessions(0));
    SnapshotQuery.Id id = SnapshotQuery.Id.of(ID, RequestContext.until(0));

    assertThat(readAt(0)).noneMatch(Reading::isLocked);
    try (HeldSnapshot snapshot =
        replica.machine.hold(new SnapshotQuery.Open(id, List.of(part), 1_000, false))) {
      assertThat(snapshot.read(QUERIES.get(1), HybridLogicalClock.at(END_MILLIS - 1), () -> {}))
          .isEqualTo(new Response.Counted(1));
      assertThat(snapshot.read(QUERIES.get(1), HybridLogicalClock.at(END_MILLIS), () -> {}))
          .isEqualTo(new Response.Counted(0));
    }
  }

  @Test
  void prepareOfAnEarlierFeatureLevelLocksAsOnEarlierReleases() {
    apply(new Command.Prepare(ID, 2, reads(false), List.of(), PrepareMode.EXACT, 0));
    apply(new Command.Advance(HybridLogicalClock.at(END_MILLIS)));

    assertThat(apply(new TransactOperation(reads(false), List.of(), List.of())))
        .isInstanceOf(Result.Transacted.class);
  }

  @ParameterizedTest
  @CsvSource({"3499, 11", "3500, 1"})
  void secondRoundCommitsAsOfItsTimeEvenAfterARestart(long millis, String value) {
    List<Operation> steps =
        List.of(
            new IncrementOperation(1, KEY, 1),
            new ExpireOperation(1, KEY, -100_000, Edit.When.ALWAYS, 100));
    apply(new Command.Prepare(ID, 2, List.of(), steps, PrepareMode.LOCK, 0));
    apply(new Command.Advance(HybridLogicalClock.at(9_000)));
    apply(new Command.RemoveExpired(0));
    apply(
        new Command.Prepare(
            ID, 2, List.of(), steps, PrepareMode.AS_OF, HybridLogicalClock.at(millis)));
    replica.reopen();
    apply(new Command.Resolve(ID, HybridLogicalClock.at(9_000)));

    assertThat(replica.machine.get(1, KEY).value()).isEqualTo(utf8(value));
  }

  @Test
  void secondRoundAbortsIfItsLockWasReleased() {
    apply(new Command.Prepare(ID, 2, reads(false), List.of(), PrepareMode.LOCK, 0));
    apply(new Command.Resolve(ID, 0));

    assertThat(apply(new Command.Prepare(ID, 2, reads(false), List.of(), PrepareMode.AS_OF, 1)))
        .isEqualTo(new Result.Aborted());
    assertThat(replica.machine.isPrepared(ID)).isFalse();
  }
}
