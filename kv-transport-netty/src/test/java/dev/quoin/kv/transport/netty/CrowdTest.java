package dev.quoin.kv.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.transport.netty.codec.Frame;
import dev.quoin.kv.transport.netty.codec.FrameWriter;
import dev.quoin.kv.transport.netty.codec.RequestCodec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Many connections that hold places and memory, and one that only wants its answer. */
final class CrowdTest {
  private static final Duration LONG = Duration.ofSeconds(20);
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
                    .timeouts(handshake, LONG),
                new MapNode()));
  }

  private RawPeer peer(Listener listener, String said) throws Exception {
    RawPeer peer = closing(new RawPeer(listener.endpoint()));
    peer.send(said.getBytes(StandardCharsets.ISO_8859_1));
    return peer;
  }

  private static String heard(RawPeer peer) throws Exception {
    return new String(peer.readAll(), StandardCharsets.ISO_8859_1);
  }

  /** Returns how many have been told more than this. */
  private static int count(List<RawPeer> peers, String answer) throws Exception {
    int count = 0;
    for (RawPeer peer : peers) {
      count += peer.waiting() > answer.length() ? 1 : 0;
    }
    return count;
  }

  /** Returns all but the end of a long SET, behind something that is answered. */
  private static String unfinished() {
    return "PING\r\n*3\r\n$3\r\nSET\r\n$1\r\na\r\n$" + VALUE_BYTES + "\r\n" + "v".repeat(900_000);
  }

  @Test
  void whoeverIsOneTooManyIsHungUpOnThoughHeSaysNothing() throws Exception {
    Listener listener = listen(2, LONG);
    peer(listener, "");
    peer(listener, "PING\r\n");
    Awaits.until("two are taken", () -> listener.connections() == 2);
    assertThat(heard(peer(listener, ""))).isEqualTo("-ERR max number of clients reached\r\n");
    assertThat(heard(peer(listener, "PING\r\n"))).startsWith("-BUSY too many connections");
  }

  @Test
  void whoeverNeverSaidAnythingMakesRoomWhenItIsNeeded() throws Exception {
    Listener roomy = listen(3, Duration.ofMillis(100));
    RawPeer silent = peer(roomy, "");
    Thread.sleep(300);
    silent.send("PING\r\nQUIT\r\n".getBytes(StandardCharsets.US_ASCII));
    assertThat(heard(silent)).as("there was room").isEqualTo("+PONG\r\n+OK\r\n");

    Listener full = listen(1, Duration.ofMillis(100));
    assertThat(heard(peer(full, ""))).isEqualTo("-ERR max number of clients reached\r\n");
  }

  @Test
  void everyCommandHasATimeLimitFromItsFirstByte() throws Exception {
    Listener listener = listen(10, Duration.ofMillis(200));
    assertThat(heard(peer(listener, "PING\r\n*2\r\n$3\r\nGET\r\n")))
        .isEqualTo("+PONG\r\n-TIMEOUT no complete request was received within 200 ms\r\n");
    assertThat(heard(peer(listener, "{\"Get\":{\"key\":\"a\"}}\n{\"Get\"")))
        .isEqualTo(
            "{\"Ok\":null}\n"
                + "{\"Err\":\"DEADLINE_EXCEEDED: no complete request was received within 200"
                + " ms\"}\n");
    RawPeer nativePeer = closing(RawPeer.welcomed(listener.endpoint()));
    nativePeer.send(new byte[] {0, 0, 0, 9, 1});
    assertThat(heard(nativePeer)).contains("no complete request was received within 200 ms");
  }

  @Test
  void unfinishedCommandsLeaveRoomForOthersAndNothingBehind() throws Exception {
    Listener listener = listen(1_000, LONG);
    List<RawPeer> refused = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      refused.add(peer(listener, unfinished()));
    }
    // Those with small commands do not notice.
    assertThat(heard(peer(listener, "SET b 1\r\nGET b\r\nQUIT\r\n")))
        .isEqualTo("+OK\r\n$1\r\n1\r\n+OK\r\n");
    int most = HELD_BYTES / 900_000;
    Awaits.until("all others are refused", () -> 12 - count(refused, "+PONG\r\n") <= most);
    for (RawPeer peer : refused) {
      peer.halfClose();
      assertThat(heard(peer))
          .containsPattern("^\\+PONG\r\n(-BUSY incomplete requests and unread responses.*\r\n)?$");
    }
    Awaits.until("all are gone", () -> listener.connections() == 0);
    String whole = "SET a " + "v".repeat(60_000) + "\r\nQUIT\r\n";
    assertThat(heard(peer(listener, whole))).isEqualTo("+OK\r\n+OK\r\n");
  }

  @Test
  void aFrameWithoutRoomIsRefusedAndItsConnectionGoesOn() throws Exception {
    Listener listener = listen(1_000, LONG);
    ClientTransport client = closing(NettyTransport.client());
    Connection connection = client.connect(listener.endpoint(), LONG).get();
    byte[] frame = put();
    List<RawPeer> others = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      RawPeer other = closing(RawPeer.welcomed(listener.endpoint()));
      other.send(java.util.Arrays.copyOf(frame, frame.length - 1));
      others.add(other);
    }
    Request.Put put =
        new Request.Put(
            "default",
            dev.quoin.kv.Bytes.utf8("k"),
            UnsafeBytes.wrap(new byte[VALUE_BYTES]),
            PutOptions.ALWAYS);
    int admitted = HELD_BYTES / frame.length;
    Awaits.until("the memory is reserved", () -> count(others, "") == others.size() - admitted);
    assertThatThrownBy(() -> Told.of(connection, put).answer())
        .cause()
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.OVERLOADED));
    assertThat(Told.of(connection, new Request.Ping()).answer()).isEqualTo(new Response.Done());
    for (RawPeer other : others) {
      other.close();
    }
    Awaits.until("the others are gone", () -> listener.connections() == 1);
    assertThat(Told.of(connection, put).answer()).isInstanceOf(Response.Written.class);
  }

  private static byte[] put() {
    ByteBuf out = Unpooled.buffer();
    FrameWriter writer = new FrameWriter();
    writer.begin(out, 2 * VALUE_BYTES, Frame.REQUEST, 0, 1);
    RequestCodec.write(
        writer,
        RequestContext.until(LONG.toNanos()),
        0,
        0,
        new Request.Put(
            "default",
            dev.quoin.kv.Bytes.utf8("k"),
            UnsafeBytes.wrap(new byte[VALUE_BYTES]),
            PutOptions.ALWAYS));
    writer.end();
    return ByteBufUtil.getBytes(out);
  }
}
