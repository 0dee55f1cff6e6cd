package dev.quoin.kv.transport.netty.text;

import static dev.quoin.kv.transport.netty.text.TextListener.expect;
import static dev.quoin.kv.transport.netty.text.TextListener.keepSending;
import static dev.quoin.kv.transport.netty.text.TextListener.readAll;
import static dev.quoin.kv.transport.netty.text.TextListener.send;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.resp.testing.StoreHandler;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.tck.Awaits;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node sends the replies to the commands that it has applied before it closes a connection. */
@Tag("integration")
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ClosingTest {
  private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(30);

  private final StoreHandler store = new StoreHandler();

  /** Only replies that just exceed the socket's buffers are queued when QUIT runs. */
  @Test
  void clientThatHalfClosesAfterQuitGetsEveryReply() throws Exception {
    try (TextListener node = new TextListener(store)) {
      String page = node.storePage(50_000);
      Socket other = node.connect();
      for (int gets = 1; gets <= 100; gets++) {
        Socket script = node.connect();
        send(script, "GET page\r\n".repeat(gets) + "QUIT\r\n");
        awaitEventLoop(other);
        script.shutdownOutput();
        awaitEventLoop(other);
        assertThat(readAll(script).length()).isEqualTo(gets * page.length() + "+OK\r\n".length());
      }
    }
  }

  /** Returns once the only event loop has handled the input that it had before. */
  private static void awaitEventLoop(Socket socket) throws Exception {
    for (int i = 0; i < 8; i++) {
      send(socket, "PING\r\n");
      expect(socket, "+PONG\r\n");
    }
  }

  @Test
  void clientThatHalfClosesAfterQuitAndNeverReadsIsDisconnected() throws Exception {
    Duration second = Duration.ofSeconds(1);
    try (TextListener node =
        new TextListener(store, TextListener.DEFAULTS.timeouts(second, second))) {
      node.storePage(50_000);
      for (int gets = 2; gets <= 100; gets += 2) {
        Socket script = node.connect();
        send(script, "GET page\r\n".repeat(gets) + "QUIT\r\n");
        script.shutdownOutput();
        expect(script, "$");
      }
      Awaits.until("the node closes every connection", () -> node.listener.connections() == 0);
    }
  }

  private static CompletableFuture<Boolean> shutDown(TextListener node) {
    return CompletableFuture.supplyAsync(
        () -> node.listener.drain(SHUTDOWN_TIMEOUT), task -> new Thread(task).start());
  }

  private long views() {
    Request get = new Request.Get("default", Bytes.utf8("views"), ReadOptions.DEFAULT);
    return Long.parseLong(((Response.Found) store.execute(get)).entry().value().toUtf8());
  }

  /** The client needs several seconds for the replies in the kernel, and sends all the while. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "GET page\r\nINCR views\r\n",
        "{\"Get\":{\"key\":\"page\"}}\n{\"Incr\":{\"key\":\"views\"}}\n"
      })
  void slowReaderGetsAReplyToEveryAppliedCommandAtAShutdown(String view) throws Exception {
    try (TextListener node = new TextListener(store)) {
      node.storePage(20_000);
      Socket socket = node.connect();
      BufferedReader in =
          new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1));
      send(socket, view.repeat(300));
      Awaits.until("the replies arrive", in::ready);
      // The first replies can leave before the node has read the later commands.
      try (Socket other = node.connect()) {
        awaitEventLoop(other);
      }
      CompletableFuture<Boolean> stopped = shutDown(node);

      long counted = 0;
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        if (line.matches(":\\d+|\\{\"Ok\":\\d+}")) {
          counted++;
          send(socket, view);
          Thread.sleep(15);
        }
      }
      socket.close();

      assertThat(counted).isGreaterThanOrEqualTo(300).isEqualTo(views());
      assertThat(stopped.get()).isTrue();
    }
  }

  @Test
  void clientThatReadsOnlyAfterSendingGetsItsRepliesAtAShutdown() throws Exception {
    try (TextListener node = new TextListener(store)) {
      String page = node.storePage(20_000);
      Socket socket = node.connect();
      Socket idle = node.connect();
      awaitEventLoop(idle);
      send(socket, "GET page\r\n".repeat(500) + "INCR views\r\n");
      awaitEventLoop(idle);
      CompletableFuture<Boolean> stopped = shutDown(node);
      assertThat(readAll(idle)).isEmpty();

      send(socket, "INCR views\r\n".repeat(3_000_000));

      assertThat(readAll(socket).equals(page.repeat(500) + ":1\r\n")).isTrue();
      assertThat(views()).isEqualTo(1);
      assertThat(stopped.get()).isTrue();
    }
  }

  @Test
  void shutdownDoesNotWaitForClientsThatNeitherReadNorClose() throws Exception {
    Duration hour = Duration.ofHours(1);
    try (TextListener node =
        new TextListener(store, TextListener.DEFAULTS.timeouts(Duration.ofSeconds(2), hour))) {
      node.storePage(20_000);
      Socket idle = node.connect();
      Socket stalled = node.connect();
      Socket sender = node.connect();
      send(stalled, "GET page\r\n".repeat(20));
      expect(stalled, "$");
      awaitEventLoop(sender);
      CompletableFuture<Void> sending = keepSending(sender, "PING\r\n", 10);
      awaitEventLoop(idle);

      assertThat(node.listener.drain(hour)).isTrue();

      assertThat(readAll(idle)).isEmpty();
      sending.get();
    }
  }

  /** Both timeouts are longer than the test may take. */
  @Test
  void shutdownDoesNotWaitForClientsThatOnlySend() throws Exception {
    Duration hour = Duration.ofHours(1);
    try (TextListener node = new TextListener(store, TextListener.DEFAULTS.timeouts(hour, hour))) {
      node.storePage(20_000);
      Socket importer = node.connect();
      Socket flooded = node.connect();
      send(flooded, "GET page\r\n".repeat(1_000));
      expect(flooded, "$");
      awaitEventLoop(importer);
      CompletableFuture<Void> importing = keepSending(importer, "SET row 1\r\n", 10);
      CompletableFuture<Void> pinging = keepSending(flooded, "PING\r\n", 10);

      assertThat(node.listener.drain(hour)).isTrue();

      CompletableFuture.allOf(importing, pinging).get();
    }
  }
}
