package dev.quoin.kv.resp.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.resp.testing.EmbeddedClient;
import dev.quoin.kv.resp.testing.StoreHandler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the numeric, substring, bit and key commands against the replies of Redis 7. */
final class ValueCommandsTest {
  private static final String NOT_AN_INTEGER = "-ERR value is not an integer or out of range|";
  private static final String NOT_A_FLOAT = "-ERR value is not a valid float|";
  private static final String OVERFLOW = "-ERR increment or decrement would overflow|";
  private static final String TOO_LONG =
      "-ERR string exceeds maximum allowed size (proto-max-bulk-len)|";

  private final EmbeddedClient client = EmbeddedClient.resp(new StoreHandler());

  @AfterEach
  void close() {
    assertThat(client.uncaught()).isNull();
    client.close();
  }

  /** Sends inline commands, and returns the replies with | for CRLF. */
  private String ask(String... commands) {
    return client.ask(String.join("\r\n", commands) + "\r\n").replace("\r\n", "|");
  }

  @Test
  void incrbyAndDecrbyUpdateIntegersAndRejectOtherValues() {
    assertThat(ask("INCRBY n 5", "DECR n", "DECRBY n 10", "INCRBY n -1", "GET n"))
        .isEqualTo(":5|:4|:-6|:-7|$2|-7|");
    assertThat(ask("INCRBY n 1.5", "DECRBY n x", "SET n x", "DECR n", "GET n"))
        .isEqualTo(NOT_AN_INTEGER.repeat(2) + "+OK|" + NOT_AN_INTEGER + "$1|x|");
  }

  @Test
  void incrementsThatOverflow64BitsAreRejected() {
    assertThat(ask("DECRBY n -9223372036854775808", "DECRBY n 9223372036854775807", "DECR n"))
        .isEqualTo("-ERR decrement would overflow|:-9223372036854775807|:-9223372036854775808|");
    assertThat(ask("DECR n", "INCRBY n -1", "INCRBY n 9223372036854775807", "INCRBY n 2"))
        .isEqualTo(OVERFLOW.repeat(2) + ":-1|:1|");
  }

  @ParameterizedTest
  @CsvSource({
    "10.50,0.1,10.6",
    "5.0e3,2.0e2,5200",
    "10.6,-5,5.6",
    "3,1.5,4.5",
    "1,-1,0",
    "0.1,0.2,0.3",
    "1e-30,0,0"
  })
  void incrbyfloatAddsDecimalsExactly(String number, String amount, String sum) {
    assertThat(ask("SET n " + number, "INCRBYFLOAT n " + amount, "GET n"))
        .isEqualTo("+OK|" + ("$" + sum.length() + "|" + sum + "|").repeat(2));
  }

  @Test
  void incrbyfloatRejectsNonNumericAndInfiniteValues() {
    assertThat(ask("INCRBYFLOAT n x", "INCRBYFLOAT n \"\"", "INCRBYFLOAT n 1e999999999"))
        .isEqualTo(NOT_A_FLOAT.repeat(3));
    assertThat(ask("INCRBYFLOAT n -inf", "SET n x", "INCRBYFLOAT n 1", "GET n"))
        .isEqualTo("-ERR increment would produce NaN or Infinity|+OK|" + NOT_A_FLOAT + "$1|x|");
  }

  @Test
  void appendAndSetrangeExtendValuesUpToTheSizeLimit() {
    assertThat(ask("APPEND a Hello", "APPEND a \" World\"", "GET a", "APPEND a \"\""))
        .isEqualTo(":5|:11|$11|Hello World|:11|");
    assertThat(ask("SETRANGE a 6 Redis", "GET a", "SETRANGE b 2 x", "GET b"))
        .isEqualTo(":11|$11|Hello Redis|:3|$3|\0\0x|");
    assertThat(ask("SETRANGE c 9 \"\"", "EXISTS c", "SETRANGE a -1 x", "SETRANGE a x x"))
        .isEqualTo(":0|:0|-ERR offset is out of range|" + NOT_AN_INTEGER);
    assertThat(ask("SETRANGE a 16777216 x", "SETRANGE a 9223372036854775807 x", "STRLEN a"))
        .isEqualTo(TOO_LONG.repeat(2) + ":11|");
  }

  @ParameterizedTest
  @CsvSource({
    "0,3,This",
    "-3,-1,ing",
    "0,-1,This is a string",
    "10,100,string",
    "5,1,''",
    "-1,-5,''",
    "-100,0,T",
    "16,20,''"
  })
  void getrangeAndSubstrReturnTheRequestedSubstring(String from, String to, String part) {
    assertThat(
            ask(
                "SET a \"This is a string\"",
                "GETRANGE a " + from + " " + to,
                "SUBSTR a " + from + " " + to,
                "GETRANGE b " + from + " " + to))
        .isEqualTo("+OK|" + ("$" + part.length() + "|" + part + "|").repeat(2) + "$0||");
  }

