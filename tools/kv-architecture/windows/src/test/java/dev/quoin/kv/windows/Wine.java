package dev.quoin.kv.windows;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A private installation of Wine with a Windows JDK. Closing it ends all of its processes. */
final class Wine {
  private static final int TIMEOUT_MINUTES = 7;

  /** The exit code of a process, and its standard output and error. */
  record Answer(int code, String text) {}

  private final Path directory;
  private final Path jdk;

  private Wine(Path directory, Path jdk) {
    this.directory = directory;
    this.jdk = jdk;
  }

  static Wine install(Path directory) throws Exception {
    Path jdk = Path.of(System.getenv("WINDOWS_JAVA_HOME"));
    if (!Files.exists(jdk.resolve("bin/java.exe"))) {
      throw new AssertionError(
          "There is no bin/java.exe in " + jdk + ". Set WINDOWS_JAVA_HOME to a Windows JDK 25.");
    }
    Wine wine = new Wine(directory, jdk);
    Files.createDirectory(directory.resolve("prefix"));
    try {
      // Otherwise Wine would shut down between two commands, and take seconds to start again.
      wine.succeed(wine.command(directory, "wineserver", "--persistent=60"));
    } catch (IOException e) {
      throw new AssertionError("Wine is not on the PATH. Install it, or run .ci/install.", e);
    }
    wine.succeed(wine.command(directory, "wine", "wineboot", "--init"));
    return wine;
  }

  /** Returns the name that an absolute path has in Windows. */
  static String name(Path path) {
    return "Z:" + path.toString().replace('/', '\\');
  }

  /** Prepares a Windows JVM with this JVM's class path. */
  ProcessBuilder java(Path workingDirectory, String... arguments) {
    String classPath =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
            .map(entry -> name(Path.of(entry).toAbsolutePath()))
            .collect(Collectors.joining(";"));
    List<String> command = new ArrayList<>(List.of("wine", name(jdk.resolve("bin/java.exe"))));
    command.addAll(List.of("-ea", "-Xmx1g", "-XX:TieredStopAtLevel=1", "-cp", classPath));
    command.addAll(List.of(arguments));
    return command(workingDirectory, command.toArray(String[]::new));
  }

  /** Prepares cmd.exe to run a line as if it were typed. */
  ProcessBuilder cmd(Path workingDirectory, String line) throws IOException {
    // Wine would escape the quotes in an argument, and read a file in its code page.
    Path script = Files.writeString(directory.resolve("line.cmd"), "@%LINE%\r\n");
    ProcessBuilder builder = command(workingDirectory, "wine", "cmd", "/c", name(script));
    builder.environment().put("LINE", line);
    return builder;
  }

  private ProcessBuilder command(Path workingDirectory, String... words) {
    ProcessBuilder builder = new ProcessBuilder(words).directory(workingDirectory.toFile());
    Map<String, String> environment = builder.environment();
    environment.keySet().removeIf(name -> name.matches("KV_.*|QUOIN_.*|.*JAVA.*|DISPLAY"));
    environment.put("JAVA_HOME", name(jdk));
    environment.put("LC_ALL", "C.UTF-8");
    environment.put("WINEPREFIX", directory.resolve("prefix").toString());
    environment.put("WINEDEBUG", "-all");
    // Wine must neither offer to download .NET and a browser, nor add menu entries.
    environment.put("WINEDLLOVERRIDES", "mscoree,mshtml,winemenubuilder.exe=");
    return builder;
  }

  /** Runs a process, asserts that it succeeds, and returns its output. */
  String succeed(ProcessBuilder builder) throws IOException, InterruptedException {
    Answer answer = run(builder);
    assertThat(answer.code()).as("exit code; output:%n%s", answer.text()).isZero();
    return answer.text();
  }

  Answer run(ProcessBuilder builder) throws IOException, InterruptedException {
    // Not a pipe, which Wine's background processes would keep open.
    Path output = Files.createTempFile(directory, "output", "");
    Process process = builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
    try {
      process.getOutputStream().close();
      boolean exited = process.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES);
      assertThat(exited).as("exited in time; output:%n%s", read(output)).isTrue();
      return new Answer(process.exitValue(), read(output));
    } finally {
      process.destroyForcibly();
    }
  }

  static String read(Path output) throws IOException {
    return new String(Files.readAllBytes(output), UTF_8)
        .replace("\r\n", "\n")
        .replaceAll("wine: Read access denied for device .*\n", "");
  }

  void close() throws IOException, InterruptedException {
    run(command(directory, "wineserver", "--kill"));
    run(command(directory, "wineserver", "--wait"));
    // Wine links to the root and home directories, which the cleanup must never enter.
    try (Stream<Path> files = Files.walk(directory.resolve("prefix"))) {
      for (Path link : files.filter(Files::isSymbolicLink).toList()) {
        Files.delete(link);
      }
    }
  }
}
