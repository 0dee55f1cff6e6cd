package dev.quoin.kv.simulation.search;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.Kv;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.simulation.search.PowerLossProgram.Source;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.fault.UnsyncedWrites;
import dev.quoin.kv.tck.internal.TestJvm;
import dev.quoin.kv.tck.internal.search.SeedSearch;
import java.io.BufferedReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Kills a {@link PowerLossProgram}, takes what it had not synced from its files, and checks that
 * the store still holds everything that the program was told.
 */
@Tag("integration")
class PowerLossSearchTest {
  private static final List<String> ENGINES = List.of("mmap", "rocks", "lmdb");

  @TempDir Path directory;

  /** The program was told that a key has at least this value. */
  private record Answer(Source source, String key, long value) {}

  @ParameterizedTest
  @ValueSource(strings = {"mmap", "rocks", "lmdb"})
  void noAnswerDependsOnAWriteThatAPowerLossTakes(String engine) throws Exception {
    run(engine, Seeds.next("power losses"), false);
  }

  @SeedSearch(seeds = 10)
  void noAnswerIsLostWithManySeeds(long seed) throws Exception {
    for (String engine : ENGINES) {
      run(engine, seed, false);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"mmap", "rocks", "lmdb"})
  @Tag("campaign")
  @Tag("mutants")
  void searchFindsAnAnswerBeforeTheSync(String engine) {
    assertThatThrownBy(
            () -> {
              for (long seed = 0; seed < 20; seed++) {
                run(engine, seed, true);
              }
            })
        .hasMessageContaining("answers that the power loss has taken back");
  }

  private void run(String engine, long seed, boolean answersEarly) throws Exception {
    assumeTrue(UnsyncedWrites.isPossible(), "this test needs Linux and a C compiler");
    SplittableRandom random = new SplittableRandom(seed);
    Path round = Files.createTempDirectory(directory, engine);
    Path data = Files.createDirectory(round.resolve("data"));
    UnsyncedWrites writes = UnsyncedWrites.of(data, Files.createDirectory(round.resolve("work")));
    List<String> command = new ArrayList<>(writes.command());
    List<String> flags =
        new ArrayList<>(TestJvm.inheritableFlags().filter(flag -> flag.startsWith("--")).toList());
    flags.addAll(List.of("-XX:TieredStopAtLevel=1", "-Djava.io.tmpdir=" + round));
    command.addAll(
        TestJvm.command(flags, PowerLossProgram.class, engine, data, seed, answersEarly));

    List<Answer> answers =
        runUntilKilled(command, round.resolve("errors"), random.nextInt(200, 2_000));
    writes.losePower(random);

    try (Kv kv = EmbeddedKv.open(data)) {
      assertThat(answers.stream().filter(answer -> stored(kv, answer.key()) < answer.value()))
          .as("answers that the power loss has taken back on %s", engine)
          .isEmpty();
    }
  }

  /** Kills the program once it has given enough answers, and some of each kind. */
  private static List<Answer> runUntilKilled(List<String> command, Path errors, int enough)
      throws Exception {
    List<Answer> answers = new ArrayList<>();
    Set<Source> missing = EnumSet.allOf(Source.class);
    Process child = new ProcessBuilder(command).redirectError(errors.toFile()).start();
    try (BufferedReader lines = child.inputReader(UTF_8)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        String[] words = line.split(" ", -1);
        if (words.length == 4) {
          answers.add(new Answer(Source.valueOf(words[0]), words[1], Long.parseLong(words[2])));
          missing.remove(Source.valueOf(words[0]));
        }
        if (answers.size() >= enough && missing.isEmpty()) {
          // Unlike Process, the handle leaves the pipe open.
          child.toHandle().destroyForcibly();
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

  private static long stored(Kv kv, String key) {
    return kv.keyspace(PowerLossProgram.KEYSPACE)
        .get(Bytes.utf8(key))
        .map(entry -> Codec.int64().decode(entry.value()))
        .orElse(0L);
  }
}
