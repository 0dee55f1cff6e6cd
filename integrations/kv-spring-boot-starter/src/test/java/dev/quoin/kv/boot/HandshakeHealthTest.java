package dev.quoin.kv.boot;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The health of a client whose endpoint is not a node. */
@Timeout(60)
class HandshakeHealthTest {
  @Test
  void failedHandshakeIsDownRatherThanStandalone() throws IOException {
    try (ServerSocket server = new ServerSocket(0, 16, InetAddress.getLoopbackAddress());
        KvClient client =
            KvClient.builder()
                .transport(NettyTransport.client())
                .endpoints("127.0.0.1:" + server.getLocalPort())
                .build()) {
      new Thread(() -> speakHttp(server)).start();

      StoreHealth health = StoreHealth.of(client);

      assertThat(health.isUp()).isFalse();
      assertThat(health.details().get("error")).asString().startsWith("UNSUPPORTED");
    }
  }

  private static void speakHttp(ServerSocket server) {
    while (!server.isClosed()) {
      try (Socket socket = server.accept()) {
        socket.getOutputStream().write("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(US_ASCII));
        socket.getInputStream().transferTo(OutputStream.nullOutputStream());
      } catch (IOException e) {
        // The client reset the connection, or the test has ended.
      }
    }
  }
}
