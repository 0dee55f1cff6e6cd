package dev.quoin.kv.boot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.boot.cache.QuoinCacheManager;
import dev.quoin.kv.jcache.QuoinCachingProvider;
import dev.quoin.kv.nearcache.NearCache;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeSettings;
import dev.quoin.kv.tck.Awaits;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import javax.cache.CacheManager;
import javax.cache.configuration.MutableConfiguration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.Cache;
import org.springframework.context.ApplicationContext;

final class NearCacheConfigurationTest {
  @TempDir Path directory;

  private int written = 1;

  private Node start() {
    String settings = "quoin { store.data = \"%s\", listeners.main.endpoint = \"localhost:0\" }";
    return Node.builder()
        .settings(NodeSettings.parse(settings.formatted(directory), "a test", Map.of()))
        .start();
  }

  private static ApplicationContextRunner application(Node node) {
    return new ApplicationContextRunner()
        .withConfiguration(
            AutoConfigurations.of(QuoinAutoConfiguration.class, QuoinCacheAutoConfiguration.class))
        .withUserConfiguration(CacheConfigurationTest.App.class)
        .withPropertyValues(
            "quoin.endpoints=" + node.endpoints().get("main"),
            "quoin.cache.near-max-staleness=500ms");
  }

  private static Cache books(ApplicationContext context) {
    return Objects.requireNonNull(context.getBean(QuoinCacheManager.class).getCache("books"));
  }

  private static double hits(MeterRegistry registry) {
    return registry
        .get("cache.gets")
        .tags("cache", "quoin-near", "result", "hit")
        .functionCounter()
        .count();
  }

  @Test
  void twoApplicationsSeeTheirOwnChangesAtOnceAndEachOthersSoon() {
    try (Node node = start()) {
      application(node)
          .run(one ->
              application(node)
                  .run(other -> {
                    MeterRegistry registry = new SimpleMeterRegistry();
                    other.getBean(QuoinMetrics.class).bindTo(registry);
                    books(one).put(1, "Emma");
                    Awaits.until(() ->
                        "Emma".equals(books(other).get(1, String.class)) && hits(registry) > 0);

                    books(one).put(1, "Persuasion");
                    Awaits.until(() -> "Persuasion".equals(books(other).get(1, String.class)));
                    books(other).clear();
                    assertThat(books(other).get(1)).isNull();
                  }));
    }
  }

  @Test
  void getAfterAPutIfAbsentThatLostReturnsTheWinnersValue() {
    try (Node node = start()) {
      application(node)
          .run(one ->
              application(node)
                  .run(other -> {
                    MeterRegistry registry = new SimpleMeterRegistry();
                    other.getBean(QuoinMetrics.class).bindTo(registry);
                    books(one).put(0, "Emma");
                    for (int id = 1; id <= 5; id++) {
                      int absent = id;
                      double before = hits(registry);
                      Awaits.until(
                          () -> books(other).get(absent) == null && hits(registry) > before);
                      books(one).put(id, "Persuasion");

                      assertThat(books(other).putIfAbsent(id, "Sanditon")).isNotNull();
                      assertThat(books(other).get(id, String.class)).isEqualTo("Persuasion");
                    }
                  }));
    }
  }

  @Test
  void missingModuleIsNamed() {
    try (Node node = start()) {
      application(node)
          .withClassLoader(new FilteredClassLoader(NearCache.class))
          .run(
              context -> assertThat(context).getFailure().hasStackTraceContaining("no near cache"));
    }
  }

  @Test
  void jcacheReadsFromItsNearCacheButUpdatesInTheStore() throws Exception {
    try (Node node = start();
        CacheManager one = jcache(node);
        CacheManager other = jcache(node)) {
      var near = one.createCache("counts", new MutableConfiguration<String, Integer>());
      var far = other.createCache("counts", new MutableConfiguration<String, Integer>());
      far.put("a", 1);
      Awaits.until(() -> near.get("a") != null && isStaleAfterAWrite(near, far));

      assertThat(near.getAndPut("a", 0)).isEqualTo(written);
      assertThat(near.get("a")).isZero();
      assertThat(near.get("b")).isNull();
      far.put("b", 1);
      assertThat(near.get("b")).as("a key that was absent").isOne();
    }
  }

  private boolean isStaleAfterAWrite(
      javax.cache.Cache<String, Integer> near, javax.cache.Cache<String, Integer> far) {
    far.put("a", ++written);
    return near.get("a") < written;
  }

  private static CacheManager jcache(Node node) {
    Properties settings = new Properties();
    settings.setProperty("quoin.endpoints", String.valueOf(node.endpoints().get("main")));
    settings.setProperty("quoin.near-max-staleness", "1h");
    return new QuoinCachingProvider().getCacheManager(null, null, settings);
  }
}
