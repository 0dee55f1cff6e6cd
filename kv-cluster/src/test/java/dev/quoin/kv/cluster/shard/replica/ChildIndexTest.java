package dev.quoin.kv.cluster.shard.replica;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.cluster.shard.state.KeyspaceStateMachine;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.CopyPage;
import dev.quoin.kv.core.operation.LogEntry;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests wait while the child of a split is activated, so it must have little left to do. */
class ChildIndexTest {
  private static final int ROWS = 5_000;

  @Test
  void shardCreatedByASplitCompactsItsEngineOnceAllRowsAreCopied(@TempDir Path directory) {
    try (MmapEngine engine = MmapEngine.open(MmapOptions.at(directory))) {
      KeyspaceStateMachine.initializeChild(engine, 0);
      KeyspaceStateMachine child = KeyspaceStateMachine.open(engine, Durability.BUFFERED);
      List<CopyPage.Row> rows =
          IntStream.range(0, ROWS)
              .mapToObj(i -> new CopyPage.Row(1, utf8("key" + i), utf8("value")))
              .toList();

      apply(child, new Command.ResumeFill(1));
      apply(child, new Command.Fill(1, 1, new CopyPage(rows, CopyPage.Position.START, false, 0)));
      assertThat(engine.statistics().details().get("deltaEntries")).isGreaterThan(ROWS);

      apply(
          child, new Command.Fill(1, 2, new CopyPage(List.of(), CopyPage.Position.START, true, 0)));
      assertThat(engine.statistics().details().get("deltaEntries")).isLessThan(10);
    }
  }

  private static void apply(KeyspaceStateMachine child, Command command) {
    long index = child.appliedIndex() + 1;
    child.apply(List.of(new LogEntry(index, index, List.of(Submission.of(command)))));
  }
}
