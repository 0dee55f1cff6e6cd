package dev.quoin.kv.cli.data;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.cli.CommandLineFixture;
import java.io.ByteArrayInputStream;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code kv del --prefix}, and the commands that show sizes. */
class PrefixAndSizeTest {
  @TempDir Path data;

  private final CommandLineFixture kv = new CommandLineFixture();

  private String succeed(Object... words) {
    return kv.succeed(words, "--data", data).out();
  }

  @BeforeEach
  void fill() {
    succeed("put", "a/1", "one");
    succeed("put", "a/2", "two");
    succeed("put", "b", "three");
  }

  @Test
  void prefixIsDeletedOnlyAfterAConfirmation() {
    var refused = kv.run("del", "--prefix", "a/", "--data", data);
    assertThat(refused.code()).isNotZero();
    assertThat(refused.err()).contains("Delete 2 entries", "--yes");
    assertThat(kv.run("del", "--prefix", "", "--yes", "--data", data).err()).contains("every key");
    assertThat(succeed("count")).isEqualTo("3\n");

    assertThat(succeed("del", "a/", "--prefix", "--yes")).isEqualTo("2\n");
    assertThat(succeed("del", "--prefix", "a/")).isEqualTo("0\n");
    kv.withInput("yes\n");
    assertThat(succeed("del", "--prefix", "b")).isEqualTo("1\n");
  }

  @Test
  void answerMayArriveOnAPipeAfterTheQuestion() {
    kv.withInput(
        new ByteArrayInputStream("yes\n".getBytes(UTF_8)) {
          @Override
          public synchronized int available() {
            return 0;
          }
        });

    assertThat(succeed("del", "--prefix", "a/")).isEqualTo("2\n");
  }

  @Test
  void countAndListShowTheBytesOfKeysAndValues() {
    assertThat(succeed("count", "--bytes", "--prefix", "a/")).isEqualTo("2\t12\n");
    assertThat(succeed("keyspace", "list", "--sizes")).containsPattern("default\\s+3\\s+18");
  }
}
