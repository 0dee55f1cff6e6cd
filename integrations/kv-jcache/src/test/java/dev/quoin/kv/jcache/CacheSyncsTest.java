package dev.quoin.kv.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Kv;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.spi.storage.ForwardingStorageEngine;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.tck.Awaits;
import java.io.Serializable;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.cache.Cache;
import javax.cache.configuration.FactoryBuilder;
import javax.cache.configuration.MutableCacheEntryListenerConfiguration;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.event.CacheEntryCreatedListener;
import javax.cache.event.CacheEntryEvent;
import javax.cache.event.CacheEntryRemovedListener;
import javax.cache.event.CacheEntryUpdatedListener;
import javax.cache.expiry.AccessedExpiryPolicy;
import javax.cache.expiry.CreatedExpiryPolicy;
import javax.cache.expiry.Duration;
import javax.cache.integration.CacheWriter;
import javax.cache.processor.EntryProcessor;
import javax.cache.processor.EntryProcessorResult;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * With the default durability, neither a bulk call nor a read waits for the disk for each entry.
 */
final class CacheSyncsTest {
  private static final Map<Integer, String> ENTRIES =
      IntStream.range(0, 320).boxed().collect(Collectors.toMap(key -> key, key -> "value" + key));

  private final QuoinCachingProvider provider = new QuoinCachingProvider();
  private final AtomicInteger syncs = new AtomicInteger();
  private Kv kv;

  @BeforeEach
  void open(@TempDir Path directory) {
    kv =
        EmbeddedKv.open(
            new ForwardingStorageEngine(MmapEngine.open(MmapOptions.at(directory))) {
              @Override
              public void sync() {
                syncs.incrementAndGet();
                super.sync();
              }
            });
  }

  @AfterEach
  void close() {
    provider.close();
    kv.close();
  }

  private Cache<Integer, String> cache(MutableConfiguration<Integer, String> configuration) {
    Properties properties = new Properties();
    // The TCK may run with endpoints in the system properties.
    properties.put("quoin.endpoints", "");
    properties.put(QuoinCachingProvider.KV, kv);
    return provider.getCacheManager(null, null, properties).createCache("prices", configuration);
  }

