package dev.quoin.kv.cli.dev;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.cli.CommandLineFixture.Answer;
import dev.quoin.kv.cli.NodeProcess;
import dev.quoin.kv.spi.message.Feature;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.FreePorts;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code kv dev}, which starts a local cluster. */
class DevCommandTest {
  @TempDir Path directory;

  private final CommandLineFixture kv = new CommandLineFixture();

  @Test
  void devClusterFailsToStartWhenItsDirectoryIsLocked() throws Exception {
    int port = FreePorts.next(1);
    try (AutoCloseable running = Platform.system().files().lock(directory.resolve("dev.lock"))) {
      Answer second = kv.run("dev", "--data", directory, "--port", port);
      assertThat(second.code()).isEqualTo(3);
      assertThat(second.err()).contains("another cluster is running in " + directory);
      // Scripts wait for this word.
      assertThat(second.out() + second.err()).doesNotContain("ready");
    }
  }

  @Test
  void devClusterKeepsServingAfterOneNodeIsKilled() throws Exception {
    Path err = directory.resolve("err");
    Process dev =
        new ProcessBuilder(NodeProcess.command("dev", "--data", "" + directory, "--port", "0"))
            .redirectError(err.toFile())
            .start();
    Map<String, ProcessHandle> nodes = new HashMap<>();
    try (BufferedReader out = dev.inputReader(UTF_8)) {
      String endpoints = endpointsOnceReady(out, nodes);
      assertThat(nodes).hasSize(3);
      assertThat(Files.readString(err)).doesNotContain("cannot reach node");
      assertThat(kv.run("put", "k", "v", "--endpoints", endpoints).code()).isZero();

      ProcessHandle killed = nodes.remove("n2");
      killed.destroyForcibly();
      Awaits.until(
          "the exit message with the restart command",
          () ->
              Files.readString(err)
                  .contains("n2 exited with code 137; restart it with 'kv server --config"));
      assertThat(kv.run("get", "k", "--endpoints", endpoints).out()).isEqualTo("v");

      kv.succeed("keyspace", "create", "users", "--endpoints", endpoints);
      assertThat(kv.run("keyspace", "list", "--endpoints", endpoints).out()).contains("users");
      kv.succeed("keyspace", "drop", "users", "--endpoints", endpoints);

      dev.toHandle().destroy();
      assertThat(dev.waitFor()).as(Files.readString(err)).isEqualTo(128 + 15);
      assertThat(nodes.values()).noneMatch(ProcessHandle::isAlive);
    } finally {
      dev.destroyForcibly();
      nodes.values().forEach(ProcessHandle::destroyForcibly);
    }
    Answer others = kv.run("dev", "--data", directory, "--nodes", "2", "--port", "0");
    assertThat(others.code()).isEqualTo(2);
    assertThat(others.err()).contains("was created by 'kv dev --nodes 3");
  }

  @Test
  void devClusterRejectsTheDirectoryOfAStandaloneStore() {
    kv.run("put", "k", "v", "--data", directory);
    for (int nodes : new int[] {1, 3}) {
      Answer dev = kv.run("dev", "--data", directory, "--nodes", nodes, "--port", "0");
      assertThat(dev.code()).isEqualTo(2);
      assertThat(dev.err()).contains("contains a standalone store", "another --data");
    }
    assertThat(kv.run("get", "k", "--data", directory).out()).isEqualTo("v");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--in-process", "--nodes=1"})
  @Tag("integration")
  void singleProcessDevClusterServesDataAndAdminCommands(String option) throws Exception {
    Process dev =
        new ProcessBuilder(
                NodeProcess.command("dev", option, "--data", "" + directory, "--port", "0"))
            .redirectError(directory.resolve("err").toFile())
            .start();
    try (BufferedReader out = dev.inputReader(UTF_8)) {
      String endpoints = endpointsOnceReady(out, new HashMap<>());
      assertThat(kv.run("put", "k", "v", "--endpoints", endpoints).code()).isZero();
      for (String form : List.of("table", "json")) {
        kv.succeed("status", "--endpoints", endpoints, "-w", form);
      }
      assertThat(kv.run("keyspace", "list", "--endpoints", endpoints).out()).contains("default");
      checkUpgrade(endpoints, option.equals("--nodes=1"));
      if (!option.equals("--nodes=1")) {
        usePool(endpoints);
      }
      dev.toHandle().destroy();
      assertThat(dev.waitFor()).isEqualTo(128 + 15);
    } finally {
      dev.destroyForcibly();
    }
  }

  @Test
  @Tag("integration")
  void devClusterBecomesReadyWithLoginsEnabledInItsFiles() throws Exception {
    int port = FreePorts.next(24);
    Path password = Files.writeString(directory.resolve("password"), "a-long-test-password");
    for (DevNode node : DevNode.writeConfigs(directory, 3, "mmap", port, DevSecurity.NONE)) {
      Files.writeString(
          node.config(),
          """
          quoin.security { enabled = true, administrator.password = a-long-test-password }
          quoin.cluster.peer.trusted-network = true
          """,
          StandardOpenOption.APPEND);
    }
    Path output = directory.resolve("output");
    Process dev =
        new ProcessBuilder(
                NodeProcess.command(
                    "dev", "--in-process", "--data", "" + directory, "--port", "" + port))
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      Awaits.until(
          "the ready line", () -> !dev.isAlive() || Files.readString(output).contains("ready: "));
      assertThat(output).content().contains("ready: --endpoints");

      Object[] put = {"put", "k", "v", "--endpoints", "localhost:" + port};
      assertThat(kv.run(put).err()).contains("authenticate with");
      kv.succeed(put, "--user", "admin", "--password-file", password);
    } finally {
      dev.destroyForcibly().waitFor();
    }
  }

