package dev.quoin.kv.testkit.large;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import dev.quoin.kv.tck.internal.TestJvm;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A JVM with a small heap, which crashes at its first {@code OutOfMemoryError} even if it would
 * catch the error. Unlike an exit, a crash records the stack of the failed allocation.
 *
 * <p>The child answers commands on stdin with lines on stdout, and must halt when stdin ends, so
 * that it cannot outlive the test.
 */
final class Child implements AutoCloseable {
  /** The prefix that distinguishes a reply from the output of the JVM itself. */
  static final String REPLY = "reply ";

  private static final int REPORT_LINES = 24;

  /** Matches a Java frame in a crash file, and captures its method. */
  private static final String FRAME = "^[Jj] .*?(\\S+)\\(.*";

  private final String name;
  private final Path log;
  private final Path crash;
  private final Process process;
  private volatile boolean isExitExpected;

  /** Starts a JVM. A child with the name of an earlier one continues its log. */
  Child(World world, Path directory, String name, Class<?> main, Object... arguments) {
    this.name = name;
    this.log = directory.resolve(name + ".log");
    this.crash = directory.resolve(name + ".crash");
    List<String> flags = new ArrayList<>(world.jvmFlags());
    flags.add("-XX:+CrashOnOutOfMemoryError");
    flags.add("-XX:-CreateCoredumpOnCrash");
    flags.add("-XX:ErrorFile=" + crash);
    flags.add("-Djava.io.tmpdir=" + directory);
    try {
      process =
          new ProcessBuilder(TestJvm.command(flags, main, arguments))
              .redirectError(Redirect.appendTo(log.toFile()))
              .start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Sends a command and waits for the reply. */
  String ask(String command) {
    try {
      process.getOutputStream().write((command + "\n").getBytes(UTF_8));
      process.getOutputStream().flush();
      for (String line; (line = process.inputReader(UTF_8).readLine()) != null; ) {
        if (line.startsWith(REPLY)) {
          return line.substring(REPLY.length());
        }
      }
      throw new IllegalStateException(
          name + " stopped with status " + process.onExit().join().exitValue());
    } catch (IOException e) {
      throw new IllegalStateException(name + " stopped", e);
    }
  }

  /** Fails {@code run} if this JVM exits before it is closed. */
  void failOnExit(CompletableFuture<?> run) {
    var _ =
        process
            .onExit()
            .thenRun(() -> {
              if (!isExitExpected) {
                run.completeExceptionally(
                    new AssertionError(name + " stopped with status " + process.exitValue()));
              }
            });
  }

  /** Fails if the log has an error that does not crash the JVM, such as one for direct memory. */
  void checkLog() {
    if (lines(log).stream().anyMatch(line -> line.contains("OutOfMemoryError"))) {
      throw new IllegalStateException(name + " logged an OutOfMemoryError");
    }
  }

  /** Returns the evidence of a failure: the crash, the logged error, or the end of the log. */
  String report() {
    List<String> crashed =
        lines(crash).stream().map(line -> line.replaceFirst(FRAME, "  at $1")).toList();
    List<String> logged = lines(log);
    String cause =
        excerpt(crashed, "fatal error:", 1) + excerpt(crashed, "Java frames:", REPORT_LINES);
    if (cause.isEmpty()) {
      cause = excerpt(logged, "OutOfMemoryError", REPORT_LINES);
    }
    return "--- %s%n%s%s".formatted(name, cause, cause.isEmpty() ? tail(log, REPORT_LINES) : "");
  }

  private static String excerpt(List<String> lines, String start, int count) {
    return lines.stream()
        .dropWhile(line -> !line.contains(start))
        .takeWhile(line -> !line.isEmpty())
        .limit(count)
        .map(line -> line + "\n")
        .collect(joining());
  }

  static String tail(Path file, int count) {
    List<String> lines = lines(file);
    return String.join("\n", lines.subList(Math.max(0, lines.size() - count), lines.size())) + "\n";
  }

  private static List<String> lines(Path file) {
    try {
      return Files.exists(file) ? Files.readAllLines(file, ISO_8859_1) : List.of();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Kills the JVM and waits for it to exit. */
  @Override
  public void close() {
    isExitExpected = true;
    process.destroyForcibly().onExit().join();
  }
}
