package dev.quoin.kv.resp.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.listener.text.TextConnection;
import dev.quoin.kv.resp.RespProtocol;
import dev.quoin.kv.resp.testing.EmbeddedClient;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.runtime.Platform;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks keyspace notifications byte for byte. */
final class SubscriptionCommandsTest {
  private final WatchedNode node = new WatchedNode();
  private final EmbeddedClient client =
      new EmbeddedClient(
          new RespProtocol(Platform.system(), TextConnection.REQUEST_TIMEOUT), node, 1 << 20);

  @AfterEach
  void close() {
    assertThat(client.uncaught()).isNull();
    client.close();
  }

  private String ask(String commands) {
    return client.ask(commands.replace("|", "\r\n")).replace("\r\n", "|");
  }

  private String receive() {
    return client.receive().replace("\r\n", "|");
  }

  /** Returns the RESP encoding of an array, with | for CRLF. */
  private static String array(char type, String... texts) {
    StringBuilder all = new StringBuilder().append(type).append(texts.length).append('|');
    for (String text : texts) {
      all.append(text.startsWith(":") ? text : "$" + text.length() + "|" + text).append('|');
    }
    return all.toString();
  }

  @Test
  void changeIsPublishedOnItsKeyspaceAndKeyeventChannels() {
    assertThat(ask("SUBSCRIBE __keyspace@0__:a __keyevent@0__:del|"))
        .isEqualTo(
            array('*', "subscribe", "__keyspace@0__:a", ":1")
                + array('*', "subscribe", "__keyevent@0__:del", ":2"));
    node.put("default", "a", "1");
    assertThat(receive()).isEqualTo(array('*', "message", "__keyspace@0__:a", "set"));
    node.delete("default", "a");
    assertThat(receive())
        .isEqualTo(
            array('*', "message", "__keyspace@0__:a", "del")
                + array('*', "message", "__keyevent@0__:del", "a"));
    node.put("default", "b", "1");
    node.put("db1", "a", "1");
    assertThat(receive()).isEmpty();
  }

  @Test
  void psubscribePatternsMatchKeysDatabasesAndEvents() {
    ask("SELECT 3|");
    assertThat(ask("PSUBSCRIBE __keyspace@users__:u?: __key*__:* __keyevent@0__:s*|"))
        .isEqualTo(
            array('*', "psubscribe", "__keyspace@users__:u?:", ":1")
                + array('*', "psubscribe", "__key*__:*", ":2")
                + array('*', "psubscribe", "__keyevent@0__:s*", ":3"));
    node.put("users", "u1:", "1");
    assertThat(receive())
        .isEqualTo(
            array('*', "pmessage", "__keyspace@users__:u?:", "__keyspace@users__:u1:", "set"));
    node.put("db3", "x", "1");
    assertThat(receive()).contains("__keyspace@3__:x|$3|set|");
    node.delete("db3", "x");
    assertThat(receive())
        .as("the selected keyspace, which was empty")
        .isEqualTo(
            array('*', "pmessage", "__key*__:*", "__keyspace@3__:x", "del")
                + array('*', "pmessage", "__key*__:*", "__keyevent@3__:del", "x"));
    node.put("default", "x", "1");
    assertThat(receive())
        .isEqualTo(
            array('*', "pmessage", "__key*__:*", "__keyspace@0__:x", "set")
                + array('*', "pmessage", "__key*__:*", "__keyevent@0__:set", "x")
                + array('*', "pmessage", "__keyevent@0__:s*", "__keyevent@0__:set", "x"));
  }

  @Test
  void subscriptionsWatchOnlyTheKeyRangesTheyNeed() {
    ask("PSUBSCRIBE __keyspace@0__:user:*|SUBSCRIBE __keyspace@0__:user:1 __keyspace@0__:b|");
    assertThat(node.watches())
        .extracting(Request.Watch::range)
        .containsExactlyInAnyOrder(
            KeyRange.prefix(Bytes.utf8("user:")), KeyRange.single(Bytes.utf8("b")));
    ask("PUNSUBSCRIBE|UNSUBSCRIBE __keyspace@0__:user:1|");
    node.put("default", "user:1", "1");
    assertThat(receive()).isEmpty();
    assertThat(node.watches())
        .as("watches left after unsubscribing")
        .extracting(Request.Watch::range)
        .containsExactly(KeyRange.single(Bytes.utf8("b")));
  }

  @Test
  void manyRedisSubscriptionsShareABoundedNumberOfKeyRangeWatches() {
    StringBuilder command = new StringBuilder("SUBSCRIBE");
    for (int i = 100; i < 300; i++) {
      command.append(" __keyspace@0__:k").append(i);
    }
    ask(command + "|");
    assertThat(node.watches()).hasSize(17);
    node.put("default", "k299", "1");
    node.put("default", "k100", "1");
    assertThat(receive())
        .isEqualTo(
            array('*', "message", "__keyspace@0__:k299", "set")
                + array('*', "message", "__keyspace@0__:k100", "set"));
  }

