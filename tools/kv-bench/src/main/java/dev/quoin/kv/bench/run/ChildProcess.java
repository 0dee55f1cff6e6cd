package dev.quoin.kv.bench.run;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A child process that exchanges lines with this one and logs its standard error to a file. Closing
 * it kills the process. A {@link ScratchDirectory} kills all child processes on Ctrl-C.
 */
public final class ChildProcess implements AutoCloseable {
  /**
   * The module flags that LMDB's buffers and Chronicle Map need. Every contender gets them, so that
   * all run with the same flags.
   */
  private static final List<String> OPENS =
      List.of(
          "--add-opens=java.base/java.nio=ALL-UNNAMED",
          "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
          "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED",
          "--add-exports=java.base/sun.nio.ch=ALL-UNNAMED",
          "--add-exports=jdk.unsupported/sun.misc=ALL-UNNAMED",
          "--add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED",
          "--add-opens=jdk.compiler/com.sun.tools.javac=ALL-UNNAMED",
          "--add-opens=java.base/java.lang=ALL-UNNAMED",
          "--add-opens=java.base/java.lang.reflect=ALL-UNNAMED",
          "--add-opens=java.base/java.io=ALL-UNNAMED",
          "--add-opens=java.base/java.util=ALL-UNNAMED");

  private static final int SHOWN_LINES = 12;

  /** Exists only on Linux, the only system on which the JVM accepts the huge pages flag. */
  private static final Path HUGE_PAGES = Path.of("/sys/kernel/mm/transparent_hugepage");

  private final Process process;
  private final Path log;

  private ChildProcess(Process process, Path log) {
    this.process = process;
    this.log = log;
  }

  /** Returns a {@code java} command line for this JVM's installation, without a main class. */
  public static List<String> java(List<String> flags, String classPath) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(flags);
    command.addAll(List.of("-cp", classPath));
    return command;
  }

  /** Returns a {@code java} command line with this JVM's class path, but no main class. */
  public static List<String> java(String heap) {
    return java(flags(heap), System.getProperty("java.class.path"));
  }

  /** Returns {@link #java(String)} with the module flags that the compared stores need. */
  public static List<String> command(String heap) {
    List<String> command = java(heap);
    command.addAll(1, OPENS);
    return command;
  }

  /** Returns the JVM flags shared by all child processes, excluding the module flags. */
  public static List<String> flags(String heap) {
    List<String> flags =
        new ArrayList<>(
            List.of(
                "-Xms" + heap,
                "-Xmx" + heap,
                "-XX:+UseG1GC",
                "-XX:+AlwaysPreTouch",
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
                "-Dio.grpc.netty.shaded.io.netty.leakDetection.level=disabled",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow"));
    if (Files.exists(HUGE_PAGES)) {
      flags.add("-XX:+UseTransparentHugePages");
    }
    return flags;
  }

  /** Starts a process with additional environment variables. It appends to {@code log}. */
  public static ChildProcess start(List<String> command, Map<String, String> environment, Path log)
      throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()));
    builder.environment().putAll(environment);
    return new ChildProcess(builder.start(), log);
  }

  /** Runs a command and returns its output. If it fails, the exception calls it {@code name}. */
  public static String output(String name, List<String> command)
      throws IOException, InterruptedException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException(name + " failed: " + output.strip());
    }
    return output;
  }

  /** Returns the resident anonymous memory of a process in bytes, or NaN if it is unknown. */
  public static double anonymousBytes(long pid) throws IOException {
    Path status = Path.of("/proc/" + pid + "/status");
    for (String line : Files.exists(status) ? Files.readAllLines(status) : List.<String>of()) {
      if (line.startsWith("RssAnon:")) {
        return Long.parseLong(line.replaceAll("\\D", "")) * 1024.0;
      }
    }
    return Double.NaN;
  }

  public Process process() {
    return process;
  }

  /** Returns the next line of standard output, or null at its end. */
  public @Nullable String readLine() throws IOException {
    return process.inputReader(StandardCharsets.UTF_8).readLine();
  }

  /** Discards the remaining output, so that the process does not block on a full pipe. */
  public void drain() {
    Thread reader =
        new Thread(() -> process.inputReader(StandardCharsets.UTF_8).lines().forEach(line -> {}));
    reader.setDaemon(true);
    reader.start();
  }

  public void writeLine(String line) throws IOException {
    process.outputWriter(StandardCharsets.UTF_8).append(line + "\n").flush();
  }

  /** Returns the first exception or error in the log, or else the log's last lines. */
  public String tail() throws IOException {
    List<String> lines =
        new String(Files.readAllBytes(log), StandardCharsets.UTF_8).lines().toList();
    // The exception's message is more useful than the stack frames at the end of the log.
    return lines.stream()
        .filter(line -> line.contains("Exception") || line.contains("Error"))
        .findFirst()
        .orElse(
            String.join(
                " | ", lines.subList(Math.max(0, lines.size() - SHOWN_LINES), lines.size())));
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
