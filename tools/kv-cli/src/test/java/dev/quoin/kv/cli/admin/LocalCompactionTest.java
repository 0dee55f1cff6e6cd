package dev.quoin.kv.cli.admin;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.cli.CommandLineFixture.Answer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code kv compact} on a local store. */
class LocalCompactionTest {
  @TempDir Path data;
  private final CommandLineFixture kv = new CommandLineFixture();

  private String succeed(Object... words) {
    return kv.succeed(words, "--data", data).out();
  }

  @ParameterizedTest
  @ValueSource(strings = {"mmap", "rocks", "lmdb"})
  void compactKeepsLiveEntries(String engine) {
    succeed("put", "a", "1", "--engine", engine);
    succeed("put", "b", "2");
    succeed("del", "a");
    assertThat(succeed("compact")).isEqualTo("OK\n");
    assertThat(succeed("compact", "-w", "json")).contains("\"compacted\":\"\"");
    assertThat(succeed("scan")).isEqualTo("b\t2\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"mmap", "rocks"})
  void compactRemovesADeletedValueFromTheDisk(String engine) throws IOException {
    // Random, so that compression cannot hide the value.
    byte[] random = new byte[300_000];
    new SplittableRandom(1).nextBytes(random);
    String value = Base64.getEncoder().encodeToString(random);
    succeed("put", "a", value, "--engine", engine);
    succeed("del", "a");
    assertThat(isOnDisk(value.substring(0, 16))).isTrue();
    succeed("compact");
    assertThat(isOnDisk(value.substring(0, 16))).isFalse();
  }

  @Test
  void compactInAShellLeavesItsStoreOpen() {
    kv.withInput("put a 1\ncompact\nget a\n");
    assertThat(succeed("shell")).isEqualTo("OK\nOK\n1\n");
  }

  @Test
  void compactRejectsAMissingStoreAndANodeName() {
    Answer missing = kv.run("compact", "--data", data);
    assertThat(missing.code()).isEqualTo(2);
    assertThat(missing.err()).contains("no store at");
    assertThat(data).isEmptyDirectory();

    succeed("put", "a", "1");
    Answer named = kv.run("compact", "--node", "n1", "--data", data);
    assertThat(named.code()).isEqualTo(2);
    assertThat(named.err()).contains("--node requires a cluster");
  }

  private boolean isOnDisk(String text) throws IOException {
    try (Stream<Path> all = Files.walk(data)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        if (Files.readString(file, ISO_8859_1).contains(text)) {
          return true;
        }
      }
      return false;
    }
  }
}
