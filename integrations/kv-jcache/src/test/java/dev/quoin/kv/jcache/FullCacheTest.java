package dev.quoin.kv.jcache;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Kv;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.internal.SmallDisk;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.configuration.MutableCacheEntryListenerConfiguration;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.event.CacheEntryRemovedListener;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every kind of removal works on a full disk. */
@Tag("extended")
final class FullCacheTest {
  private final QuoinCachingProvider provider = new QuoinCachingProvider();
  private final QuoinCachingProvider otherProcess = new QuoinCachingProvider();
  private final List<String> removals = new CopyOnWriteArrayList<>();
  private Kv kv;
  private Cache<Integer, String> cache;
  private int nextKey = 10;

  @BeforeEach
  void open(@TempDir Path directory) {
    MmapOptions options =
        MmapOptions.builder(directory)
            .segmentBytes(256 << 10)
            .platform(Platform.system().withFiles(new SmallDisk(8 << 20)))
            .build();
    kv = EmbeddedKv.open(MmapEngine.open(options));
    cache = cache(provider);
    for (int key = 0; key < nextKey; key++) {
      cache.put(key, "page" + key);
    }
  }

  @AfterEach
  void close() {
    provider.close();
    otherProcess.close();
    kv.close();
  }

  private Cache<Integer, String> cache(QuoinCachingProvider from) {
    Properties properties = new Properties();
    // The TCK may run with endpoints in the system properties.
    properties.put("quoin.endpoints", "");
    properties.put(QuoinCachingProvider.KV, kv);
    return from.getCacheManager(null, null, properties)
        .createCache("pages", new MutableConfiguration<>());
  }

  private void listen(Cache<Integer, String> to, boolean isSynchronous) {
    CacheEntryRemovedListener<Integer, String> listener =
        events -> events.forEach(event -> removals.add(event.getOldValue()));
    to.registerCacheEntryListener(
        new MutableCacheEntryListenerConfiguration<>(() -> listener, null, true, isSynchronous));
  }

  private void fill() {
    for (int size : List.of(20_000, 500, 0)) {
      try {
        while (true) {
          cache.put(nextKey++, "x".repeat(size));
        }
      } catch (CacheException e) {
        assertThat(StoredEntries.isFull(e)).as(e.toString()).isTrue();
      }
    }
  }

  private void removeSevenEntries(Runnable beforeEach) {
    List<Runnable> calls =
        List.of(
            () -> assertThat(cache.remove(0)).isTrue(),
            () -> assertThat(cache.remove(1, "page1")).isTrue(),
            () -> assertThat(cache.getAndRemove(2)).isEqualTo("page2"),
            () -> cache.removeAll(Set.of(3, 4)),
            () -> assertThat(cache.remove(7, "other")).isFalse(),
            () ->
                cache.invokeAll(
                    Set.of(5, 6),
                    (entry, arguments) -> {
                      entry.remove();
                      return true;
                    }));
    for (Runnable call : calls) {
      beforeEach.run();
      call.run();
    }
    assertThat(cache.getAll(Set.of(0, 1, 2, 3, 4, 5, 6, 7))).containsOnlyKeys(7);
  }

  private void assertSevenEvents() throws Exception {
    Awaits.until("the events", () -> removals.size() >= 7);
    assertThat(removals)
        .containsExactlyInAnyOrder("page0", "page1", "page2", "page3", "page4", "page5", "page6");
  }

  @Test
  void removalsSucceed() {
    removeSevenEntries(this::fill);
    fill();

    cache.removeAll();

    assertThat(cache).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void listenersOfTheRemovingProcessGetTheirEvents(boolean isSynchronous) throws Exception {
    listen(cache, isSynchronous);

    removeSevenEntries(this::fill);

    assertSevenEvents();
  }

  @Test
  void listenersOfAnotherProcessGetTheirEventsWhileTheStoreHasRoom() throws Exception {
    listen(cache(otherProcess), false);

    removeSevenEntries(() -> {});

    assertSevenEvents();
  }
}
