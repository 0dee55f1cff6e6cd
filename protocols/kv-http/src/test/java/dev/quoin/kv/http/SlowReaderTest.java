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
import dev.quoin.kv.tck.Awaits;
import java.io.BufferedInputStream;
import java.io.InputStream;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A client that pipelines many requests and reads slowly must not make the server buffer them all.
 */
final class SlowReaderTest {
  private static final int REQUESTS = 100;
  private static final int VALUE_BYTES = 1 << 20;

  /** The number of values that may fit in the socket buffers. */
  private static final int MAX_AHEAD = 20;

  @Test
  void pipelinedRequestsAreThrottledForASlowReader() throws Exception {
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
    ListenOptions anyPort = ListenOptions.at(new Endpoint("localhost", 0));
    try (Listener listener = HttpTransport.server().listen(anyPort, handler);
        Socket socket = new Socket("localhost", listener.endpoint().port())) {
      String get = "GET /v1/keyspaces/a/entries/b HTTP/1.1\r\nHost: localhost\r\n\r\n";
      socket.getOutputStream().write(get.repeat(REQUESTS).getBytes(US_ASCII));
      InputStream in = new BufferedInputStream(socket.getInputStream());
      for (int received = 1; received <= REQUESTS; received++) {
        skipHead(in);
        in.skipNBytes(VALUE_BYTES);
        assertThat(read.get()).isBetween(received, received + MAX_AHEAD);
      }
    }
  }

  @Test
  @Tag("integration")
  void slowReaderGetsAResponseToEveryStartedRequestAtAShutdown() throws Exception {
    Bytes value = Bytes.copyOf(new byte[20_000]);
    AtomicInteger read = new AtomicInteger();
    RequestHandler handler =
        (context, request, responder) -> {
          if (request instanceof Request.Get get) {
            read.incrementAndGet();
            responder.answer(
                new Response.Found(new Entry(get.key(), value, new Version(1, 0))), true);
          } else {
            responder.answer(new Response.Lifetime(true, 0), true);
          }
        };
    ListenOptions anyPort = ListenOptions.at(new Endpoint("localhost", 0));
    try (Listener listener = HttpTransport.server().listen(anyPort, handler);
        Socket socket = new Socket("localhost", listener.endpoint().port())) {
      String get = "GET /v1/keyspaces/a/entries/b HTTP/1.1\r\nHost: localhost\r\n\r\n";
      socket.getOutputStream().write(get.repeat(REQUESTS).getBytes(US_ASCII));
      Awaits.until("the requests have run", () -> read.get() >= REQUESTS / 4);
      var drained = CompletableFuture.supplyAsync(() -> listener.drain(Duration.ofSeconds(30)));

      InputStream in = new BufferedInputStream(socket.getInputStream());
      int received = 0;
      while (in.read() >= 0) {
        skipHead(in);
        in.skipNBytes(value.length());
        received++;
        socket.getOutputStream().write(get.getBytes(US_ASCII));
        Thread.sleep(25);
      }

      assertThat(received).isEqualTo(read.get());
      assertThat(drained.get()).isTrue();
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
