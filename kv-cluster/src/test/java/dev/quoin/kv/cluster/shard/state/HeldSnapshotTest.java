package dev.quoin.kv.cluster.shard.state;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.core.entry.Condition;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.entry.ValueHeader;
import dev.quoin.kv.core.operation.KeyspaceReader;
import dev.quoin.kv.core.operation.LeaseOperation;
import dev.quoin.kv.core.operation.Operation;
import dev.quoin.kv.core.operation.PutOperation;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.SnapshotQuery;
import dev.quoin.kv.core.operation.TransactOperation;
import dev.quoin.kv.core.snapshot.HeldSnapshot;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Response;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HeldSnapshotTest {
  private static final int KEYSPACE = 7;

  @TempDir Path directory;

  /** Renewals ignore locks, so a lease may be renewed while other shards take their snapshots. */
  @Test
  void leasesAreJudgedAtTheShardsOwnTimeAndExpiryTimesAtThatOfTheLatestShard() {
    try (TestReplica replica = new TestReplica(directory)) {
      Operation leased =
          new PutOperation(
              KEYSPACE, utf8("leased"), Bytes.EMPTY, Condition.ALWAYS, ValueHeader.NEVER);
      Operation timed =
          new PutOperation(KEYSPACE, utf8("timed"), Bytes.EMPTY, Condition.ALWAYS, 2_000);
      Operation attach =
          new LeaseOperation(
              KEYSPACE, utf8("leased"), new Edit.Lease(Edit.Lease.Action.ATTACH, 1, 1_000));
      replica.apply(new TransactOperation(List.of(), List.of(leased, timed, attach), List.of()));

      assertThat(keys(replica, 1_500, 1_500)).containsExactly("leased", "timed");
      assertThat(keys(replica, 1_500, 3_000)).containsExactly("leased");
      assertThat(keys(replica, 3_000, 3_000)).isEmpty();
    }
  }

  private static List<String> keys(TestReplica replica, long takenMillis, long latestMillis) {
    KeyspaceReader reader =
        new KeyspaceReader(
            "k", KEYSPACE, replica.engine, replica.engine.table(StoreLayout.table(KEYSPACE)));
    try (HeldSnapshot snapshot =
        new HeldSnapshot(
            replica.engine,
            List.of(new SnapshotQuery.Part(KEYSPACE, KeyRange.all())),
            keyspace -> reader,
            true,
            () -> HybridLogicalClock.at(takenMillis))) {
      return Stream.of("leased", "timed")
          .filter(key -> {
            Query get = new Query.Get(KEYSPACE, utf8(key));
            var found =
                (Response.Found) snapshot.read(get, HybridLogicalClock.at(latestMillis), () -> {});
            return found.entry() != null;
          })
          .toList();
    }
  }
}
