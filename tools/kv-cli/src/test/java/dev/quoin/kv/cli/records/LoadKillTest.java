package dev.quoin.kv.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.cli.Main;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Kills a {@code kv load} process with SIGKILL after its first acknowledgement. */
@Tag("campaign")
class LoadKillTest {
  /** Enough to keep the load running well past its first acknowledgement, after one second. */
  private static final int RECORDS = 2_000_000;

  @TempDir static Path shared;
  @TempDir Path directory;

  @BeforeAll
  static void writeRecords() throws IOException {
    try (var out = Files.newBufferedWriter(shared.resolve("records.tsv"))) {
      for (int i = 0; i < RECORDS; i++) {
        out.write("key-" + Integer.toString(i * 7919 & 0xFFFFFFF, 36) + "-" + i + "\tvalue " + i);
        out.write('\n');
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"rocks", "lmdb", "mmap"})
  void killedLoadKeepsAcknowledgedRecordsAndCanBeRerun(String engine) throws Exception {
    Path file = Files.copy(shared.resolve("records.tsv"), directory.resolve("records.tsv"));
    Path data = directory.resolve("store");
    long acknowledged = killAfterFirstAcknowledgement(engine, file, data);
    assertThat(acknowledged).isPositive().isLessThan(RECORDS);

    CommandLineFixture kv = new CommandLineFixture();
    Set<String> stored = lines(kv.run("dump", "--data", data).out());
    try (var lines = Files.lines(file)) {
      assertThat(lines.limit(acknowledged).filter(line -> !stored.contains(line))).isEmpty();
    }
    // Truncate the file shortly after the acknowledged records, to keep the second run short.
    int records = (int) Math.min(RECORDS, acknowledged + 50_000);
    List<String> wanted;
    try (var lines = Files.lines(file)) {
      wanted = lines.limit(records).toList();
    }
    Files.write(file, wanted);
    assertThat(kv.run("load", file, "--data", data).err())
        .endsWith("acknowledged " + records + "\n");
    Set<String> complete = lines(kv.run("dump", "--data", data).out());
    assertThat(wanted.stream().filter(line -> !complete.contains(line))).isEmpty();
    assertThat(kv.run("verify", "--data", data).code()).isZero();
  }

  private static long killAfterFirstAcknowledgement(String engine, Path file, Path data)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(argument -> argument.startsWith("--") || argument.startsWith("-X"))
        .forEach(command::add);
    command.add("-XX:TieredStopAtLevel=1");
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), Main.class.getName()));
    command.addAll(List.of("load", file.toString(), "--data", data.toString()));
    command.addAll(List.of("--engine", engine));
    Process load = new ProcessBuilder(command).start();
    long acknowledged;
    try (BufferedReader err =
        new BufferedReader(new InputStreamReader(load.getErrorStream(), UTF_8))) {
      String line = err.readLine();
      while (line != null && !line.startsWith("acknowledged ")) {
        line = err.readLine();
      }
      assertThat(line).as("the first acknowledgement").isNotNull();
      acknowledged = Long.parseLong(line.substring("acknowledged ".length()));
      load.destroyForcibly();
    }
    assertThat(load.waitFor()).isNotZero();
    return acknowledged;
  }

  private static Set<String> lines(String text) {
    return new HashSet<>(text.lines().toList());
  }
}
