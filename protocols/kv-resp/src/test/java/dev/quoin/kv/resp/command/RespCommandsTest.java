package dev.quoin.kv.resp.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.operation.KeyspaceReader;
import dev.quoin.kv.listener.text.TextConnection;
import dev.quoin.kv.resp.RespProtocol;
import dev.quoin.kv.resp.testing.EmbeddedClient;
import dev.quoin.kv.resp.testing.StoreHandler;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.RequestHandler;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks command replies byte for byte. */
final class RespCommandsTest {
  private static final String INFO_QUOIN =
      "# Quoin|engine:reference|durability:sync|keyspaces:0|sessions:0||";

  private final StoreHandler node = new StoreHandler();
  private final RespProtocol protocol =
      new RespProtocol(Platform.system(), TextConnection.REQUEST_TIMEOUT);
  private final EmbeddedClient client = new EmbeddedClient(protocol, node);

  @AfterEach
  void close() {
    assertThat(client.uncaught()).isNull();
    client.close();
  }

  /** Sends each command as a RESP array, and returns the replies with | for CRLF. */
  private static String ask(EmbeddedClient connection, String... commands) {
    for (String command : commands) {
      String[] words = command.split(" ", -1);
      StringBuilder encoded = new StringBuilder("*" + words.length + "\r\n");
      for (String word : words) {
        encoded.append("$" + word.length() + "\r\n" + word + "\r\n");
      }
      connection.send(encoded.toString());
    }
    return connection.receive().replace("\r\n", "|");
  }

  private String ask(String... commands) {
    return ask(client, commands);
  }

  @Test
  void redisGetReturnsTheStoredValueAfterSetAndNilAfterDel() {
    assertThat(ask("GET a", "SET a 1", "GET a", "strlen a", "STRLEN b", "DEL a b", "GET a"))
        .isEqualTo("$-1|+OK|$1|1|:1|:0|:1|$-1|");
  }

  @Test
  void binaryAndEmptyValuesRoundTrip() {
    String value =
        IntStream.range(0, 256).mapToObj(Character::toString).collect(Collectors.joining());
    client.send("*3\r\n$3\r\nSET\r\n$1\r\na\r\n$256\r\n" + value + "\r\n");
    assertThat(client.receive()).isEqualTo("+OK\r\n");
    assertThat(client.ask("GET a\r\n")).isEqualTo("$256\r\n" + value + "\r\n");
    client.send("*3\r\n$3\r\nSET\r\n$1\r\na\r\n$0\r\n\r\n");
    assertThat(client.receive()).isEqualTo("+OK\r\n");
    assertThat(client.ask("GET a\r\n")).isEqualTo("$0\r\n\r\n");
  }

  @Test
  void setHonorsTheNxXxAndGetOptions() {
    assertThat(ask("SET a 1 XX", "SET a 1 nx", "SET a 2 NX", "SET a 3 XX", "GET a"))
        .isEqualTo("$-1|+OK|$-1|+OK|$1|3|");
    assertThat(ask("SET a 4 GET", "SET b 5 GET", "SET a 6 NX GET", "SET c 7 XX GET", "MGET a b c"))
        .isEqualTo("$1|3|$-1|$1|4|$-1|*3|$1|4|$1|5|$-1|");
  }

  @ParameterizedTest
  @CsvSource({
    "SET a 1 EX",
    "SET a 1 NX XX",
    "SET a 1 KEEPTTL PX 10",
    "SET a 1 PERSIST",
    "SET a 1 XX GET NX",
    "SET a 1 2"
  })
  void setWithInvalidOptionsIsASyntaxError(String command) {
    assertThat(ask(command)).isEqualTo("-ERR syntax error|");
    assertThat(node.requests()).isEmpty();
  }

  @Test
  void redisExistsCountsARepeatedKeyTwiceButDelCountsItOnce() {
    assertThat(ask("MSET a 1 b 2", "MGET a x b a", "EXISTS a a x b", "DEL a a x b", "DBSIZE"))
        .isEqualTo("+OK|*4|$1|1|$-1|$1|2|$1|1|:3|:2|:0|");
  }

  @Test
  void mgetAndExistsSplitReadsThatExceedTheResponseLimit() {
    // 26 of these values exceed the store's limit for one response.
    String value = "v".repeat((int) KeyspaceReader.MAX_RESPONSE_BYTES / 25);
    String keys = "a b c d e f g h i j k l m n o p q r s t u v w x y z";
    for (String key : keys.split(" ", -1)) {
      ask("SET " + key + " " + value);
    }
    assertThat(ask("EXISTS 0 " + keys)).isEqualTo(":26|");
    assertThat(ask("MGET 0 " + keys))
        .isEqualTo("*27|$-1|" + ("$" + value.length() + "|" + value + "|").repeat(26));
  }

