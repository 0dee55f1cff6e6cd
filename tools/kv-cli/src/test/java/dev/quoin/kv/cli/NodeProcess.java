package dev.quoin.kv.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.kv.tck.internal.TestJvm;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A node in a child process. The factory methods return once it is listening. */
public final class NodeProcess implements AutoCloseable {
  private final Process process;

  private NodeProcess(Process process) {
    this.process = process;
  }

  /** Starts {@code kv dev} for a test that kills it. Appends standard error to {@code err}. */
  public static NodeProcess start(Path data, int port, String engine, Path err) throws IOException {
    List<String> command = command("dev", "--nodes", "1", "--engine", engine);
    command.addAll(List.of("--data", data.toString(), "--port", Integer.toString(port)));
    // A killed process writes no coverage data, so the agent would only slow its start.
    command.removeIf(argument -> argument.startsWith("-javaagent:"));
    return listening(new ProcessBuilder(command).redirectError(Redirect.appendTo(err.toFile())), 2);
  }

  /**
   * Starts {@code kv server}.
   *
   * @param err the file to which its standard error goes
   */
  public static NodeProcess serve(Path config, Map<String, String> environment, Path err)
      throws IOException {
    List<String> command = command("server", "--config", config.toString());
    ProcessBuilder builder = new ProcessBuilder(command).redirectError(err.toFile());
    builder.environment().putAll(environment);
    return listening(builder, 1);
  }

  /** Returns the command line that runs {@code kv} in a child JVM. */
  public static List<String> command(String... arguments) {
    List<String> flags = new ArrayList<>();
    TestJvm.inheritableFlags()
        .filter(flag -> flag.matches("(--|-X|-javaagent:).*"))
        .forEach(flags::add);
    // The process is too short-lived to benefit from the C2 compiler.
    flags.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx256m"));
    flags.add("-Dorg.slf4j.simpleLogger.defaultLogLevel=error");
    return TestJvm.command(flags, Main.class, (Object[]) arguments);
  }

  private static NodeProcess listening(ProcessBuilder builder, int expected) throws IOException {
    Process process = builder.start();
    BufferedReader out = new BufferedReader(new InputStreamReader(process.getInputStream(), UTF_8));
    for (int listeners = 0; listeners < expected; ) {
      String line = out.readLine();
      if (line == null) {
        process.destroyForcibly();
        throw new IllegalStateException(
            "the node exited before it listened:\n"
                + Files.readString(builder.redirectError().file().toPath()));
      }
      listeners += line.contains(" listens at ") ? 1 : 0;
    }
    return new NodeProcess(process);
  }

  /** Waits for the process to exit by itself, and returns its exit code. */
  public int await(Duration timeout) throws InterruptedException {
    if (!process.waitFor(timeout.toSeconds(), TimeUnit.SECONDS)) {
      throw new AssertionError("the process still runs after " + timeout);
    }
    return process.exitValue();
  }

  public boolean isAlive() {
    return process.isAlive();
  }

  /** Kills the process with SIGKILL and returns its exit code. */
  public int kill() throws InterruptedException {
    return process.destroyForcibly().waitFor();
  }

  /** Sends SIGTERM, waits for the process to exit and returns its exit code. */
  public int stop() throws InterruptedException {
    process.destroy();
    return process.waitFor();
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
