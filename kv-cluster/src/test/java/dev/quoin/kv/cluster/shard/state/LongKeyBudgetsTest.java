package dev.quoin.kv.cluster.shard.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.operation.BatchOperation;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.DeleteRangeOperation;
import dev.quoin.kv.core.operation.LeaseOperation;
import dev.quoin.kv.core.operation.LogEntry;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.ShardRole;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.tck.internal.Stores;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * With keys of 4 KiB, each log entry of a shard that is being split fits the smallest engine batch.
 */
@Tag("extended")
class LongKeyBudgetsTest {
  private static final int KEYSPACE = 7;

  @TempDir Path directory;

  private StorageEngine engine;
  private KeyspaceStateMachine machine;
  private long index;
  private long millis;

  @BeforeEach
  void startSplit() {
    engine = Stores.engine(directory.resolve("e"));
    machine = KeyspaceStateMachine.open(engine, Durability.BUFFERED);
    apply(new Command.SetRole(1, ShardRole.TRACKING));
    assertThat(machine.isBeingCopied()).isTrue();
  }

  @AfterEach
  void close() {
    engine.close();
  }

  private Result apply(Command command) {
    LogEntry entry =
        new LogEntry(++index, HybridLogicalClock.at(++millis), List.of(Submission.of(command)));
    return machine.apply(List.of(entry)).get(0).get(0);
  }

  private static Bytes key(int number) {
    return Bytes.utf8("x".repeat(4090) + (100_000 + number));
  }

  private Result put(int first, int count, Expiry expiry) {
    return apply(
        new BatchOperation(
            KEYSPACE,
            IntStream.range(first, first + count)
                .<Batch.Write>mapToObj(i -> new Batch.Put(key(i), Bytes.EMPTY, expiry))
                .toList()));
  }

  private long removeAll(Command step) {
    long count = 0;
    for (boolean more = true; more; ) {
      Result.Deleted deleted = (Result.Deleted) apply(step);
      count += deleted.count();
      more = deleted.more();
    }
    return count;
  }

  @Test
  void aBatchThatWouldOverflowIsRefused() {
    assertThat(put(0, 4_050, Expiry.NEVER)).isInstanceOf(Result.Refused.class);
    assertThat(put(0, 2_800, Expiry.NEVER)).isInstanceOf(Result.Written.class);
    assertThat(put(0, 2_600, Expiry.after(Duration.ofHours(1)))).isInstanceOf(Result.Refused.class);
    assertThat(put(0, 1_900, Expiry.after(Duration.ofHours(1)))).isInstanceOf(Result.Written.class);
  }

  @Test
  void aRangeDeletionPassesManyExpiredKeys() {
    for (int first = 0; first < 6_000; first += 1_500) {
      put(first, 1_500, Expiry.after(Duration.ofMillis(100)));
    }
    put(6_000, 1, Expiry.NEVER);
    millis += 1_000;
    assertThat(removeAll(new DeleteRangeOperation(KEYSPACE, KeyRange.all(), 1024, true))).isOne();
  }

  @Test
  @Tag("integration")
  void manyLeasesEndAtOnce() {
    for (int lease = 0; lease < 16; lease++) {
      put(500 * lease, 500, Expiry.NEVER);
      for (int i = 0; i < 500; i++) {
        Edit.Lease attach = new Edit.Lease(Edit.Lease.Action.ATTACH, 1 + lease, 60_000);
        apply(new LeaseOperation(KEYSPACE, key(500 * lease + i), attach));
      }
    }
    millis += 120_000;
    assertThat(removeAll(new Command.RemoveExpired(0))).isEqualTo(8_000);
  }
}
