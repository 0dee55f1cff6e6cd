package dev.quoin.kv.cli.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.cli.TestNodes;
import dev.quoin.kv.cli.command.TransportKind;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.spi.tls.Tls;
import dev.quoin.kv.spi.tls.TlsFiles;
import dev.quoin.kv.tck.Seeds;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends corrupted TLS handshakes to a node while a healthy client keeps working. */
@Tag("integration")
class TlsFuzzTest {
  /** Returns a valid ClientHello record. */
  private static byte[] hello(Tls tls) throws IOException {
    SSLEngine engine = tls.connecting("localhost", 1);
    ByteBuffer out = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
    engine.beginHandshake();
    engine.wrap(ByteBuffer.allocate(0), out);
    return Arrays.copyOf(out.array(), out.position());
  }

  private static byte[] input(byte[] hello, Random random) {
    if (random.nextInt(8) == 0) {
      byte[] noise = new byte[1 + random.nextInt(20_000)];
      random.nextBytes(noise);
      // The handshake record type, so that the node does not detect a text protocol.
      noise[0] = 0x16;
      return noise;
    }
    byte[] bytes = hello.clone();
    for (int changes = random.nextInt(6); changes >= 0; changes--) {
      int at = random.nextInt(random.nextBoolean() ? 16 : bytes.length);
      bytes[at] = (byte) random.nextInt(256);
    }
    return random.nextInt(4) == 0 ? Arrays.copyOf(bytes, 1 + random.nextInt(bytes.length)) : bytes;
  }

  @Test
  void malformedTlsHandshakesDoNotAffectOtherClients(@TempDir Path directory) throws Exception {
    assertThat(new CommandLineFixture().run("certs", "create", "--dir", directory).code()).isZero();
    String certificate =
        "certificate = \"%1$s/node.pem\", key = \"%1$s/node.key\"".formatted(directory);
    String text =
        """
        quoin.store.data = "%1$s/store"
        quoin.listeners {
          netty { transport = netty, endpoint = "localhost:0", tls { %2$s } }
          grpc { transport = grpc, endpoint = "localhost:0", tls { %2$s } }
          http { transport = http, endpoint = "localhost:0", tls { %2$s } }
        }
        """
            .formatted(directory, certificate);
    Tls tls = Tls.open(TlsFiles.authority(directory.resolve("ca.pem")));
    byte[] hello = hello(tls);
    Random random = new Random(Seeds.next("malformed TLS"));
    try (Node node = TestNodes.start(text);
        KvClient healthy =
            KvClient.builder()
                .transport(TransportKind.NETTY.client(tls))
                .endpoints("localhost:" + node.endpoints().get("netty").port())
                .build()) {
      List<String> listeners = List.of("netty", "grpc", "http");
      for (int i = 0; i < Seeds.rounds(150); i++) {
        byte[] input = input(hello, random);
        String listener = listeners.get(i % listeners.size());
        try (Socket socket = new Socket("localhost", node.endpoints().get(listener).port())) {
          socket.setSoTimeout(30_000);
          socket.getOutputStream().write(input);
          socket.shutdownOutput();
          InputStream in = socket.getInputStream();
          assertThat(in.readAllBytes().length)
              .as("length of the response from %s", listener)
              .isLessThan(20_000);
        } catch (SocketException e) {
          // The node closed the connection before it had read all input.
        }
        if (i % 20 == 0) {
          Bytes value = Bytes.utf8("v" + i);
          healthy.keyspace("default").put(Bytes.utf8("k"), value);
          assertThat(healthy.keyspace("default").get(Bytes.utf8("k")).orElseThrow().value())
              .isEqualTo(value);
        }
      }
    }
  }
}
