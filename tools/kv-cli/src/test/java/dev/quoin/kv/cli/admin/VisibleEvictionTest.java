package dev.quoin.kv.cli.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.cli.CommandLineFixture.Answer;
import dev.quoin.kv.cli.NodeProcess;
import dev.quoin.kv.cli.TestNodes;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A capacity does not delete entries unnoticed. */
@Timeout(60)
final class VisibleEvictionTest {
  @TempDir Path directory;
  private final CommandLineFixture kv = new CommandLineFixture();

  private Object[] local() {
    return new Object[] {"--data", directory.resolve("store")};
  }

  private void load(Object[] store) {
    kv.withInput(
        IntStream.range(100, 200).mapToObj(i -> i + "\t1234567\n").collect(Collectors.joining()));
    kv.succeed("load", "-", store);
  }

  @Test
  void scriptNeedsYesOnlyIfEntriesWillBeDeleted() throws IOException {
    load(local());
    assertThat(kv.succeed("keyspace", "capacity", "default", "--bytes", 1000, local()).err())
        .isEmpty();

    // A script may leave its standard input open.
    try (PipedOutputStream script = new PipedOutputStream()) {
      kv.withInput(new PipedInputStream(script));
      Answer answer = kv.run("keyspace", "capacity", "default", "--bytes", 40, local());
      assertThat(answer.code()).isEqualTo(1);
      assertThat(answer.err()).contains("holds 100 entries", "deletes about 96", "--yes");
    }
    assertThat(kv.succeed("count", local()).out()).isEqualTo("100\n");

    kv.succeed("keyspace", "capacity", "default", "--bytes", 40, "--yes", local());
    assertThat(kv.succeed("count", local()).out()).isEqualTo("4\n");
  }

  @Test
  void capacityThatALargeKeyspaceFitsNeedsNoAnswer() {
    kv.withInput(
        IntStream.range(0, 120_000).mapToObj(i -> i + "\t1\n").collect(Collectors.joining()));
    kv.succeed("load", "-", local());
    assertThat(kv.succeed("keyspace", "capacity", "default", "--entries", 120_000, local()).err())
        .isEmpty();
    assertThat(kv.run("keyspace", "capacity", "default", "--entries", 119_999, local()).code())
        .isEqualTo(1);
  }

  @Test
  void capacitySaysThatItHasCreatedAKeyspace() {
    load(local());
    assertThat(kv.succeed("keyspace", "capacity", "defualt", "--entries", 5, local()).err())
        .contains("created keyspace defualt");
  }

  @ParameterizedTest
  @CsvSource({"no, 100", "yes, 4"})
  @Tag("integration")
  void terminalIsAskedFirst(String answer, int left) throws Exception {
    load(local());
    List<String> command =
        NodeProcess.command(
            "keyspace",
            "capacity",
            "default",
            "--entries",
            "4",
            "--data",
            directory.resolve("store").toString());
    command.addAll(1, List.of("-Dquoin.kv.typed=true", "-Dquoin.kv.shown=true"));
    Process process =
        new ProcessBuilder(command)
            .redirectInput(Files.writeString(directory.resolve("answer"), answer + "\n").toFile())
            .redirectErrorStream(true)
            .start();

    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(output).contains("deletes about 96", "(yes/no)");
    assertThat(output.contains("is evicting its oldest entries")).isEqualTo(answer.equals("yes"));
    assertThat(process.waitFor() == 0).isEqualTo(answer.equals("yes"));
    assertThat(kv.succeed("count", local()).out()).isEqualTo(left + "\n");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("integration")
  void infoAndMetricsShowTheCapacityAndTheEvictions(boolean isCluster) throws Exception {
    String config =
        """
        quoin.node.name = n1
        quoin.store.data = "%s"
        quoin.listeners.main.endpoint = "localhost:0"
        quoin.listeners.http { transport = http, endpoint = "localhost:0" }
        """
            .formatted(directory);
    String cluster =
        "quoin.cluster { shards = 1, founders.n1 = \"localhost:%s\" }".formatted(FreePorts.next(1));
    try (Node node = TestNodes.start(isCluster ? config + cluster : config)) {
      Object[] store = {"--endpoints", node.endpoints().get("main")};
      Awaits.until(() -> kv.run("count", store).code() == 0);
      load(store);
      kv.succeed("keyspace", "capacity", "default", "--entries", 4, "--yes", store);
      Awaits.until(() -> "96".equals(node.facts().get("evictions_default")));

      assertThat(info(node)).contains("evicted_keys:96", "capacity_default:4 entries");
      assertThat(metrics(node))
          .containsPattern("quoin_keyspace_evictions_total\\{keyspace=.default.*} 96")
          .containsPattern("quoin_keyspace_capacity_entries\\{keyspace=.default.*} 4");

      kv.succeed("keyspace", "capacity", "default", "--remove", store);
      Awaits.until(() -> !node.facts().containsKey("capacity_default"));
      assertThat(metrics(node)).doesNotContain("quoin_keyspace_");
    }
  }

  private static String info(Node node) throws IOException {
    try (Socket socket = new Socket("localhost", node.endpoints().get("main").port())) {
      socket.getOutputStream().write("*1\r\n$4\r\nINFO\r\n*1\r\n$4\r\nQUIT\r\n".getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  private static String metrics(Node node) throws IOException {
    URI address = URI.create("http://" + node.endpoints().get("http") + "/metrics");
    try (InputStream in = address.toURL().openStream()) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }
}
