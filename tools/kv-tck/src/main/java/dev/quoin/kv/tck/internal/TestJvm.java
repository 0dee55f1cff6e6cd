package dev.quoin.kv.tck.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.condition.OS;

/** A child JVM with this JVM's class path, but none of its flags or standard streams. */
public final class TestJvm {
  /** The exit status after {@code kill -9}, or its equivalent on Windows. */
  public static final int KILLED = OS.WINDOWS.isCurrentOs() ? 1 : 137;

  private final ProcessBuilder builder;

  /** Prepares a JVM that runs {@code main} with the string forms of the arguments. */
  public TestJvm(List<String> flags, Class<?> main, Object... arguments) {
    builder = new ProcessBuilder(command(flags, main, arguments));
  }

  /** Returns the modifiable command line of such a JVM, for a caller that starts it itself. */
  public static List<String> command(List<String> flags, Class<?> main, Object... arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(flags);
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
    Stream.of(arguments).map(String::valueOf).forEach(command::add);
    return command;
  }

  /** Returns the flags of this JVM that a child can inherit: all except debugger agents. */
  public static Stream<String> inheritableFlags() {
    return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(flag -> !flag.startsWith("-agentlib:"));
  }

  /** Removes the entries of the class path whose file names start with {@code prefix}. */
  public TestJvm without(String prefix) {
    List<String> command = builder.command();
    int at = command.indexOf("-cp") + 1;
    List<String> entries = new ArrayList<>(List.of(command.get(at).split(File.pathSeparator, -1)));
    boolean wasThere = entries.removeIf(entry -> new File(entry).getName().startsWith(prefix));
    assertThat(wasThere).as("the class path has %s", prefix).isTrue();
    command.set(at, String.join(File.pathSeparator, entries));
    return this;
  }

  /**
   * Gives the JVM a small file system of its own at an existing directory. Skips the test if that
   * is impossible, as it is without Linux's user namespaces.
   */
  public TestJvm withDisk(Path directory, long bytes) throws InterruptedException {
    builder.command().addAll(0, PrivateDisk.mountCommand(directory, bytes));
    return this;
  }

  /** Starts the JVM, which the caller must destroy. Its output goes to a file. */
  public Process start(Path output) throws IOException {
    return builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
  }

  /**
   * Runs the JVM, asserts its exit status, and returns its stdout and stderr. Kills it after three
   * minutes.
   */
  public String run(int expectedStatus) throws IOException, InterruptedException {
    Path file = Files.createTempFile("child", ".out");
    Process child = builder.redirectErrorStream(true).redirectOutput(file.toFile()).start();
    try {
      boolean exited = child.waitFor(3, TimeUnit.MINUTES);
      String output = new String(Files.readAllBytes(file), UTF_8);
      assertThat(exited).as("child exited in time; output: %s", output).isTrue();
      assertThat(child.exitValue()).as("exit status; output: %s", output).isEqualTo(expectedStatus);
      return output;
    } finally {
      child.destroyForcibly();
      Files.delete(file);
    }
  }

  /**
   * Runs a JVM that acknowledges each write by printing its number and a period, and asserts its
   * exit status. The period shows that the line is complete.
   *
   * @param kill receives each acknowledged number, and returns true to kill the JVM
   * @return the last acknowledged number, or -1 if there is none
   */
  public long runUntilKilled(LongPredicate kill, Integer... expectedStatuses)
      throws IOException, InterruptedException {
    Path errors = Files.createTempFile("child", ".err");
    Process child = builder.redirectError(errors.toFile()).start();
    try (BufferedReader lines = child.inputReader(UTF_8)) {
      long last = -1;
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.endsWith(".")) {
          last = Long.parseLong(line.substring(0, line.length() - 1));
          if (kill.test(last)) {
            child.toHandle().destroyForcibly(); // Unlike Process, this leaves the pipe open.
          }
        }
      }
      assertThat(child.waitFor(30, TimeUnit.SECONDS)).as("child exited in time").isTrue();
      assertThat(child.exitValue())
          .as("exit status; stderr: %s", new String(Files.readAllBytes(errors), UTF_8))
          .isIn(List.of(expectedStatuses));
      return last;
    } finally {
      child.destroyForcibly();
      Files.delete(errors);
    }
  }
}
