package dev.quoin.kv.cluster.shard.state;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.core.entry.Condition;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.CopyPage;
import dev.quoin.kv.core.operation.PutOperation;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.ShardRole;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.tck.internal.Stores;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The parent and the children of a split can restart between any two engine writes. */
class InterruptedSplitTest {
  private static final Command PUT =
      new PutOperation(1, utf8("k"), Bytes.EMPTY, Condition.ALWAYS, 0);

  @TempDir Path directory;

  private TestReplica child() {
    StorageEngine engine = Stores.engine(directory.resolve("child"));
    KeyspaceStateMachine.initializeChild(engine, 0);
    return new TestReplica(engine);
  }

  private static Command fill(long step, CopyPage.Row... rows) {
    return new Command.Fill(
        0, step, new CopyPage(List.of(rows), CopyPage.Position.START, false, 0));
  }

  @Test
  void childRestartsWhileItHasOnlySomeRecordsOfASession() {
    try (TestReplica parent = new TestReplica(directory.resolve("parent"));
        TestReplica child = child()) {
      parent.apply(new Command.RegisterSession(5));
      parent.apply(List.of(new Submission(5, 1, 0, PUT)));
      List<Submission> second = List.of(new Submission(5, 2, 0, PUT));
      List<Result> result = parent.apply(second);
      Query.ReadCopy all = new Query.ReadCopy(CopyPage.Position.START, CopyPage.MAX_BYTES);
      List<CopyPage.Row> rows =
          ParentRows.read(parent.engine, new Tables(parent.engine), all, 3, 0).rows();

      child.apply(fill(1, rows.get(1)));
      child.reopen();
      child.apply(fill(2, rows.get(0)));
      child.apply(new Command.SetRole(0, ShardRole.SERVING));

      assertThat(child.apply(second)).isEqualTo(result);
    }
  }

  @Test
  void childServesOnlyOnceItsPagesAreInTheEngine() {
    try (TestReplica child = child()) {
      Command serve = new Command.SetRole(0, ShardRole.SERVING);
      child.apply(fill(1), serve);
      assertThat(child.machine.isServing()).isFalse();

      child.apply(fill(1), serve);
      assertThat(child.machine.isServing()).isTrue();
    }
  }

  @Test
  void parentThatCrashedAtTheEndOfACancelledSplitForgetsItsChangedKeys() {
    try (TestReplica parent = new TestReplica(directory)) {
      Table changed = new Tables(parent.engine).changed();
      parent.engine.put(changed, ParentRows.changedKey(1, 0), Bytes.EMPTY, Durability.BUFFERED);

      parent.reopen();
      parent.machine.dropEmptyTables();

      assertThat(parent.engine.tableNames()).doesNotContain(changed.name());
    }
  }
}
