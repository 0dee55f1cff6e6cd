package dev.quoin.kv.documents;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.quoin.kv.cli.Commands;
import dev.quoin.kv.tck.FreePorts;
import java.io.BufferedReader;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Checks the {@code kv} command lines of the README and the manual. */
final class ShellLinesTest {
  private static final CommandLine ALL = Commands.all();

  private static final Path REFERENCE = Path.of("docs/reference/command.md");

  /** A command in the reference's table of commands. */
  private static final Pattern COMMAND = Pattern.compile("`kv ([a-z][a-z-]*)`");

  private static final Pattern OPTION = Pattern.compile("--[a-z][a-z-]*");

  /** A call of {@code kv} up to the end of the shell's command, of a code span or of the line. */
  private static final Pattern CALL =
      Pattern.compile("(?:^|[&|] |(?<![\\w./])(?:\\./|bin/))kv (?<words>[^`#&|;>]*)");

  private static final Pattern WORD = Pattern.compile("'([^']*)'|\"([^\"]*)\"|(\\S+)");

  /** The prefix of the README's build commands, which this test must not run. */
  private static final String BUILD = "mvn ";

  /** Three nodes use four ports each, starting 10 apart. */
  private static final int PORTS_OF_DEV = 24;

  /**
   * A replacement for {@code ./kv} that skips the build, uses this test's ports, and shortens a
   * benchmark.
   */
  private static final String KV =
      """
      #!/usr/bin/env bash
      case "$*" in
        dev) set -- dev --port %s ;;
        bench*) set -- "$@" --keys=100 --repeats=1 --heap=64m --cap-seconds=0.05 --workloads=put --data=. ;;
        *) set -- "$@" --endpoints localhost:%s ;;
      esac
      exec "$JAVA_HOME/bin/java" -XX:TieredStopAtLevel=1 -Xmx256m \\
        -Dorg.slf4j.simpleLogger.defaultLogLevel=error dev.quoin.kv.cli.Main "$@"
      """;

  /** A replacement for {@code redis-cli}, which may not be installed. It reads one-line replies. */
  private static final String REDIS_CLI =
      """
      #!/usr/bin/env bash
      exec 3<>"/dev/tcp/localhost/$2"
      printf '%s\\r\\n' "${*:3}" >&3
      read -r length <&3 && read -r value <&3 && echo "${value%$'\\r'}"
      """;

  @TempDir Path directory;

  /** A {@code kv} command line and its location. */
  record Call(Path document, int line, String words) {
    @Override
    public String toString() {
      return document + ":" + line + " kv " + words;
    }
  }

  static List<Call> calls() {
    return callsOf(Manual.CURRENT);
  }

  private static List<Call> callsOf(Manual manual) {
    List<Call> calls = new ArrayList<>();
    for (Path document : manual.pages().keySet()) {
      List<String> lines = manual.lines(document);
      for (int i = 0; i < lines.size(); i++) {
        for (MatchResult found : CALL.matcher(lines.get(i)).results().toList()) {
          calls.add(new Call(document, i + 1, found.group(1).strip()));
        }
      }
    }
    return calls;
  }

  private static String[] words(String line) {
    return WORD.matcher(line)
        .results()
        .map(word -> Stream.of(1, 2, 3).map(word::group).filter(Objects::nonNull).findFirst())
        .map(Optional::orElseThrow)
        .toArray(String[]::new);
  }

  @ParameterizedTest
  @MethodSource("calls")
  void everyCliExampleInTheManualParsesWithoutError(Call call) {
    assertThatCode(() -> ALL.parseArgs(words(call.words()))).doesNotThrowAnyException();
  }

  @Test
  @Tag("integration")
  @Tag("compatibility")
  void commandsAndOptionsOfTheLatestReleaseRemainUnlessTheChangelogRemovesThem()
      throws IOException {
    Manual released = Manual.released();
    String changelog = Files.readString(Path.of("../../CHANGELOG.md"));
    Predicate<String> isRemoved = flag -> changelog.contains("Remove `" + flag + "`");
    assertThat(callsOf(released))
        .filteredOn(call ->
            Stream.of(words(call.words()))
                .filter(word -> word.startsWith("--"))
                .noneMatch(isRemoved))
        .isNotEmpty()
        .allSatisfy(this::everyCliExampleInTheManualParsesWithoutError);

    Set<String> missing = new TreeSet<>();
    released.lines(REFERENCE).stream()
        .filter(line -> line.startsWith("| "))
        .forEach(row -> missing.addAll(options(row)));
    Set<String> flags = new TreeSet<>();
    collectFlags(ALL.getCommandSpec(), flags);
    missing.removeAll(flags);
    assertThat(missing).allMatch(isRemoved);
  }

