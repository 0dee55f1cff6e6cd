package dev.quoin.kv.transport.netty.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.listener.loop.EventLoops;
import dev.quoin.kv.listener.server.ListenerContext;
import dev.quoin.kv.listener.server.MemoryBudget;
import dev.quoin.kv.listener.server.NettyServer;
import dev.quoin.kv.listener.text.TextConnection;
import dev.quoin.kv.resp.RespProtocol;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.transport.netty.json.JsonProtocol;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A listener for RESP and JSON lines with one event loop, and the sockets of its clients. */
final class TextListener implements AutoCloseable {
  static final ListenOptions DEFAULTS = ListenOptions.at(new Endpoint("127.0.0.1", 0));

  final Listener listener;
  private final List<Socket> sockets = new ArrayList<>();

  TextListener(RequestHandler handler) {
    this(handler, DEFAULTS);
  }

  TextListener(RequestHandler handler, ListenOptions options) {
    this(handler, options, Platform.system().clock(), MemoryBudget.of(0, options.maxFrameBytes()));
  }

  TextListener(RequestHandler handler, ListenOptions options, Clock clock, MemoryBudget memory) {
    listener =
        new NettyServer(
                List.of(
                    new RespProtocol(Platform.system(), TextConnection.REQUEST_TIMEOUT),
                    new JsonProtocol(TextConnection.REQUEST_TIMEOUT)))
            .listen(
                EventLoops.open("test", 1, true),
                new ListenerContext(handler, options, clock, "default", memory));
  }

  /** Connects with a fixed receive buffer, so that unread replies soon wait in the node. */
  Socket connect() throws IOException {
    Socket socket = new Socket();
    sockets.add(socket);
    socket.setReceiveBufferSize(64 << 10);
    socket.setSoTimeout(30_000);
    socket.connect(
        new InetSocketAddress(InetAddress.getLoopbackAddress(), listener.endpoint().port()));
    return socket;
  }

  /** Stores a value under the key {@code page}, and returns RESP's reply to a GET of it. */
  String storePage(int bytes) throws IOException {
    String bulk = "$" + bytes + "\r\n" + "x".repeat(bytes) + "\r\n";
    try (Socket socket = connect()) {
      send(socket, "*3\r\n$3\r\nSET\r\n$4\r\npage\r\n" + bulk);
      expect(socket, "+OK\r\n");
    }
    return bulk;
  }

  static void send(Socket socket, String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(ISO_8859_1));
  }

  /** Sends the text again and again. The result completes when the connection is closed. */
  static CompletableFuture<Void> keepSending(Socket socket, String text, int pauseMillis) {
    return CompletableFuture.runAsync(
        () -> {
          try {
            while (true) {
              send(socket, text);
              Thread.sleep(pauseMillis);
            }
          } catch (IOException | InterruptedException expected) {
            // The connection is closed.
          }
        },
        task -> new Thread(task).start());
  }

  static void expect(Socket socket, String reply) throws IOException {
    assertThat(new String(socket.getInputStream().readNBytes(reply.length()), ISO_8859_1))
        .isEqualTo(reply);
  }

  static String readAll(Socket socket) throws IOException {
    return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
  }

  @Override
  public void close() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
    listener.close();
  }
}
