package dev.quoin.kv.transport.netty.text;

import static dev.quoin.kv.transport.netty.text.TextListener.DEFAULTS;
import static dev.quoin.kv.transport.netty.text.TextListener.expect;
import static dev.quoin.kv.transport.netty.text.TextListener.keepSending;
import static dev.quoin.kv.transport.netty.text.TextListener.readAll;
import static dev.quoin.kv.transport.netty.text.TextListener.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quoin.kv.Version;
import dev.quoin.kv.listener.server.MemoryBudget;
import dev.quoin.kv.resp.testing.StoreHandler;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.internal.FakeClock;
import io.netty.channel.epoll.Epoll;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client that has made a valid request may be slow, while the listener has memory to spare. */
@Tag("integration")
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class SlowClientsTest {
  private static final int MIB = 1 << 20;
  private static final ListenOptions SHORT_STALL =
      DEFAULTS.timeouts(DEFAULTS.handshakeTimeout(), Duration.ofSeconds(1));

  private final StoreHandler store = new StoreHandler();
  private final FakeClock clock = new FakeClock();

  private TextListener listenInFakeTime(RequestHandler handler) {
    return new TextListener(handler, DEFAULTS, clock, new MemoryBudget(MIB));
  }

  /** Advances the clock until the node has ended a connection with an error, and returns that. */
  private String awaitError(Socket socket) throws Exception {
    Awaits.until(
        "the request times out",
        () -> {
          clock.advance(Duration.ofMinutes(1));
          return socket.getInputStream().available() > 0;
        });
    return readAll(socket);
  }

  @Test
  void clientMayPauseWithinACommandOnlyAfterItsFirstRequest() throws Exception {
    try (TextListener node = listenInFakeTime(store)) {
      Socket resp = node.connect();
      send(resp, "PING\r\n*3\r\n$3\r\nSET\r\n$1\r\na\r\n$2\r\n1");
      expect(resp, "+PONG\r\n");
      Socket json = node.connect();
      send(json, "{\"Get\":{\"key\":\"a\"}}\n{\"Get\":");
      expect(json, "{\"Ok\":null}\n");
      Socket stranger = node.connect();
      send(stranger, "*3\r\n$3\r\nSET");

      assertThat(awaitError(stranger)).startsWith("-TIMEOUT no complete request");

      send(resp, "2\r\n");
      expect(resp, "+OK\r\n");
      send(json, "{\"key\":\"a\"}}\n");
      expect(json, "{\"Ok\":\"12\"}\n");
    }
  }

  @Test
  void pauseWithinACommandTimesOutWhileMemoryIsLow() throws Exception {
    try (TextListener node = listenInFakeTime(store)) {
      Socket socket = node.connect();
      send(socket, "PING\r\n*3\r\n$3\r\nSET\r\n$1\r\na\r\n$800000\r\n" + "x".repeat(600_000));
      expect(socket, "+PONG\r\n");

      assertThat(awaitError(socket)).startsWith("-BUSY");
    }
  }

  @Test
  void pauseWithinACommandTimesOutBeforeALogin() throws Exception {
    RequestHandler secured =
        new RequestHandler() {
          @Override
          public void handle(RequestContext context, Request request, Responder responder) {
            store.handle(context, request, responder);
          }

          @Override
          public boolean asksForIdentity() {
            return true;
          }
        };
    try (TextListener node = listenInFakeTime(secured)) {
      Socket socket = node.connect();
      send(socket, "GET a\r\n*3\r\n$3\r\nSET");
      expect(socket, "-NOAUTH Authentication required.\r\n");

      assertThat(awaitError(socket)).startsWith("-TIMEOUT no complete request");
    }
  }

  /** Returns a client that has more unread replies than its socket holds. */
  private static Socket withUnreadReplies(TextListener node) throws Exception {
    Socket socket = node.connect();
    send(socket, "GET page\r\n".repeat(500));
    Awaits.until("the replies arrive", () -> socket.getInputStream().available() > 0);
    return socket;
  }

  @Test
  void clientThatOnlySendsOutlastsOnesThatDoNothing() throws Exception {
    try (TextListener node = new TextListener(store, SHORT_STALL)) {
      String page = node.storePage(20_000);
      Socket sender = withUnreadReplies(node);
      CompletableFuture<Void> sending = keepSending(sender, "PING\r\n", 20);

      for (int i = 0; i < 2; i++) {
        withUnreadReplies(node);
        Awaits.until("the stalled client is closed", () -> node.listener.connections() <= 1);
      }

      assertThat(sending).isNotDone();
      for (int i = 0; i < 500; i++) {
        expect(sender, page);
      }
      expect(sender, "+PONG\r\n");
    }
  }

  /** The kernel accepts more replies only after a third of its buffer, which takes longer. */
  @Test
  void clientThatReadsSlowlyIsNotStalled() throws Exception {
    assumeTrue(Epoll.isAvailable(), "only epoll reports the progress of a socket");
    try (TextListener node = new TextListener(store, SHORT_STALL)) {
      String page = node.storePage(20_000);
      Socket reader = withUnreadReplies(node);

      for (int i = 0; i < 500; i++) {
        expect(reader, page);
        Thread.sleep(i < 60 ? 50 : 0);
      }
    }
  }

  private TextListener listenWithLittleMemory(ListenOptions options) {
    RequestHandler forgetful =
        (context, request, responder) ->
            responder.answer(
                request instanceof Request.Many many
                    ? new Response.Many(many.requests().stream().map(this::skipPut).toList())
                    : skipPut(request),
                true);
    MemoryBudget memory = new MemoryBudget(16 * MIB);
    return new TextListener(forgetful, options, Platform.system().clock(), memory);
  }

  /** Answers the puts of an import without storing them. */
  private Response skipPut(Request request) {
    return request instanceof Request.Put put && put.key().toUtf8().equals("row")
        ? new Response.Written(new Version(1, 0))
        : store.execute(request);
  }

  @Test
  void importThatExceedsTheMemoryGetsEveryReply() throws Exception {
    try (TextListener node = listenWithLittleMemory(DEFAULTS)) {
      String page = node.storePage(20_000);
      Socket socket = node.connect();
      String sets = "*3\r\n$3\r\nSET\r\n$3\r\nrow\r\n$5\r\nvalue\r\n".repeat(10_000);
      int rounds = 160;

      for (int i = 0; i < rounds; i++) {
        send(socket, sets + "GET page\r\n");
      }

      for (int i = 0; i < rounds; i++) {
        expect(socket, "+OK\r\n".repeat(10_000) + page);
      }
    }
  }

  @Test
  void pipelineThatCannotFitIsClosedWithALogLineThatNamesTheLimit() throws Exception {
    Logger logger = Logger.getLogger("dev.quoin.kv.listener.server.ConnectionGuard");
    List<String> lines = new CopyOnWriteArrayList<>();
    logger.setFilter(line -> lines.add(line.getMessage()));
    try (TextListener node = listenWithLittleMemory(SHORT_STALL)) {
      node.storePage(20_000);

      keepSending(node.connect(), "GET page\r\n".repeat(10_000), 0).get();

      assertThat(lines).anyMatch(line -> line.contains("may keep " + 12 * MIB + " bytes"));
    } finally {
      logger.setFilter(null);
    }
  }
}
