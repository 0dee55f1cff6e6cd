package dev.quoin.kv.consensus.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.consensus.cluster.node.World;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whoever carries out a transaction over two groups dies at each of its steps. */
final class AbandonedTransactionsTest {
  private static final long HOLDER = 1;
  private static final long DECIDER = 2;

  private final TransactionId id =
      new TransactionId(HybridLogicalClock.at(Platform.system().clock().wallMillis() + 60_000), 1);

  @TempDir private Path directory;

  private static Operation put(String value) {
    return new PutOperation(1, Bytes.utf8("k"), Bytes.utf8(value), Condition.ALWAYS, 0);
  }

  private static Result submit(World world, long group, Command command) {
    return world
        .nodes
        .get("n1")
        .shard(group)
        .submit(Submission.of(command), World.deadline())
        .join()
        .result();
  }

  private void prepare(World world) throws Exception {
    world.startAll();
    world.awaitLeaders();
    world.putAll("n1", "before");
    Command prepare = new Command.Prepare(id, DECIDER, List.of(), List.of(put("after")), false);
    assertThat(submit(world, HOLDER, prepare)).isInstanceOf(Result.Transacted.class);
  }

  private Result decide(World world) {
    return submit(
        world,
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
  void whatNobodyDecidedIsGivenUpForGood() throws Exception {
    try (World world = new World(directory, 3, 2)) {
      prepare(world);
      // Waits until the key is no longer held.
      assertThat(submit(world, HOLDER, put("other"))).isInstanceOf(Result.Written.class);
      assertThat(decide(world)).isEqualTo(new Result.Aborted());
      assertThat(world.getAll("n2")).containsExactly("other", "before");
    }
  }

  @Test
  void whatWasDecidedIsDoneEverywhere() throws Exception {
    try (World world = new World(directory, 3, 2)) {
      prepare(world);
      assertThat(decide(world)).isInstanceOf(Result.Decided.class);
      Awaits.until("all of it is done", () -> world.getAll("n2").equals(List.of("after", "after")));
      assertThat(submit(world, HOLDER, put("later"))).isInstanceOf(Result.Written.class);
    }
  }
}
