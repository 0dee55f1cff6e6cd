package dev.quoin.kv.resp.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.resp.testing.EmbeddedClient;
import dev.quoin.kv.resp.testing.StoreHandler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the hash commands, and other commands applied to a hash. */
final class HashCommandsTest {
  private static final String WRONG_TYPE =
      "-WRONGTYPE Operation against a key holding the wrong kind of value|";

  private final EmbeddedClient client = EmbeddedClient.resp(new StoreHandler());

  @BeforeEach
  void fill() {
    assertThat(ask("HSET h b 1 a x|SET s 1")).isEqualTo(":2|+OK|");
  }

  @AfterEach
  void close() {
    assertThat(client.uncaught()).isNull();
    client.close();
  }

  private String ask(String commands) {
    return client.ask((commands + "|").replace("|", "\r\n")).replace("\r\n", "|");
  }

  @Test
  void transactionThatWouldCopyAHashHundredsOfTimesIsDiscarded() {
    for (int field = 0; field < 20; field++) {
      ask("HSET big f" + field + " " + "x".repeat(40_000));
    }

    assertThat(ask("MULTI|" + "HSET big n 1|EXPIRE big 3600|".repeat(700) + "EXEC|HLEN big"))
        .contains("-EXECABORT", "the transaction rewrites more than")
        .endsWith("|:20|");
    assertThat(ask("MULTI|" + "HINCRBY big n 1|".repeat(100) + "EXEC")).endsWith("|:100|");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '"',
      value = {
        "HGETALL h|HGETALL none; *4|$1|b|$1|1|$1|a|$1|x|*0|",
        "HGET h a|HGET h c|HMGET h c b; $1|x|$-1|*2|$-1|$1|1|",
        "HKEYS h|HVALS h; *2|$1|b|$1|a|*2|$1|1|$1|x|",
        "HLEN h|HEXISTS h a|HEXISTS h c|HSTRLEN h a|HSTRLEN h c; :2|:1|:0|:1|:0|",
        "HSET h a y c 1 c 2|HMSET h d 1|HSETNX h d 2|HSETNX h e 2|HLEN h; :1|+OK|:0|:1|:5|",
        "HSET h a 1 b; -ERR wrong number of arguments for 'hset' command|",
        "HDEL h a a c|HDEL h c|HDEL h b|EXISTS h; :1|:0|:1|:0|",
        "HINCRBY h b 4|HINCRBY h a 1; :5|-ERR hash value is not an integer|",
        "HINCRBY h b 9223372036854775807; -ERR increment or decrement would overflow|",
        "HINCRBYFLOAT h b 0.5|HINCRBYFLOAT h a 1; $3|1.5|-ERR hash value is not a float|",
        "HSCAN h 0 MATCH a* COUNT 1|HSCAN h 0 TYPE hash; *2|$1|0|*2|$1|a|$1|x|-ERR syntax error|",
        "HRANDFIELD none|HRANDFIELD h 0|HRANDFIELD h 5; $-1|*0|*2|$1|b|$1|a|",
        "HDEL h b|HRANDFIELD h|HRANDFIELD h -2 WITHVALUES; :1|$1|a|*4|$1|a|$1|x|$1|a|$1|x|",
        "HRANDFIELD h -9999999999|HRANDFIELD h 1 x; -ERR value is out of range|-ERR syntax error|",
        "TYPE h|MGET h s|SET h 1 XX|TYPE h; +hash|*2|$-1|$1|1|+OK|+string|",
        "EXPIREAT h 4000000000|HSET h c 1|RENAME h g|EXPIRETIME g|HLEN g; :1|:1|+OK|:4000000000|:3|",
        "EXPIREAT h 4000000000|HDEL h a b|HSET h c 1|TTL h; :1|:2|:1|:-1|",
        "SCAN 0 TYPE HASH|SCAN 0 TYPE string|SCAN 0 TYPE list; *2|$1|0|*1|$1|h|*2|$1|0|*1|$1|s|*2|$1|0|*0|",
        "COPY h g DB users|COPY h g DB 1; -ERR value is not an integer or out of range|:1|",
        "LCS h s; -ERR The specified keys must contain string values|",
        "MULTI|DEL h|HSET h c 1|HSET h d 1|HLEN h|EXEC; +OK|+QUEUED|+QUEUED|+QUEUED|+QUEUED|*4|:1|:1|:1|:2|",
        "MULTI|EXPIRE h -1|HSETNX h a y|EXEC|HLEN h; +OK|+QUEUED|+QUEUED|*2|:1|:1|:1|",
        "MULTI|INCR s|APPEND s 0|GETDEL s|EXEC; +OK|+QUEUED|+QUEUED|+QUEUED|*3|:2|:2|$2|20|"
      })
  void commandsOnHashesReplyAsInRedis(String commands, String replies) {
    assertThat(ask(commands)).isEqualTo(replies);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "GET h",
        "STRLEN h",
        "GETRANGE h 0 1",
        "BITCOUNT h",
        "APPEND h x",
        "INCR h",
        "INCRBYFLOAT h 1",
        "SETRANGE h 0 x",
        "SETBIT h 0 1",
        "GETSET h x",
        "SET h x GET",
        "GETDEL h",
        "GETEX h EX 1",
        "HGET s a",
        "HSET s a 1",
        "HDEL s a",
        "HSCAN s 0"
      })
  void commandOnTheWrongTypeFailsAndChangesNothing(String command) {
    assertThat(ask(command + "|HLEN h|GET s")).isEqualTo(WRONG_TYPE + ":2|$1|1|");
  }

  @Test
  void wrongTypeErrorInARedisTransactionFailsOnlyTheOffendingCommand() {
    assertThat(ask("MULTI|APPEND h x|HSET s a 1|HSET h c 1|EXEC"))
        .endsWith("*3|" + WRONG_TYPE + WRONG_TYPE + ":1|");
  }

  @Test
  void resp3EncodesHashRepliesAsMapsAndPairs() {
    assertThat(ask("HELLO 3|HDEL h b|HGETALL h|HRANDFIELD h 1 WITHVALUES"))
        .endsWith("%1|$1|a|$1|x|*1|*2|$1|a|$1|x|");
  }

  @Test
  void timeCommandReturnsSecondsAndMicroseconds() {
    assertThat(ask("TIME")).matches("\\*2\\|\\$10\\|\\d{10}\\|\\$\\d\\|\\d{1,6}\\|");
  }
}
