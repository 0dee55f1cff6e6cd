package dev.quoin.kv.nearcache;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.message.Response;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class SlotsTest {
  @Test
  void popularKeysStayCachedAmongManyOthers() {
    Slots slots = new Slots("k", 1_000, new CacheBudget(() -> Long.MAX_VALUE));
    SplittableRandom random = new SplittableRandom(1);
    int reads = 200_000;

    for (int now = 0; now < reads; now++) {
      Bytes key = Bytes.utf8("k" + random.nextInt(random.nextInt(5) > 0 ? 800 : 200_000));
      if (slots.find(key, now) == null) {
        var absent = new Response.Loaded(null, Response.Loaded.FOREVER);
        slots.fill(key, slots.reserve(key), Slots.Slot.of(key, absent, now));
      }
    }

    // A fifth of the reads are of keys that no cache could keep.
    assertThat(slots.fills()).isLessThan(reads / 4);
  }
}
