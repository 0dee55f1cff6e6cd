package dev.quoin.kv.resp.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.resp.testing.EmbeddedClient;
import dev.quoin.kv.resp.testing.StoreHandler;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Uses the two example values from the Redis documentation of LCS. */
final class LcsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "LCS a b; $6|mytext|",
        "LCS a b LEN; :6|",
        "LCS a none; $0||",
        "LCS a b IDX; *4|$7|matches|*2|*2|*2|:4|:7|*2|:5|:8|*2|*2|:2|:3|*2|:0|:1|$3|len|:6|",
        "LCS a b IDX MINMATCHLEN 4; *4|$7|matches|*1|*2|*2|:4|:7|*2|:5|:8|$3|len|:6|",
        "LCS a b IDX MINMATCHLEN 4 WITHMATCHLEN;"
            + " *4|$7|matches|*1|*3|*2|:4|:7|*2|:5|:8|:4|$3|len|:6|",
        "LCS a b IDX LEN;" + " -ERR If you want both the length and indexes, please just use IDX.|",
        "LCS a b MINMATCHLEN x; -ERR value is not an integer or out of range|",
        "LCS a b MINMATCHLEN; -ERR syntax error|",
      })
  void lcsReturnsTheLongestCommonSubsequenceAsInRedis(String command, String reply) {

    try (EmbeddedClient client = EmbeddedClient.resp(new StoreHandler())) {
      client.ask("MSET a ohmytext b mynewtext\r\n");
      assertThat(client.ask(command + "\r\n").replace("\r\n", "|")).isEqualTo(reply);
    }
  }
}