  @Test
  void delThatFailsDeletesNothing() {
    assertThat(ask("SET a 1", "DEL a fail:UNAVAILABLE", "EXISTS a"))
        .isEqualTo("+OK|-CLUSTERDOWN injected failure|:1|");
  }

  @Test
  void delWithoutTransactionsThatFailsHalfwayReportsHowManyKeysItDeleted() {
    assertThat(ask("SET a 1", "DEL a fail:UNSUPPORTED", "DEL a fail:UNSUPPORTED"))
        .isEqualTo(
            "+OK|-ERR failed after deleting 1 keys: injected failure (in doubt)|"
                + "-ERR injected failure|");
  }

  @Test
  void delOfTooManyKeysWhoseLaterPartIsRejectedReportsThatItDeletedKeys() {
    ask("SET a 1");
    AtomicInteger parts = new AtomicInteger();
    RequestHandler busy =
        (context, request, responder) -> {
          if (request instanceof Request.Transact) {
            responder.fail(KvException.notApplied(ErrorCode.TOO_LARGE, "too many keys"));
          } else if (request instanceof Request.Many && parts.incrementAndGet() > 1) {
            responder.fail(KvException.notApplied(ErrorCode.OVERLOADED, "too busy"));
          } else {
            node.handle(context, request, responder);
          }
        };
    try (EmbeddedClient other = EmbeddedClient.resp(busy)) {
      assertThat(ask(other, "DEL a" + " absent".repeat(200)))
          .isEqualTo("-ERR failed after deleting 1 keys: too busy (in doubt)|");
    }
  }

  @Test
  void redisMultiKeyCommandsProcessAllOf300Keys() {
    String keys =
        IntStream.range(0, 300).mapToObj(Integer::toString).collect(Collectors.joining(" "));
    String pairs =
        IntStream.range(0, 300).mapToObj(i -> i + " " + i % 10).collect(Collectors.joining(" "));
    String values =
        IntStream.range(0, 300).mapToObj(i -> "$1|" + i % 10 + "|").collect(Collectors.joining());
    assertThat(ask("MSET " + pairs, "MGET " + keys)).isEqualTo("+OK|*300|" + values);
    assertThat(ask("EXISTS x " + keys, "DEL " + keys + " x", "EXISTS " + keys))
        .isEqualTo(":300|:300|:0|");
  }

  @Test
  void mgetThatFailsMidReplyReturnsAnErrorPerRemainingKey() {
    String keys = "a ".repeat(ChunkedRead.CHUNK_KEYS);
    assertThat(ask("MGET fail:OVERLOADED a")).isEqualTo("-BUSY injected failure|");
    RequestHandler busy =
        (context, request, responder) ->
            node.handle(
                context,
                request instanceof Request.ReadSnapshot chunk ? chunk.read() : request,
                responder);
    try (EmbeddedClient other = EmbeddedClient.resp(busy)) {
      assertThat(ask(other, "MGET " + keys + "b fail:OVERLOADED", "PING"))
          .isEqualTo(
              "*34|"
                  + "$-1|".repeat(ChunkedRead.CHUNK_KEYS)
                  + "-BUSY injected failure|".repeat(2)
                  + "+PONG|");
    }
    assertThat(node.requests()).last().isInstanceOf(Request.CloseSnapshot.class);
    assertThat(ask("EXISTS a fail:DAMAGED", "DEL a fail:DAMAGED"))
        .isEqualTo("-ERR injected failure|".repeat(2));
  }

  @Test
  void incrAddsOneAndRejectsOverflowAndNonIntegers() {
    assertThat(ask("INCR n", "INCR n", "GET n", "SET n -1", "INCR n", "SET n 9223372036854775807"))
        .isEqualTo(":1|:2|$1|2|+OK|:0|+OK|");
    assertThat(ask("INCR n", "SET n 1.5", "INCR n", "SET n 01", "INCR n"))
        .isEqualTo(
            "-ERR increment or decrement would overflow|+OK|"
                + "-ERR value is not an integer or out of range|+OK|"
                + "-ERR value is not an integer or out of range|");
  }

  @Test
  void selectSwitchesKeyspaceByNumberOrName() {
    assertThat(ask("SET a 0", "SELECT 1", "GET a", "SET a 1", "SELECT users", "SET a 2"))
        .isEqualTo("+OK|+OK|$-1|+OK|+OK|+OK|");
    assertThat(ask("SELECT db1", "GET a", "SELECT 0", "GET a", "SELECT default", "GET a"))
        .isEqualTo("+OK|$1|1|+OK|$1|0|+OK|$1|0|");
    assertThat(ask("SELECT -1", "SELECT " + "x".repeat(65)))
        .isEqualTo("-ERR DB index is out of range|-ERR invalid DB index|");
    assertThat(ask("SELECT a/b", "GET a")).matches("-ERR invalid DB index: .*\\|\\$1\\|0\\|");
  }

