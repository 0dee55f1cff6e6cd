package dev.quoin.kv.resp.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.resp.testing.EmbeddedClient;
import dev.quoin.kv.resp.testing.StoreHandler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The expected replies are those of Redis 7.0. */
final class BitFieldTest {
  private final StoreHandler node = new StoreHandler();
  private final EmbeddedClient client = EmbeddedClient.resp(node);

  @AfterEach
  void close() {
    client.close();
  }

  private String ask(String commands) {
    return client.ask((commands + "|").replace("|", "\r\n")).replace("\r\n", "|");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "BITFIELD k; *0|",
        "BITFIELD k GET u8 4000000000|EXISTS k; *1|:0|:0|",
        "BITFIELD k SET u8 #1 98 SET u8 0 97 GET u12 3|GET k; *3|:0|:0|:177|$2|ab|",
        "BITFIELD k SET i5 3 -3 GET i5 3 GET u5 3; *3|:0|:-3|:29|",
        "BITFIELD k INCRBY u2 7 5 INCRBY i8 16 200|STRLEN k; *2|:1|:-56|:3|",
        "BITFIELD k OVERFLOW SAT INCRBY u4 0 99 INCRBY u4 0 -99; *2|:15|:0|",
        "BITFIELD k OVERFLOW SAT INCRBY i4 0 99 INCRBY i4 0 -99; *2|:7|:-8|",
        "BITFIELD k OVERFLOW SAT SET u8 0 -1 GET u8 0; *2|:0|:255|",
        "BITFIELD k OVERFLOW FAIL INCRBY u4 8 16 SET i4 0 8|STRLEN k; *2|$-1|$-1|:2|",
        "BITFIELD k SET i64 1 9223372036854775807 INCRBY i64 1 1; *2|:0|:-9223372036854775808|",
        "BITFIELD k OVERFLOW SAT INCRBY u63 0 9223372036854775807 INCRBY u63 0 1; *2|:9223372036854775807|:9223372036854775807|",
        "BITFIELD k GET u64 0; -ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but i64 is.|",
        "BITFIELD k GET u 0; -ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but i64 is.|",
        "BITFIELD k GET u8 #; -ERR bit offset is not an integer or out of range|",
        "BITFIELD k GET u8 -1; -ERR bit offset is not an integer or out of range|",
        "BITFIELD k SET u8 0; -ERR syntax error|",
        "BITFIELD k SET u8 0 x; -ERR value is not an integer or out of range|",
        "BITFIELD k OVERFLOW UP; -ERR Invalid OVERFLOW type specified|",
        "SET k a|BITFIELD_RO k GET u8 0; +OK|*1|:97|",
        "BITFIELD_RO k SET u8 0 1; -ERR BITFIELD_RO only supports the GET subcommand|",
        "HSET k f v|BITFIELD k GET u8 0; :1|-WRONGTYPE Operation against a key holding the wrong kind of value|"
      })
  void repliesAsRedisDoes(String commands, String replies) {
    assertThat(ask(commands)).isEqualTo(replies);
  }

  @Test
  void writeBeyondTheLargestValueIsRefusedBeforeItIsBuilt() {
    assertThat(ask("BITFIELD k SET u8 4000000000 1")).startsWith("-ERR string exceeds");
    assertThat(node.requests()).isEmpty();
  }
}
