package dev.quoin.kv.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.tck.Seeds;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends corrupted HTTP requests to a node while a healthy client keeps working. */
final class FuzzTest {
  private static final String HOST = " HTTP/1.1\r\nHost: localhost\r\n";
  private static final String ENTRY = "/v1/keyspaces/default/entries/k%2F1";

  private static final List<String> VALID =
      List.of(
          "GET "
              + ENTRY
              + "?timeout=1s&consistency=local"
              + HOST
              + "If-None-Match: \"1.0\"\r\n\r\n",
          "PUT " + ENTRY + "?ttl=5m" + HOST + "Content-Length: 5\r\n\r\nhello",
          "PUT "
              + ENTRY
              + HOST
              + "Transfer-Encoding: chunked\r\n\r\n2\r\nhe\r\n3\r\nllo\r\n0\r\n\r\n",
          "PUT " + ENTRY + HOST + "Expect: 100-continue\r\nContent-Length: 1\r\n\r\nx",
          "GET /v1/keyspaces/default/entries?prefix=k&limit=3&reverse=true" + HOST + "\r\n",
          "POST /v1/keyspaces/default/batch"
              + HOST
              + "Content-Type: application/json\r\nContent-Length: 48\r\n\r\n"
              + "{\"writes\":[{\"put\":{\"key\":\"k\",\"value\":\"hello\"}}]}",
          "POST /v1/transactions"
              + HOST
              + "Content-Type: application/json\r\n"
              + "Content-Length: 100\r\n\r\n"
              + "{\"if\":[{\"key\":\"k\",\"version\":\"1.0\"}],\"then\":[{\"increment\":{\"key\":\"n\"}}],\"else\":[{\"get\":{\"key\":\"k\"}}]}",
          "DELETE " + ENTRY + HOST + "If-Match: \"1.0\"\r\nConnection: close\r\n\r\n",
          "GET /metrics HTTP/1.0\r\n\r\n");

  private static byte[] input(Random random) {
    StringBuilder input = new StringBuilder();
    for (int i = random.nextInt(4); i >= 0; i--) {
      input.append(VALID.get(random.nextInt(VALID.size())));
    }
    byte[] bytes = input.toString().getBytes(ISO_8859_1);
    for (int changes = random.nextInt(4); changes >= 0; changes--) {
      int at = random.nextInt(bytes.length);
      switch (random.nextInt(4)) {
        case 0 -> bytes[at] = (byte) random.nextInt(256);
        case 1 -> bytes[at] = (byte) " \r\n:;%/?0123456789".charAt(random.nextInt(18));
        case 2 -> {
          byte[] longer = Arrays.copyOf(bytes, bytes.length + 1);
          System.arraycopy(bytes, at, longer, at + 1, bytes.length - at);
          bytes = longer;
        }
        default -> bytes = Arrays.copyOf(bytes, Math.max(1, at));
      }
    }
    return bytes;
  }

  @Test
  void malformedHttpCausesNoInternalErrorAndAffectsNoOtherClient(@TempDir Path directory)
      throws Exception {
    Random random = new Random(Seeds.next("malformed HTTP"));
    try (WebNode node = WebNode.start(directory, "max-frame = 64 KiB")) {
      for (int i = 0; i < Seeds.rounds(500); i++) {
        byte[] input = input(random);
        try (Socket socket = node.connect()) {
          OutputStream out = socket.getOutputStream();
          int cut = random.nextInt(input.length);
          out.write(input, 0, cut);
          out.write(input, cut, input.length - cut);
          socket.shutdownOutput();
          String response = new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
          assertThat(response).as("%s", new String(input, ISO_8859_1)).doesNotContain("INTERNAL");
          assertThat(
                  response.isEmpty()
                      || response.startsWith("HTTP/1.1 ")
                      || response.contains("this port expects"))
              .as("%s", response)
              .isTrue();
        } catch (SocketException e) {
          // The node closed the connection before it had read all input.
        }
        if (i % 50 == 0) {
          String value = "v" + i;
          assertThat(node.send("PUT", "/v1/keyspaces/healthy/entries/a", value).statusCode())
              .isEqualTo(204);
          assertThat(node.get("/v1/keyspaces/healthy/entries/a").body())
              .isEqualTo(value.getBytes(ISO_8859_1));
        }
      }
    }
  }
}
