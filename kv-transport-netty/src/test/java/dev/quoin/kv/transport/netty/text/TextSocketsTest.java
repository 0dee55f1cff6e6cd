package dev.quoin.kv.transport.netty.text;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.listener.loop.EventLoops;
import dev.quoin.kv.listener.server.ListenerContext;
import dev.quoin.kv.listener.server.MemoryBudget;
import dev.quoin.kv.listener.server.NettyServer;
import dev.quoin.kv.listener.text.TextConnection;
import dev.quoin.kv.resp.RespProtocol;
import dev.quoin.kv.resp.testing.ManualExecutor;
import dev.quoin.kv.resp.testing.StoreHandler;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.transport.netty.BufferLeaks;
import dev.quoin.kv.transport.netty.json.JsonProtocol;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests RESP and JSON lines on one port over real sockets. */
@Timeout(value = 2, unit = TimeUnit.MINUTES)
@Tag("integration")
final class TextSocketsTest {
  private final ExecutorService pool = Executors.newFixedThreadPool(4);
  private final BufferLeaks leaks = new BufferLeaks();
  private Listener listener;

  @AfterEach
  void close() throws Exception {
    listener.close();
    pool.shutdownNow();
    try (leaks) {
      leaks.assertNone();
    }
  }

  private void listen(RequestHandler handler) {
    ListenerContext service =
        new ListenerContext(
            handler,
            ListenOptions.at(new Endpoint("localhost", 0)),
            Platform.system().clock(),
            "default",
            MemoryBudget.of(0, ListenOptions.DEFAULT_MAX_FRAME_BYTES));
    listener =
        new NettyServer(
                List.of(
                    new RespProtocol(Platform.system(), TextConnection.REQUEST_TIMEOUT),
                    new JsonProtocol(TextConnection.REQUEST_TIMEOUT)))
            .listen(EventLoops.open("test", 2, true), service);
  }

