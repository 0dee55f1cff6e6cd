package dev.quoin.kv.idle;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.fault.UnsyncedWrites;
import dev.quoin.kv.tck.internal.TestJvm;
import dev.quoin.kv.tck.internal.search.SeedSearch;
import java.io.BufferedReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Kills an {@link IdleCallsProgram}, takes what it had not synced from its files, and checks that
 * the store still has each change that a call has revealed.
 */
@Tag("integration")
class IdleCallsPowerLossTest {
  @TempDir Path directory;

  private record Answer(IdleCall idle, String id) {}

  @ParameterizedTest
  @CsvSource({"mmap, false", "rocks, false", "lmdb, false", "mmap, true"})
  void noAnswerDependsOnAWriteThatAPowerLossTakes(String engine, boolean isWrapped)
      throws Exception {
    run(engine, Seeds.next("power losses"), isWrapped);
  }

  @SeedSearch(seeds = 4)
  void noAnswerIsLostWithManySeeds(long seed) throws Exception {
    for (String engine : List.of("mmap", "rocks", "lmdb")) {
      run(engine, seed, seed % 2 == 0);
    }
  }

  private void run(String engine, long seed, boolean isWrapped) throws Exception {
    assumeTrue(UnsyncedWrites.isPossible(), "this test needs Linux and a C compiler");
    Path round = Files.createTempDirectory(directory, engine);
    Path data = Files.createDirectory(round.resolve("data"));
    UnsyncedWrites writes = UnsyncedWrites.of(data, Files.createDirectory(round.resolve("work")));
    List<String> flags =
        new ArrayList<>(TestJvm.inheritableFlags().filter(flag -> flag.startsWith("--")).toList());
    flags.addAll(List.of("-XX:TieredStopAtLevel=1", "-Djava.io.tmpdir=" + round));
    List<String> command = new ArrayList<>(writes.command());
    command.addAll(TestJvm.command(flags, IdleCallsProgram.class, engine, data, seed, isWrapped));

    List<Answer> answers = runUntilKilled(command, round.resolve("errors"));
    writes.losePower(new SplittableRandom(seed));

    assertThat(answers).isNotEmpty();
    try (EmbeddedKv kv = EmbeddedKv.open(data);
        Layers layers = new Layers(kv, false, false)) {
      assertThat(answers.stream().filter(each -> !each.idle.change.isMade.test(layers, each.id)))
          .as("answers that the power loss has taken back on %s with seed %s", engine, seed)
          .isEmpty();
    }
  }

  private static List<Answer> runUntilKilled(List<String> command, Path errors) throws Exception {
    List<Answer> answers = new ArrayList<>();
    Process child = new ProcessBuilder(command).redirectError(errors.toFile()).start();
    try (BufferedReader lines = child.inputReader(UTF_8)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        String[] words = line.split(" ", -1);
        if (line.equals(IdleCallsProgram.END)) {
          // Unlike Process, the handle leaves the pipe open.
          child.toHandle().destroyForcibly();
        } else if (words.length == 3 && words[2].equals(".")) {
          answers.add(new Answer(IdleCall.valueOf(words[0]), words[1]));
        }
      }
      assertThat(child.waitFor())
          .as("exit status; stderr: %s", Files.readString(errors))
          .isEqualTo(TestJvm.KILLED);
      return answers;
    } finally {
      child.destroyForcibly();
    }
  }
}
