package dev.quoin.kv.resp.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.resp.codec.Hash;
import dev.quoin.kv.resp.testing.EmbeddedClient;
import dev.quoin.kv.resp.testing.StoreHandler;
import dev.quoin.kv.spi.message.Request;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class DumpCommandsTest {
  private static final String REFUSED = "-ERR DUMP payload version or checksum are wrong: ";

  /** The string "v" in format 1. */
  private static final String PAYLOAD = hex("5144554d500176e1de7c0f");

  private final StoreHandler node = new StoreHandler();
  private final EmbeddedClient client = EmbeddedClient.resp(node);

  @AfterEach
  void close() {
    client.close();
  }

  private String ask(String commands) {
    return client.ask((commands + "|").replace("|", "\r\n")).replace("\r\n", "|");
  }

  private static String hex(String digits) {
    return new String(HexFormat.of().parseHex(digits), StandardCharsets.ISO_8859_1);
  }

  private static String payloadOf(Bytes value) {
    return new String(DumpCommands.encode(value).toByteArray(), StandardCharsets.ISO_8859_1);
  }

  private String dump(String key) {
    String reply = client.ask("DUMP " + key + "\r\n");
    return reply.substring(reply.indexOf('\n') + 1, reply.length() - 2);
  }

  private String restore(String... arguments) {
    StringBuilder command =
        new StringBuilder("*" + (arguments.length + 1) + "\r\n$7\r\nRESTORE\r\n");
    for (String argument : arguments) {
      command.append('$').append(argument.length()).append("\r\n").append(argument).append("\r\n");
    }
    return client.ask(command.toString()).strip();
  }

  @Test
  void stringsAndHashesSurviveDumpAndRestore() {
    assertThat(ask("SET s v|SET e ''|HSET h f v|DUMP none")).endsWith("$-1|");
    assertThat(dump("s")).isEqualTo(PAYLOAD);
    for (String key : List.of("s", "e", "h")) {
      assertThat(restore(key + "2", "0", dump(key))).isEqualTo("+OK");
    }
    assertThat(ask("GET s2|GET e2|HGET h2 f|TTL s2")).isEqualTo("$1|v|$0||$1|v|:-1|");
  }

  @Test
  void restoreFollowsItsOptions() {
    assertThat(restore("k", "9000000000000", PAYLOAD, "ABSTTL", "IDLETIME", "5")).isEqualTo("+OK");
    assertThat(restore("k", "0", PAYLOAD)).startsWith("-BUSYKEY ");
    assertThat(ask("EXPIRETIME k")).isEqualTo(":9000000000|");
    assertThat(restore("k", "90000000", PAYLOAD, "REPLACE")).isEqualTo("+OK");
    assertThat(ask("TTL k")).matches(":\\d{5}\\|");
    assertThat(restore("k", "-1", PAYLOAD)).startsWith("-ERR Invalid TTL");
    assertThat(restore("k", "0", PAYLOAD, "FREQ")).isEqualTo("-ERR syntax error");
  }

  @Test
  void damagedAndForeignPayloadsAreRefusedWithoutAWrite() {
    for (int i = 0; i < PAYLOAD.length(); i++) {
      char[] changed = PAYLOAD.toCharArray();
      changed[i] = (char) (changed[i] ^ 1);
      assertThat(restore("k", "0", new String(changed))).startsWith(REFUSED);
      assertThat(restore("k", "0", PAYLOAD.substring(0, i))).startsWith(REFUSED);
    }
    assertThat(restore("k", "0", PAYLOAD + "x")).contains("it is damaged");
    assertThat(restore("k", "0", hex("0001760a000102030405060708")))
        .contains("does not come from Quoin");
    assertThat(restore("k", "0", hex("5144554d500276d539d496"))).contains("later release");
    Bytes empty = Hash.encode(Map.of());
    assertThat(restore("k", "0", payloadOf(empty))).contains("at least one field");
    assertThat(restore("k", "0", payloadOf(empty.concat(Bytes.utf8("xy")))))
        .startsWith("-ERR")
        .contains("hash");
    assertThat(node.requests()).isEmpty();
  }

  @Test
  void restoreIsAnOrdinaryPutWithItsRightsAndLimits() {
    assertThat(restore("fail:FORBIDDEN", "0", PAYLOAD)).startsWith("-NOPERM ");
    assertThat(restore("k", "0", payloadOf(Bytes.copyOf(new byte[1 << 20])))).isEqualTo("+OK");
    assertThat(restore("l", "0", payloadOf(Bytes.copyOf(new byte[(1 << 20) + 1]))))
        .startsWith("-ERR")
        .contains("1048577");
    assertThat(node.requests()).hasSize(3).hasOnlyElementsOfType(Request.Put.class);
  }
}
