package dev.quoin.kv.tck;

import dev.quoin.kv.tck.internal.TestJvm;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A child JVM with the same executable, class path and flags as this one, except for debugger
 * agents. Parent and child exchange lines of text over stdin and stdout.
 */
final class ChildJvm implements AutoCloseable {
  /** The exit status of a process that was killed. */
  static final int KILLED = TestJvm.KILLED;

  private static final long TIMEOUT_SECONDS = 90;

  private final Process process;
  private final Path errors;
  private final BufferedReader out;
  private final Writer in;
  private volatile boolean hung;

  private ChildJvm(Process process, Path errors) {
    this.process = process;
    this.errors = errors;
    this.out =
        new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
    this.in = process.outputWriter(StandardCharsets.UTF_8);
  }

  /**
   * Starts a process that the test will kill. It runs without a coverage agent, which would slow
   * its start and could never write its data.
   *
   * @param before a wrapper command, with arguments, that executes the JVM; empty for none
   * @param errors the file that receives the standard error of the process
   */
  static ChildJvm startToKill(
      List<String> before, Class<?> main, List<String> arguments, Path errors) {
    return start(command(before, flagsWithoutCoverage(), main, arguments), errors, TIMEOUT_SECONDS);
  }

  /** Returns the command line of a child without a coverage agent, and with additional flags. */
  static List<String> command(List<String> flags, Class<?> main, List<String> arguments) {
    Stream<String> inherited = flagsWithoutCoverage().filter(flag -> !flag.startsWith("-Xms"));
    return command(List.of(), Stream.concat(inherited, flags.stream()), main, arguments);
  }

  private static Stream<String> flagsWithoutCoverage() {
    return TestJvm.inheritableFlags().filter(flag -> !flag.matches("-javaagent:.*jacoco.*"));
  }

  /** Starts a process that exits on its own. See {@link #startToKill} for the parameters. */
  static ChildJvm start(List<String> before, Class<?> main, List<String> arguments, Path errors) {
    return start(
        command(before, TestJvm.inheritableFlags(), main, arguments), errors, TIMEOUT_SECONDS);
  }

  private static List<String> command(
      List<String> before, Stream<String> flags, Class<?> main, List<String> arguments) {
    List<String> allFlags = Stream.concat(flags, Stream.of("-XX:TieredStopAtLevel=1")).toList();
    List<String> command = new ArrayList<>(before);
    command.addAll(TestJvm.command(allFlags, main, arguments.toArray()));
    return command;
  }

  static ChildJvm start(List<String> command, Path errors, long timeoutSeconds) {
    try {
      Process process = new ProcessBuilder(command).redirectError(errors.toFile()).start();
      ChildJvm child = new ChildJvm(process, errors);
      child.killAfterTimeout(timeoutSeconds);
      return child;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Kills the process after the timeout, so that a hung child cannot block the test forever. */
  private void killAfterTimeout(long seconds) {
    Thread watch =
        new Thread(
            () -> {
              try {
                if (!process.waitFor(seconds, TimeUnit.SECONDS)) {
                  hung = true;
                  process.toHandle().destroyForcibly();
                }
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
            },
            "tck-child-watch");
    watch.setDaemon(true);
    watch.start();
  }

  void send(String line) {
    try {
      in.write(line + "\n");
      in.flush();
    } catch (IOException e) {
      throw new AssertionError("cannot write to the child process; stderr: " + errors(), e);
    }
  }

  /** Waits for the next line, and fails if the process exits first. */
  String receive() {
    String line = receiveOrEnd();
    if (line == null) {
      throw new AssertionError("the child process exited without responding; stderr: " + errors());
    }
    return line;
  }

  /** Waits for the next line, or returns {@code null} if the process has ended. */
  @Nullable String receiveOrEnd() {
    try {
      return out.readLine();
    } catch (IOException e) {
      return null;
    }
  }

  /**
   * Kills the process as {@code kill -9} does and waits for it to exit. Lines that it has already
   * written can still be received.
   */
  void kill() {
    process.toHandle().destroyForcibly();
    awaitEnd();
  }

  /** Waits for the process to exit and returns its exit status. */
  int awaitEnd() {
    try {
      int status = process.waitFor();
      if (hung) {
        throw new AssertionError("the child process did not exit in time; stderr: " + errors());
      }
      return status;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted while waiting for the child process", e);
    }
  }

  /** Returns the standard error output of the process. */
  String errors() {
    try {
      return Files.readString(errors);
    } catch (IOException e) {
      return "(not readable: " + e + ")";
    }
  }

  @Override
  public void close() {
    kill();
  }
}
