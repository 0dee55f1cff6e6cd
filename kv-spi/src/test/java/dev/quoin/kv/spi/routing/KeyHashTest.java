package dev.quoin.kv.spi.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyHashTest {
  private static final int SHARDS = 12;

  /** Published vectors of XXH64 with seed 0; 63 bytes take every path. Never to be changed. */
  @ParameterizedTest
  @CsvSource({
    "'', ef46db3751d8e999",
    "a, d24ec4f1a98c6e5b",
    "as, 1c330fb2d66be179",
    "asd, 631c37ce72a97393",
    "asdf, 415872f599cea71e",
    "abc, 44bc2cf5ad770999",
    "Nobody inspects the spammish repetition, fbcea83c8a378bf1",
    "Call me Ishmael. Some years ago--never mind how long precisely-, 02a2e85470d6fd96",
  })
  void keyHashMatchesThePublishedXxh64Vectors(String text, String hash) {
    Bytes key = Bytes.utf8(text);
    assertThat(Long.toHexString(KeyHash.of(key))).isEqualTo(hash.replaceFirst("^0", ""));
    Bytes view = Bytes.utf8("<<<" + text + ">").slice(3, 3 + key.length());
    assertThat(KeyHash.of(view)).isEqualTo(KeyHash.of(key));
  }

  /** Existing clusters store their keys by this mapping. */
  @ParameterizedTest
  @CsvSource({
    "user:1, 12, 10",
    "user:2, 12, 2",
    "user:3, 12, 7",
    "user:1, 1, 0",
    "user:1, 512, 435"
  })
  void keyToShardMappingMatchesGoldenValues(String key, int shards, int shard) {
    assertThat(KeyHash.shard(KeyHash.of(Bytes.utf8(key)), shards)).isEqualTo(shard);
  }

  @Test
  void eachShardOwnsAnEqualContiguousHashRange() {
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 10_000; i++) {
      long hash = i == 0 ? -1 : i == 1 ? 0 : i == 2 ? Long.MIN_VALUE : random.nextLong();
      int shards = 1 + random.nextInt(i % 2 == 0 ? 20 : Integer.MAX_VALUE - 1);
      BigInteger exact =
          new BigInteger(Long.toUnsignedString(hash))
              .multiply(BigInteger.valueOf(shards))
              .shiftRight(64);
      assertThat(KeyHash.shard(hash, shards)).isEqualTo(exact.intValueExact());
    }
  }

  @Test
  void sequentialKeysSpreadEvenlyOverShards() {
    int[] perShard = new int[SHARDS];
    for (int i = 0; i < 120_000; i++) {
      perShard[KeyHash.shard(KeyHash.of(Bytes.utf8("user:" + i)), SHARDS)]++;
    }
    // Four standard deviations of a uniform distribution: 10,000 ± 4·96.
    assertThat(Arrays.stream(perShard).min().orElseThrow()).isGreaterThan(9_616);
    assertThat(Arrays.stream(perShard).max().orElseThrow()).isLessThan(10_384);
  }

  @Test
  void singleShardKeyspacesSpreadEvenlyForAnyKeyspaceCount() {
    for (int keyspaces = 1; keyspaces <= 200; keyspaces++) {
      int[] perShard = new int[SHARDS];
      for (int number = 1; number <= keyspaces; number++) {
        perShard[KeyHash.shard(KeyHash.ofKeyspace(number), SHARDS)]++;
      }
      int max = Arrays.stream(perShard).max().orElseThrow();
      assertThat(max).as("%d keyspaces", keyspaces).isLessThanOrEqualTo(keyspaces / SHARDS + 2);
    }
  }
}