  /** Creates an eventually consistent pool, then writes, reads and deletes a key in it. */
  private void usePool(String endpoints) {
    for (String command :
        List.of(
            "pool create carts --mode eventual --shards 2",
            "keyspace create carts --pool carts",
            "put k old --keyspace carts",
            "put k new --ack strong --keyspace carts")) {
      Answer done = kv.run((Object[]) (command + " --endpoints " + endpoints).split(" "));
      assertThat(done.code()).as(command + ": " + done.err()).isZero();
    }
    Answer read =
        kv.run(
            "get", "k", "--consistency", "quorum", "--keyspace", "carts", "--endpoints", endpoints);
    assertThat(read.out()).isEqualTo("new");
    assertThat(kv.run("pool", "list", "--endpoints", endpoints).out())
        .contains("carts\teventual\t2\t1");
    assertThat(kv.run("status", "--endpoints", endpoints).out())
        .contains("pool carts, as seen by n1");
    Answer wrong = kv.run("pool", "create", "x", "--mode", "loose", "--endpoints", endpoints);
    assertThat(wrong.code()).isEqualTo(2);
    assertThat(wrong.err()).contains("mode: loose (expected: raft or eventual)");
    assertThat(
            kv.run("del", "k", "--ack", "strong", "--keyspace", "carts", "--endpoints", endpoints)
                .code())
        .isZero();
  }

  /** Reads output up to the ready line, collects the node processes and returns the endpoints. */
  private static String endpointsOnceReady(BufferedReader out, Map<String, ProcessHandle> nodes)
      throws IOException {
    String ready = "ready: --endpoints ";
    String console = "";
    String previous = "";
    String line = out.readLine();
    while (line != null && !line.startsWith(ready)) {
      previous = line;
      String[] words = line.split(" ", -1);
      console = line.startsWith("console: ") ? line : console;
      if (line.contains(" is process ")) {
        nodes.put(words[0], ProcessHandle.of(Long.parseLong(words[3])).orElseThrow());
      }
      line = out.readLine();
    }
    assertThat(console).matches("console: http://localhost:[0-9]+/console");
    assertThat(previous).contains("kv put user:1 Alice --endpoints localhost:");
    assertThat(line).isNotNull();
    return line.substring(ready.length());
  }

  @Test
  void devClusterRejectsPortsOutOfRange() {
    assertThat(kv.run("dev", "--data", directory, "--port", "70000").err()).contains("65534");
    assertThat(kv.run("dev", "--data", directory, "--port", "65530").err()).contains("3 nodes");
  }

  @Test
  void devClusterReportsAPortThatIsInUse() throws Exception {
    int first = FreePorts.next(24);
    // The peer port of the second node.
    try (ServerSocket other = new ServerSocket(first + 12, 1, InetAddress.getLoopbackAddress())) {
      Answer dev = kv.run("dev", "--data", directory, "--port", first);
      assertThat(dev.code()).isEqualTo(3);
      assertThat(dev.err())
          .contains("n2 cannot listen on localhost:" + other.getLocalPort())
          .contains("the port is in use", "choose another port");
    }
  }

  private void checkUpgrade(String endpoints, boolean isSingle) {
    Answer stop = kv.run("upgrade", "check", "--wait", 60, "--endpoints", endpoints);
    assertThat(stop.code()).as(stop.err()).isEqualTo(isSingle ? 2 : 0);
    if (!isSingle) {
      assertThat(stop.out()).containsPattern("safe to stop a node: +yes");
      Answer finish =
          kv.run(
              "upgrade",
              "check",
              "--for",
              "finish",
              "--wait",
              60,
              "-w",
              "json",
              "--endpoints",
              endpoints);
      assertThat(finish.code()).as(finish.err()).isZero();
      assertThat(finish.out())
          .contains("\"canFinish\":true", "\"featureLevel\":" + Feature.LATEST_LEVEL);
    }
  }

  @Test
  @Tag("campaign")
  @Timeout(120)
  void secureDevNodePrintsItsPasswordAndBecomesReady() throws Exception {
    List<String> command =
        NodeProcess.command(
            "dev", "--nodes", "1", "--secure", "--data", "" + directory, "--port", "0");
    Process dev = new ProcessBuilder(command).redirectErrorStream(true).start();
    try (BufferedReader out = dev.inputReader(UTF_8)) {
      assertThat(
              out.lines()
                  .filter(line -> line.contains("password: ") || line.startsWith("ready"))
                  .limit(2))
          .hasSize(2);
    } finally {
      dev.destroy();
      dev.waitFor();
    }
  }
}
