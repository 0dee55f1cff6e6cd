package dev.quoin.kv.resp.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.netty.text.TextConnection;
import dev.quoin.kv.resp.RespProtocol;
import dev.quoin.kv.resp.testing.EmbeddedClient;
import dev.quoin.kv.resp.testing.ManualExecutor;
import dev.quoin.kv.resp.testing.StoreHandler;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.runtime.Platform;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests MULTI, EXEC, DISCARD and WATCH. */
final class TransactionCommandsTest {
  private static final String ABORTED =
      "-EXECABORT Transaction discarded because of previous errors.|";
  private static final int MAX_LENGTH = 64 << 10;

  private final StoreHandler node = new StoreHandler();
  private final EmbeddedClient client = connect();

  private EmbeddedClient connect() {
    return new EmbeddedClient(
        new RespProtocol(Platform.system(), TextConnection.REQUEST_TIMEOUT), node, MAX_LENGTH);
  }

  @AfterEach
  void close() {
    client.close();
  }

  private String ask(String commands) {
    return ask(client, commands);
  }

  private static String ask(EmbeddedClient client, String commands) {
    return client.ask(commands.replace("|", "\r\n")).replace("\r\n", "|");
  }

  @Test
  void execSendsAllQueuedCommandsAsOneTransaction() {
    assertThat(ask("MULTI|SET a 50|INCR b|GET a|EXEC|"))
        .isEqualTo("+OK|+QUEUED|+QUEUED|+QUEUED|*3|+OK|:1|$2|50|");
    assertThat(node.requests()).singleElement().isInstanceOf(Request.Transact.class);
    assertThat(ask("SET a 1|")).as("after EXEC").isEqualTo("+OK|");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "GET a; $1|5|",
        "GET none; $-1|",
        "STRLEN a; :1|",
        "TYPE a; +string|",
        "GETRANGE a 0 -1; $1|5|",
        "SET a 6 EX 100; +OK|",
        "SET a 6 KEEPTTL; +OK|",
        "SETEX a 100 6; +OK|",
        "INCRBY a 3; :8|",
        "DECR a; :4|",
        "DECRBY a 7; :-2|",
        "APPEND a bc; :3|",
        "EXPIRE a 100; :1|",
        "EXPIRE none 100; :0|",
        "MGET a none a; *3|$1|5|$-1|$1|5|",
        "MSET a 1 b 2; +OK|",
        "EXISTS a none a; :2|",
        "DEL a; :1|",
        "DEL a none; :1|",
        "GETDEL a; $1|5|",
        "GETDEL none; $-1|",
        "GETSET a 6; $1|5|",
      })
  void commandRepliesTheSameInsideAndOutsideMulti(String command, String reply) {
    ask("SET a 5|");
    assertThat(ask(command + "|")).as("outside MULTI").isEqualTo(reply);
    ask("SET a 5|DEL b|");
    assertThat(ask("MULTI|" + command + "|EXEC|")).isEqualTo("+OK|+QUEUED|*1|" + reply);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SET a 1 NX",
        "SET a 1 XX",
        "SETNX a 1",
        "EXPIRE a 1 NX",
        "EXPIRE a 1 XX LT",
        "PERSIST a",
        "SETRANGE a 1 x",
        "SCAN 0",
        "SELECT 1",
        "FLUSHALL",
        "PING"
      })
  void unsupportedCommandInMultiAbortsTheTransaction(String command) {
    assertThat(ask("MULTI|SET a 50|" + command + "|SET b 1|EXEC|"))
        .startsWith(
            "+OK|+QUEUED|-ERR this "
                + command.split(" ", 2)[0].toLowerCase(java.util.Locale.ROOT)
                + " command is not supported in a transaction; the supported commands are get, set"
                + " ")
        .endsWith("|+QUEUED|" + ABORTED);
    assertThat(node.requests()).isEmpty();
    assertThat(ask("MULTI|SET a 1|EXEC|")).as("the next transaction").endsWith("*1|+OK|");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '"',
      value = {
        "GET; -ERR wrong number of arguments for 'get' command|",
        "FOO; -ERR unknown command 'FOO', with args beginning with: |",
        "MSET a 1 b; -ERR wrong number of arguments for 'mset' command|",
        "INCRBY a x; -ERR value is not an integer or out of range|",
        "SET a 1 EX 0; -ERR invalid expire time in 'set' command|",
      })
  void invalidCommandInMultiAbortsTheTransaction(String command, String error) {
    assertThat(ask("MULTI|" + command + "|EXEC|")).isEqualTo("+OK|" + error + ABORTED);
  }

  @Test
  void failedExecReportsTheCauseAndAppliesNothing() {
    ask("SET text x|");
    assertThat(ask("MULTI|SET a 50|INCR text|EXEC|GET a|"))
        .isEqualTo(
            "+OK|+QUEUED|+QUEUED|-EXECABORT Transaction discarded because of: ERR key text: the value"
                + " is not a 64-bit decimal integer|"
                + "$-1|");
    assertThat(ask("MULTI|SET fail:OVERLOADED 1|EXEC|"))
        .endsWith("-EXECABORT Transaction discarded because of: BUSY injected failure|");
    assertThat(ask("MULTI|SET doubt:UNAVAILABLE 1|EXEC|"))
        .endsWith("-ERR injected failure (in doubt)|");
  }

  @Test
  void discardDropsQueuedCommandsAndWatchedKeys() {
    assertThat(ask("WATCH a|MULTI|SET a 50|DISCARD|GET a|")).isEqualTo("+OK|+OK|+QUEUED|+OK|$-1|");
    ask("SET a 1|");
    assertThat(ask("MULTI|GET a|EXEC|")).as("nothing is watched").endsWith("*1|$1|1|");
  }

  @Test
  void transactionCommandsInTheWrongStateAreRejected() {
    assertThat(ask("EXEC|DISCARD|MULTI|MULTI|WATCH a|EXEC|EXEC|"))
        .isEqualTo(
            "-ERR EXEC without MULTI|-ERR DISCARD without MULTI|+OK|"
                + "-ERR MULTI calls can not be nested|-ERR WATCH inside MULTI is not allowed|*0|"
                + "-ERR EXEC without MULTI|");
  }

  @Test
  void execAbortsWhenAWatchedKeyHasChanged() {
    ask("SET a 1|");
    try (EmbeddedClient other = connect()) {
      assertThat(ask("WATCH a b|MULTI|INCR a|")).isEqualTo("+OK|+OK|+QUEUED|");
      ask(other, "SET b 1|");
      assertThat(ask("EXEC|GET a|")).isEqualTo("*-1|$1|1|");
      assertThat(ask("MULTI|INCR a|EXEC|")).as("nothing is watched any more").endsWith("*1|:2|");
      ask("HELLO 3|WATCH a|");
      ask(other, "DEL a|");
      assertThat(ask("MULTI|INCR a|EXEC|")).endsWith("+QUEUED|_|");
    }
  }

  @Test
  void redisWatchOfAnAlreadyWatchedKeyDoesNotForgetAnEarlierChange() {
    assertThat(ask("WATCH a|SET a 1|WATCH a|MULTI|EXEC|")).isEqualTo("+OK|+OK|+OK|+OK|*-1|");
    assertThat(ask("WATCH a|SET a 2|UNWATCH|MULTI|UNWATCH|EXEC|")).endsWith("+QUEUED|*1|+OK|");
  }

  @Test
  void redisExecAbortsIfThePrecedingWatchCommandReturnedAnError() {
    assertThat(ask("WATCH fail:OVERLOADED|MULTI|SET a 1|EXEC|GET a|"))
        .isEqualTo("-BUSY injected failure|+OK|+QUEUED|*-1|$-1|");
  }

  @Test
  void pipelinedWatchCompletesBeforeTheFollowingTransactionRuns() {
    ManualExecutor executor = new ManualExecutor();
    StoreHandler slow = new StoreHandler(executor);
    try (EmbeddedClient pipeline = EmbeddedClient.resp(slow)) {
      pipeline.send("GET z\r\nWATCH a\r\nMULTI\r\nSET a 1\r\nEXEC\r\nGET a\r\n");
      StringBuilder received = new StringBuilder();
      while (executor.queued() > 0) {
        executor.runOne();
        received.append(pipeline.receive());
      }
      assertThat(received)
          .asString()
          .isEqualTo("$-1\r\n+OK\r\n+OK\r\n+QUEUED\r\n*1\r\n+OK\r\n$1\r\n1\r\n");
    }
  }

  @Test
  void transactionAbortsWhenQueuedCommandsExceedTheSizeLimit() {
    String value = "x".repeat(MAX_LENGTH / 2);
    assertThat(ask("MULTI|SET a " + value + "|")).isEqualTo("+OK|+QUEUED|");
    assertThat(ask("SET b " + value + "|")).startsWith("-BUSY ");
    assertThat(ask("EXEC|GET a|")).isEqualTo(ABORTED + "$-1|");
  }
}
