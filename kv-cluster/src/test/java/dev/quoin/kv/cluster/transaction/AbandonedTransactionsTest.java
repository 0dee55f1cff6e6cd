package dev.quoin.kv.cluster.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cluster.node.TestCluster;
import dev.quoin.kv.core.entry.Condition;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.Operation;
import dev.quoin.kv.core.operation.PutOperation;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.core.operation.TransactionId;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.Awaits;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The coordinator of a transaction over two groups dies before or after the decision. */
@Tag("integration")
final class AbandonedTransactionsTest {
  private static final long HOLDER = 1;
  private static final long DECIDER = 2;

  private final TransactionId id =
      new TransactionId(HybridLogicalClock.at(Platform.system().clock().wallMillis() + 60_000), 1);

  @TempDir private Path directory;

  private static Operation put(String value) {
    return new PutOperation(1, Bytes.utf8("k"), Bytes.utf8(value), Condition.ALWAYS, 0);
  }

  private static Result submit(TestCluster cluster, long group, Command command) {
    return cluster
        .nodes
        .get("n1")
        .shard(group)
        .submit(Submission.of(command), TestCluster.deadline())
        .join()
        .result();
  }

  private void prepare(TestCluster cluster) throws Exception {
    cluster.startAll();
    cluster.awaitLeaders();
    cluster.putAll("n1", "before");
    Command prepare = new Command.Prepare(id, DECIDER, List.of(), List.of(put("after")), false);
    assertThat(submit(cluster, HOLDER, prepare)).isInstanceOf(Result.Transacted.class);
  }

  private Result decide(TestCluster cluster) {
    return submit(
        cluster,
        DECIDER,
        new Command.Decide(
            id,
            List.of(HOLDER),
            Result.Transacted.ALL_HOLD,
            List.of(),
            List.of(put("after")),
            List.of(new Result.Done(), new Result.Done()),
            List.of(1),
            0));
  }

  @Test
  void abandonedTransactionWithoutACommitDecisionIsAborted() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, 2)) {
      prepare(cluster);
      // Waits until the key is unlocked.
      assertThat(submit(cluster, HOLDER, put("other"))).isInstanceOf(Result.Written.class);
      assertThat(decide(cluster)).isEqualTo(new Result.Aborted());
      assertThat(cluster.getAll("n2")).containsExactly("other", "before");
    }
  }

  @Test
  void abandonedTransactionWithACommitDecisionIsCommittedOnEveryShard() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, 2)) {
      prepare(cluster);
      assertThat(decide(cluster)).isInstanceOf(Result.Decided.class);
      Awaits.until(
          "both groups have committed",
          () -> cluster.getAll("n2").equals(List.of("after", "after")));
      assertThat(submit(cluster, HOLDER, put("later"))).isInstanceOf(Result.Written.class);
    }
  }
}
