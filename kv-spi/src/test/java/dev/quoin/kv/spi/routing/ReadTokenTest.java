package dev.quoin.kv.spi.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import java.util.HexFormat;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReadTokenTest {
  private static final ReadToken SAMPLE =
      new ReadToken(Map.of(0L, 5L, 7L, 300L, 8L, 1L, Long.MAX_VALUE, Long.MAX_VALUE));
  private static final String GOLDEN =
      "0104" + "0005" + "06ac02" + "0001" + "f6ffffffffffffff7f" + "ffffffffffffffff7f";

  @Test
  void readTokenKeepsTheHighestLogIndexSeenForEachRaftGroup() {
    ReadToken token = ReadToken.NOTHING.with(3, 10).with(4, 1);
    assertThat(token.with(3, 9)).isSameAs(token);
    assertThat(token.with(3, 11).index(3)).isEqualTo(11);
    assertThat(token.index(5)).isZero();
    ReadToken other = ReadToken.NOTHING.with(3, 12).with(5, 2);
    assertThat(token.merge(other)).isEqualTo(other.merge(token));
    assertThat(token.merge(other).seen()).isEqualTo(Map.of(3L, 12L, 4L, 1L, 5L, 2L));
    assertThat(token.only(4).seen()).isEqualTo(Map.of(4L, 1L));
    assertThat(token.only(9)).isEqualTo(ReadToken.NOTHING);
  }

  @Test
  void readTokenEncodingMatchesGoldenBytes() {
    assertThat(HexFormat.of().formatHex(SAMPLE.encode().toByteArray())).isEqualTo(GOLDEN);
    assertThat(ReadToken.decode(SAMPLE.encode())).isEqualTo(SAMPLE);
    assertThat(ReadToken.decode(ReadToken.NOTHING.encode())).isEqualTo(ReadToken.NOTHING);
    assertThat(ReadToken.decode(Bytes.EMPTY)).isEqualTo(ReadToken.NOTHING);
  }

  @ParameterizedTest
  @CsvSource({
    "01, unexpected end of input",
    "00, format: 0",
    "0200, read token has format 2 (expected: <= 1)",
    "0101, groups: 1 (expected: 0 to 0)",
    "01010000, index: 0 (expected: >= 1)",
    "0101ffffffffffffffffff0101, a group number exceeds 63 bits",
    "0102ffffffffffffffff7f010001, a group number exceeds 63 bits",
    "0100ff, 1 unexpected trailing bytes",
  })
  void malformedReadTokenIsRejected(String hex, String message) {
    assertThatThrownBy(() -> ReadToken.decode(Bytes.copyOf(HexFormat.of().parseHex(hex))))
        .isInstanceOf(KvException.class)
        .hasMessageContaining(message);
  }

  @Test
  void readTokenRejectsANegativeRaftGroupIdAndAZeroLogIndex() {
    assertThatThrownBy(() -> new ReadToken(Map.of(-1L, 1L))).hasMessageContaining("group -1");
    assertThatThrownBy(() -> new ReadToken(Map.of(1L, 0L))).hasMessageContaining("index 0");
  }

  @Test
  void readTokenDecoderEitherRejectsRandomlyCorruptedBytesOrRoundTripsThem() {
    long seed = Long.getLong("quoin.tck.seed", System.nanoTime());
    Mutations.fuzz(
        seed,
        new SplittableRandom(seed),
        SAMPLE.encode(),
        input -> ReadToken.decode(input).encode());
  }

  @Test
  void historyIsTheSameInEveryReleaseAndSurvivesEncoding() {
    long history = ReadToken.historyOf("");
    assertThat(history).as("the first 48 bits of XXH64").isEqualTo(0xEF46DB3751D8L);
    ReadToken token = ReadToken.decode(ReadToken.NOTHING.with(3, 9).withHistory(history).encode());
    assertThat(token.index(3)).isEqualTo(9);
    assertThat(token.isForeignTo(history)).isFalse();
    assertThat(token.isForeignTo(ReadToken.historyOf("other"))).isTrue();
    assertThat(token.withHistory(1).history()).isEqualTo(1);
    assertThat(ReadToken.NOTHING.with(3, 9).isForeignTo(history)).isFalse();
  }

  @Test
  void tokenBehavesLikeASortedMapOfTheHighestIndexes() {
    Random random = new Random(1);
    for (int round = 0; round < 500; round++) {
      Map<Long, Long> expected = new TreeMap<>();
      ReadToken[] halves = {ReadToken.NOTHING, ReadToken.NOTHING};
      for (int i = random.nextInt(12); i > 0; i--) {
        long group = random.nextInt(8);
        long index = 1L + random.nextInt(5);
        int half = random.nextInt(2);
        expected.merge(group, index, Math::max);
        halves[half] = halves[half].with(group, index);
      }

      ReadToken token = ReadToken.decode(halves[0].merge(halves[1]).encode());

      assertThat(token.seen()).containsExactlyEntriesOf(expected).hasSameHashCodeAs(expected);
      assertThat(token).isEqualTo(new ReadToken(expected));
      for (long group = 0; group < 9; group++) {
        assertThat(token.index(group)).isEqualTo(expected.getOrDefault(group, 0L));
      }
    }
  }
}
