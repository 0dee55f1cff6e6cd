package dev.quoin.kv.cluster.requests;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.tck.Seeds;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ShortBoundsTest {
  private static final byte[] BYTES = {0, 'x', 'y', -1};

  private final SplittableRandom random = new SplittableRandom(Seeds.next("short bounds"));

  /** Returns a key of about 480 bytes, whose last ones vary. */
  private Bytes key(byte filler) {
    byte[] key = new byte[478 + random.nextInt(7)];
    Arrays.fill(key, filler);
    for (int i = 478; i < key.length; i++) {
      key[i] = BYTES[random.nextInt(BYTES.length)];
    }
    return Bytes.copyOf(key);
  }

  private @Nullable Bytes bound(byte filler) {
    return random.nextInt(8) == 0 ? null : key(filler);
  }

  @Test
  void aShortenedRangeHasTheSameShortKeysAndNoFurtherLongOnes() {
    for (int round = 0; round < 2_000; round++) {
      byte filler = BYTES[random.nextInt(BYTES.length)];
      KeyRange range = new KeyRange(bound(filler), bound(filler));
      KeyRange shortened = ShortBounds.of(range);
      assertThat(Arrays.asList(shortened.from(), shortened.to()))
          .allMatch(bound -> bound == null || bound.length() <= 481);
      for (int i = 0; i < 20; i++) {
        Bytes key = key(filler);
        if (key.length() <= 480 || shortened.contains(key)) {
          assertThat(shortened.contains(key)).isEqualTo(range.contains(key));
        }
      }
    }
  }
}
