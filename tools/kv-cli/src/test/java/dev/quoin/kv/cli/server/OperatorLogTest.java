package dev.quoin.kv.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.cli.NodeProcess;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What an operator does to real processes can be read from their logs. */
@Timeout(300)
@Tag("integration")
final class OperatorLogTest {
  private final int port = FreePorts.next(10);
  private final Map<Integer, NodeProcess> nodes = new HashMap<>();
  @TempDir Path directory;

  @AfterEach
  void kill() throws InterruptedException {
    for (NodeProcess node : nodes.values()) {
      node.kill();
    }
  }

  private void start(int node) throws IOException {
    String settings =
        """
        quoin {
          node.name = n%1$s
          store.data = "%2$s/n%1$s"
          listeners.main.endpoint = "127.0.0.1:%3$s"
          cluster.peer.endpoint = "127.0.0.1:%4$s"
          cluster.founders { n1 = "127.0.0.1:%5$s", n2 = "127.0.0.1:%6$s", n3 = "127.0.0.1:%7$s" }
        }
        """
            .formatted(node, directory, port + node, port + 5 + node, port + 6, port + 7, port + 8);
    Path file = Files.writeString(directory.resolve(node + ".conf"), settings);
    nodes.put(node, NodeProcess.serve(file, Map.of(), directory.resolve(node + ".log")));
  }

  private String log(int node) throws IOException {
    return Files.readString(directory.resolve(node + ".log"));
  }

  private void await(int node, String regex) throws Exception {
    Awaits.until(
        "n" + node + " to log: " + regex, () -> Pattern.compile(regex).matcher(log(node)).find());
  }

  private void kv(String command) {
    new CommandLineFixture()
        .succeed((Object[]) (command + " --endpoints 127.0.0.1:" + (port + 1)).split(" ", -1));
  }

  @Test
  void logTellsOfACrashABackupADrainAndASplit() throws Exception {
    for (int node = 1; node <= 3; node++) {
      start(node);
    }
    kv("upgrade check --wait 60");
    await(1, "INFO  node: node n1 is starting: Quoin \\d.*heap.*engine mmap.*authentication off");
    await(1, "node n1 is ready after");
    await(1, "leaders of . of 4 groups changed: n. leads");

    kv("put key top-secret");
    kv("backup create --to " + directory.resolve("backups"));
    assertThat(log(1) + log(2) + log(3))
        .contains("backup began", "backup finished after")
        .doesNotContain("shut down cleanly");

    nodes.get(2).kill();
    await(1, "WARN  cluster: lost contact with node n2");
    nodes.get(3).stop();
    assertThat(log(3).strip()).endsWith("node: stopped");
    await(1, "WARN  node: node n1 is no longer ready: .*leader");
    start(2);
    start(3);
    await(1, "node n2 is back after");
    await(1, "node n1 is ready again");
    assertThat(log(2)).contains("was not shut down cleanly");
    assertThat(log(3)).doesNotContain("was not shut down cleanly");

    start(4);
    await(1, "node n4 asks to join");
    kv("node add n4");
    await(1, "the move of group .* finished.*n4");
    kv("upgrade check --wait 60");
    kv("node drain n4 --wait");
    kv("node remove n4");
    await(1, "node n4 was removed");
    nodes.get(4).await(Duration.ofMinutes(1));
    assertThat(log(4)).contains("was removed").doesNotContain("check the disk", "KvException");

    kv("pool split default");
    await(1, "the split of pool default finished.*6 shards");
    assertThat(log(1).lines())
        .allMatch(line -> line.matches("\\S+Z [A-Z]+ +\\S+: .*") && !line.contains("top-secret"));
  }
}
