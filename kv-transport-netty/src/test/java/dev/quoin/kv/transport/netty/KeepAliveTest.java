package dev.quoin.kv.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.transport.netty.codec.Hello;
import dev.quoin.kv.transport.netty.codec.Welcome;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class KeepAliveTest {
  private static final Duration LONG = Duration.ofSeconds(10);
  private static final NettyOptions IMPATIENT =
      NettyOptions.builder().keepAlive(Duration.ofMillis(100)).build();

  /** A machine whose power goes off is a socket that says nothing and closes nothing. */
  @Test
  void aNodeThatIsSilentForTooLongIsTakenForDead() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        ClientTransport client = NettyTransport.client(IMPATIENT)) {
      Endpoint endpoint = new Endpoint("127.0.0.1", server.getLocalPort());
      CompletableFuture<Connection> connecting = client.connect(endpoint, LONG);
      try (Socket socket = server.accept()) {
        ByteBuf welcome = Unpooled.buffer();
        Welcome.of(1 << 20, "").write(welcome);
        socket.getOutputStream().write(ByteBufUtil.getBytes(welcome));
        Connection connection = connecting.get();
        Told told = Told.of(connection, new Request.Ping(), LONG);
        KvException failure = told.failure();
        assertThat(failure.code()).isEqualTo(ErrorCode.UNAVAILABLE);
        assertThat(failure).hasMessageContaining("no data received for more than 200 ms");
        assertThat(connection.isOpen()).isFalse();
      }
    }
  }

  @Test
  void aNodeThatAnswersPingsIsNot() throws Exception {
    CompletableFuture<Runnable> later = new CompletableFuture<>();
    try (Listener listener =
            NettyTransport.server()
                .listen(
                    ListenOptions.at(new Endpoint("127.0.0.1", 0)),
                    (context, request, responder) ->
                        later.complete(() -> responder.answer(Response.Done.INSTANCE, true)));
        ClientTransport client = NettyTransport.client(IMPATIENT)) {
      Connection connection = client.connect(listener.endpoint(), LONG).get();
      Told told = Told.of(connection, new Request.Ping(), LONG);
      Runnable answer = later.get();
      // Some ten silences, each of which would be the end without the pongs.
      CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS).execute(answer);
      assertThat(told.answer()).isEqualTo(new Response.Done());
    }
  }

  @Test
  void aServerOfLinesIsShownAsItIs() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        ClientTransport client = NettyTransport.client()) {
      Endpoint endpoint = new Endpoint("127.0.0.1", server.getLocalPort());
      CompletableFuture<Connection> connecting = client.connect(endpoint, LONG);
      try (Socket socket = server.accept()) {
        ByteBuf hello = Unpooled.buffer();
        Hello.of(1 << 20, Hello.CLIENT, "", "").write(hello);
        assertThat(socket.getInputStream().read()).isEqualTo(hello.getUnsignedByte(0));
        socket
            .getOutputStream()
            .write("-ERR unknown command\r\n".getBytes(StandardCharsets.US_ASCII));
        assertThat(connecting)
            .failsWithin(LONG)
            .withThrowableThat()
            .withMessageContaining(
                endpoint
                    + " does not use the native protocol; it responded with '-ERR unknown"
                    + " command'");
      }
    }
  }
}
