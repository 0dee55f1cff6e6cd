package dev.quoin.kv.pairs;

import static dev.quoin.kv.simulation.scenario.OrdinaryTenant.KEYSPACE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.jcache.QuoinCachingProvider;
import dev.quoin.kv.nearcache.NearCache;
import dev.quoin.kv.simulation.scenario.Caller;
import dev.quoin.kv.simulation.scenario.OrdinaryTenant;
import java.time.Duration;
import java.util.Properties;
import javax.cache.Cache;
import javax.cache.configuration.MutableConfiguration;
import org.jspecify.annotations.Nullable;

/** The callers that use a cache. */
final class CacheCallers {
  private CacheCallers() {}

  static final class NearCaches extends KeyCallers.OfKeys {
    private final NearCache<Bytes, Bytes> near;

    NearCaches(OrdinaryTenant tenant) {
      super(tenant);
      this.near =
          NearCache.of(keyspace.typed(Codec.bytes(), Codec.bytes()), 100, Duration.ofSeconds(1));
    }

    @Override
    public void round(String id) {
      long count = number(keyspace.get(counter));
      var _ = near.get(key);
      Bytes value = value(id);
      keyspace.put(key, value);
      assertThat(near.get(key).map(entry -> entry.value())).contains(value);
      assertThat(near.get(counter).map(entry -> Codec.int64().decode(entry.value())).orElse(0L))
          .isGreaterThanOrEqualTo(count);
    }

    /** After the bound, the cache must not serve an entry of the dropped keyspace. */
    @Override
    public void read() {
      long began = tenant.nanos();
      if (keyspace.get(key).isEmpty()) {
        tenant.await("the bound", began, () -> tenant.nanos() - began > 1_000_000_000);
        if (keyspace.get(key).isEmpty()) {
          assertThat(near.get(key)).isEmpty();
        }
      }
    }
  }

  static final class JCaches implements Caller {
    private final OrdinaryTenant tenant;
    private @Nullable Cache<String, String> cache;

    JCaches(OrdinaryTenant tenant) {
      this.tenant = tenant;
    }

    private Cache<String, String> cache() {
      if (cache == null) {
        Properties properties = new Properties();
        properties.put(QuoinCachingProvider.KV, tenant.kv());
        properties.setProperty("quoin.keyspace", KEYSPACE);
        cache =
            new QuoinCachingProvider()
                .getCacheManager(null, null, properties)
                .createCache(
                    "pages",
                    new MutableConfiguration<String, String>()
                        .setTypes(String.class, String.class));
      }
      return cache;
    }

    @Override
    public void round(String id) {
      String first = tenant.value(id);
      cache().put("own", first);
      assertThat(cache().getAndPut("own", id)).isEqualTo(first);
      assertThat(cache().replace("own", id, first)).isTrue();
      assertThat(cache().get("own")).isEqualTo(first);
      var _ = cache().getAndPut("busy", id);
    }

    @Override
    public void read() {
      assertThat(cache().get("absent")).isNull();
    }

    @Override
    public void freeSpace() {
      cache().clear();
    }

    @Override
    public boolean contend() {
      cache().put("busy", "rival");
      return true;
    }
  }
}
