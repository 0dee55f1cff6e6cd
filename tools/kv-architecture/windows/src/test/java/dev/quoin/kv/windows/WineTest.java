package dev.quoin.kv.windows;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.windows.Wine.Answer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the kits, applications and {@code kv.cmd} on a Windows JDK under Wine. */
@EnabledOnOs(value = OS.LINUX, architectures = "amd64")
@EnabledIfEnvironmentVariable(named = "WINDOWS_JAVA_HOME", matches = ".+")
class WineTest {
  private static final Path ROOT = Path.of("../../..").toAbsolutePath().normalize();
  private static final String RELEASE = "quoin-" + System.getProperty("quoin.dist.version");
  private static final String STORE = "données du café";

  @TempDir static Path installation;
  private static Wine wine;
  private static Path bin;

  @TempDir Path directory;

  @BeforeAll
  static void install() throws Exception {
    wine = Wine.install(installation);
    Path programs = Files.createDirectory(installation.resolve("Program Files (x86)"));
    Path archive = ROOT.resolve("tools/kv-dist/target/" + RELEASE + ".tar.gz");
    wine.succeed(new ProcessBuilder("tar", "-xzf", archive.toString(), "-C", programs.toString()));
    bin = programs.resolve(RELEASE).resolve("bin");
  }