  @Test
  void subscribedResp2ConnectionRejectsDataCommands() {
    ask("SUBSCRIBE __keyspace@0__:a|");
    assertThat(ask("PING|PING hi|GET a|"))
        .isEqualTo(
            array('*', "pong", "")
                + array('*', "pong", "hi")
                + "-ERR Can't execute 'get': only (P)SUBSCRIBE / (P)UNSUBSCRIBE / PING / QUIT /"
                + " RESET are allowed in this context|");
    assertThat(ask("UNSUBSCRIBE|GET a|PING|"))
        .isEqualTo(array('*', "unsubscribe", "__keyspace@0__:a", ":0") + "$-1|+PONG|");
    assertThat(ask("UNSUBSCRIBE|PUNSUBSCRIBE x|"))
        .isEqualTo("*3|$11|unsubscribe|$-1|:0|" + array('*', "punsubscribe", "x", ":0"));
    assertThat(ask("SUBSCRIBE __keyspace@0__:a|QUIT|")).endsWith("+OK|");
    assertThat(client.isOpen()).isFalse();
  }

  @Test
  void subscribedResp3ConnectionRunsCommandsAndReceivesPushes() {
    ask("HELLO 3|");
    assertThat(ask("SUBSCRIBE __keyspace@0__:a __keyspace@0__:a|SET a 1|PING|"))
        .isEqualTo(array('>', "subscribe", "__keyspace@0__:a", ":1").repeat(2) + "+OK|+PONG|");
    node.notifyWatches();
    assertThat(ask("GET a|")).isEqualTo("$1|1|" + array('>', "message", "__keyspace@0__:a", "set"));
  }

  @Test
  void resetClearsSubscriptionsAndAllOtherConnectionState() {
    ask("HELLO 3 SETNAME me|SELECT 5|SET a 1|SUBSCRIBE __keyspace@5__:a|MULTI|");
    assertThat(ask("RESET|CLIENT GETNAME|GET a|EXEC|"))
        .isEqualTo("+RESET|$-1|$-1|-ERR EXEC without MULTI|");
    node.put("db5", "a", "1");
    assertThat(receive()).isEmpty();
    assertThat(node.watches()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SUBSCRIBE news",
        "SUBSCRIBE __keyspace@0__",
        "SUBSCRIBE __keyevent@0__:lpush",
        "PSUBSCRIBE __keyevent@*__:evicted",
        "SUBSCRIBE __keyspace@0__:a news",
        "PSUBSCRIBE news.*",
        "PSUBSCRIBE __keyevent@*__:h*"
      })
  void subscribingToAnUnsupportedChannelIsRejected(String command) {
    assertThat(ask(command + "|GET a|"))
        .startsWith("-ERR unsupported channel '")
        .endsWith(
            "use __keyspace@0__: followed by a key, or __keyevent@0__: followed by one of set, del,"
                + " expired|$-1|");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "PUBLISH a b; -ERR PUBLISH is not supported",
        "SUBSCRIBE __keyspace@-1__:a; -ERR DB index is out of range",
        "SUBSCRIBE __keyspace@a/b__:a; -ERR invalid DB index: ",
        "SUBSCRIBE; -ERR wrong number of arguments for 'subscribe' command",
        "MULTI|SUBSCRIBE __keyspace@0__:a; +OK|-ERR this subscribe command is not supported in a"
            + " transaction",
        "CONFIG GET notify-keyspace-events; *2|$22|notify-keyspace-events|$5|g$xKE|",
        "CONFIG SET notify-keyspace-events KEA; +OK|",
        "CONFIG SET save x; -ERR unknown subcommand 'SET'"
      })
  void redisPubSubRejectsPublishAndBadSubscribesButAcceptsNotificationConfig(
      String command, String answer) {
    assertThat(ask(command + "|")).startsWith(answer);
  }

  @Test
  void subscribeRejectsMoreThan1000Channels() {
    String channel = " __keyspace@0__:" + "k".repeat(100);
    assertThat(ask("SUBSCRIBE" + " __keyspace@0__:a".repeat(1_001) + "|"))
        .isEqualTo("-ERR too many subscriptions: 1001 (the limit is 1000)|");
    assertThat(ask("SUBSCRIBE" + channel.repeat(500) + "|")).startsWith("*3|$9|subscribe|");
  }

  @Test
  void subscribeWithoutReadPermissionFailsWithNoperm() {
    node.forbidden.add("db1");
    assertThat(ask("SUBSCRIBE __keyspace@0__:a __keyspace@1__:a|"))
        .isEqualTo("-NOPERM access denied|");
    node.put("default", "a", "1");
    assertThat(receive()).as("a failed SUBSCRIBE subscribes to nothing").isEmpty();
    ask("SELECT 1|");
    assertThat(ask("PSUBSCRIBE __keyevent@*__:set|"))
        .as("the pattern covers the readable keyspaces")
        .isEqualTo(array('*', "psubscribe", "__keyevent@*__:set", ":1"));
    ask("PUNSUBSCRIBE|");
    node.forbidden.add("default");
    assertThat(ask("PSUBSCRIBE __keyevent@*__:set|PING|"))
        .isEqualTo("-NOPERM access denied|+PONG|");
  }

  @Test
  void subscriberSkipsMissedChangesWhenTheHistoryIsTruncated() {
    ask("SUBSCRIBE __keyevent@0__:set|");
    node.putSilently("default", "missed", "1");
    node.fail(ErrorCode.HISTORY_GONE);
    assertThat(receive()).isEmpty();
    node.put("default", "a", "1");
    assertThat(receive()).isEqualTo(array('*', "message", "__keyevent@0__:set", "a"));
  }

  @Test
  void redisSubscriberIsDisconnectedWithAnErrorWhenItsKeyWatchFailsPermanently() {
    ask("SUBSCRIBE __keyevent@0__:set|");
    node.fail(ErrorCode.FORBIDDEN);
    assertThat(receive()).isEqualTo("-NOPERM injected failure|");
    assertThat(client.isOpen()).isFalse();
  }
}
