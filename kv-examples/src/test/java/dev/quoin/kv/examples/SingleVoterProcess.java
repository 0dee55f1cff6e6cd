package dev.quoin.kv.examples;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeSettings;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.FreePorts;
import dev.quoin.kv.tck.internal.TestJvm;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A cluster of one node on the example's consensus, in a process without MicroRaft's jar. */
final class SingleVoterProcess implements AutoCloseable {
  private final Path directory;
  private final int port = FreePorts.next(2);
  private Process process;

  SingleVoterProcess(Path directory) throws Exception {
    this.directory = directory;
    this.process = start();
  }

  public static void main(String[] arguments) throws InterruptedException {
    try (Node node =
        Node.builder().settings(NodeSettings.parse(arguments[0], "test", Map.of())).start()) {
      // The limit ends a process whose test was itself killed.
      Thread.sleep(Duration.ofMinutes(10).toMillis());
    }
  }

  static String settings(String name, Path data, int port, String more) {
    return """
    quoin.node.name = %1$s
    quoin.store.data = "%2$s"
    quoin.listeners.main.endpoint = "127.0.0.1:%3$s"
    quoin.cluster.founders.%1$s = "127.0.0.1:%4$s"
    %5$s
    """
        .formatted(name, data.resolve(name).toString().replace('\\', '/'), port, port + 1, more);
  }

  private Process start() throws Exception {
    String settings =
        settings(
            "n1",
            directory,
            port,
            "quoin.cluster { consensus = single-voter, shards = 1, log-size = 1MiB }");
    Path output = directory.resolve("output");
    Process started =
        new TestJvm(List.of("-XX:TieredStopAtLevel=1"), SingleVoterProcess.class, settings)
            .without("microraft")
            .start(output);
    boolean isServing = false;
    try (Kv kv = client()) {
      Awaits.until(() -> !started.isAlive() || serves(kv));
      assertThat(started.isAlive())
          .as("the node runs; output: %s", Files.readString(output))
          .isTrue();
      isServing = true;
      return started;
    } finally {
      if (!isServing) {
        started.destroyForcibly();
      }
    }
  }

  private static boolean serves(Kv kv) {
    try {
      return kv.keyspace(Kv.DEFAULT_KEYSPACE)
          .withTimeout(Duration.ofSeconds(1))
          .get(utf8("absent"))
          .isEmpty();
    } catch (KvException e) {
      return false;
    }
  }

  KvClient client() {
    return KvClient.builder()
        .transport(NettyTransport.client())
        .endpoints("127.0.0.1:" + port)
        .build();
  }

  /** Kills the process as {@code kill -9} does, and starts another on its directory. */
  void crash() throws Exception {
    close();
    process = start();
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