  @AfterAll
  static void stopWine() throws Exception {
    if (wine != null) {
      wine.close();
    }
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        OnWindows.MmapKit.class,
        OnWindows.LmdbKit.class,
        OnWindows.MmapCrashes.class,
        OnWindows.LmdbCrashes.class,
        OnWindows.LogKit.class,
        OnWindows.Applications.class
      })
  void testsPassInAWindowsJvm(Class<?> tests) throws Exception {
    String output =
        wine.succeed(
            wine.java(
                directory,
                "-Dquoin.tck.scale=0.2",
                "-Dquoin.crash.rounds=8",
                OnWindows.class.getName(),
                tests.getName()));
    System.out.println(output);
    assertThat(output).contains(" on Windows");
  }

  @Test
  void theProgramInTheReadmeRunsTwice() throws Exception {
    Matcher program =
        Pattern.compile("(?s)```java\n(.*?)```")
            .matcher(Files.readString(ROOT.resolve("README.md")));
    assertThat(program.find()).isTrue();
    Files.writeString(directory.resolve("Hello.java"), program.group(1));

    for (int run = 0; run < 2; run++) {
      assertThat(wine.succeed(wine.java(directory, "Hello.java"))).isEqualTo("Alicia\n");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"mmap", "lmdb"})
  void aStoreMovedFromLinuxToWindowsAndBackHasTheSameEntries(String engine) throws Exception {
    Files.writeString(directory.resolve("first.csv"), records(0, 2000));
    Files.writeString(directory.resolve("second.csv"), records(2000, 4000));
    String data = " --data \"" + STORE + "\"";

    onLinux("load first.csv --engine " + engine + data);
    onLinux("dump linux.jsonl" + data);
    onWindows("dump windows.jsonl" + data);
    assertSameFiles("linux.jsonl", "windows.jsonl", 2000);

    onWindows("load second.csv" + data);
    onWindows("compact" + data);
    onWindows("backup create --to \"copie de sûreté\"" + data);
    onWindows("restore --from \"copie de sûreté\" --data restored");
    onWindows("dump windows.jsonl --data restored");
    onLinux("verify" + data);
    onLinux("dump linux.jsonl" + data);
    assertSameFiles("linux.jsonl", "windows.jsonl", 4000);
  }

  private static String records(int from, int to) {
    return IntStream.range(from, to)
        .mapToObj(i -> "clé-" + i + "," + "é".repeat(i % 300) + i + "\n")
        .collect(Collectors.joining());
  }

  private void assertSameFiles(String first, String second, int entries) throws Exception {
    assertThat(directory.resolve(first)).hasSameBinaryContentAs(directory.resolve(second));
    assertThat(Files.readAllLines(directory.resolve(first))).hasSize(entries);
  }

  @Test
  void theScriptPassesArgumentsAndExitCodesUnchanged() throws Exception {
    Files.createFile(directory.resolve("matches-the-wildcard"));
    onWindows("put * \"日本 & (café) !x!\" --data store");

    assertThat(onLinux("get '*' --data store")).isEqualTo("日本 & (café) !x!");
    assertThat(onWindows("get * --data store")).isEqualTo("日本 & (café) !x!");
    assertThat(wine.run(script("get absent --data store")).code()).isEqualTo(1);
    Answer usage = wine.run(script("get key --data a*b"));
    assertThat(usage.code()).isEqualTo(2);
    assertThat(usage.text()).contains("a*b is not a valid file name").doesNotContain("\\x0d");
  }

  @Test
  void theScriptReportsAMissingOrOldJava() throws Exception {
    ProcessBuilder version = script("version");
    version.environment().put("JAVA_HOME", Wine.name(directory));
    Answer missing = wine.run(version);
    assertThat(missing.code()).isEqualTo(2);
    assertThat(missing.text()).contains("is missing; set JAVA_HOME");

    Files.createFile(Files.createDirectory(directory.resolve("bin")).resolve("java.exe"));
    Files.writeString(directory.resolve("release"), "JAVA_VERSION=\"1.8.0_402\"\r\n");
    Answer old = wine.run(version);
    assertThat(old.code()).isEqualTo(2);
    assertThat(old.text()).contains("is too old");
  }

  @Test
  void aDevelopmentClusterServesClientsAndStopsCleanlyOnCtrlC() throws Exception {
    Path log = directory.resolve("dev.log");
    Process dev =
        script("dev --port 0 --data \"" + STORE + "\"")
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      Awaits.until(() -> Wine.read(log).matches("(?s).*ready: .*\n.*") || !dev.isAlive());
      Matcher ready = Pattern.compile("ready: (.*)").matcher(Wine.read(log));
      assertThat(ready.find()).as(Wine.read(log)).isTrue();

      onWindows("put key value " + ready.group(1));
      // A split copies the replicas' files, and then deletes their directories.
      onWindows("pool split default " + ready.group(1));
      assertThat(onWindows("get key " + ready.group(1))).isEqualTo("value");

      // Wine turns SIGINT into Ctrl-C.
      wine.succeed(new ProcessBuilder("sh", "-c", "kill -INT " + developmentJvm().pid()));
      Awaits.until(
          () -> Wine.read(log).lines().filter(l -> l.endsWith("node: stopped")).count() == 3);
    } finally {
      System.out.println(Wine.read(log));
      dev.destroyForcibly();
    }
  }

  /** Wine detaches the processes that it starts, so they are not descendants of this one. */
  private static ProcessHandle developmentJvm() throws Exception {
    List<ProcessHandle> found = new ArrayList<>();
    for (ProcessHandle process : ProcessHandle.allProcesses().toList()) {
      String line = String.join(" ", process.info().arguments().orElse(new String[0]));
      if (line.contains(Wine.name(installation)) && line.contains("--from-kv-cmd")) {
        found.add(process);
      }
    }
    assertThat(found).hasSize(1);
    return found.get(0);
  }

  private ProcessBuilder script(String arguments) throws Exception {
    return wine.cmd(directory, "\"" + Wine.name(bin.resolve("kv.cmd")) + "\" " + arguments);
  }

  private String onWindows(String arguments) throws Exception {
    return wine.succeed(script(arguments));
  }

  private String onLinux(String arguments) throws Exception {
    // Through a file, because this JVM's locale may not be able to pass the arguments.
    Path script = Files.writeString(directory.resolve("kv.sh"), "exec \"$1\" " + arguments);
    ProcessBuilder builder = new ProcessBuilder("sh", script.toString(), bin + "/kv");
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().put("KV_CACHE", "/dev/null");
    builder.environment().put("LC_ALL", "C.UTF-8");
    return wine.succeed(builder.directory(directory.toFile()));
  }
}
