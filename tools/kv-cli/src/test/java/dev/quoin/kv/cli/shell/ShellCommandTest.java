package dev.quoin.kv.cli.shell;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.cli.CommandLineFixture.Answer;
import dev.quoin.kv.cli.CommandTree;
import dev.quoin.kv.cli.command.Release;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jline.reader.Candidate;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.Parser.ParseContext;
import org.jline.reader.impl.DefaultParser;
import org.jline.terminal.impl.DumbTerminal;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ShellCommandTest {
  @TempDir Path directory;

  private final CommandLineFixture kv = new CommandLineFixture();

  @Test
  void shellRunsPipedCommandsOnOneStoreUntilExit() {
    Answer answer =
        shell(
            """
            put greeting 'hello  world'
            get greeting            # the same store

            put "two
            lines" x
            count -w json
            keyspace list
            verify
            version
            help get
            exit
            get nothing
            """);
    assertThat(answer.out())
        .startsWith("OK\nhello  world\nOK\n{\"count\":2}\ndefault\n2 entries in 1 keyspaces")
        .contains("quoin " + Release.VERSION, "Usage: kv get");
    assertThat(answer.code()).isZero();
  }

  @Test
  void shellStopsAtTheFirstFailureUnlessKeepGoingIsSet() {
    String commands = "put a 1\nget b\nget a\nnonsense\n";
    Answer stopped = shell(commands);
    assertThat(stopped.out()).isEqualTo("OK\n");
    assertThat(stopped.err()).isEqualTo("kv: key b not found\nkv: line 2 ended with exit code 1\n");
    assertThat(stopped.code()).isEqualTo(1);

    Answer continued = shell(commands, "--keep-going");
    assertThat(continued.out()).isEqualTo("OK\n1\n");
    assertThat(continued.err())
        .contains("key b not found", "unknown command: nonsense", "line 4 ended");
    assertThat(continued.code()).isEqualTo(1);
  }

  @Test
  void shellCreatesTheStoreOnlyOnTheFirstWrite() {
    assertThat(shell("").code()).isZero();
    Answer read = shell("get a\nput a 1\n");
    assertThat(read.code()).isEqualTo(2);
    assertThat(read.err()).contains("no store at ", "line 1 ended with exit code 2");
    assertThat(directory).isEmptyDirectory();
    assertThat(shell("get a\nput a 1\nget a\n", "--keep-going").out()).isEqualTo("OK\n1\n");
  }

  @Test
  void commandsInTheCliShellInheritItsOptionsUnlessTheyOverrideThem() {
    assertThat(shell("put a 1\nput a 2 --keyspace other\n", "--keyspace", "some").code()).isZero();
    assertThat(shell("get a -w simple\nget a\n", "--keyspace", "some", "-w", "json").out())
        .startsWith("1\n{\"key\":\"a\",\"value\":\"1\"");
    assertThat(shell("get a\n", "--keyspace", "other").out()).isEqualTo("2\n");
    Path elsewhere = directory.resolve("elsewhere");
    assertThat(shell("put a 3 --data '" + elsewhere + "'\nget a --keyspace other\n").out())
        .isEqualTo("OK\n2\n");
    assertThat(kv.run("get", "a", "--data", elsewhere).out()).isEqualTo("3");
  }

  @Test
  void cliShellRejectsUnsupportedCommandsAndSuggestsAnAlternative() {
    shell("put a 1\n");
    Map.of(
            "server --config x",
            "run it in a separate terminal",
            "shell",
            "run it in a separate terminal",
            "status",
            "use --endpoints",
            "load -",
            "specify a file",
            "put a",
            "use put KEY VALUE",
            "put a 'never closed",
            "unclosed quote")
        .forEach((command, advice) -> {
          Answer answer = shell(command + "\n");
          assertThat(answer.code()).as(command).isEqualTo(2);
          assertThat(answer.err()).as(command).startsWith("kv: ").contains(advice);
        });
  }

  @Test
  @Tag("integration")
  void interactiveShellSavesHistoryInAnOwnerOnlyFile() throws IOException {
    Path history = directory.resolve("history");
    ByteArrayInputStream keys = new ByteArrayInputStream("put a 'b\nc'\n\nget a\n".getBytes(UTF_8));
    ByteArrayOutputStream screen = new ByteArrayOutputStream();
    try (EmbeddedKv store = store();
        ShellInput typed =
            new InteractiveInput(
                new DumbTerminal(keys, screen),
                CommandTree.whole().getCommandSpec(),
                () -> store,
                history)) {
      assertThat(typed.next()).containsExactly("put", "a", "b\nc");
      assertThat(typed.next()).isEmpty();
      assertThat(typed.next()).containsExactly("get", "a");
      assertThat(typed.next()).isNull();
    }
    assertThat(screen.toString(UTF_8)).contains("kv> ");
    assertThat(Files.readString(history)).contains("get a");
    assertThat(Files.getPosixFilePermissions(history))
        .containsExactlyInAnyOrder(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE);
  }

  @Test
  void shellCompletesCommandsOptionsKeyspacesAndKeys() throws IOException {
    try (EmbeddedKv store = store()) {
      store.keyspace("users").put(Bytes.utf8("user:1"), Bytes.utf8("Alice"));
      store.keyspace("default").put(Bytes.utf8("usual"), Bytes.utf8("x"));
      store.keyspace("default").put(Bytes.utf8("other"), Bytes.utf8("x"));
      ShellCompleter completer =
          new ShellCompleter(CommandTree.whole().getCommandSpec(), () -> store);
      assertThat(completed(completer, "ver")).containsExactlyInAnyOrder("verify", "version");
      assertThat(completed(completer, "keyspace cr")).containsExactly("create");
      assertThat(completed(completer, "get us")).containsExactly("usual");
      assertThat(completed(completer, "get --keyspace us")).contains("users");
      assertThat(completed(completer, "scan --keys-")).contains("--keys-only");
      assertThat(completed(completer, "get --keyspace .no --")).contains("--timeout");
    }
  }

  private static List<String> completed(ShellCompleter completer, String line) throws IOException {
    List<Candidate> candidates = new ArrayList<>();
    LineReader reader =
        LineReaderBuilder.builder()
            .terminal(
                new DumbTerminal(
                    new ByteArrayInputStream(new byte[0]), new ByteArrayOutputStream()))
            .build();
    completer.complete(
        reader, new DefaultParser().parse(line, line.length(), ParseContext.COMPLETE), candidates);
    return candidates.stream().map(Candidate::value).toList();
  }

  private EmbeddedKv store() {
    return EmbeddedKv.open(MmapEngine.open(MmapOptions.at(directory.resolve("typed"))));
  }

  @Test
  void restoreInTheCliShellRestoresAllKeyspacesEvenWhenOneIsSelected() {
    Path backups = directory.resolve("backups");
    shell("put a 1\nput b 2 --keyspace users\n");
    kv.run("backup", "create", "--data", directory.resolve("store"), "--to", backups);
    String restore = "restore --from '%s' --data '%s'\n";

    assertThat(shell(restore.formatted(backups, directory.resolve("one"))).code()).isZero();
    assertThat(
            shell(restore.formatted(backups, directory.resolve("two")), "--keyspace", "users")
                .code())
        .isZero();
    for (String name : List.of("one", "two")) {
      assertThat(kv.run("keyspace", "list", "--data", directory.resolve(name)).out())
          .contains("default", "users");
    }
  }

  private Answer shell(String commands, Object... options) {
    return kv.withInput(commands).run("shell", "--data", directory.resolve("store"), options);
  }
}