  @Test
  void setbitAndGetbitAccessSingleBitsAndRejectBadOffsets() {
    assertThat(ask("SETBIT a 7 1", "GETBIT a 0", "GETBIT a 7", "GETBIT a 100", "GETBIT b 0"))
        .isEqualTo(":0|:0|:1|:0|:0|");
    assertThat(ask("SETBIT a 7 0", "SETBIT a 15 0", "STRLEN a", "BITCOUNT a"))
        .isEqualTo(":1|:0|:2|:0|");
    String badOffset = "-ERR bit offset is not an integer or out of range|";
    assertThat(ask("SETBIT a -1 1", "GETBIT a 4294967296", "SETBIT a 0 2", "SETBIT a 4294967295 1"))
        .isEqualTo(badOffset.repeat(2) + "-ERR bit is not an integer or out of range|" + TOO_LONG);
  }

  @ParameterizedTest
  @CsvSource({
    "'',26",
    "' 0 0',4",
    "' 1 1',6",
    "' 1 1 BYTE',6",
    "' 5 30 bit',17",
    "' -1 -2',0",
    "' -2 -1',7"
  })
  void bitcountCountsSetBitsInARange(String part, int count) {
    assertThat(ask("SET a foobar", "BITCOUNT a" + part, "BITCOUNT b" + part))
        .isEqualTo("+OK|:" + count + "|:0|");
  }

  @Test
  void bitposFindsTheFirstMatchingBit() {
    assertThat(ask("SET a \"\\xff\\xf0\\x00\"", "BITPOS a 0", "BITPOS a 1 2", "BITPOS a 1 1"))
        .isEqualTo("+OK|:12|:-1|:8|");
    assertThat(ask("SET a \"\\xff\\xff\"", "BITPOS a 0", "BITPOS a 0 0 -1", "BITPOS a 1 7 15 BIT"))
        .isEqualTo("+OK|:16|:-1|:7|");
    assertThat(ask("BITPOS b 0", "BITPOS b 1", "BITPOS a 2", "BITPOS a x", "BITPOS a 0 0 1 FOO"))
        .isEqualTo(
            ":0|:-1|-ERR The bit argument must be 1 or 0.|"
                + NOT_AN_INTEGER
                + "-ERR syntax error|");
    assertThat(ask("BITCOUNT a 0", "BITCOUNT a 0 x", "BITCOUNT a 0 1 FOO", "BITCOUNT a 0 1 BIT 1"))
        .isEqualTo("-ERR syntax error|" + NOT_AN_INTEGER + "-ERR syntax error|-ERR syntax error|");
  }

  @Test
  void getsetGetdelSetnxAndUnlinkReplyAsInRedis() {
    assertThat(ask("GETSET a 1", "GETSET a 2", "GETDEL a", "GETDEL a", "SETNX a 3", "SETNX a 4"))
        .isEqualTo("$-1|$1|1|$1|2|$-1|:1|:0|");
    assertThat(
            ask(
                "GET a",
                "UNLINK a b",
                "TOUCH a",
                "GETDEL fail:OVERLOADED",
                "SETNX fail:NO_SPACE x"))
        .isEqualTo("$1|3|:1|:0|-BUSY injected failure|-OOM injected failure|");
  }

  @Test
  void copyHonorsTheReplaceAndDbOptions() {
    assertThat(ask("COPY a b", "SET a 1", "TYPE a", "TYPE b", "COPY a b", "COPY a b", "GET b"))
        .isEqualTo(":0|+OK|+string|+none|:1|:0|$1|1|");
    assertThat(ask("SET a 2", "COPY a b REPLACE", "COPY a a DB 1", "SELECT 1", "MGET a b"))
        .isEqualTo("+OK|:1|:1|+OK|*2|$1|2|$-1|");
    assertThat(ask("COPY a a", "COPY a b FOO", "COPY a b DB", "COPY a b DB -1", "PING"))
        .isEqualTo(
            "-ERR source and destination objects are the same|"
                + "-ERR syntax error|".repeat(2)
                + "-ERR DB index is out of range|+PONG|");
  }

  @Test
  void redisKeysCommandListsMatchesAndFlushdbEmptiesTheDatabase() {
    assertThat(ask("MSET one 1 two 2 three 3", "KEYS t*", "KEYS *o*", "KEYS x"))
        .isEqualTo("+OK|*2|$5|three|$3|two|*2|$3|one|$3|two|*0|");
    assertThat(ask("FLUSHDB FOO", "DBSIZE", "FLUSHDB ASYNC", "DBSIZE", "FLUSHDB"))
        .isEqualTo("-ERR syntax error|:3|+OK|:0|+OK|");
  }

  @Test
  void keysCommandListsMoreKeysThanFitInOnePage() {
    long count = ScanCommand.MAX_KEYS + 5;
    for (int i = 0; i < count; i++) {
      client.ask("SET k" + i + " x\r\n");
    }
    assertThat(ask("KEYS k*")).startsWith("*" + count + "|$2|k0|");
  }
}
