package dev.quoin.kv.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.resp.testing.StoreHandler;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.transport.netty.codec.GoldenFile;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Malformed input must close only its own connection, and must leak no buffer. */
@Tag("integration")
final class FuzzTest {
  private static final List<byte[]> FRAMES = GoldenFile.messages(".*");

  private final BufferLeaks leaks = new BufferLeaks();
  private final ClientTransport client = NettyTransport.client();
  private Listener listener;
  private Connection bystander;

  @BeforeEach
  void open() throws Exception {
    ListenOptions options =
        ListenOptions.at(new Endpoint("127.0.0.1", 0))
            .maxFrameBytes(1 << 20)
            .timeouts(Duration.ofSeconds(2), Duration.ofSeconds(5));
    listener = NettyTransport.server().listen(options, new StoreHandler());
    bystander = client.connect(listener.endpoint(), Duration.ofSeconds(10)).get();
  }

  @AfterEach
  void close() {
    client.close();
    listener.close();
    leaks.close();
  }

  private void assertHealthyAndNoLeaks() throws Exception {
    assertThat(CallResult.of(bystander, new Request.Ping()).answer())
        .isEqualTo(new Response.Done());
    Awaits.until("only the bystander is left", () -> listener.connections() == 1);
    leaks.assertNone();
  }

  private static byte[] noise(Random random, int maxBytes) {
    byte[] bytes = new byte[1 + random.nextInt(maxBytes)];
    random.nextBytes(bytes);
    return bytes;
  }

  /** Returns random golden frames, some of them mutated or truncated. */
  private static List<byte[]> mutated(Random random) {
    List<byte[]> parts = new ArrayList<>();
    for (int count = 1 + random.nextInt(20); count > 0; count--) {
      byte[] frame = FRAMES.get(random.nextInt(FRAMES.size())).clone();
      int form = random.nextInt(4);
      if (form == 0) {
        frame[random.nextInt(frame.length)] = (byte) random.nextInt();
      } else if (form == 1) {
        frame = java.util.Arrays.copyOf(frame, 1 + random.nextInt(frame.length));
      }
      parts.add(frame);
    }
    return parts;
  }

  @Test
  void randomBytesAsHandshakeLeakNothingAndAffectNoOtherClient() throws Exception {
    Random random = new Random(Seeds.next("noiseInsteadOfAHello"));
    for (int round = 0; round < Seeds.rounds(100); round++) {
      try (RawPeer peer = new RawPeer(listener.endpoint())) {
        peer.send(noise(random, 4_096));
        peer.halfClose();
        peer.readAll();
      }
    }
    assertHealthyAndNoLeaks();
  }

  @Test
  void randomBytesAsFramesLeakNothingAndAffectNoOtherClient() throws Exception {
    Random random = new Random(Seeds.next("noiseInsteadOfFrames"));
    for (int round = 0; round < Seeds.rounds(100); round++) {
      try (RawPeer peer = RawPeer.welcomed(listener.endpoint())) {
        peer.send(noise(random, 100_000));
        peer.halfClose();
        peer.readAll();
      }
    }
    assertHealthyAndNoLeaks();
  }

  @Test
  void mutatedFramesLeakNothingAndAffectNoOtherClient() throws Exception {
    Random random = new Random(Seeds.next("mutatedFrames"));
    for (int round = 0; round < Seeds.rounds(200); round++) {
      try (RawPeer peer = RawPeer.welcomed(listener.endpoint())) {
        for (byte[] part : mutated(random)) {
          peer.send(part);
        }
        peer.halfClose();
        peer.readAll();
      }
    }
    assertHealthyAndNoLeaks();
  }

  @Test
  void disconnectInMidFrameLeaksNothingAndAffectsNoOtherClient() throws Exception {
    for (int round = 0; round < 50; round++) {
      RawPeer peer = RawPeer.welcomed(listener.endpoint());
      peer.send(new byte[] {0, 1, 0, 0, 1, 0, 0, 0, 0, 1, 2});
      peer.close();
    }
    assertHealthyAndNoLeaks();
  }

  @Test
  void unknownFrameKindIsReportedToTheSender() throws Exception {
    try (RawPeer peer = RawPeer.welcomed(listener.endpoint())) {
      peer.send(new byte[] {0, 0, 0, 6, 99, 0, 0, 0, 0, 1});
      assertThat(new String(peer.readAll(), StandardCharsets.UTF_8))
          .contains("malformed frame: unexpected kind 99 (expected: ");
    }
    assertHealthyAndNoLeaks();
  }

  @Test
  void declaredFrameLengthIsNotAllocatedUpFront() throws Exception {
    List<RawPeer> peers = new ArrayList<>();
    long before = DirectMemory.bytes();
    for (int i = 0; i < 200; i++) {
      RawPeer peer = RawPeer.welcomed(listener.endpoint());
      peer.send(new byte[] {0, 0x0F, (byte) 0xFF, (byte) 0xFF, 1, 0, 0, 0, 0, 1});
      peers.add(peer);
    }
    assertThat(CallResult.of(bystander, new Request.Ping()).answer())
        .isEqualTo(new Response.Done());
    long taken = DirectMemory.bytes() - before;
    assertThat(taken)
        .as("direct memory for the headers of 200 frames of 1 MiB")
        .isLessThan(64 << 20);
    for (RawPeer peer : peers) {
      peer.close();
    }
    assertHealthyAndNoLeaks();
  }
}
