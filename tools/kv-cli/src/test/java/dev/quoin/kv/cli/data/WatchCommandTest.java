package dev.quoin.kv.cli.data;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Watch;
import dev.quoin.kv.WatchOptions;
import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.cli.CommandLineFixture.Answer;
import dev.quoin.kv.cli.TestNodes;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.spi.runtime.Platform;
import java.io.BufferedReader;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the output of {@code kv watch} on a real node. */
@Timeout(120)
class WatchCommandTest {
  @TempDir Path directory;

  private final CommandLineFixture kv = new CommandLineFixture();

  private Node node() {
    return TestNodes.standaloneWithGrpc(directory.resolve("data"));
  }

  private static Object[] words(Node node, Object... words) {
    return new Object[] {words, "--keyspace", "users", "--endpoints", node.endpoints().get("main")};
  }

  /** Returns a token that resumes a watch from the current position, also with previous values. */
  private static String currentToken(Node node) {
    try (Kv client = TestNodes.client(node);
        Watch watch =
            client.keyspace("users").watch(KeyRange.all(), WatchOptions.DEFAULT.withPrevious())) {
      return watch.token();
    }
  }

  @Test
  void watchPrintsOneLinePerChangeInEveryOutputFormat() {
    try (Node node = node()) {
      String token = currentToken(node);
      kv.run(words(node, "put", "user:1", "Alice"));
      kv.run(words(node, "put", "other", "x"));
      kv.run(words(node, "put", "user:1", ""));
      kv.run(words(node, "del", "user:1"));
      Answer simple =
          kv.run(words(node, "watch", "--from", token, "--limit", 3, "--prefix", "user:"));
      assertThat(simple.out()).isEqualTo("user:1\tAlice\nuser:1\t\nuser:1\n");
      assertThat(simple.code()).isZero();
      Answer table = kv.run(words(node, "watch", "--from", token, "--limit", 4, "-w", "table"));
      assertThat(table.out().lines()).hasSize(5).first().asString().startsWith("KEY ");

      List<String> json =
          kv.run(words(node, "watch", "--from", token, "--limit", 4, "-w", "json", "--previous"))
              .out()
              .lines()
              .toList();
      assertThat(json.get(0))
          .startsWith("{\"key\":\"user:1\",\"value\":\"Alice\",\"version\":\"")
          .contains("\"time\":\"", "\"token\":\"");
      assertThat(json.get(3)).startsWith("{\"key\":\"user:1\",\"value\":null,");
      assertThat(json.get(2)).contains("\"previous\":\"Alice\"");
      String second = json.get(1).replaceFirst(".*\"token\":\"([^\"]*)\".*", "$1");
      Answer rest = kv.run(words(node, "watch", "--from", second, "--limit", 1));
      assertThat(rest.out()).isEqualTo("user:1\t\n");
    }
  }

  @Test
  void watchCommandPrintsEachChangeImmediatelyWithoutBuffering() throws Exception {
    try (Node node = node();
        PipedOutputStream out = new PipedOutputStream();
        BufferedReader lines =
            new BufferedReader(new InputStreamReader(new PipedInputStream(out), UTF_8))) {
      String token = currentToken(node);
      Object[] words =
          words(node, "watch", "--from", token, "--limit", 2, "--previous", "-w", "json");
      Terminal terminal =
          new Terminal(
              InputStream.nullInputStream(),
              new PrintStream(out, false, UTF_8),
              System.err,
              false,
              false);
      CompletableFuture<Integer> ended =
          CompletableFuture.supplyAsync(
              () -> CommandLineFixture.runOn(terminal, words),
              Platform.system().scheduler()::execute);
      kv.run(words(node, "put", "a", "1"));
      assertThat(lines.readLine()).contains("\"value\":\"1\"");
      assertThat(ended).isNotDone();
      kv.run(words(node, "put", "a", "2"));
      assertThat(lines.readLine()).contains("\"value\":\"2\",\"previous\":\"1\"");
      assertThat(ended.get(60, TimeUnit.SECONDS)).isZero();
    }
  }

  @Test
  void watchCommandRejectsInvalidOptionsAndStaleResumeTokens() {
    String token;
    try (Node node = node()) {
      token = currentToken(node);
      assertThat(kv.run(words(node, "watch", "--from", "*")).code()).isEqualTo(2);
      assertThat(kv.run(words(node, "watch", "--limit", -1)).code()).isEqualTo(2);
    }
    try (Node node = node()) {
      Answer gone = kv.run(words(node, "watch", "--from", token));
      assertThat(gone.code()).isEqualTo(1);
      assertThat(gone.err()).contains("start a new watch, then scan the range again");
    }
    Answer local = kv.run("watch", "--data", directory.resolve("data"));
    assertThat(local.code()).isEqualTo(2);
    assertThat(local.err()).contains("watch does not support --data");
  }

  @Test
  void watchCommandHelpOmitsOptionsThatApplyOnlyToEmbeddedStores() {
    for (Answer help : List.of(kv.run("watch", "--help"), kv.run("help", "watch"))) {
      assertThat(help.out()).contains("--endpoints").doesNotContain("--data", "--engine", "--set");
    }
  }
}