  private Socket connect() throws IOException {
    Socket socket = new Socket("localhost", listener.endpoint().port());
    socket.setSoTimeout(30_000);
    return socket;
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  private static void expect(Socket socket, String answer) throws IOException {
    byte[] read = new DataInputStream(socket.getInputStream()).readNBytes(answer.length());
    assertThat(new String(read, StandardCharsets.ISO_8859_1)).isEqualTo(answer);
  }

  private static String readAll(Socket socket) throws IOException {
    return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void concurrentPipelinesAreAnsweredInOrderAndSeeTheirOwnWrites(boolean async) throws Exception {
    listen(async ? new StoreHandler(pool) : new StoreHandler());
    List<CompletableFuture<Void>> clients = new ArrayList<>();
    for (int i = 0; i < 16; i++) {
      int number = i;
      clients.add(CompletableFuture.runAsync(() -> pipeline(number)));
    }
    CompletableFuture.allOf(clients.toArray(CompletableFuture<?>[]::new)).get(1, TimeUnit.MINUTES);
    try (Socket socket = connect()) {
      socket.getOutputStream().write(ascii("GET shared\r\n"));
      expect(socket, "$3\r\n960\r\n");
    }
  }

  private void pipeline(int client) {
    Random random = new Random(client);
    try (Socket socket = connect()) {
      for (int round = 0; round < 60; round++) {
        StringBuilder input = new StringBuilder();
        StringBuilder answer = new StringBuilder();
        for (int i = random.nextInt(20); i >= 0; i--) {
          String key = "k" + client + "-" + random.nextInt(4);
          String value = "v".repeat(random.nextInt(3_000));
          input.append("SET " + key + " \"" + value + "\"\r\nGET " + key + "\r\nDEL nothing\r\n");
          answer.append("+OK\r\n$" + value.length() + "\r\n" + value + "\r\n:0\r\n");
        }
        input.append("*2\r\n$4\r\nINCR\r\n$6\r\nshared\r\nPING\r\n");
        socket.getOutputStream().write(ascii(input.toString()));
        expect(socket, answer.toString());
        DataInputStream in = new DataInputStream(socket.getInputStream());
        assertThat(in.read()).isEqualTo(':');
        while (in.read() != '\n') {
          // Skips the counter's value, which other clients also increment.
        }
        expect(socket, "+PONG\r\n");
      }
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }

  @Test
  void jsonRequestWithoutALineFeedIsAnsweredAfterATcpHalfClose() throws Exception {
    listen(new StoreHandler(pool));
    try (Socket socket = connect()) {
      socket.getOutputStream().write(ascii("{\"Set\":{\"key\":\"a\",\"value\":\"1\"}}"));
      socket.shutdownOutput();
      assertThat(readAll(socket)).isEqualTo("{\"Ok\":null}\n");
    }
    try (Socket socket = connect()) {
      socket.getOutputStream().write(ascii("GET a\r\nQUIT\r\n"));
      assertThat(readAll(socket)).isEqualTo("$1\r\n1\r\n+OK\r\n");
    }
  }

  @Test
  void protocolErrorReachesAClientThatKeepsSending() throws Exception {
    listen(new StoreHandler(pool));
    try (Socket socket = connect()) {
      socket.getOutputStream().write(ascii("*1\r\n:1\r\n" + "x".repeat(200_000)));
      assertThat(readAll(socket)).isEqualTo("-ERR Protocol error: expected '$', got ':'\r\n");
    }
  }

  @Test
  void slowReaderGetsAllRepliesAndDoesNotBlockOtherClients() throws Exception {
    listen(new StoreHandler(pool));
    try (Socket socket = connect();
        Socket other = connect()) {
      String value = "v".repeat(10_000);
      OutputStream out = socket.getOutputStream();
      out.write(ascii("SET a " + value + "\r\n"));
      expect(socket, "+OK\r\n");
      int gets = 20_000;
      CompletableFuture<Void> writer =
          CompletableFuture.runAsync(() -> {
            try {
              for (int i = 0; i < gets / 100; i++) {
                out.write(ascii("GET a\r\n".repeat(100)));
              }
            } catch (IOException e) {
              throw new java.io.UncheckedIOException(e);
            }
          });
      other.getOutputStream().write(ascii("PING\r\n"));
      expect(other, "+PONG\r\n");
      String answer = "$10000\r\n" + value + "\r\n";
      for (int i = 0; i < gets; i++) {
        expect(socket, answer);
      }
      writer.get(30, TimeUnit.SECONDS);
    }
  }

  @Test
  void randomBytesCloseOnlyTheirOwnConnection() throws Exception {
    listen(new StoreHandler(pool));
    Random random = new Random(Seeds.next("random bytes"));
    try (Socket good = connect()) {
      for (int i = 0; i < 200; i++) {
        try (Socket bad = connect()) {
          byte[] garbage = new byte[2 + random.nextInt(5_000)];
          random.nextBytes(garbage);
          garbage[0] = (byte) (i % 2 == 0 ? '*' : '{');
          garbage[garbage.length - 1] = '\n';
          bad.getOutputStream().write(garbage);
          bad.shutdownOutput();
          assertThat(readAll(bad)).startsWith(i % 2 == 0 ? "-ERR Protocol error: " : "{\"Err\":");
        } catch (SocketException e) {
          // Closed while we were still sending.
        }
        good.getOutputStream().write(ascii("PING\r\n"));
        expect(good, "+PONG\r\n");
      }
    }
  }

  @Test
  void drainWaitsForInFlightRequests() throws Exception {
    ManualExecutor executor = new ManualExecutor();
    CompletableFuture<Void> received = new CompletableFuture<>();
    StoreHandler node = new StoreHandler(executor);
    listen((context, request, responder) -> {
      node.handle(context, request, responder);
      received.complete(null);
    });
    try (Socket socket = connect()) {
      socket.getOutputStream().write(ascii("GET a\r\n"));
      received.get(30, TimeUnit.SECONDS);
      CompletableFuture<Boolean> drained =
          CompletableFuture.supplyAsync(() -> listener.drain(Duration.ofSeconds(30)));
      executor.runOne();
      assertThat(readAll(socket)).isEqualTo("$-1\r\n");
      assertThat(drained.get(30, TimeUnit.SECONDS)).isTrue();
    }
  }

  @Test
  void writeStillInFlightAtTheDrainTimeoutIsReportedAsInDoubt() throws Exception {
    ManualExecutor never = new ManualExecutor();
    CompletableFuture<Void> received = new CompletableFuture<>();
    listen((context, request, responder) -> {
      never.execute(() -> {});
      received.complete(null);
    });
    try (Socket socket = connect()) {
      // The second command never starts, so the client can safely resend it.
      socket.getOutputStream().write(ascii("INCR a\r\nDEL a\r\n"));
      received.get(30, TimeUnit.SECONDS);
      assertThat(listener.drain(Duration.ofMillis(20))).isFalse();
      assertThat(readAll(socket))
          .isEqualTo("-ERR the node shut down before the request completed (in doubt)\r\n");
    }
  }
}
