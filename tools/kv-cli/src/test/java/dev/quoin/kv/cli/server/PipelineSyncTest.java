package dev.quoin.kv.cli.server;

import static dev.quoin.kv.Bytes.utf8;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeSettings;
import dev.quoin.kv.spi.storage.ForwardingStorageEngine;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.tck.Awaits;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A Redis pipeline shares its syncs, and no reply leaves the node before its write is durable. */
@Timeout(60)
class PipelineSyncTest {
  private final AtomicInteger syncs = new AtomicInteger();

  /** Blocks every sync until it completes, and fails it if the result is false. */
  private volatile CompletableFuture<Boolean> disk = CompletableFuture.completedFuture(true);

  private EmbeddedKv kv;
  private Node node;
  private Socket client;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    kv =
        EmbeddedKv.open(
            new ForwardingStorageEngine(MmapEngine.open(MmapOptions.at(directory))) {
              @Override
              public void sync() {
                syncs.incrementAndGet();
                if (!disk.join()) {
                  throw KvException.inDoubt(
                      ErrorCode.IO_ERROR, "the disk has failed", new IOException());
                }
                super.sync();
              }
            });
    String listener = "quoin.listeners.main.endpoint = \"localhost:0\"";
    node =
        Node.builder().store(kv).settings(NodeSettings.parse(listener, "test", Map.of())).start();
    client = new Socket("localhost", node.endpoints().get("main").port());
    send("SET first 1\r\n");
    expect("+OK\r\n");
    syncs.set(0);
    disk = new CompletableFuture<>();
  }

  @AfterEach
  void stop() throws IOException {
    disk.complete(true);
    client.close();
    node.close();
    kv.close();
  }

  private void send(String commands) throws IOException {
    client.getOutputStream().write(commands.getBytes(UTF_8));
  }

  private void expect(String replies) throws IOException {
    assertThat(client.getInputStream().readNBytes(replies.length())).asString().isEqualTo(replies);
  }

  private boolean has(String key) {
    return kv.keyspace("default").get(utf8(key)).isPresent();
  }

  /** Waits until the node has executed a write, and checks that it has sent nothing. */
  private void awaitUnanswered(String key) throws Exception {
    Awaits.until("the node has written " + key, () -> has(key));
    try (Socket other = new Socket("localhost", client.getPort())) {
      other.getOutputStream().write("PING\r\n".getBytes(UTF_8));
      assertThat(other.getInputStream().read()).isEqualTo('+');
    }
    assertThat(client.getInputStream().available()).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "SET k# v;EXPIRE k# 99, +OK;:1",
    "HSET k# field v;EXPIRE k# 99, :1;:1",
    "INCR k#;EXPIRE k# 99, :1;:1",
    "SET k v#;GET first, +OK;$1;1",
    "MULTI;INCR k#;EXEC, +OK;+QUEUED;*1;:1"
  })
  void commandsThatAreReadyShareASync(String commands, String replies) throws Exception {
    StringBuilder pipeline = new StringBuilder();
    for (int i = 0; i < 20; i++) {
      pipeline.append(commands.replace("#", "" + i).replace(";", "\r\n")).append("\r\n");
    }
    send(pipeline + "SET last 1\r\n");
    awaitUnanswered("last");

    disk.complete(true);
    expect((replies + ";").replace(";", "\r\n").repeat(20) + "+OK\r\n");
    assertThat(syncs).hasValueBetween(1, 2);
  }

  @Test
  void failedSyncDisconnectsWithoutAReply() throws Exception {
    send("SET k 1\r\nSET k 2\r\nSET last 1\r\nGET k\r\n");
    awaitUnanswered("last");

    disk.complete(false);
    assertThat(client.getInputStream().readAllBytes()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void connectionEndsOnlyAfterTheSync(boolean quits) throws Exception {
    send("SET k 1\r\nSET k 2\r\nSET last 1\r\n" + (quits ? "QUIT\r\n" : ""));
    if (!quits) {
      client.shutdownOutput();
    }
    awaitUnanswered("last");

    disk.complete(true);
    assertThat(client.getInputStream().readAllBytes())
        .asString()
        .isEqualTo("+OK\r\n".repeat(quits ? 4 : 3));
  }

  @Test
  void stoppingNodeSendsTheHeldReplies() throws Exception {
    send("SET k 1\r\nSET k 2\r\nSET last 1\r\n");
    awaitUnanswered("last");
    CompletableFuture<Void> stopped = CompletableFuture.runAsync(node::close);
    Awaits.until("the node is stopping", () -> !node.isReady());

    disk.complete(true);
    expect("+OK\r\n".repeat(3));
    client.close();
    stopped.join();
  }

  @Test
  void largeRepliesMakeThePipelineWaitForItsSync() throws Exception {
    String value = "v".repeat(10_000);
    send("SET k " + value + "\r\n" + "GET k\r\n".repeat(100) + "SET last 1\r\n");
    awaitUnanswered("k");
    assertThat(has("last")).isFalse();

    disk.complete(true);
    expect("+OK\r\n" + ("$10000\r\n" + value + "\r\n").repeat(100) + "+OK\r\n");
  }
}
