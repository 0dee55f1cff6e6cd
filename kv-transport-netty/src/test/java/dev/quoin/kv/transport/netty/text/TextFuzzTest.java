package dev.quoin.kv.transport.netty.text;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.listener.server.WireProtocol;
import dev.quoin.kv.listener.text.TextConnection;
import dev.quoin.kv.resp.RespProtocol;
import dev.quoin.kv.resp.testing.EmbeddedClient;
import dev.quoin.kv.resp.testing.ManualExecutor;
import dev.quoin.kv.resp.testing.StoreHandler;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.transport.netty.json.JsonProtocol;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** On malformed input, a connection either continues or closes with an error, and leaks nothing. */
@Tag("integration")
final class TextFuzzTest {
  private static final int ROUNDS = 3_000;

  private static final WireProtocol RESP =
      new RespProtocol(Platform.system(), TextConnection.REQUEST_TIMEOUT);
  private static final WireProtocol JSON = new JsonProtocol(TextConnection.REQUEST_TIMEOUT);

  private static final List<String> RESP_INPUT =
      List.of(
          "*3\r\n$3\r\nSET\r\n$1\r\na\r\n$5\r\nhello\r\n",
          "*2\r\n$3\r\nGET\r\n$1\r\na\r\n",
          "*2\r\n$5\r\nHELLO\r\n$1\r\n3\r\n",
          "WATCH a b\r\nMULTI\r\nSET a 1\r\nMGET a b\r\nEXPIRE a 9\r\nEXEC\r\n",
          "MSET a 1 \"b c\" '2'\r\nMGET a b c\r\nINCR a\r\n",
          "SCAN 0 MATCH [a-z]*\\? COUNT 5\r\nDEL a b\r\nEXISTS a\r\n",
          "INFO quoin\r\nCOMMAND DOCS\r\nCONFIG GET *\r\nCLIENT SETNAME x\r\nSELECT 3\r\n*0\r\n");

  private static final List<String> JSON_INPUT =
      List.of(
          "{\"Set\":{\"key\":\"a\",\"value\":\"\\u00e9\"}}\n",
          "{\"Get\":{\"key\":{\"base64\":\"QWxpY2U=\"},\"keyspace\":\"x\"}}\n",
          "{\"Remove\":{\"key\":\"a\"}}\n",
          "{\"Scan\":{\"prefix\":\"a\",\"limit\":10}}\n\n{}\n");

  static Stream<WireProtocol> protocols() {
    return Stream.of(RESP, JSON);
  }

  private static String input(WireProtocol protocol, Random random) {
    List<String> inputs = protocol == RESP ? RESP_INPUT : JSON_INPUT;
    StringBuilder all = new StringBuilder();
    for (int i = random.nextInt(4); i >= 0; i--) {
      all.append(inputs.get(random.nextInt(inputs.size())));
    }
    return all.toString();
  }

  /** Sends the bytes in random chunks, and completes requests at random moments. */
  private static void sendAndCheck(WireProtocol protocol, byte[] bytes, Random random) {
    ManualExecutor executor = new ManualExecutor();
    boolean synchronous = random.nextBoolean();
    StoreHandler node = synchronous ? new StoreHandler() : new StoreHandler(executor);
    try (EmbeddedClient client = new EmbeddedClient(protocol, node, 1_000)) {
      for (int from = 0; from < bytes.length; ) {
        int to = Math.min(bytes.length, from + 1 + random.nextInt(random.nextBoolean() ? 3 : 300));
        client.send(Arrays.copyOfRange(bytes, from, to));
        from = to;
        if (executor.queued() > 0 && random.nextBoolean()) {
          executor.runOne();
        }
      }
      boolean ended = random.nextBoolean();
      if (ended) {
        client.halfClose();
      }
      client.channel().runPendingTasks();
      while (executor.queued() > 0) {
        executor.runOne();
        client.channel().runPendingTasks();
      }
      assertThat(client.uncaught()).isNull();
      if (!ended && !client.isOpen()) {
        assertThat(client.receive()).as("the error sent before closing").isNotEmpty();
      }
      assertThat(client.inFlight()).isZero();
    }
  }

