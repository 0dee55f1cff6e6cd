package dev.quoin.kv.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.resp.testing.StoreHandler;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.tck.Awaits;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the listener's limits on connections, memory and the time to send a request. */
@Tag("integration")
final class CrowdTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final int HELD_BYTES = 4 << 20;
  private static final int VALUE_BYTES = 1 << 20;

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

  private Listener listen(int connections, Duration handshake) {
    NettyOptions options = NettyOptions.builder().heldBytes(HELD_BYTES).build();
    return closing(
        NettyTransport.server(options)
            .listen(
                ListenOptions.at(new Endpoint("127.0.0.1", 0))
                    .maxFrameBytes(2 * VALUE_BYTES)
                    .maxConnections(connections)
                    .timeouts(handshake, TIMEOUT),
                new StoreHandler()));
  }

  private RawPeer peer(Listener listener, String input) throws Exception {
    RawPeer peer = closing(new RawPeer(listener.endpoint()));
    peer.send(input.getBytes(StandardCharsets.ISO_8859_1));
    return peer;
  }

  private static String received(RawPeer peer) throws Exception {
    return new String(peer.readAll(), StandardCharsets.ISO_8859_1);
  }

  /** Returns the number of peers that have received more bytes than {@code answer} has. */
  private static int count(List<RawPeer> peers, String answer) throws Exception {
    int count = 0;
    for (RawPeer peer : peers) {
      count += peer.available() > answer.length() ? 1 : 0;
    }
    return count;
  }

  /** Returns a PING followed by a large, incomplete SET. */
  private static String unfinished() {
    return "PING\r\n*3\r\n$3\r\nSET\r\n$1\r\na\r\n$" + VALUE_BYTES + "\r\n" + "v".repeat(900_000);
  }

  @Test
  void connectionOverTheLimitIsRejectedEvenIfItSendsNothing() throws Exception {
    Listener listener = listen(2, TIMEOUT);
    peer(listener, "");
    peer(listener, "PING\r\n");
    Awaits.until("two connections are accepted", () -> listener.connections() == 2);
    assertThat(received(peer(listener, ""))).isEqualTo("-ERR max number of clients reached\r\n");
    assertThat(received(peer(listener, "PING\r\n"))).startsWith("-BUSY too many connections");
  }

  @Test
  void connectionThatSendsNothingIsClosedOnlyAtTheConnectionLimit() throws Exception {
    Listener belowLimit = listen(3, Duration.ofMillis(100));
    RawPeer silent = peer(belowLimit, "");
    Thread.sleep(300);
    silent.send("PING\r\nQUIT\r\n".getBytes(StandardCharsets.US_ASCII));
    assertThat(received(silent)).as("below the connection limit").isEqualTo("+PONG\r\n+OK\r\n");

    Listener full = listen(1, Duration.ofMillis(100));
    assertThat(received(peer(full, ""))).isEqualTo("-ERR max number of clients reached\r\n");
  }

  @Test
  void incompleteFirstCommandOrNativeFrameTimesOut() throws Exception {
    Listener listener = listen(10, Duration.ofMillis(200));
    assertThat(received(peer(listener, "*2\r\n$3\r\nGET\r\n")))
        .isEqualTo("-TIMEOUT no complete request was received within 200 ms\r\n");
    assertThat(received(peer(listener, "{\"Get\"")))
        .isEqualTo(
            "{\"Err\":\"DEADLINE_EXCEEDED: no complete request was received within 200 ms\"}\n");
    RawPeer nativePeer = closing(RawPeer.welcomed(listener.endpoint()));
    nativePeer.send(new byte[] {0, 0, 0, 9, 1});
    assertThat(received(nativePeer)).contains("no complete request was received within 200 ms");
  }

  @Test
  void incompleteLargeCommandsNeitherBlockOtherClientsNorLeakMemory() throws Exception {
    Listener listener = listen(1_000, TIMEOUT);
    List<RawPeer> refused = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      refused.add(peer(listener, unfinished()));
    }
    // Clients with small commands are not affected.
    assertThat(received(peer(listener, "SET b 1\r\nGET b\r\nQUIT\r\n")))
        .isEqualTo("+OK\r\n$1\r\n1\r\n+OK\r\n");
    int maxAdmitted = HELD_BYTES / 900_000;
    Awaits.until(
        "the commands over budget are rejected",
        () -> 12 - count(refused, "+PONG\r\n") <= maxAdmitted);
    for (RawPeer peer : refused) {
      peer.halfClose();
      assertThat(received(peer))
          .containsPattern("^\\+PONG\r\n(-BUSY incomplete requests and unread responses.*\r\n)?$");
    }
    Awaits.until("all connections are closed", () -> listener.connections() == 0);
    String whole = "SET a " + "v".repeat(60_000) + "\r\nQUIT\r\n";
    assertThat(received(peer(listener, whole))).isEqualTo("+OK\r\n+OK\r\n");
  }

  @Test
  void frameOverTheMemoryBudgetIsRejectedAndTheConnectionStaysOpen() throws Exception {
    Listener listener = listen(1_000, TIMEOUT);
    ClientTransport client = closing(NettyTransport.client());
    Connection connection = client.connect(listener.endpoint(), TIMEOUT).get();
    Request put =
        new Request.Put(
            "default", Bytes.utf8("k"), UnsafeBytes.wrap(new byte[VALUE_BYTES]), PutOptions.ALWAYS);
    byte[] frame = RawPeer.requestFrames(1, put);
    List<RawPeer> others = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      RawPeer other = closing(RawPeer.welcomed(listener.endpoint()));
      other.send(java.util.Arrays.copyOf(frame, frame.length - 1));
      others.add(other);
    }

    int admitted = HELD_BYTES / frame.length;
    Awaits.until("the memory is reserved", () -> count(others, "") == others.size() - admitted);
    assertThatThrownBy(() -> CallResult.of(connection, put).answer())
        .cause()
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.OVERLOADED));
    assertThat(CallResult.of(connection, new Request.Ping()).answer())
        .isEqualTo(new Response.Done());
    for (RawPeer other : others) {
      other.close();
    }
    Awaits.until("the other connections are closed", () -> listener.connections() == 1);
    assertThat(CallResult.of(connection, put).answer()).isInstanceOf(Response.Written.class);
  }
}
