package dev.quoin.kv.tck;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.tck.fault.UnsyncedWrites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The power-loss kit for storage engines that write their files from native code. A child process
 * writes with SYNC and BUFFERED and is killed, {@link UnsyncedWrites} rolls back some or all of the
 * unsynced data, and the next process opens the directory. It must find every acknowledged SYNC
 * write, and no write without all writes that preceded it. {@code -Dquoin.power.rounds=300} runs
 * more rounds.
 */
@Timeout(value = 60, unit = TimeUnit.MINUTES)
public abstract class PowerLossTck {
  private static final int ROUNDS = 4;

  @TempDir Path scratch;

  /** Constructor for subclasses. */
  protected PowerLossTck() {}

  /** Returns the factory of the engine under test; see {@link StorageEngineTck#factory}. */
  protected abstract StorageEngineFactory factory();

  /** Returns the settings with which engines are opened. Empty by default. */
  protected Map<String, String> settings() {
    return Map.of();
  }

  @Test
  void engineRecoversWritesWithoutGapsAtLeastUpToTheLastSyncAfterAPowerLoss() throws IOException {
    assumeTrue(UnsyncedWrites.isPossible(), "this test needs Linux and a C compiler");
    SplittableRandom random = new SplittableRandom(Seeds.next("power loss"));
    EngineUnderTest subject = new EngineUnderTest(getClass(), factory(), settings(), List.of());
    Path home = Files.createDirectory(scratch.resolve("engine"));
    UnsyncedWrites writes = UnsyncedWrites.of(home, Files.createDirectory(scratch.resolve("work")));
    int[] synced = new int[PowerLossChild.THREADS];
    int rounds = Seeds.rounds("quoin.power.rounds", ROUNDS);
    for (int round = 0; round < rounds; round++) {
      try {
        // The first round syncs often and loses all it can, to find an engine that never syncs.
        // Some later ones sync rarely, so that many writes are at risk.
        int syncEvery = round == 0 || random.nextBoolean() ? 4 : 300;
        int lines = round == 0 ? 1500 : random.nextInt(random.nextBoolean() ? 50 : 1500);
        List<String> arguments =
            new ArrayList<>(List.of("" + home, "" + random.nextLong(), "" + syncEvery));
        arguments.addAll(subject.asArguments());
        runUntilKilled(arguments, writes, synced, lines);
        writes.losePower(random, round == 0);
      } catch (AssertionError | IOException e) {
        throw new AssertionError("round " + round + ": " + e, e);
      }
    }
    EngineEvents events = new EngineEvents();
    try (StorageEngine engine = subject.open(home, events)) {
      engine.verify();
      checkSynced(PowerLossChild.count(engine), synced);
    }
    assertThat(events.failures()).isEmpty();
  }

  /** Runs and kills a child process, checking what it recovered and recording what it synced. */
  private void runUntilKilled(
      List<String> arguments, UnsyncedWrites writes, int[] synced, int killAfterLines) {
    try (ChildJvm child =
        ChildJvm.startToKill(
            writes.command(), PowerLossChild.class, arguments, scratch.resolve("errors"))) {
      int lines = 0;
      for (String line = child.receiveOrEnd(); line != null; line = child.receiveOrEnd()) {
        String[] words = line.split(" ", -1);
        switch (words[0]) {
          case "FOUND" -> {
            int[] found = new int[PowerLossChild.THREADS];
            for (int thread = 0; thread < found.length; thread++) {
              found[thread] = Integer.parseInt(words[1 + thread]);
            }
            checkSynced(found, synced);
          }
          case "SYNCED" -> synced[Integer.parseInt(words[1])] = Integer.parseInt(words[2]);
          default -> {} // OPENING and WROTE guarantee nothing.
        }
        if (lines++ == killAfterLines) {
          child.kill();
        }
      }
      assertThat(child.awaitEnd())
          .as("exit status of the child process; stderr: %s", child.errors())
          .isEqualTo(ChildJvm.KILLED);
    }
  }

  private static void checkSynced(int[] found, int[] synced) {
    for (int thread = 0; thread < found.length; thread++) {
      assertThat(found[thread])
          .as("recovered writes of thread %s, which had synced %s", thread, synced[thread])
          .isGreaterThanOrEqualTo(synced[thread]);
    }
  }
}
