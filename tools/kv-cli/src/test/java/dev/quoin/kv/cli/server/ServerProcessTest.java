package dev.quoin.kv.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.cli.NodeProcess;
import dev.quoin.kv.tck.Awaits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How a node depends on the working directory, standard streams and flags of its process. */
@Tag("integration")
@EnabledOnOs(OS.LINUX)
final class ServerProcessTest {
  @TempDir Path directory;
  private final List<Process> processes = new ArrayList<>();

  @BeforeEach
  void writeConfiguration() throws IOException {
    Files.writeString(directory.resolve("node.conf"), "include \"common.conf\"");
    Files.writeString(
        directory.resolve("common.conf"),
        "quoin { node.name = included, listeners.main.endpoint = \"127.0.0.1:0\" }");
  }

  @AfterEach
  void killProcesses() throws InterruptedException {
    for (Process process : processes) {
      process.destroyForcibly().waitFor();
    }
  }

  /** Starts a Bash script in which {@code kv} replaces the shell with the command. */
  private Process start(String script) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                "bash",
                "-c",
                "jvm=(\"$@\"); kv() { exec \"${jvm[@]}\" \"$@\"; }; " + script,
                "bash"));
    command.addAll(NodeProcess.command());
    Process process =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("output").toFile())
            .start();
    processes.add(process);
    return process;
  }

  private String output() throws IOException {
    return Files.readString(directory.resolve("output"));
  }

  private String run(int code, String script) throws Exception {
    Process process = start(script);
    Awaits.until("the command exits", () -> !process.isAlive());
    assertThat(process.exitValue()).as("%s", output()).isEqualTo(code);
    return output();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "node.conf",
        "./node.conf",
        "\"$PWD\"/node.conf",
        "/dev/stdin <node.conf",
        "<(cat common.conf)"
      })
  void configurationIsReadWholeHoweverItIsPassed(String config) throws Exception {
    assertThat(run(0, "kv config --changed --config " + config)).contains("included");
  }

  @Test
  void checkReadsAPipeAndRefusesItsRelativeIncludes() throws Exception {
    String check = "kv server --check --config ";
    assertThat(run(2, check + "<(cat node.conf)")).contains("common.conf", "use a full path");
    assertThat(run(2, check + "<(echo 'quoin.backup.schedule = \"@daily\"')"))
        .contains("quoin.backup.to is not set");
    assertThat(run(0, check + "/dev/null")).contains("OK");
  }

  @Test
  void formatOfTheUsersLoggingFileApplies() throws Exception {
    Files.writeString(
        directory.resolve("log.properties"),
        """
        handlers = java.util.logging.ConsoleHandler
        java.util.logging.SimpleFormatter.format = OWN %5$s%n
        """);
    start(
        "JAVA_TOOL_OPTIONS=-Djava.util.logging.config.file=log.properties kv server --config node.conf");
    Awaits.until("the node is ready", () -> output().contains("is ready"));
    assertThat(output()).containsPattern("OWN .*is ready");
  }

  @Test
  void loggingFileWithoutAFormatGetsOneLineForEachRecord() throws Exception {
    Files.writeString(
        directory.resolve("log.properties"), "handlers = java.util.logging.ConsoleHandler");
    start(
        "JAVA_TOOL_OPTIONS=-Djava.util.logging.config.file=log.properties kv server --config node.conf");
    Awaits.until("the node is ready", () -> output().contains("is ready"));
    assertThat(output()).containsPattern("(?m)^\\d\\d:\\d\\d:\\d\\d node included is ready");
  }

  @Test
  void nodeStopsCleanlyAlthoughStandardErrorIsAFullPipe() throws Exception {
    Process node = start("mkfifo pipe; kv server --config node.conf 2<>pipe");
    Awaits.until("the node listens", () -> output().contains("included listens at"));
    // Without blocking, dd fails as soon as not even one more byte fits.
    assertThat(run(1, "LC_ALL=C dd if=/dev/zero of=pipe bs=1 count=2M oflag=nonblock"))
        .contains("temporarily unavailable");

    node.destroy();

    Awaits.until("the node exits", () -> !node.isAlive());
    assertThat(node.exitValue()).isEqualTo(143);
  }
}