  @Test
  void helloSwitchesBetweenResp2AndResp3() {
    String id = ask("CLIENT ID").substring(1).replace("|", "");
    String facts =
        "$6|server|$5|quoin|$7|version|$5|7.0.0|$5|proto|:%d|$2|id|:"
            + id
            + "|$4|mode|$10|standalone|$4|role|$6|master|$7|modules|*0|";
    assertThat(ask("HELLO")).isEqualTo("*14|" + facts.formatted(2));
    assertThat(ask("HELLO 3 SETNAME me", "GET x", "CLIENT GETNAME", "CONFIG GET save"))
        .isEqualTo("%7|" + facts.formatted(3) + "_|$2|me|%1|$4|save|$0||");
    assertThat(ask("INFO quoin")).isEqualTo("=73|txt:" + INFO_QUOIN);
    assertThat(ask("HELLO 2", "GET x")).isEqualTo("*14|" + facts.formatted(2) + "$-1|");
    assertThat(ask("HELLO 4", "HELLO x", "HELLO 3 AUTH a b", "HELLO 3 FOO", "HELLO 3 SETNAME"))
        .isEqualTo(
            "-NOPROTO unsupported protocol version|"
                + "-ERR Protocol version is not an integer or out of range|"
                + "-WRONGPASS invalid username-password pair or user is disabled.|"
                + "-ERR Syntax error in HELLO option 'FOO'|"
                + "-ERR Syntax error in HELLO option 'SETNAME'|");
    assertThat(ask("GET x")).isEqualTo("$-1|");
  }

  @Test
  void authAcceptsAnyPasswordForTheDefaultUserWhenNoneIsConfigured() {
    assertThat(ask("AUTH default x", "AUTH x", "AUTH alice x", "AUTH default x y", "AUTH"))
        .isEqualTo(
            "+OK|-ERR AUTH <password> called without any password configured for the default user."
                + " Are you sure your configuration is correct?|"
                + "-WRONGPASS invalid username-password pair or user is disabled.|"
                + "-ERR syntax error|-ERR wrong number of arguments for 'auth' command|");
    assertThat(ask("HELLO 2 AUTH default x SETNAME me", "CLIENT GETNAME"))
        .startsWith("*14|")
        .endsWith("$2|me|");
  }

  @Test
  void clientNameOverTheLengthLimitIsRejected() {
    String longest = "n".repeat(ConnectionCommands.MAX_NAME_BYTES);
    assertThat(ask("CLIENT SETNAME " + longest, "CLIENT SETNAME n" + longest))
        .isEqualTo("+OK|-ERR client name is too long: 257 bytes (the limit is 256)|");
    assertThat(ask("HELLO 2 SETNAME n" + longest, "CLIENT GETNAME"))
        .isEqualTo(
            "-ERR client name is too long: 257 bytes (the limit is 256)|$256|" + longest + "|");
  }

  @Test
  void clientReplyOffAndSkipSuppressReplies() {
    assertThat(ask("CLIENT REPLY SKIP", "SET a 1", "GET a")).isEqualTo("$1|1|");
    assertThat(ask("CLIENT REPLY OFF", "SET a 2", "GET a", "MGET a b", "FOO", "CLIENT SETNAME me"))
        .isEmpty();
    assertThat(ask("CLIENT REPLY ON", "GET a", "CLIENT GETNAME", "CLIENT REPLY FOO"))
        .isEqualTo("+OK|$1|2|$2|me|-ERR syntax error|");
  }

  @Test
  void pingEchoAndClientCommandsReplyAsInRedis() {
    assertThat(ask("PING", "PING hi", "ECHO hi", "CLIENT GETNAME", "CLIENT SETNAME me"))
        .isEqualTo("+PONG|$2|hi|$2|hi|$-1|+OK|");
    assertThat(ask("CLIENT GETNAME", "CLIENT SETINFO LIB-NAME x", "CLIENT KILL", "CLIENT ID 1"))
        .isEqualTo(
            "$2|me|+OK|-ERR unknown subcommand 'KILL'. Try CLIENT HELP.|"
                + "-ERR wrong number of arguments for 'client|id' command|");
  }

