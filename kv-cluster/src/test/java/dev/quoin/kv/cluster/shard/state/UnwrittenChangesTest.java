package dev.quoin.kv.cluster.shard.state;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Version;
import dev.quoin.kv.core.entry.Condition;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.Evictor;
import dev.quoin.kv.core.operation.Precondition;
import dev.quoin.kv.core.operation.PutOperation;
import dev.quoin.kv.core.operation.ReadOperation;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.TransactOperation;
import dev.quoin.kv.core.operation.TransactionId;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A command has the same effect whether or not earlier log entries have reached the engine. */
class UnwrittenChangesTest {
  private static final Bytes KEY = utf8("key");
  private static final TransactionId ID = new TransactionId(Long.MAX_VALUE, 1);
  private static final Command PUT = new PutOperation(1, KEY, KEY, Condition.ALWAYS, 0);
  private static final Command PREPARE =
      new Command.Prepare(ID, 2, List.of(), List.of(new ReadOperation(1, KEY)), true);
  private static final Command RESOLVE = new Command.Resolve(ID, 0);
  private static final Command EVICT =
      new Command.Evict(1, List.of(new Evictor.Victim(KEY, new Version(1, 0))));

  private TestReplica replica;

  @BeforeEach
  void open(@TempDir Path directory) {
    replica = new TestReplica(directory);
  }

  @AfterEach
  void close() {
    replica.close();
  }

  @Test
  void evictionIgnoresALockThatAnEarlierEntryReleased() {
    replica.apply(PUT, PREPARE);
    replica.execute(RESOLVE);

    assertThat(replica.execute(EVICT)).containsExactly(new Result.Deleted(1, false));
    assertThat(replica.machine.isPrepared(ID)).as("readers wait for the engine").isTrue();
    replica.machine.write();
    assertThat(replica.machine.isPrepared(ID)).isFalse();
  }

  @Test
  void evictionRespectsALockThatTheSameEntryReleasedAsEarlierReleasesDo() {
    replica.apply(PUT, PREPARE);

    assertThat(replica.apply(RESOLVE, EVICT)).endsWith(new Result.Deleted(0, true));
  }

  @Test
  void expiryIgnoresALockThatAnEarlierEntryReleased() {
    replica.apply(new PutOperation(1, KEY, KEY, Condition.ALWAYS, -500), PREPARE);
    replica.execute(RESOLVE);

    assertThat(replica.apply(new Command.RemoveExpired(0)))
        .containsExactly(new Result.Deleted(1, false));
  }

  @Test
  void prepareThatArrivesAfterItsAbortLocksAgain() {
    replica.apply(PREPARE);
    replica.execute(RESOLVE);
    replica.apply(PREPARE);

    assertThat(replica.apply(PUT)).containsExactly(new Result.Locked());
  }

  @Test
  void checkOfAReversedRangeFindsItEmpty() {
    replica.execute(PUT);
    Precondition empty =
        new Precondition.OfRange(1, new KeyRange(utf8("z"), utf8("a")), 0, 0, false);

    assertThat(replica.apply(new TransactOperation(List.of(empty), List.of(), List.of())))
        .containsExactly(new Result.Transacted(Result.Transacted.ALL_HOLD, List.of()));
  }
}
