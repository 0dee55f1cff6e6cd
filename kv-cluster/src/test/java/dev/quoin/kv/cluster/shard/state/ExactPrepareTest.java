package dev.quoin.kv.cluster.shard.state;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.core.entry.Condition;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.ExpireOperation;
import dev.quoin.kv.core.operation.IncrementOperation;
import dev.quoin.kv.core.operation.Operation;
import dev.quoin.kv.core.operation.PrepareMode;
import dev.quoin.kv.core.operation.PutOperation;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.ShardRole;
import dev.quoin.kv.core.operation.TransactionId;
import dev.quoin.kv.spi.message.Edit;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A transaction commits as it was prepared, whatever happens between its two phases. */
class ExactPrepareTest {
  private static final Bytes KEY = utf8("key");
  private static final TransactionId ID = new TransactionId(Long.MAX_VALUE, 1);
  private static final Command COMMIT = new Command.Resolve(ID, HybridLogicalClock.at(2_000));
  private static final Operation INCREMENT = new IncrementOperation(1, KEY, 1);

  private TestReplica replica;

  @BeforeEach
  void open(@TempDir Path directory) {
    replica = new TestReplica(directory);
  }

  @AfterEach
  void close() {
    replica.close();
  }

  private void commitAfterExpiry(boolean isExact, Operation... steps) {
    replica.apply(
        new PutOperation(1, KEY, utf8("10"), Condition.ALWAYS, -500),
        new Command.Prepare(
            ID, 2, List.of(), List.of(steps), isExact ? PrepareMode.EXACT : PrepareMode.TIMED, 0));
    replica.reopen();
    replica.apply(COMMIT);
  }

  @Test
  void entryThatIsRenewedBeforeItExpiresSurvivesALaterCommit() {
    commitAfterExpiry(
        true, INCREMENT, new ExpireOperation(1, KEY, -100_000, Edit.When.ALWAYS, 100));

    assertThat(replica.machine.get(1, KEY).value()).isEqualTo(utf8("11"));
  }

  @Test
  void prepareOfAnEarlierFeatureLevelCommitsAsOnEarlierReleases() {
    commitAfterExpiry(false, INCREMENT, INCREMENT);

    assertThat(replica.machine.get(1, KEY).value()).isEqualTo(utf8("1"));
  }

  @Test
  void splitWaitsForATransactionThatItWouldLeaveNoRoom() {
    Bytes value = Bytes.copyOf(new byte[480]);
    List<Operation> puts =
        IntStream.range(0, 26_000)
            .<Operation>mapToObj(
                i -> new PutOperation(1, utf8("k" + i), value, Condition.ALWAYS, 0))
            .toList();
    Command track = new Command.SetRole(1, ShardRole.TRACKING);
    replica.apply(new Command.Prepare(ID, 2, List.of(), puts, PrepareMode.EXACT, 0));

    assertThat(replica.apply(track)).containsExactly(new Result.Locked());
    assertThat(replica.apply(COMMIT)).containsExactly(new Result.Done());

    replica.apply(
        new Command.Prepare(ID, 2, List.of(), List.of(INCREMENT), PrepareMode.EXACT, 0), track);
    assertThat(replica.machine.isBeingCopied()).isTrue();
  }
}