  @Test
  void commandReferenceListsEveryCommand() {
    Stream<String> listed =
        Manual.CURRENT.lines(REFERENCE).stream()
            .dropWhile(line -> !line.startsWith("| Task |"))
            .takeWhile(line -> line.startsWith("|"))
            .flatMap(row -> COMMAND.matcher(row).results())
            .map(command -> command.group(1));
    assertThat(listed).containsExactlyInAnyOrderElementsOf(ALL.getSubcommands().keySet());
  }

  @Test
  void commandReferenceMentionsOnlyExistingOptions() {
    Set<String> flags = new TreeSet<>();
    collectFlags(ALL.getCommandSpec(), flags);
    assertThat(Manual.CURRENT.lines(REFERENCE))
        .filteredOn(line -> line.startsWith("| "))
        .allSatisfy(row -> assertThat(options(row)).as(row).isSubsetOf(flags));
  }

  private static List<String> options(String line) {
    return OPTION.matcher(line).results().map(MatchResult::group).toList();
  }

  private static void collectFlags(CommandSpec command, Set<String> flags) {
    command.options().forEach(option -> flags.addAll(List.of(option.names())));
    command
        .subcommands()
        .values()
        .forEach(subcommand -> collectFlags(subcommand.getCommandSpec(), flags));
  }

  @Test
  @Tag("integration")
  void readmeCommandsSucceed() throws Exception {
    runReadme(Manual.CURRENT);
  }

  @Test
  @Tag("integration")
  @Tag("compatibility")
  void readmeCommandsOfTheLatestReleaseSucceed() throws Exception {
    runReadme(Manual.released());
  }

  /** Runs the README's shell commands, on free ports. */
  private void runReadme(Manual manual) throws Exception {
    int port = FreePorts.next(PORTS_OF_DEV);
    script("kv", KV.formatted(port, port));
    script("redis-cli", REDIS_CLI);
    List<String> lines =
        manual.blocks("").stream()
            .filter(block -> block.document().equals(Path.of("README.md")))
            .flatMap(block -> block.text().replace("7400", "" + port).lines())
            .filter(line -> !line.startsWith(BUILD))
            .toList();
    assertThat(lines.get(0)).startsWith("./kv dev ");
    assertThat(lines)
        .anyMatch(line -> line.contains("get user:1"))
        .anyMatch(line -> line.contains("bench engines"));
    Process dev = startShell("exec " + lines.get(0));
    try (BufferedReader output = dev.inputReader(UTF_8)) {
      assertThat(output.lines().filter(line -> line.startsWith("ready")).findFirst()).isPresent();
      for (String line : lines.subList(1, lines.size())) {
        Process process = startShell(line);
        String answer = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as("%s: %s", line, Files.readString(errors())).isZero();
        if (line.contains("get user:1")) {
          assertThat(answer).as(line).endsWith("Alice\n");
        } else if (line.contains("bench engines")) {
          assertThat(answer)
              .as(line)
              .contains("mmap", "rocks", "lmdb")
              .containsPattern("ops/s +\\d");
        }
      }
    } finally {
      dev.destroy();
      dev.waitFor();
    }
  }

  private void script(String name, String text) throws IOException {
    Path file = Files.writeString(directory.resolve(name), text);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }

  private Process startShell(String line) throws IOException {
    ProcessBuilder shell = new ProcessBuilder("bash", "-c", line).directory(directory.toFile());
    Map<String, String> environment = shell.environment();
    environment.put("CLASSPATH", System.getProperty("java.class.path"));
    environment.put("JAVA_HOME", System.getProperty("java.home"));
    environment.merge("PATH", directory.toString(), (path, own) -> own + ":" + path);
    return shell.redirectError(Redirect.appendTo(errors().toFile())).start();
  }

  private Path errors() {
    return directory.resolve("errors");
  }
}
