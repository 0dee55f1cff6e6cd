package dev.quoin.kv.transport.grpc.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.Responder;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.transport.grpc.GrpcTransport;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The listener closes a connection whose client stops reading. gRPC alone would take at least 11
 * seconds to do so, or wait forever.
 */
@Tag("integration")
final class SilentReaderTest {
  private static final Duration STALL = Duration.ofSeconds(1);
  private static final Duration LIMIT = Duration.ofSeconds(8);
  private static final int HUGE_WINDOW = Integer.MAX_VALUE;
  private static final int UNKNOWN_FRAME = 0x20;

  /** Small enough that the queued pages never make the channel unwritable. */
  private static final Response PAGE =
      new Response.Page(
          List.of(new Entry(Bytes.utf8("k"), UnsafeBytes.wrap(new byte[4_096]), new Version(1, 0))),
          true);

  /** The reason why responses cannot be sent. */
  enum Reader {
    /** The flow control window is exhausted, but the socket buffers are not full. */
    WITHOUT_WINDOW,
    /** The socket buffers are full. */
    WITH_FULL_SOCKETS,
    /** The socket buffers are full, and the client keeps sending frames. */
    STILL_SENDING
  }

  private static void answer(RequestContext context, Request request, Responder responder) {
    Runnable pages =
        () -> {
          while (responder.isReady()) {
            responder.answer(PAGE, false);
          }
        };
    responder.onReady(pages);
    pages.run();
  }

  @ParameterizedTest
  @EnumSource(Reader.class)
  void clientThatStopsReadingIsDisconnectedAfterTheStallTimeout(Reader reader) throws Exception {
    ListenOptions options =
        ListenOptions.at(new Endpoint("127.0.0.1", 0)).timeouts(Duration.ofSeconds(30), STALL);
    try (Listener listener = GrpcTransport.server().listen(options, SilentReaderTest::answer);
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), listener.endpoint().port())) {
      Http2Bytes scan = new Http2Bytes();
      scan = reader == Reader.WITHOUT_WINDOW ? scan.begin() : scan.begin(HUGE_WINDOW);
      socket
          .getOutputStream()
          .write(scan.call(1, "/quoin.kv.v1.Kv/Scan", new byte[0]).toByteArray());
      Awaits.until("the connection is accepted", () -> listener.connections() == 1);
      long began = System.nanoTime();
      byte[] frame = new Http2Bytes().frame(UNKNOWN_FRAME, 0, 0, new byte[0]).toByteArray();
      Awaits.until(
          "the connection is closed",
          () -> {
            if (reader == Reader.STILL_SENDING) {
              send(socket, frame);
            }
            return listener.connections() == 0;
          });
      assertThat(Duration.ofNanos(System.nanoTime() - began)).isLessThan(LIMIT);
    }
  }

  private static void send(Socket socket, byte[] frame) {
    try {
      socket.getOutputStream().write(frame);
    } catch (IOException closed) {
      Thread.onSpinWait();
    }
  }
}
