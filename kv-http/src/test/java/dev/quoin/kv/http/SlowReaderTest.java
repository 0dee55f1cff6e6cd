package dev.quoin.kv.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.RequestHandler;
import java.io.BufferedInputStream;
import java.io.InputStream;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Who asks for much and reads little has the node wait with the rest. */
final class SlowReaderTest {
  private static final int ASKED = 100;
  private static final int VALUE_BYTES = 1 << 20;

  /** What the buffers of both sockets may hold. */
  private static final int MAX_AHEAD = 20;

  @Test
  void answersThatNobodyReadsAreNotMade() throws Exception {
    Bytes value = Bytes.copyOf(new byte[VALUE_BYTES]);
    AtomicInteger read = new AtomicInteger();
    RequestHandler handler =
        (context, request, responder) -> {
          if (request instanceof Request.Get get) {
            read.incrementAndGet();
            Entry entry = new Entry(get.key(), value, new Version(1, 0));
            responder.answer(new Response.Found(entry), true);
          } else {
            responder.answer(new Response.Lifetime(true, 0), true);
          }
        };
    ListenOptions anywhere = ListenOptions.at(new Endpoint("localhost", 0));
    try (Listener listener = HttpTransport.server().listen(anywhere, handler);
        Socket socket = new Socket("localhost", listener.endpoint().port())) {
      String get = "GET /v1/keyspaces/a/entries/b HTTP/1.1\r\nHost: localhost\r\n\r\n";
      socket.getOutputStream().write(get.repeat(ASKED).getBytes(US_ASCII));
      InputStream in = new BufferedInputStream(socket.getInputStream());
      for (int heard = 1; heard <= ASKED; heard++) {
        skipHead(in);
        in.skipNBytes(VALUE_BYTES);
        assertThat(read.get()).isBetween(heard, heard + MAX_AHEAD);
      }
    }
  }

  private static void skipHead(InputStream in) throws Exception {
    int ends = 0;
    while (ends < 2) {
      int next = in.read();
      assertThat(next).isNotNegative();
      ends = next == '\n' ? ends + 1 : next == '\r' ? ends : 0;
    }
  }
}
