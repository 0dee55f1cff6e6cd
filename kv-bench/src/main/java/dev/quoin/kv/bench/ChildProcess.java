package dev.quoin.kv.bench;

import dev.quoin.kv.bench.report.MeasurementJson;
import dev.quoin.kv.bench.workload.Measurement;
import dev.quoin.kv.bench.workload.RunPlan;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Builds the command lines of child JVMs, and runs a contender in a child JVM. */
public final class ChildProcess {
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

  private ChildProcess() {}

  /** Returns the path of the running JVM's {@code java} executable. */
  public static String java() {
    return Path.of(System.getProperty("java.home"), "bin", "java").toString();
  }

  /** Returns a {@code java} command line with this JVM's class path, but no main class. */
  public static List<String> command(String heap) {
    List<String> command = new ArrayList<>(List.of(java()));
    command.addAll(flags(heap));
    command.addAll(OPENS);
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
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
                "-Dio.grpc.netty.shaded.io.netty.leakDetection.level=disabled"));
    if (Files.exists(HUGE_PAGES)) {
      flags.add("-XX:+UseTransparentHugePages");
    }
    if (Runtime.version().feature() >= 24) {
      flags.add("--enable-native-access=ALL-UNNAMED");
      flags.add("--sun-misc-unsafe-memory-access=allow");
    }
    return flags;
  }

  /**
   * Runs a plan in a child JVM and waits for the JVM to exit.
   *
   * @param directory an existing directory for the store and the child's log
   * @return {@code null} on success, otherwise the exit code and an excerpt from the child's log
   */
  static @Nullable String run(
      RunPlan plan,
      String heap,
      Path directory,
      Consumer<String> progress,
      Consumer<Measurement> results)
      throws IOException, InterruptedException {
    List<String> command = command(heap);
    command.add("-XX:ErrorFile=" + directory.resolve("crash.log"));

    command.add(ChildMain.class.getName());
    command.add(directory.toString());
    command.addAll(plan.arguments());
    Path log = directory.resolve("stderr.log");
    Process child = new ProcessBuilder(command).redirectError(log.toFile()).start();
    Thread killer = new Thread(child::destroyForcibly);
    Runtime.getRuntime().addShutdownHook(killer);
    try (BufferedReader lines = child.inputReader(StandardCharsets.UTF_8)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.startsWith(ChildMain.STEP)) {
          progress.accept(line.substring(ChildMain.STEP.length()));
        } else if (line.startsWith("{")) {
          results.accept(MeasurementJson.parse(line));
        }
      }
      int code = child.waitFor();
      return code == 0 ? null : "the process exited with code " + code + ": " + tail(log);
    } finally {
      child.destroyForcibly();
      Runtime.getRuntime().removeShutdownHook(killer);
    }
  }

  /** Returns the first exception or error in a log, or else the log's last lines. */
  public static String tail(Path log) throws IOException {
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
}
