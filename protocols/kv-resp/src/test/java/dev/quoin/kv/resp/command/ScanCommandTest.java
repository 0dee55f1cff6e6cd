package dev.quoin.kv.resp.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.listener.text.TextConnection;
import dev.quoin.kv.resp.RespProtocol;
import dev.quoin.kv.resp.testing.EmbeddedClient;
import dev.quoin.kv.resp.testing.StoreHandler;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.runtime.Platform;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class ScanCommandTest {
  private final StoreHandler node = new StoreHandler();
  private final RespProtocol protocol =
      new RespProtocol(Platform.system(), TextConnection.REQUEST_TIMEOUT);
  private final EmbeddedClient client = new EmbeddedClient(protocol, node);

  @AfterEach
  void close() {
    client.close();
  }

  private void load(String prefix, int count) {
    for (int i = 0; i < count; i++) {
      client.ask("SET %s%03d x\r\n".formatted(prefix, i));
    }
  }

  /** A SCAN reply. */
  private record Page(String cursor, List<String> keys) {}

  private static Page scan(EmbeddedClient connection, String arguments) {
    String[] lines = connection.ask("SCAN " + arguments + "\r\n").split("\r\n", -1);
    assertThat(lines[0]).isEqualTo("*2");
    List<String> keys = new ArrayList<>();
    for (int i = 5; i < lines.length - 1; i += 2) {
      keys.add(lines[i]);
    }
    assertThat(lines[3]).isEqualTo("*" + keys.size());
    return new Page(lines[2], keys);
  }

  private List<String> scanAll(String options) {
    List<String> keys = new ArrayList<>();
    String cursor = "0";
    do {
      Page page = scan(client, cursor + options);
      keys.addAll(page.keys());
      cursor = page.cursor();
    } while (!cursor.equals("0"));
    return keys;
  }

  private static List<String> expected(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> "%s%03d".formatted(prefix, i)).toList();
  }

  @Test
  void scanReturnsEveryKeyOnceForAnyCount() {
    load("k", 103);
    assertThat(scan(client, "0").keys()).hasSize(10);
    for (int count : new int[] {1, 7, 10, 103, 104, 100_000}) {
      assertThat(scanAll(" COUNT " + count)).isEqualTo(expected("k", 103));
    }
  }

  @Test
  void scanOfAnEmptyKeyspaceReturnsOneEmptyPage() {
    assertThat(scan(client, "0")).isEqualTo(new Page("0", List.of()));
  }

  @Test
  void scanMatchReadsOnlyTheRangeOfThePatternsPrefix() {
    load("a", 20);
    load("b", 20);
    load("c", 20);
    node.requests().clear();
    assertThat(scanAll(" MATCH b* COUNT 6")).isEqualTo(expected("b", 20));
    assertThat(node.requests())
        .allSatisfy(request -> {
          Request.Scan scan = (Request.Scan) request;
          assertThat(scan.pages()).isEqualTo(1);
          assertThat(scan.scan().isKeysOnly()).isTrue();
          assertThat(scan.scan().range().to()).isEqualTo(Bytes.utf8("c"));
        })
        .hasSize(4);
    assertThat(scanAll(" MATCH ?00[12] COUNT 7"))
        .containsExactly("a001", "a002", "b001", "b002", "c001", "c002");
  }

  @Test
  void scanCursorCanBeResumedOnAnotherConnection() {
    load("k", 25);
    try (EmbeddedClient other = new EmbeddedClient(protocol, node)) {
      Page first = scan(client, "0");
      Page second = scan(other, first.cursor());
      // A client that lost the reply can request the same page again.
      assertThat(scan(client, first.cursor()).keys()).isEqualTo(second.keys());
      Page third = scan(client, second.cursor());
      List<String> keys = new ArrayList<>(first.keys());
      keys.addAll(second.keys());
      keys.addAll(third.keys());
      assertThat(keys).isEqualTo(expected("k", 25));
      assertThat(third.cursor()).isEqualTo("0");
      assertThat(client.ask("SCAN " + first.cursor() + "\r\n"))
          .isEqualTo("-ERR invalid cursor\r\n");
    }
  }

  @Test
  void scanReportsInvalidArgumentsAndStoreFailures() {
    assertThat(client.ask("SCAN x\r\nSCAN -1\r\nSCAN 12345\r\n"))
        .isEqualTo("-ERR invalid cursor\r\n".repeat(3));
    assertThat(client.ask("SCAN 0 MATCH\r\nSCAN 0 FOO a\r\nSCAN 0 COUNT 0\r\nSCAN 0 TYPE\r\n"))
        .isEqualTo("-ERR syntax error\r\n".repeat(4));
    assertThat(client.ask("SCAN 0 COUNT x\r\n"))
        .isEqualTo("-ERR value is not an integer or out of range\r\n");
    load("k", 1);
    client.ask("SET xfail:OVERLOADED x\r\n");
    assertThat(client.ask("SCAN 0 MATCH x*\r\n")).isEqualTo("-BUSY injected failure\r\n");
  }
}
