package dev.quoin.kv.transport.netty;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.resp.testing.StoreHandler;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.transport.netty.codec.Frame;
import dev.quoin.kv.transport.netty.codec.Hello;
import dev.quoin.kv.transport.netty.codec.Welcome;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests listener behavior that the conformance kit does not cover. */
final class ListenerTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final Deque<AutoCloseable> opened = new ArrayDeque<>();

  private <T extends AutoCloseable> T closing(T resource) {
    opened.push(resource);
    return resource;
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable resource : opened) {
      resource.close();
    }
  }

  private static ListenOptions options() {
    return ListenOptions.at(new Endpoint("127.0.0.1", 0));
  }

  private Listener listen(ListenOptions options, RequestHandler handler) {
    return closing(NettyTransport.server().listen(options, handler));
  }

  private Connection connect(ClientTransport client, Listener listener) throws Exception {
    return client.connect(listener.endpoint(), TIMEOUT).get();
  }

  private static KvException refusal(ClientTransport client, Endpoint endpoint) {
    try {
      throw new AssertionError(client.connect(endpoint, TIMEOUT).get() + " is connected");
    } catch (ExecutionException e) {
      return (KvException) e.getCause();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void connectOverTheConnectionLimitFailsWithAnOverloadError() throws Exception {
    Listener listener = listen(options().maxConnections(2), new StoreHandler());
    ClientTransport client = closing(NettyTransport.client());
    Connection first = connect(client, listener);
    connect(client, listener);
    KvException failure = refusal(client, listener.endpoint());
    assertThat(failure.code()).isEqualTo(ErrorCode.OVERLOADED);
    assertThat(failure).hasMessageContaining("too many connections (the limit is 2)");
    first.close();
    Awaits.until("the first connection is closed", () -> listener.connections() == 1);
    connect(client, listener);
  }

  @Test
  void clientWithAnotherClusterIdIsRejected() throws Exception {
    Listener listener = listen(options().clusterId("ours"), new StoreHandler());
    ClientTransport theirs =
        closing(NettyTransport.client(NettyOptions.builder().clusterId("theirs").build()));
    ClientTransport ours =
        closing(NettyTransport.client(NettyOptions.builder().clusterId("ours").build()));
    assertThat(refusal(theirs, listener.endpoint()))
        .hasMessageContaining("this node belongs to cluster 'ours', not 'theirs'");
    connect(ours, listener);
    connect(closing(NettyTransport.client()), listener);
  }

  @Test
  void handshakeRejectsUnsupportedProtocolVersions() throws Exception {
    Listener listener = listen(options(), new StoreHandler());
    RawPeer peer = closing(new RawPeer(listener.endpoint()));
    peer.hello(
        new Hello(
            7, 9, 0, 1 << 20, Hello.CLIENT, "", "", dev.quoin.kv.spi.transport.Credentials.NONE));
    Welcome welcome = peer.welcome();
    assertThat(welcome.code()).isEqualTo(ErrorCode.UNSUPPORTED);
    assertThat(welcome.why())
        .isEqualTo(
            "the client supports protocol versions 7 to 9, but this node supports only version 1");
    assertThat(peer.readAll()).isEmpty();
  }

  @Test
  void clientConnectingToTheInterNodePortIsRejectedWithAnExplanation() throws Exception {
    var peers = closing(NettyTransport.peer());
    Listener listener = peers.listen(options(), (node, group, payload) -> {});
    assertThat(refusal(closing(NettyTransport.client()), listener.endpoint()))
        .hasMessageContaining("this port is for other nodes");
  }

  @Test
  void incompleteHandshakeTimesOutWithAnError() throws Exception {
    Listener listener =
        listen(options().timeouts(Duration.ofMillis(200), TIMEOUT), new StoreHandler());
    RawPeer peer = closing(new RawPeer(listener.endpoint()));
    peer.send(new byte[] {(byte) 0xF5, 'Q', 'K', 'V', '\r', '\n', 0});
    assertThat(new String(peer.readAll(), StandardCharsets.UTF_8))
        .contains("no complete request was received within 200 ms");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "GET /index.html HTTP/1.1|HTTP/1.1 400 Bad Request",
        "PRI * HTTP/2.0|but received HTTP_2",
        "?!|ERR this port expects native"
      })
  void unknownProtocolGetsAnErrorNamingTheExpectedProtocols(String input, String expected)
      throws Exception {
    Listener listener = listen(options(), new StoreHandler());
    RawPeer peer = closing(new RawPeer(listener.endpoint()));
    peer.send((input + "\r\n\r\n").getBytes(StandardCharsets.ISO_8859_1));
    assertThat(new String(peer.readAll(), StandardCharsets.UTF_8))
        .contains(expected)
        .contains("this port expects");
  }

  @Test
  void tlsHandshakeOnAPlaintextPortGetsATlsAlert() throws Exception {
    Listener listener = listen(options(), new StoreHandler());
    RawPeer peer = closing(new RawPeer(listener.endpoint()));
    peer.send(new byte[] {0x16, 0x03, 0x01, 0x02, 0x00, 0x01});
    assertThat(peer.readAll()).containsExactly(0x15, 3, 3, 0, 2, 2, 0x28);
  }

  private static byte[] gets(int count, Bytes key) {
    return RawPeer.requestFrames(count, new Request.Get("default", key, ReadOptions.DEFAULT));
  }

  @Test
  @Tag("integration")
  void clientThatNeverReadsUsesBoundedMemoryAndIsDisconnected() throws Exception {
    Listener listener =
        listen(options().timeouts(TIMEOUT, Duration.ofSeconds(1)), new StoreHandler());
    Connection bystander = connect(closing(NettyTransport.client()), listener);
    Bytes big = UnsafeBytes.wrap(new byte[1 << 20]);
    CallResult.of(bystander, new Request.Put("default", utf8("k"), big, PutOptions.ALWAYS))
        .answer();
    long before = DirectMemory.bytes();
    RawPeer peer = closing(RawPeer.welcomed(listener.endpoint()));
    // Even a quarter of the responses would not fit in the heap.
    peer.send(gets(5_000, utf8("k")));
    long peak = 0;
    while (listener.connections() > 1) {
      peak = Math.max(peak, DirectMemory.bytes() - before);
      assertThat(CallResult.of(bystander, new Request.Ping()).answer())
          .isEqualTo(new Response.Done());
    }
    assertThat(peak).as("peak direct memory").isBetween(1L, 64L << 20);
  }

  @Test
  void pendingResponsesAreSentBeforeAMalformedFrameClosesTheConnection() throws Exception {
    Listener listener = listen(options(), new StoreHandler());
    Connection writer = connect(closing(NettyTransport.client()), listener);
    Bytes value = UnsafeBytes.wrap(new byte[64 << 10]);
    CallResult.of(writer, new Request.Put("default", utf8("k"), value, PutOptions.ALWAYS)).answer();
    RawPeer peer = closing(RawPeer.welcomed(listener.endpoint()));
    int count = 500;
    peer.send(gets(count, utf8("k")));
    peer.send(new byte[] {0, 0, 0, 6, 99, 0, 0, 0, 0, 1});
    assertThat(peer.readAll().length).isGreaterThan(count * value.length());
  }

  @Test
  @Tag("integration")
  void slowNativeClientGetsTheResponsesInTheSocketAtAShutdown() throws Exception {
    StoreHandler store = new StoreHandler();
    Bytes value = UnsafeBytes.wrap(new byte[20_000]);
    store.execute(new Request.Put("default", utf8("k"), value, PutOptions.ALWAYS));
    Listener listener = listen(options(), store);
    RawPeer peer = closing(RawPeer.welcomed(listener.endpoint()));
    int count = 100;
    peer.send(gets(count, utf8("k")));
    Awaits.until("the requests have run", () -> store.requests().size() == count);
    CompletableFuture<Boolean> drained =
        CompletableFuture.supplyAsync(() -> listener.drain(TIMEOUT));

    for (int i = 0; i < count; i++) {
      assertThat(peer.skipFrame()).isEqualTo(Frame.ANSWER);
      peer.send(new byte[] {0, 0, 0, 6, Frame.PING, 0, 0, 0, 0, 1});
      Thread.sleep(25);
    }
    peer.close();
    assertThat(drained.get()).isTrue();
  }

  @Test
  void nettyTransportServesRequestsAndShutsDownGracefullyOnNioInsteadOfEpoll() throws Exception {
    NettyOptions nio = NettyOptions.builder().epoll(false).threads(1).build();
    Listener listener = closing(NettyTransport.server(nio).listen(options(), new StoreHandler()));
    Connection connection = connect(closing(NettyTransport.client(nio)), listener);
    CallResult.of(connection, new Request.Put("default", utf8("k"), utf8("v"), PutOptions.ALWAYS))
        .answer();
    Response found =
        CallResult.of(connection, new Request.Get("default", utf8("k"), ReadOptions.DEFAULT))
            .answer();
    assertThat(((Response.Found) found).entry().value()).isEqualTo(utf8("v"));
    assertThat(listener.drain(TIMEOUT)).isTrue();
    Awaits.until("the client sees the drain", () -> !connection.isOpen());
  }

  @Test
  void listenOnANonLocalAddressFailsWithAnInvalidArgumentError() {
    assertThatThrownBy(() ->
            NettyTransport.server()
                .listen(ListenOptions.at(new Endpoint("192.0.2.1", 0)), new StoreHandler()))
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT));
  }
}
