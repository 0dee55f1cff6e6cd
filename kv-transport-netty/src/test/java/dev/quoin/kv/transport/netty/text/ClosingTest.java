package dev.quoin.kv.transport.netty.text;

import static dev.quoin.kv.transport.netty.text.TextListener.expect;
import static dev.quoin.kv.transport.netty.text.TextListener.readAll;
import static dev.quoin.kv.transport.netty.text.TextListener.send;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.resp.testing.StoreHandler;
import dev.quoin.kv.tck.Awaits;
import java.net.Socket;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A node sends the replies to the commands that it has applied before it closes a connection. */
@Tag("integration")
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ClosingTest {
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
}