  @Test
  void redisIntrospectionCommandsReturnServerSettingsAndCommandMetadata() {
    assertThat(ask("INFO quoin")).isEqualTo("$69|" + INFO_QUOIN);
    assertThat(ask("CONFIG GET save appendonly", "CONFIG GET a*", "CONFIG GET x", "CONFIG SET a b"))
        .isEqualTo(
            "*4|$10|appendonly|$2|no|$4|save|$0||*2|$10|appendonly|$2|no|*0|"
                + "-ERR unknown subcommand 'SET'. Try CONFIG HELP.|");
    int commands = RespCommands.names().size();
    assertThat(ask("COMMAND COUNT")).isEqualTo(":" + commands + "|");
    assertThat(ask("COMMAND")).startsWith("*" + commands + "|*6|$3|get|:2|*1|+readonly|:1|:1|:1|");
    assertThat(ask("COMMAND INFO get foo")).isEqualTo("*2|*6|$3|get|:2|*1|+readonly|:1|:1|:1|$-1|");
    assertThat(ask("COMMAND DOCS")).startsWith("*" + 2 * commands + "|$3|get|*4|$7|summary|");
    assertThat(ask("COMMAND DOCS foo", "COMMAND FOO"))
        .isEqualTo("*0|-ERR unknown subcommand 'FOO'. Try COMMAND HELP.|");
  }

  @Test
  void unknownCommandAndWrongArityErrorsMatchRedis() {
    assertThat(ask("FOO", "FOO a b", "XGETRANGE k 0 -1"))
        .isEqualTo(
            "-ERR unknown command 'FOO', with args beginning with: |"
                + "-ERR unknown command 'FOO', with args beginning with: 'a' 'b' |"
                + "-ERR unknown command 'XGETRANGE', with args beginning with: 'k' '0' '-1' |");
    assertThat(ask("GET", "get a b", "MSET a 1 b", "PING a b", "SET a"))
        .isEqualTo(
            "-ERR wrong number of arguments for 'get' command|".repeat(2)
                + "-ERR wrong number of arguments for 'mset' command|"
                + "-ERR wrong number of arguments for 'ping' command|"
                + "-ERR wrong number of arguments for 'set' command|");
    assertThat(ask("FOO " + "x".repeat(500) + " y").length()).isLessThan(300);
  }

  @Test
  void evalIsRejectedWithAnErrorThatClientsDoNotRetry() {
    assertThat(ask("EVAL x 0", "evalsha abc 0", "EVALSHA_RO abc 0"))
        .matches("(-ERR scripts are not supported[^|]*\\|){3}");
  }

  @Test
  void lineBreaksInArgumentsAreReplacedInErrorReplies() {
    assertThat(client.ask("*2\r\n$3\r\nFOO\r\n$9\r\na\r\n+OK\r\nb\r\nPING\r\n"))
        .isEqualTo(
            "-ERR unknown command 'FOO', with args beginning with: 'a  +OK  b' \r\n+PONG\r\n");
  }

  @ParameterizedTest
  @CsvSource({
    "OVERLOADED,BUSY", "DEADLINE_EXCEEDED,TIMEOUT", "NO_SPACE,OOM", "CROSS_SHARD,CROSSSLOT",
    "UNAVAILABLE,CLUSTERDOWN", "CLOSED,CLUSTERDOWN", "IO_ERROR,MISCONF", "TOO_LARGE,ERR",
    "INVALID_ARGUMENT,ERR", "INTERNAL,ERR"
  })
  void storeErrorCodesMapToRedisErrorPrefixes(String code, String word) {
    String error = "-" + word + " injected failure|";
    assertThat(ask("GET fail:" + code, "SET fail:" + code + " x", "APPEND fail:" + code + " x"))
        .isEqualTo(error.repeat(3));
    assertThat(ask("MSET fail:" + code + " x", "DEL fail:" + code)).isEqualTo(error.repeat(2));
    // Redis clients retry automatically after these two errors.
    boolean retried = word.equals("BUSY") || word.equals("CLUSTERDOWN");
    assertThat(ask("SET doubt:" + code + " x", "DEL a doubt:" + code))
        .isEqualTo(("-" + (retried ? "ERR" : word) + " injected failure (in doubt)|").repeat(2));
  }

  @Test
  void quitRepliesOkAndClosesBeforeLaterCommandsRun() {
    assertThat(ask("SET a 1", "QUIT", "SET a 2")).isEqualTo("+OK|+OK|");
    assertThat(client.isOpen()).isFalse();
    assertThat(node.requests()).hasSize(1);
  }

  @Test
  void protocolErrorIsReportedAndClosesTheConnection() {
    assertThat(client.ask("PING\r\n*1\r\n:1\r\nPING\r\n"))
        .isEqualTo("+PONG\r\n-ERR Protocol error: expected '$', got ':'\r\n");
    assertThat(client.isOpen()).isFalse();
  }

  @Test
  void oversizedCommandClosesOnlyItsOwnConnection() {
    try (EmbeddedClient small = new EmbeddedClient(protocol, node, 100)) {
      assertThat(small.ask("*3\r\n$3\r\nSET\r\n$1\r\na\r\n$101\r\n"))
          .isEqualTo("-ERR Protocol error: invalid bulk length\r\n");
      assertThat(small.isOpen()).isFalse();
    }
    assertThat(ask("PING")).isEqualTo("+PONG|");
  }
}
