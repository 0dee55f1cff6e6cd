package dev.quoin.kv.internal.transaction;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.spi.message.Check;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ConflictQueuesTest {
  private static final Check READ = new Check.Unchanged("accounts", utf8("merchant"), null);
  private static final Check BOUNDS =
      new Check.CounterBetween("accounts", utf8("merchant"), 200, Long.MAX_VALUE);

  private final ConflictQueues queues = new ConflictQueues();

  /** A transaction never waits for one on its own thread. */
  private ConflictQueues.Turn enterOnNewThread(Check conflict) {
    return CompletableFuture.supplyAsync(
            () -> queues.enter(conflict), task -> new Thread(task).start())
        .join();
  }

  @Test
  void nestedTransactionNeitherWaitsForTheEnclosingOneNorEndsItsTurn() {
    ConflictQueues.Turn outer = queues.enter(READ);
    ConflictQueues.Turn other = enterOnNewThread(READ);

    for (int i = 0; i < 2; i++) {
      try (ConflictQueues.Turn nested = queues.enter(READ)) {
        assertThat(nested.ready()).isDone();
      }
    }
    assertThat(other.ready()).isNotDone();

    outer.close();

    assertThat(other.ready()).isDone();
    assertThat(queues.enter(READ).ready()).isNotDone();
  }

  @Test
  void decrementsTakeTurnsWithEachOtherButNotWithAReaderOfTheCounter() {
    ConflictQueues.Turn reader = enterOnNewThread(READ);
    ConflictQueues.Turn secondReader = enterOnNewThread(READ);
    ConflictQueues.Turn payout = enterOnNewThread(BOUNDS);
    ConflictQueues.Turn secondPayout = enterOnNewThread(BOUNDS);

    assertThat(reader.ready()).isDone();
    assertThat(payout.ready()).isDone();
    assertThat(secondPayout.ready()).isNotDone();

    payout.close();

    assertThat(secondPayout.ready()).isDone();
    assertThat(secondReader.ready()).isNotDone();
  }
}