  @ParameterizedTest
  @MethodSource("protocols")
  void randomBytesCauseNoUncaughtExceptionOrBufferLeak(WireProtocol protocol) {
    Random random = new Random(Seeds.next("random bytes"));
    for (int i = 0; i < ROUNDS; i++) {
      byte[] bytes = new byte[random.nextInt(200)];
      random.nextBytes(bytes);
      sendAndCheck(protocol, bytes, random);
    }
  }

  @ParameterizedTest
  @MethodSource("protocols")
  void mutatedCommandsCauseNoUncaughtExceptionOrBufferLeak(WireProtocol protocol) {
    Random random = new Random(Seeds.next("mutated commands"));
    for (int i = 0; i < ROUNDS; i++) {
      byte[] bytes = input(protocol, random).getBytes(StandardCharsets.ISO_8859_1);
      for (int changes = random.nextInt(3); changes >= 0 && bytes.length > 0; changes--) {
        bytes = changed(bytes, random);
      }
      sendAndCheck(protocol, bytes, random);
    }
  }

  private static byte[] changed(byte[] bytes, Random random) {
    int at = random.nextInt(bytes.length);
    return switch (random.nextInt(5)) {
      case 0 -> Arrays.copyOf(bytes, at);
      case 1 -> Arrays.copyOfRange(bytes, at, bytes.length);
      case 2 -> {
        bytes[at] = (byte) random.nextInt(256);
        yield bytes;
      }
      case 3 -> {
        bytes[at] = (byte) "0123456789-*$\r\n\"\\{}[]:,".charAt(random.nextInt(23));
        yield bytes;
      }
      default -> {
        byte[] longer = Arrays.copyOf(bytes, bytes.length + 1);
        System.arraycopy(bytes, at, longer, at + 1, bytes.length - at);
        yield longer;
      }
    };
  }

  @ParameterizedTest
  @MethodSource("protocols")
  void validInputSplitAtAnyByteGetsTheSameReplies(WireProtocol protocol) {
    String stream = String.join("", protocol == RESP ? RESP_INPUT : JSON_INPUT);
    String whole = answer(protocol, stream, stream.length());
    for (int cut = 1; cut < stream.length(); cut++) {
      assertThat(answer(protocol, stream, cut)).isEqualTo(whole);
    }
  }

  private static String answer(WireProtocol protocol, String stream, int cut) {
    try (EmbeddedClient client = new EmbeddedClient(protocol, new StoreHandler())) {
      String received = client.ask(stream.substring(0, cut)) + client.ask(stream.substring(cut));
      // Connection IDs and cursors differ between runs.
      return received.replaceAll("\\$2\r\nid\r\n:\\d+", "id").replaceAll("\\d{10,}", "cursor");
    }
  }

  @Test
  void declaredBulkLengthIsNotAllocatedUpFront() {
    try (EmbeddedClient client = new EmbeddedClient(RESP, new StoreHandler())) {
      client.send("*131072\r\n$20971400\r\nabc");
      assertThat(client.isOpen()).isTrue();
      assertThat(client.bufferBytes()).isLessThan(1_000);
    }
  }

  @ParameterizedTest
  @MethodSource("protocols")
  void largeCommandSentByteByByteIsAnswered(WireProtocol protocol) {
    String input =
        protocol == RESP
            ? "*3001\r\n$3\r\nDEL\r\n" + "$4\r\nabcd\r\n".repeat(3_000)
            : "{\"Set\":{\"key\":\"a\",\"value\":\"" + "a".repeat(30_000) + "\"}}\n";
    try (EmbeddedClient client = new EmbeddedClient(protocol, new StoreHandler())) {
      for (int i = 0; i < input.length(); i++) {
        client.send(input.substring(i, i + 1));
      }
      assertThat(client.receive()).isEqualTo(protocol == RESP ? ":0\r\n" : "{\"Ok\":null}\n");
    }
  }
}
