package dev.quoin.kv.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.cli.CommandLineFixture.Answer;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands that only read a local store change none of its files. */
@Timeout(120)
class ReadingCommandsTest {
  @TempDir Path directory;
  private final CommandLineFixture kv = new CommandLineFixture();

  private Path data() {
    return directory.resolve("store");
  }

  private String succeed(Object... words) {
    return kv.succeed(words, "--data", data()).out();
  }

  private String backUp() {
    return succeed("backup", "create", "--to", directory.resolve("backups"), "-w", "json");
  }

  @ParameterizedTest
  @ValueSource(strings = {"mmap", "rocks", "lmdb"})
  void readingAClosedStoreChangesNoFile(String engine) throws IOException {
    succeed("put", "a", "1", "--engine", engine);
    backUp();
    succeed("put", "b", "2", "--ttl", "1h");
    succeed("put", "expired", "3", "--ttl", "1ms");
    assertReadsChangeNoFile();
  }

  @ParameterizedTest
  @ValueSource(strings = {"mmap", "rocks", "lmdb"})
  @Tag("integration")
  void readingAfterAKillSeesAcknowledgedWritesAndChangesNoFile(String engine) throws Exception {
    succeed("put", "a", "old", "--engine", engine);
    succeed("put", "deleted", "3");
    backUp();
    killShellAfter("put a 1", "put b 2 --ttl 1h", "del deleted");
    assertReadsChangeNoFile();
  }

  @Test
  void readingAStoreWhoseCreationWasInterruptedSaysHowToCompleteIt() throws IOException {
    MmapEngine.open(MmapOptions.at(data())).close();
    Map<Path, String> before = files();
    Answer answer = kv.run("count", "--data", data());
    assertThat(answer.code()).isEqualTo(2);
    assertThat(answer.err()).contains("'kv put' or 'kv load' completes it");
    assertThat(files()).isEqualTo(before);
    succeed("put", "a", "1");
    assertThat(succeed("count")).isEqualTo("1\n");
  }

  private void assertReadsChangeNoFile() throws IOException {
    Map<Path, String> before = files();
    assertThat(succeed("get", "b")).isEqualTo("2");
    assertThat(kv.run("get", "a", "--keyspace", "absent", "--data", data()).code()).isEqualTo(1);
    assertThat(succeed("scan")).isEqualTo("a\t1\nb\t2\n");
    assertThat(succeed("count")).isEqualTo("2\n");
    assertThat(succeed("ttl", "a")).isEqualTo("never\n");
    assertThat(succeed("dump", "--format", "json")).hasLineCount(2).contains("expires");
    assertThat(succeed("verify")).contains("0 damaged");
    assertThat(succeed("keyspace", "list")).contains("default");
    succeed("user", "list");
    succeed("role", "list");
    backUp();
    assertThat(files()).isEqualTo(before);

    Path restored = directory.resolve("restored");
    kv.succeed("restore", "--from", directory.resolve("backups"), "--data", restored);
    assertThat(kv.succeed("scan", "--data", restored).out()).isEqualTo("a\t1\nb\t2\n");
  }

  /** Returns the modification time of the store's directory and files, with their checksums. */
  private Map<Path, String> files() throws IOException {
    Map<Path, String> files = new TreeMap<>();
    try (Stream<Path> all = Files.walk(data())) {
      for (Path file : all.toList()) {
        CRC32C checksum = new CRC32C();
        if (Files.isRegularFile(file)) {
          try (InputStream in = new CheckedInputStream(Files.newInputStream(file), checksum)) {
            in.transferTo(OutputStream.nullOutputStream());
          }
        }
        files.put(file, Files.getLastModifiedTime(file) + " " + checksum.getValue());
      }
    }
    return files;
  }

  /** Runs commands in a shell process, and kills it once it has answered all of them. */
  private void killShellAfter(String... lines) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(argument -> argument.startsWith("--") || argument.startsWith("-X"))
        .forEach(command::add);
    command.add("-XX:TieredStopAtLevel=1");
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), Main.class.getName()));
    command.addAll(List.of("shell", "--data", data().toString()));
    Path errors = directory.resolve("errors");
    Process shell = new ProcessBuilder(command).redirectError(errors.toFile()).start();
    try (BufferedReader answers = shell.inputReader(UTF_8)) {
      for (String line : lines) {
        shell.getOutputStream().write((line + "\n").getBytes(UTF_8));
        shell.getOutputStream().flush();
        assertThat(answers.readLine()).as(Files.readString(errors)).isNotNull();
      }
    } finally {
      shell.destroyForcibly();
    }
    assertThat(shell.waitFor()).isNotZero();
  }
}
