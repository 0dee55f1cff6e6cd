package dev.quoin.kv.resp.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.listener.text.TextConnection;
import dev.quoin.kv.resp.RespProtocol;
import dev.quoin.kv.resp.testing.EmbeddedClient;
import dev.quoin.kv.resp.testing.ManualExecutor;
import dev.quoin.kv.resp.testing.StoreHandler;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.runtime.Platform;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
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
        "SET a 1 NX; $-1|",
        "SET b 1 NX EX 9; +OK|",
        "SET a 1 XX GET; $1|5|",
        "SET b 1 XX; $-1|",
        "SETNX a 1; :0|",
        "SETNX b 1; :1|",
        "EXPIRE a 100 NX; :1|",
        "EXPIRE a 100 XX; :0|",
        "EXPIRE a 100 GT; :0|",
        "EXPIRE a 100 LT; :1|",
        "EXPIRE b 100 NX; :0|",
        "PERSIST a; :0|",
        "TTL a; :-1|",
        "PTTL b; :-2|",
        "GETEX a EX 100; $1|5|",
        "SETRANGE a 1 x; :2|",
        "SETBIT a 7 0; :1|",
        "INCRBYFLOAT a 0.5; $3|5.5|",
        "BITFIELD a INCRBY u8 0 1; *1|:54|",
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
        "EXPIRE a 1 XX LT",
        "MSETNX a 1",
        "RENAME a b",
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

  @Test
  void rateLimiterSetsTheExpiryOnlyAtTheStartOfAWindow() {
    assertThat(ask("MULTI|SET n 0 NX EXAT 9000000000|INCR n|EXPIRETIME n|EXEC|"))
        .endsWith("*3|+OK|:1|:9000000000|");
    assertThat(ask("MULTI|SET n 0 NX EXAT 9000000060|INCR n|EXPIRETIME n|EXEC|"))
        .endsWith("*3|$-1|:2|:9000000000|");
  }

  @Test
  void execStartsOverIfTheExpiryChangesAfterItWasRead() {
    ManualExecutor executor = new ManualExecutor();
    StoreHandler slow = new StoreHandler(executor);
    try (EmbeddedClient limiter = EmbeddedClient.resp(slow);
        EmbeddedClient other =
            EmbeddedClient.resp(
                (context, request, responder) -> responder.answer(slow.execute(request), true))) {
      ask(other, "SET n 1|");
      StringBuilder received = new StringBuilder(ask(limiter, "MULTI|INCR m|EXPIRETIME n|EXEC|"));
      for (int step = 0; executor.queued() > 0; step++) {
        if (step == 2) {
          assertThat(slow.requests()).last().isInstanceOf(Request.Transact.class);
          ask(other, "EXPIREAT n 9000000000|");
        }
        executor.runOne();
        received.append(limiter.receive());
      }
      assertThat(received).endsWith("*2\r\n:1\r\n:9000000000\r\n");
    }
  }

  @Test
  void randomCommandsHaveTheSameRepliesAndEffectsInsideMulti() {
    List<String> commands =
        List.of(
            "SET K 1",
            "SET K 2 NX EXAT 9000000001",
            "SET K 3 XX KEEPTTL",
            "SET K 4 XX EXAT 1",
            "SET K 5 GET",
            "SETNX K 6",
            "INCR K",
            "SETRANGE K 0 7",
            "DEL K",
            "GET K",
            "GETEX K EXAT 9000000002",
            "GETEX K PERSIST",
            "PERSIST K",
            "EXPIRETIME K",
            "EXPIREAT K 9000000003",
            "EXPIREAT K 9000000004 NX",
            "EXPIREAT K 1 XX",
            "EXPIREAT K 9000000003 GT",
            "EXPIREAT K 9000000002 LT");
    Random random = new Random(1);
    for (int round = 0; round < 500; round++) {
      String program =
          random
              .ints(4, 0, commands.size())
              .mapToObj(commands::get)
              .collect(Collectors.joining("|", "", "|"));
      String expected =
          ask(program.replace(" K ", " a ").replace(" K|", " a|") + "GET a|EXPIRETIME a|");
      assertThat(ask("MULTI|" + program + "EXEC|GET K|EXPIRETIME K|"))
          .as(program)
          .isEqualTo("+OK|" + "+QUEUED|".repeat(4) + "*4|" + expected);
    }
  }

  @Test
  void valueCountsOnceTowardTheReadLimitAndNotAfterItsPut() {
    String large = "x".repeat(30_000);
    ask("HSET h small 1 large " + large + "|");
    assertThat(ask("MULTI|" + "HGET h small|EXPIRE h 60|".repeat(20) + "EXEC|"))
        .endsWith("*40|" + "$1|1|:1|".repeat(20));

    assertThat(ask("MULTI|SET a " + large + "|EXPIRE a 60|STRLEN a|EXEC|"))
        .endsWith("*3|+OK|:1|:30000|");
    Request.Transact sent = (Request.Transact) node.requests().getLast();
    assertThat(sent.then()).hasSize(2).allMatch(Request::isWrite);
  }

  @Test
  void repeatedReadsOfOneValueCannotMakeTheReplyUnbounded() {
    ask("SETRANGE a 200000 x|");
    assertThat(ask("MULTI|MGET" + " a".repeat(200) + "|INCR n|EXEC|"))
        .contains("*2|-ERR the reply to EXEC would exceed")
        .endsWith("|:1|");
  }

  @Test
  void pipelineThatReadsMoreThanOneCommitMaySucceeds() {
    String value = "x".repeat(10_000);
    StringBuilder gets = new StringBuilder();
    for (int i = 0; i < 40; i++) {
      ask("SET k" + i + " " + value + "|");
      gets.append("GET k").append(i).append('|');
    }
    String values = ("$10000|" + value + "|").repeat(40);
    assertThat(ask("MULTI|" + gets + "EXEC|")).endsWith("*40|" + values);
    assertThat(ask("MULTI|" + gets + "INCR n|EXEC|")).endsWith("*41|" + values + ":1|");
    assertThat(ask("MULTI|" + gets + "INCRBY n " + Long.MAX_VALUE + "|EXEC|"))
        .contains("-EXECABORT");
  }
}
