package dev.quoin.kv.nearcache;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.ProcessMemory;
import dev.quoin.kv.tck.Awaits;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class CacheBudgetTest {
  private static final int VALUE_BYTES = 10_000;

  /** Room for about 100 entries. */
  private static final long LIMIT = 1 << 20;

  private final CacheBudget budget = new CacheBudget(() -> LIMIT);

  private Slots cache() {
    return new Slots("k", 1_000_000, budget);
  }

  /** Reads the first keys, and returns the number of misses. */
  private static int read(Slots slots, int keys) {
    int misses = 0;
    for (int i = 0; i < keys; i++) {
      Bytes key = Bytes.utf8("k" + i);
      if (slots.find(key, i) == null) {
        misses++;
        Entry entry = new Entry(key, Bytes.copyOf(new byte[VALUE_BYTES]), new Version(1, 0));
        var loaded = new Response.Loaded(entry, Response.Loaded.FOREVER);
        slots.fill(key, slots.reserve(key), Slots.Slot.of(key, loaded, i));
      }
    }
    return misses;
  }

  @Test
  void allCachesShareOneLimit() {
    List<Slots> caches = Stream.generate(this::cache).limit(20).toList();

    caches.forEach(slots -> read(slots, 60));

    assertThat(caches.stream().mapToLong(Slots::size).sum() * VALUE_BYTES)
        .isBetween(LIMIT * 3 / 4, LIMIT);
  }

  @Test
  void busyCacheTakesTheShareOfIdleOnes() {
    List<Slots> idle = Stream.generate(this::cache).limit(10).toList();
    idle.forEach(slots -> read(slots, 10));
    Slots busy = cache();

    for (int round = 0; round < 10; round++) {
      read(busy, 80);
    }

    assertThat(read(busy, 80)).isZero();
    assertThat(idle.stream().mapToLong(Slots::size).sum()).isPositive();
  }

  @Test
  void clearedCachesReturnEveryByteAfterConcurrentUse() {
    List<Slots> caches = List.of(cache(), cache(), new Slots("k", 10, budget));
    AtomicInteger turns = new AtomicInteger();

    IntStream.range(0, 60)
        .parallel()
        .forEach(i -> {
          Slots slots = caches.get(turns.incrementAndGet() % caches.size());
          read(slots, 90);
          slots.reserve(Bytes.utf8("k" + i));
          slots.invalidate(Bytes.utf8("k" + (i + 1)));
        });
    caches.forEach(slots -> slots.invalidate(KeyRange.all()));

    assertThat(budget.usedBytes()).isZero();
  }

  private WeakReference<Slots> abandonFullCache() {
    Slots slots = cache();
    read(slots, 95);
    return new WeakReference<>(slots);
  }

  @Test
  void collectedCacheReturnsItsShare() throws Exception {
    Slots kept = cache();
    WeakReference<Slots> abandoned = abandonFullCache();
    Awaits.until(() -> {
      System.gc();
      return abandoned.refersTo(null);
    });

    read(kept, 95);

    assertThat(kept.size()).isEqualTo(95);
  }

  @Test
  void idleCacheGivesWayToAnIndex() {
    Slots slots = new Slots("k", 1_000, CacheBudget.PROCESS);
    read(slots, 50);
    assertThat(slots.size()).isEqualTo(50);
    LongSupplier index = ProcessMemory::limitBytes;

    ProcessMemory.register(index);
    ProcessMemory.unregister(index);

    assertThat(slots.size()).isZero();
    read(slots, 50);
    assertThat(slots.size()).isEqualTo(50);
  }
}
