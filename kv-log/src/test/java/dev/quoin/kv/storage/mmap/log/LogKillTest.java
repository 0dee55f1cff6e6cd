package dev.quoin.kv.storage.mmap.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.spi.log.LogCursor;
import dev.quoin.kv.spi.log.PhysicalLog;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.internal.TestJvm;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills a child process while it appends, and checks the log that remains. */
@Tag("integration")
class LogKillTest {
  private static final int KILLS = Seeds.rounds("quoin.log.kills", 12);

  @TempDir Path scratch;

  @Test
  void acknowledgedAppendsSurviveAProcessKill() throws Exception {
    long seed = Seeds.next("log kills");
    Random random = new Random(seed);
    long acknowledged = -1;
    for (int round = 0; round < KILLS; round++) {
      boolean fromOutside = round % 2 == 0;
      long haltAt = fromOutside ? 0 : 1 + random.nextInt(round % 4 == 1 ? 40 : 3000);
      acknowledged =
          Math.max(acknowledged, runAndKill(fromOutside ? 1 + random.nextInt(2000) : 0, haltAt));
      long last = check("seed " + seed + ", round " + round);
      assertThat(last).as("seed %d, round %d", seed, round).isGreaterThanOrEqualTo(acknowledged);
    }
    assertThat(acknowledged).isPositive();
  }

  /** Returns the last number that the child acknowledged. */
  private long runAndKill(int linesBeforeKill, long haltAt)
      throws IOException, InterruptedException {
    AtomicInteger lines = new AtomicInteger();
    List<String> flags = List.of("-Xmx64m", "-XX:TieredStopAtLevel=1");
    return new TestJvm(flags, LogChild.class, scratch.resolve("log"), haltAt)
        .runUntilKilled(
            number -> lines.incrementAndGet() == linesBeforeKill, TestJvm.KILLED, LogChild.HALTED);
  }

  /** Reads the whole log, checks that no number is missing, and returns the last one. */
  private long check(String label) {
    try (PhysicalLog log = LogChild.open(scratch.resolve("log"), LogChild.files());
        LogCursor cursor = log.cursor(0)) {
      long last = -1;
      while (cursor.next()) {
        long number = LogChild.numberOf(cursor.record());
        assertThat(number).as(label).isEqualTo(last < 0 ? number : last + 1);
        last = number;
      }
      return last;
    }
  }
}
