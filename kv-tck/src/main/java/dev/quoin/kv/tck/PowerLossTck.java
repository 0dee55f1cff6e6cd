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
 * Loss of power, for engines whose files native code writes: a process writes with SYNC and
 * BUFFERED and is killed, {@link UnsyncedWrites} takes what was not synced, or parts of it, and the
 * next process opens what is left. It has to find everything that was acknowledged with SYNC, and
 * no write without all those that came before it. {@code -Dquoin.power.rounds=300} makes a campaign
 * of it.
 */
@Timeout(value = 60, unit = TimeUnit.MINUTES)
public abstract class PowerLossTck {
  private static final int FEW = 4;

  @TempDir Path scratch;

  /** For subclasses. */
  protected PowerLossTck() {}

  /** Returns the factory of the engine, as {@link StorageEngineTck#factory}. */
  protected abstract StorageEngineFactory factory();

  /** Returns the settings with which engines are opened. */
  protected Map<String, String> settings() {
    return Map.of();
  }

  @Test
  void whatWasSyncedSurvivesAndNothingIsThereWithoutWhatCameBefore() throws IOException {
    assumeTrue(UnsyncedWrites.isPossible(), "needs Linux and a C compiler");
    SplittableRandom random = new SplittableRandom(Seeds.next("power loss"));
    EngineUnderTest subject = new EngineUnderTest(factory(), settings(), List.of());
    Path home = Files.createDirectory(scratch.resolve("engine"));
    UnsyncedWrites writes =
        UnsyncedWrites.of(home, Files.createDirectory(scratch.resolve("workshop")));
    int[] synced = new int[PowerLossChild.THREADS];
    int rounds = Seeds.rounds("quoin.power.rounds", FEW);
    for (int round = 0; round < rounds; round++) {
      try {
        live(subject, home, writes, synced, random);
        writes.losePower(random);
      } catch (AssertionError | IOException e) {
        throw new AssertionError("round " + round + ": " + e, e);
      }
    }
    EngineEvents events = new EngineEvents();
    try (StorageEngine engine = subject.open(home, events)) {
      engine.verify();
      checkSynced(PowerLossChild.count(engine), synced);
    }
    assertThat(events.troubles()).isEmpty();
  }

  /** Lets a process live for a while, checks what it found, and takes down what it synced. */
  private void live(
      EngineUnderTest subject,
      Path home,
      UnsyncedWrites writes,
      int[] synced,
      SplittableRandom random) {
    List<String> arguments = new ArrayList<>(List.of("" + home, "" + random.nextLong()));
    arguments.addAll(subject.asArguments());
    int enough = random.nextInt(random.nextBoolean() ? 50 : 1500);
    try (ChildJvm child =
        ChildJvm.startToKill(
            writes.command(), PowerLossChild.class, arguments, scratch.resolve("errors"))) {
      int heard = 0;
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
          default -> {} // It is opening, or promised nothing.
        }
        if (heard++ == enough) {
          child.kill();
        }
      }
      assertThat(child.awaitEnd())
          .as("end of the child; stderr: %s", child.errors())
          .isEqualTo(ChildJvm.KILLED);
    }
  }

  private static void checkSynced(int[] found, int[] synced) {
    for (int thread = 0; thread < found.length; thread++) {
      assertThat(found[thread])
          .as("writes of thread %s, of which %s were synced", thread, synced[thread])
          .isGreaterThanOrEqualTo(synced[thread]);
    }
  }
}
