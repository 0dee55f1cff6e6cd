package dev.quoin.kv.cluster.shard.state;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.Condition;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.DeleteOperation;
import dev.quoin.kv.core.operation.PutOperation;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.ShardRole;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.EngineLimits;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.tck.internal.EngineDecorator;
import dev.quoin.kv.tck.reference.ReferenceEngine;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DroppedTablesTest {
  private TestReplica replica;

  @BeforeEach
  void open() {
    replica =
        new TestReplica(
            ReferenceEngine.open(
                Path.of("/engine"),
                Platform.system().withFiles(new CrashableFiles()),
                StorageListener.NONE));
  }

  @AfterEach
  void close() {
    replica.close();
  }

  private static Command put(int keyspace, String key) {
    return new PutOperation(keyspace, utf8(key), Bytes.EMPTY, Condition.ALWAYS, 0);
  }

  @Test
  void purgeRemovesTheTableWithItsLastEntry() {
    replica.apply(put(1, "a"), put(1, "b"));
    replica.apply(new Command.Purge(1, 1));
    assertThat(replica.engine.tableNames()).contains("d1");

    replica.apply(new Command.Purge(1, 1));
    assertThat(replica.engine.tableNames()).doesNotContain("d1");
  }

  @Test
  void replicaRemovesAnEmptyTableThatItsLeaderNeverPurges() {
    replica.apply(put(1, "a"), put(2, "a"), new DeleteOperation(1, utf8("a"), Condition.ALWAYS));

    assertThat(replica.machine.releaseTables(keyspace -> keyspace < 3)).containsExactly(2, 1);
    replica.apply(put(3, "a"));

    assertThat(replica.engine.tableNames()).contains("d2", "d3").doesNotContain("d1");
  }

  @Test
  void newKeyspaceWaitsWhileTooManyTablesRemain() {
    int count = EngineLimits.GUARANTEED_TABLES / 2;
    replica.apply(
        IntStream.rangeClosed(1, count).mapToObj(i -> put(i, "a")).toArray(Command[]::new));
    assertThat(replica.machine.lacksTableFor(put(count, "b"))).isFalse();
    assertThat(replica.machine.lacksTableFor(put(count + 1, "b"))).isTrue();

    replica.apply(new Command.Purge(1, 1));
    assertThat(replica.machine.lacksTableFor(put(count + 1, "b"))).isFalse();
  }

  @Test
  void scrubSkipsATableThatIsDroppedDuringItsStep() {
    replica.apply(put(1, "a"));
    List<Table> tables = new Tables(replica.engine).permanent();
    replica.apply(new Command.Purge(1, 1));

    assertThat(new Scrub().step(replica.engine, tables)).isTrue();
  }

  @Test
  void dropThatFindsTheDiskFullDoesNotFailItsLogEntry() {
    replica =
        new TestReplica(
            new EngineDecorator(replica.engine) {
              @Override
              public void dropTable(Table table) {
                throw KvException.notApplied(ErrorCode.NO_SPACE, "the disk is full");
              }
            });

    assertThat(replica.apply(put(1, "a"), new Command.Purge(1, 1)))
        .endsWith(new Result.Deleted(1, false));
    assertThat(replica.machine.releaseTables(keyspace -> true)).containsExactly(1);
  }

  @Test
  void shardThatIsBeingSplitPurgesEntriesButKeepsTheirTable() {
    replica.apply(put(1, "a"), new Command.SetRole(1, ShardRole.TRACKING));
    assertThat(replica.machine.releaseTables(keyspace -> true)).containsExactly(1);

    replica.apply(new Command.Purge(1, 1));
    assertThat(replica.machine.releaseTables(keyspace -> true)).isEmpty();
    assertThat(replica.engine.tableNames()).contains("d1");

    replica.apply(new Command.SetRole(2, ShardRole.SERVING));
    assertThat(replica.engine.tableNames()).doesNotContain("d1");
  }

  @Test
  void longTransferKeepsDroppedTablesButNeverDelaysANewKeyspace() {
    replica.apply(put(1, "a"));
    try (FrozenState transfer = replica.machine.freeze()) {
      replica.apply(new Command.Purge(1, 1));
      assertThat(transfer.read("d1", null, row -> false)).isEqualTo(utf8("a"));

      for (int keyspace = 2; keyspace <= Tables.MAX_TABLES + 1; keyspace++) {
        assertThat(replica.machine.lacksTableFor(put(keyspace, "a"))).isFalse();
        replica.apply(put(keyspace, "a"), new Command.Purge(keyspace, 1));
      }

      assertThatThrownBy(() -> transfer.read("d1", null, row -> true))
          .isInstanceOfSatisfying(
              KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_FOUND));
    }
  }
}
