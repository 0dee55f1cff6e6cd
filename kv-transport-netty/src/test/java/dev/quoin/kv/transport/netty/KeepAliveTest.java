package dev.quoin.kv.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class KeepAliveTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final NettyOptions SHORT_KEEP_ALIVE =
      NettyOptions.builder().keepAlive(Duration.ofMillis(100)).build();

  /** After a power failure, the remote socket sends nothing and is never closed. */
  @Test
  @Tag("integration")
  void keepAliveClosesTheConnectionToASilentNode() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        ClientTransport client = NettyTransport.client(SHORT_KEEP_ALIVE)) {
      Endpoint endpoint = new Endpoint("127.0.0.1", server.getLocalPort());
      CompletableFuture<Connection> connecting = client.connect(endpoint, TIMEOUT);
      try (Socket socket = server.accept()) {
        ByteBuf welcome = Unpooled.buffer();
        Welcome.of(1 << 20, "").write(welcome);
        socket.getOutputStream().write(ByteBufUtil.getBytes(welcome));
        Connection connection = connecting.get();
        CallResult call = CallResult.of(connection, new Request.Ping(), TIMEOUT);
        KvException failure = call.failure();
        assertThat(failure.code()).isEqualTo(ErrorCode.UNAVAILABLE);
        assertThat(failure).hasMessageContaining("no data received for more than 200 ms");
        assertThat(connection.isOpen()).isFalse();
      }
    }
  }

  @Test
  @Tag("integration")
  void slowCallSurvivesWhileTheNodeAnswersKeepAlivePings() throws Exception {
    CompletableFuture<Runnable> pendingAnswer = new CompletableFuture<>();
    try (Listener listener =
            NettyTransport.server()
                .listen(
                    ListenOptions.at(new Endpoint("127.0.0.1", 0)),
                    (context, request, responder) ->
                        pendingAnswer.complete(
                            () -> responder.answer(Response.Done.INSTANCE, true)));
        ClientTransport client = NettyTransport.client(SHORT_KEEP_ALIVE)) {
      Connection connection = client.connect(listener.endpoint(), TIMEOUT).get();
      CallResult call = CallResult.of(connection, new Request.Ping(), TIMEOUT);
      Runnable answer = pendingAnswer.get();
      // About ten keep-alive intervals, which the connection survives only because of the pongs.
      CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS).execute(answer);
      assertThat(call.answer()).isEqualTo(new Response.Done());
    }
  }

  /** The keys of this request count for more memory than a connection may hold. */
  @Test
  @Tag("integration")
  void slowCallSurvivesWhileItsSizePausesTheConnection() throws Exception {
    Batch.Builder batch = Batch.builder();
    for (int i = 0; i < 110_000; i++) {
      batch.put(Bytes.utf8("edge/" + i), Bytes.utf8("0123456789"));
    }
    try (Listener listener =
            NettyTransport.server()
                .listen(
                    ListenOptions.at(new Endpoint("127.0.0.1", 0)),
                    (_, _, responder) ->
                        CompletableFuture.delayedExecutor(4, TimeUnit.SECONDS)
                            .execute(() -> responder.answer(Response.Done.INSTANCE, true)));
        ClientTransport client =
            NettyTransport.client(
                NettyOptions.builder().keepAlive(Duration.ofSeconds(1)).build())) {
      Connection connection = client.connect(listener.endpoint(), TIMEOUT).get();
      Request large = new Request.Batch("default", batch.build());

      assertThat(CallResult.of(connection, large, Duration.ofSeconds(30)).answer())
          .isEqualTo(new Response.Done());
    }
  }

  @Test
  void connectToATextProtocolServerFailsAndQuotesItsReply() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        ClientTransport client = NettyTransport.client()) {
      Endpoint endpoint = new Endpoint("127.0.0.1", server.getLocalPort());
      CompletableFuture<Connection> connecting = client.connect(endpoint, TIMEOUT);
      try (Socket socket = server.accept()) {
        ByteBuf hello = Unpooled.buffer();
        Hello.of(1 << 20, Hello.CLIENT, "", "").write(hello);
        assertThat(socket.getInputStream().read()).isEqualTo(hello.getUnsignedByte(0));
        socket
            .getOutputStream()
            .write("-ERR unknown command\r\n".getBytes(StandardCharsets.US_ASCII));
        assertThat(connecting)
            .failsWithin(TIMEOUT)
            .withThrowableThat()
            .withMessageContaining(
                endpoint
                    + " does not use the native protocol; it responded with '-ERR unknown"
                    + " command'");
      }
    }
  }
}
