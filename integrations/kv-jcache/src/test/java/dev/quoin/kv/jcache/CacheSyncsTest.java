package dev.quoin.kv.jcache;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Kv;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.spi.storage.ForwardingStorageEngine;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import java.io.Serializable;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.cache.Cache;
import javax.cache.configuration.FactoryBuilder;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.expiry.AccessedExpiryPolicy;
import javax.cache.expiry.CreatedExpiryPolicy;
import javax.cache.expiry.Duration;
import javax.cache.integration.CacheWriter;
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
