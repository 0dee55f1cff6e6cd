package dev.quoin.kv.nearcache;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Version;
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

  @Test
  void loadDoesNotFillAResultThatAConcurrentCallContradicts() {
    Slots slots = new Slots("a", 10, new CacheBudget(() -> Long.MAX_VALUE));
    Bytes key = Bytes.utf8("k");
    Slots.Slot absent = Slots.Slot.of(key, Response.Loaded.NOTHING, 0);
    Slots.Slot placeholder = slots.reserve(key);

    slots.observe(key, new Version(1, 0));
    slots.observe(key, null);
    slots.fill(key, placeholder, absent);
    assertThat(slots.find(key, 0)).isNull();

    placeholder = slots.reserve(key);
    slots.observe(key, null);
    slots.fill(key, placeholder, absent);
    assertThat(slots.find(key, 0)).isSameAs(absent);
  }

  @Test
  void indexForgetsEvictedAndInvalidatedKeys() {
    Slots slots = new Slots("a", 10, new CacheBudget(() -> Long.MAX_VALUE));
    for (int i = 0; i < 100; i++) {
      slots.reserve(Bytes.utf8("k" + i));
    }
    assertThat(slots.keysIn(KeyRange.all())).hasSize(10);

    slots.invalidate(KeyRange.prefix(Bytes.utf8("k")));

    assertThat(slots.size()).isZero();
    assertThat(slots.keysIn(KeyRange.all())).isEmpty();
  }
}
