package dev.quoin.kv.tck;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.tck.internal.PrivateDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The full-disk kit for storage engines. It tests the behavior that {@link
 * dev.quoin.kv.spi.storage.StorageEngine} specifies while the disk is full and after space is
 * freed. It uses a real file system, because native code bypasses the platform's. Subclass it like
 * {@link StorageEngineTck}.
 *
 * <p>A child process mounts a small private tmpfs. This requires Linux with {@code unshare} and
 * user namespaces; elsewhere the tests are skipped. {@code -Dquoin.disk.rounds=300} runs more
 * rounds.
 */
@Timeout(value = 60, unit = TimeUnit.MINUTES)
public abstract class FullDiskTck {
  /** Small enough that a child finishes before the timeout of {@link ChildJvm}. */
  private static final int ROUNDS_PER_CHILD = 10;

  @TempDir Path scratch;

  /** Constructor for subclasses. */
  protected FullDiskTck() {}

  /** Returns the factory of the engine under test; see {@link StorageEngineTck#factory}. */
  protected abstract StorageEngineFactory factory();

  /** Returns the settings with which engines are opened. Empty by default. */
  protected Map<String, String> settings() {
    return Map.of();
  }

  @Test
  void writesFailOnAFullDiskAndResumeWhenSpaceIsFreed() throws Exception {
    run(FullDiskChild.Scenario.FILLED_BY_WRITES);
  }

  @Test
  void anExistingEngineOpensAndClosesOnAFullDisk() throws Exception {
    run(FullDiskChild.Scenario.OPENED_WHEN_FULL);
  }

  private void run(FullDiskChild.Scenario scenario) throws IOException, InterruptedException {
    Path disk = Files.createDirectory(scratch.resolve("disk"));
    List<String> mountCommand = PrivateDisk.mountCommand(disk, FullDiskChild.DISK_BYTES);
    int rounds = Seeds.rounds("quoin.disk.rounds", 1);
    for (int from = 0; from < rounds; from += ROUNDS_PER_CHILD) {
      int to = Math.min(rounds, from + ROUNDS_PER_CHILD);
      runChild(
          mountCommand,
          scenario.name(),
          disk.toString(),
          Integer.toString(from),
          Integer.toString(to));
    }
  }

  private void runChild(List<String> mountCommand, String... leading) {
    List<String> arguments = new ArrayList<>(List.of(leading));
    arguments.addAll(
        new EngineUnderTest(getClass(), factory(), settings(), List.of()).asArguments());
    Path errors = scratch.resolve("errors");
    try (ChildJvm child = ChildJvm.start(mountCommand, FullDiskChild.class, arguments, errors)) {
      String line = child.receiveOrEnd();
      while (line != null && !line.equals(FullDiskChild.DONE)) {
        line = child.receiveOrEnd();
      }
      assertThat(line).as(child.errors()).isEqualTo(FullDiskChild.DONE);
      assertThat(child.awaitEnd()).isZero();
    }
  }
}