  private int syncsOf(Runnable call) {
    int before = syncs.get();
    call.run();
    return syncs.get() - before;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void bulkCallsShareSyncs(boolean expires) {
    MutableConfiguration<Integer, String> configuration = new MutableConfiguration<>();
    Cache<Integer, String> cache =
        cache(
            expires
                ? configuration.setExpiryPolicyFactory(
                    CreatedExpiryPolicy.factoryOf(Duration.ONE_DAY))
                : configuration);

    assertThat(syncsOf(() -> cache.putAll(ENTRIES))).isEqualTo(10);
    assertThat(cache.getAll(ENTRIES.keySet())).isEqualTo(ENTRIES);

    assertThat(syncsOf(() -> cache.removeAll(ENTRIES.keySet()))).isBetween(10, 11);
    assertThat(cache.getAll(ENTRIES.keySet())).isEmpty();
  }

  @Test
  void invokeAllSyncsOnceAndReportsEachResult() {
    Cache<Integer, String> cache = cache(new MutableConfiguration<>());
    EntryProcessor<Integer, String, Integer> processor =
        (entry, arguments) -> {
          entry.setValue(ENTRIES.get(entry.getKey()));
          return 1_000 / entry.getKey();
        };
    cache.put(0, "kept");
    syncs.set(0);

    Map<Integer, EntryProcessorResult<Integer>> results =
        cache.invokeAll(ENTRIES.keySet(), processor);

    assertThat(syncs).hasValue(1);
    assertThat(results.get(10).get()).isEqualTo(100);
    assertThatThrownBy(results.get(0)::get).hasCauseInstanceOf(ArithmeticException.class);
    assertThat(cache.getAll(ENTRIES.keySet()))
        .hasSize(320)
        .containsEntry(0, "kept")
        .containsEntry(10, "value10");
  }

  /** Records each event, and then passes on its key. */
  private record Recorder(List<String> seen, IntConsumer then)
      implements CacheEntryCreatedListener<Integer, String>,
          CacheEntryUpdatedListener<Integer, String>,
          CacheEntryRemovedListener<Integer, String> {
    @Override
    public void onCreated(Iterable<CacheEntryEvent<? extends Integer, ? extends String>> events) {
      for (CacheEntryEvent<? extends Integer, ? extends String> event : events) {
        seen.add(event.getEventType() + " " + event.getKey() + " " + event.getOldValue());
        then.accept(event.getKey());
      }
    }

    @Override
    public void onUpdated(Iterable<CacheEntryEvent<? extends Integer, ? extends String>> events) {
      onCreated(events);
    }

    @Override
    public void onRemoved(Iterable<CacheEntryEvent<? extends Integer, ? extends String>> events) {
      onCreated(events);
    }
  }

  private static List<String> listen(
      Cache<Integer, String> cache, boolean isSynchronous, IntConsumer then) {
    Recorder recorder = new Recorder(new CopyOnWriteArrayList<>(), then);
    cache.registerCacheEntryListener(
        new MutableCacheEntryListenerConfiguration<Integer, String>(
            () -> recorder, null, true, isSynchronous));
    return recorder.seen();
  }

  @Test
  void bulkCallsWithAnAsynchronousListenerShareSyncsAndKeepTheirOrder() throws Exception {
    Cache<Integer, String> cache = cache(new MutableConfiguration<>());
    cache.put(7, "first");
    List<String> seen = listen(cache, false, key -> {});

    assertThat(syncsOf(() -> cache.putAll(ENTRIES))).isEqualTo(10);
    assertThat(syncsOf(() -> cache.removeAll(ENTRIES.keySet()))).isBetween(10, 11);

    Awaits.until(() -> seen.size() >= 640);
    assertThat(seen)
        .containsExactlyElementsOf(
            Stream.concat(
                    ENTRIES.keySet().stream()
                        .map(key -> key == 7 ? "UPDATED 7 first" : "CREATED " + key + " null"),
                    ENTRIES.keySet().stream().map(key -> "REMOVED " + key + " value" + key))
                .toList());
  }

  @Test
  void synchronousListenerRunsBeforePutAllWritesTheNextKey() {
    Cache<Integer, String> cache = cache(new MutableConfiguration<>());
    List<String> seen =
        listen(
            cache,
            true,
            key -> {
              if (key == 1) {
                cache.remove(2);
              }
            });

    cache.putAll(new TreeMap<>(Map.of(1, "one", 2, "two")));

    assertThat(seen).containsExactly("CREATED 1 null", "CREATED 2 null");
    assertThat(cache.get(2)).isEqualTo("two");
  }

  /** Accepts every change. */
  static final class Database implements CacheWriter<Integer, String>, Serializable {
    private static final long serialVersionUID = 1;

    @Override
    public void write(Cache.Entry<? extends Integer, ? extends String> entry) {}

    @Override
    public void writeAll(Collection<Cache.Entry<? extends Integer, ? extends String>> entries) {}

    @Override
    public void delete(Object key) {}

    @Override
    public void deleteAll(Collection<?> keys) {}
  }

  @Test
  void locksOfAWriteThroughCacheNeedNoSync() {
    Cache<Integer, String> cache =
        cache(
            new MutableConfiguration<Integer, String>()
                .setWriteThrough(true)
                .setCacheWriterFactory(FactoryBuilder.factoryOf(new Database())));
    cache.put(0, "first");

    assertThat(syncsOf(() -> cache.putAll(ENTRIES))).isEqualTo(10);
    assertThat(cache.getAll(ENTRIES.keySet())).isEqualTo(ENTRIES);
  }

  @Test
  void readThatRenewsAnExpiryNeedsNoSync() {
    Cache<Integer, String> cache =
        cache(
            new MutableConfiguration<Integer, String>()
                .setExpiryPolicyFactory(AccessedExpiryPolicy.factoryOf(Duration.ONE_DAY)));
    cache.putAll(ENTRIES);

    assertThat(syncsOf(() -> assertThat(cache.getAll(ENTRIES.keySet())).isEqualTo(ENTRIES)))
        .isZero();
  }
}
