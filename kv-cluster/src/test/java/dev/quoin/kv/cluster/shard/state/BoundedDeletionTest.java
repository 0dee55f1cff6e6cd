package dev.quoin.kv.cluster.shard.state;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.core.entry.Condition;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.history.StoredChange;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.DeleteRangeOperation;
import dev.quoin.kv.core.operation.LogEntry;
import dev.quoin.kv.core.operation.PutOperation;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.tck.internal.Stores;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests where a step of a range deletion ends, on which all replicas must agree. */
class BoundedDeletionTest {
  private static final int KEYSPACE = 1;
  private static final Bytes MEBIBYTE = Bytes.copyOf(new byte[1 << 20]);

  private StorageEngine engine;
  private KeyspaceStateMachine machine;
  private long index;

  @BeforeEach
  void open(@TempDir Path directory) {
    engine = Stores.engine(directory);
    machine = KeyspaceStateMachine.open(engine, Durability.BUFFERED);
  }

  @AfterEach
  void close() {
    engine.close();
  }

  /** Executes a command, whose changes may stay unwritten. */
  private Result execute(Command command) {
    index++;
    LogEntry entry =
        new LogEntry(index, HybridLogicalClock.at(index), List.of(Submission.of(command)));
    return machine.execute(List.of(entry)).get(0).get(0);
  }

  private void fill(int count, Bytes value, long lifespanMillis) {
    for (int i = 0; i < count; i++) {
      execute(new PutOperation(KEYSPACE, utf8("k" + i), value, Condition.ALWAYS, lifespanMillis));
    }
  }

  @Test
  void boundedStepEndsAfterSixteenMebibytesOfWrittenAndUnwrittenValues() {
    fill(34, MEBIBYTE, 0);
    assertThat(execute(new DeleteRangeOperation(KEYSPACE, KeyRange.all(), 1024, true)))
        .isEqualTo(new Result.Deleted(16, true));
    assertThat(execute(new Command.Purge(KEYSPACE, 1024, true)))
        .isEqualTo(new Result.Deleted(16, true));
    assertThat(execute(new Command.Purge(KEYSPACE, 1024, true)))
        .isEqualTo(new Result.Deleted(2, false));
  }

  @Test
  void boundedStepEndsAmongExpiredEntries() {
    fill(17_000, Bytes.EMPTY, 1);
    Command step = new DeleteRangeOperation(KEYSPACE, KeyRange.all(), 1024, true);
    assertThat(execute(step)).isEqualTo(new Result.Deleted(0, true));
    assertThat(execute(step)).isEqualTo(new Result.Deleted(0, false));
  }

  @Test
  void stepOfAnEarlierReleaseDeletesUpToItsLimitButKeepsOnlySomePreviousValues() {
    // A sixteenth of the heap is kept.
    int count = (int) Math.min(256, Runtime.getRuntime().maxMemory() >> 24) + 3;
    fill(count, MEBIBYTE, 0);
    machine.write();
    machine.takeChanges();
    machine.keepPrevious(_ -> true);
    assertThat(execute(new DeleteRangeOperation(KEYSPACE, KeyRange.all(), 1024)))
        .isEqualTo(new Result.Deleted(count, false));
    machine.write();
    List<StoredChange> changes = machine.takeChanges().changes();
    assertThat(changes).hasSize(count);
    assertThat(changes.get(0).changed().previous()).isEqualTo(MEBIBYTE);
    assertThat(changes.get(count - 1).changed().previous()).isNull();
  }
}
