package dev.quoin.kv.cli.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.cli.NodeProcess;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Response;

/** Jedis sends a whole pipeline before it reads the first reply. The node has 256 MiB of heap. */
@Tag("integration")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class RedisPipelinesTest {
  private static final int TIMEOUT_MILLIS = (int) Duration.ofSeconds(30).toMillis();
  private static final String PAGE = "x".repeat(10_000);

  @TempDir private Path directory;

  private final int port = FreePorts.next(2);

  private NodeProcess serve(boolean isCluster) throws IOException {
    String text =
        """
        quoin.store { engine = mmap, data = "%s" }
        quoin.listeners.main { endpoint = "127.0.0.1:%d", write-stall-timeout = 8s }
        """
            .formatted(directory.resolve("data"), port);
    String cluster =
        """
        quoin.node.name = n1
        quoin.cluster { founders.n1 = "127.0.0.1:%d", shards = 3 }
        """
            .formatted(port + 1);
    Path config =
        Files.writeString(directory.resolve("node.conf"), isCluster ? text + cluster : text);
    return NodeProcess.serve(config, Map.of(), directory.resolve("node.err"));
  }

  private Jedis connect() throws Exception {
    Jedis jedis = new Jedis("127.0.0.1", port, TIMEOUT_MILLIS);
    Awaits.until("the node accepts writes", () -> isWritable(jedis));
    return jedis;
  }

  private static boolean isWritable(Jedis jedis) {
    try (Pipeline pipeline = jedis.pipelined()) {
      pipeline.set("page", PAGE);
      return pipeline.syncAndReturnAll().equals(List.of("OK"));
    }
  }

  private static void setAndGetInOnePipeline(Jedis jedis, int pairs) {
    List<Response<String>> replies = new ArrayList<>();
    try (Pipeline pipeline = jedis.pipelined()) {
      for (int i = 0; i < pairs; i++) {
        pipeline.set("page:" + i, i + PAGE);
        replies.add(pipeline.get("page:" + i));
      }
    }
    for (int i = 0; i < pairs; i++) {
      assertThat(replies.get(i).get()).isEqualTo(i + PAGE);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void longPipelineGetsEveryReply(boolean isCluster) throws Exception {
    try (NodeProcess node = serve(isCluster);
        Jedis jedis = connect()) {
      setAndGetInOnePipeline(jedis, 1_000);
      setAndGetInOnePipeline(jedis, 4_000);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void clientsThatNeverReadAreDisconnectedWhileOthersAreServed(boolean isCluster) throws Exception {
    try (NodeProcess node = serve(isCluster);
        Jedis jedis = connect()) {
      String large = "y".repeat(1_000_000);
      AtomicInteger disconnected = new AtomicInteger();
      for (int i = 0; i < 50; i++) {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        var _ =
            CompletableFuture.runAsync(
                    () -> sendUntilDisconnected(socket), task -> new Thread(task).start())
                .thenRun(disconnected::incrementAndGet);
      }

      while (disconnected.get() < 50) {
        assertThat(jedis.set("large", large)).isEqualTo("OK");
        assertThat(jedis.get("large")).isEqualTo(large);
      }
      setAndGetInOnePipeline(jedis, 1_000);
    }
  }

  private static void sendUntilDisconnected(Socket socket) {
    byte[] commands = "GET page\r\n".repeat(5_000).getBytes(UTF_8);
    try (socket) {
      while (true) {
        socket.getOutputStream().write(commands);
      }
    } catch (IOException expected) {
      // The node has closed the connection.
    }
  }
}
