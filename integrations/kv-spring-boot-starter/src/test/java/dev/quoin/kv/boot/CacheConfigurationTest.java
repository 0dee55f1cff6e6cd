package dev.quoin.kv.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Capacity;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Scan;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.jcache.QuoinCachingProvider;
import dev.quoin.kv.opener.StoreOpener;
import dev.quoin.kv.tck.Awaits;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.Serializable;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import javax.cache.configuration.MutableConfiguration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration;
import org.springframework.boot.cache.autoconfigure.JCachePropertiesCustomizer;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCache;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.transaction.SavepointManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

@Tag("extended")
final class CacheConfigurationTest {
  @TempDir Path directory;

  record Plain(String title) {}

  record Book(String title) implements Serializable {}

  @Configuration(proxyBeanMethods = false)
  @EnableCaching
  @AutoConfigurationPackage
  static class App {}

  private ApplicationContextRunner with(String... properties) {
    return new ApplicationContextRunner()
        .withConfiguration(
            AutoConfigurations.of(
                QuoinAutoConfiguration.class,
                QuoinCacheAutoConfiguration.class,
                QuoinJCacheAutoConfiguration.class))
        .withUserConfiguration(App.class)
        .withPropertyValues("quoin.data=" + directory)
        .withPropertyValues(properties);
  }

  private static Cache books(ApplicationContext context) {
    return context.getBean(CacheManager.class).getCache("books");
  }

  private static List<String> warnings(Class<?> logger, Runnable action) {
    List<String> warnings = new CopyOnWriteArrayList<>();
    Logger log = Logger.getLogger(logger.getName());
    log.setFilter(
        entry -> !entry.getLevel().equals(Level.WARNING) || !warnings.add(entry.getMessage()));
    try {
      action.run();
    } finally {
      log.setFilter(null);
    }
    return warnings;
  }

  @Test
  void theJsonFormatCachesPlainRecordsAndTreatsTheOtherFormatAsAMiss() {
    with().run(context -> books(context).put("a", new Book("Emma")));
    with("quoin.cache.format=json")
        .run(context -> {
          assertThat(books(context).get("a")).isNull();
          books(context).put("a", List.of(new Plain("Emma")));
          assertThat(books(context).get("a").get()).isEqualTo(List.of(new Plain("Emma")));
          assertThat(context.getBean(Kv.class).keyspace("cache").scan(Scan.all()).entries())
              .singleElement()
              .matches(entry -> entry.value().toUtf8().contains("\"title\":\"Emma\""));
        });
    with().run(context -> assertThat(books(context).get("a")).isNull());
  }

  private void assertCapacity(String keyspace, Capacity expected, String... properties) {
    with(properties)
        .run(context ->
            assertThat(context.getBean(Kv.class).capacity(keyspace)).isEqualTo(expected));
  }

  @Test
  void theDefaultCapacityYieldsToAnExistingOneAndThatToTheProperties() {
    assertCapacity("cache", CacheCapacity.DEFAULT);
    with().run(context -> context.getBean(Kv.class).setCapacity("cache", Capacity.ofEntries(7)));
    assertCapacity("cache", Capacity.ofEntries(7));
    assertCapacity("cache", Capacity.ofEntries(7), "quoin.cache.max-entries=");
    assertCapacity("cache", new Capacity(100_000, 2048), "quoin.cache.max-bytes=2KiB");
    assertCapacity(
        "cache", Capacity.UNLIMITED, "quoin.cache.max-bytes=none", "quoin.cache.max-entries=none");
    assertCapacity("own", CacheCapacity.DEFAULT, "quoin.cache.keyspace=own");
  }

  @Test
  void aFullCacheEvictsItsOldestEntries() {
    with("quoin.cache.max-entries=10")
        .run(context -> {
          for (int i = 0; i < 200; i++) {
            books(context).put(i, "title");
          }
          assertThat(books(context).get(0)).isNull();
          assertThat(books(context).get(199)).isNotNull();
        });
  }

  @Test
  void aKeyspaceThatMayHoldOtherDataGetsNoDefaultCapacity() {
    with()
        .run(context ->
            context.getBean(Kv.class).keyspace("orders").put(Bytes.utf8("a"), Bytes.EMPTY));
    for (String keyspace : List.of("orders", "sessions", "shedlock", "default")) {
      assertThat(
              warnings(
                  CacheCapacity.class,
                  () ->
                      assertCapacity(
                          keyspace, Capacity.UNLIMITED, "quoin.cache.keyspace=" + keyspace)))
          .singleElement()
          .asString()
          .contains("keyspace " + keyspace);
    }
    with("quoin.cache.keyspace=sessions", "quoin.cache.max-entries=5")
        .run(context ->
            assertThat(context).getFailure().hasStackTraceContaining("must not be evicted"));
  }

  @Test
  void theDefaultCapacityAppliesToEarlierCachesOnlyIfNoOtherEntryLiesAmongThem() {
    ApplicationContextRunner unbounded =
        with("quoin.cache.max-bytes=none", "quoin.cache.max-entries=none");
    unbounded.run(context -> {
      for (String name : List.of("books", "films", "x".repeat(300))) {
        Cache cache = context.getBean(CacheManager.class).getCache(name);
        cache.put(1, null);
        cache.put(new Book("Emma"), "title");
      }
    });
    for (String name : List.of("!first", "sc", "sc\0s", "the last")) {
      Bytes key = Bytes.utf8(name);
      unbounded.run(context -> context.getBean(Kv.class).keyspace("cache").put(key, key));
      assertThat(warnings(CacheCapacity.class, () -> assertCapacity("cache", Capacity.UNLIMITED)))
          .singleElement()
          .asString()
          .contains("entries that no cache wrote");
      unbounded.run(context -> context.getBean(Kv.class).keyspace("cache").delete(key));
    }
    assertCapacity("cache", CacheCapacity.DEFAULT);
  }

  @Test
  void cachesWorkAndWarnOnceIfTheStoreRefusesACapacity() {
    record WithoutCapacities(Kv store) implements Kv {
      @Override
      public Keyspace keyspace(String name) {
        return store.keyspace(name);
      }

      @Override
      public Set<String> keyspaces() {
        return store.keyspaces();
      }

      @Override
      public void close() {}
    }
    with()
        .run(outer -> {
          ApplicationContextRunner old =
              with().withBean(Kv.class, () -> new WithoutCapacities(outer.getBean(Kv.class)));
          Runnable use =
              () ->
                  old.run(context -> {
                    books(context).put("a", "Emma");
                    context.getBean(CacheManager.class).getCache("films").put("a", "Up");
                    assertThat(books(context).get("a", String.class)).isEqualTo("Emma");
                  });
          assertThat(warnings(CacheCapacity.class, use))
              .singleElement()
              .asString()
              .contains("does not support");
        });
  }

  @Test
  void invalidCachePropertiesFailStartupByName() {
    for (String wrong :
        List.of(
            "quoin.cache.format=xml",
            "quoin.cache.timeout=0",
            "quoin.cache.fallback=maybe",
            "quoin.cache.max-entries=0",
            "quoin.cache.max-bytes=lots")) {
      with(wrong)
          .run(context ->
              assertThat(context)
                  .getFailure()
                  .hasStackTraceContaining(wrong.substring(0, wrong.indexOf('='))));
    }
  }

  @Test
  void theFallbackPropertyLetsAnApplicationRunWithoutItsStore() {
    with("quoin.cache.fallback=true", "quoin.cache.timeout=1.5 seconds")
        .run(context -> {
          context.getBean(Kv.class).close();
          assertThat(books(context).get("a", () -> "loaded")).isEqualTo("loaded");
        });
  }

  @Test
  void configuredCachesExistBeforeTheirFirstUse() {
    with("spring.cache.cache-names=a,b", "quoin.cache.ttls.c=1m")
        .run(context ->
            assertThat(context.getBean(CacheManager.class).getCacheNames())
                .containsExactlyInAnyOrder("a", "b", "c"));
  }

  @Test
  void theConfigurationOfAnotherProviderCausesAWarning() {
    ApplicationContextRunner other =
        with("spring.cache.caffeine.spec=expireAfterWrite=1s", "quoin.max-entries=5")
            .withBean("local", Cache.class, () -> new ConcurrentMapCache("local"));
    assertThat(warnings(QuoinCacheAutoConfiguration.class, () -> other.run(context -> {})))
        .singleElement()
        .asString()
        .contains("spring.cache.caffeine.spec", "quoin.max-entries", "the bean local");
    assertThat(warnings(QuoinCacheAutoConfiguration.class, () -> with().run(context -> {})))
        .isEmpty();
  }

  @Test
  void springBootsJCacheManagerUsesTheApplicationsStoreUnlessItHasItsOwn() {
    with()
        .run(context -> {
          JCachePropertiesCustomizer customizer = context.getBean(JCachePropertiesCustomizer.class);
          Properties settings = new Properties();
          customizer.customize(settings);
          try (var provider = new QuoinCachingProvider()) {
            provider
                .getCacheManager(null, null, settings)
                .createCache("c", new MutableConfiguration<>())
                .put("a", new Book("Emma"));
          }
          assertThat(context.getBean(Kv.class).keyspaces()).contains("jcache");
          Properties own = new Properties();
          own.setProperty("quoin.data", "other");
          customizer.customize(own);
          assertThat(own).isEqualTo(Map.of("quoin.data", "other"));
        });
    for (String other :
        List.of("spring.cache.jcache.provider=a.B", "spring.cache.jcache.config=c")) {
      with(other)
          .run(context -> assertThat(context).doesNotHaveBean(JCachePropertiesCustomizer.class));
    }
  }

  private ApplicationContextRunner withJCache(String... properties) {
    return with(properties)
        .withPropertyValues("spring.cache.type=jcache", "spring.cache.cache-names=books")
        .withConfiguration(AutoConfigurations.of(CacheAutoConfiguration.class));
  }

  @Test
  void springBootsJCacheManagerIsNotSharedWithLibrariesOrOtherContexts(@TempDir Path other) {
    withJCache()
        .run(first -> {
          books(first).put("a", "Emma");
          javax.cache.CacheManager boots = first.getBean(javax.cache.CacheManager.class);
          try (var hibernates =
              boots.getCachingProvider().getCacheManager(null, boots.getClassLoader())) {
            assertThat(hibernates.unwrap(Kv.class)).isNotSameAs(first.getBean(Kv.class));
          }
          withJCache("quoin.data=" + other)
              .run(second -> assertThat(books(second).get("a")).isNull());
          assertThat(books(first).get("a", String.class)).isEqualTo("Emma");
        });
  }

  @Test
  void springBootsJCacheManagerTakesJCachesSettingsFromTheApplicationsProperties() {
    withJCache(
            "quoin.keyspace=shop",
            "quoin.bounded-caches=*",
            "quoin.max-entries=10",
            "quoin.max-bytes=1MiB",
            "quoin.default-ttl-seconds=10m",
            "quoin.trusted-classes=java.io.File")
        .run(context -> {
          books(context).put("a", List.of(new Book("Emma"), directory.toFile()));
          Kv kv = context.getBean(Kv.class);
          assertThat(kv.capacity("shop-bounded")).isEqualTo(new Capacity(10, 1 << 20));
          Keyspace entries = kv.keyspace("shop-bounded");
          assertThat(entries.scan(Scan.all()).entries()).hasSize(1);
          assertThat(context.getBean(javax.cache.CacheManager.class).getProperties())
              .containsEntry("quoin.default-ttl-seconds", "10m");
        });
  }

  static class Lent {
    Object reader;
  }

  static final class Loan extends Lent implements Serializable {
    private static final long serialVersionUID = 1;
  }

  @Test
  void resultKeepsItsInheritedFieldsOrIsReturnedUncachedWithAWarning() {
    Loan loan = new Loan();
    loan.reader = Optional.of("ann");
    Loan storable = new Loan();
    storable.reader = "bob";
    Map.of(
            dev.quoin.kv.boot.cache.QuoinCache.class,
            with(),
            dev.quoin.kv.jcache.QuoinCache.class,
            withJCache())
        .forEach((logger, runner) ->
            runner.run(context -> {
              Cache cache = books(context);
              cache.put("a", storable);
              assertThat(cache.get("a", Loan.class).reader).isEqualTo("bob");
              assertThat(warnings(logger, () -> cache.put("a", loan)))
                  .singleElement()
                  .asString()
                  .contains(Loan.class.getName());
              assertThat(cache.get("a", () -> loan)).isSameAs(loan);
              assertThat(cache.get("a")).isNull();
            }));
  }

  @Test
  void warningEscapesControlCharactersInTheNameOfACache() {
    with()
        .run(context -> {
          Cache cache = context.getBean(CacheManager.class).getCache("a\nb");
          assertThat(warnings(cache.getClass(), () -> cache.put("k", new Plain("Emma"))))
              .singleElement()
              .asString()
              .contains("x0ab")
              .doesNotContain("\n");
        });
  }

  @Test
  void aJCacheManagerWarnsIfTheKeyspaceOfItsStateHasACapacity() {
    with().run(context -> context.getBean(Kv.class).setCapacity("jcache", Capacity.ofEntries(7)));
    assertThat(
            warnings(dev.quoin.kv.jcache.QuoinCache.class, () -> withJCache().run(context -> {})))
        .singleElement()
        .asString()
        .contains("keyspace jcache has a capacity");
  }

  @Test
  void aJCacheManagerWithATemporaryStoreWarnsBesideTheStarter() {
    assertThat(
            warnings(
                dev.quoin.kv.jcache.QuoinCache.class,
                () -> new QuoinCachingProvider().getCacheManager().close()))
        .singleElement()
        .asString()
        .contains("temporary store");
  }

  @Test
  void cachesHaveMicrometersStandardMeters() {
    with()
        .run(context -> {
          MeterRegistry registry = new SimpleMeterRegistry();
          context.getBean(MeterBinder.class).bindTo(registry);
          Cache books = books(context);
          books.get("a", () -> "loaded");
          books.put("b", "put");
          books.get("a");
          books.get("b");
          books.get("b");
          books.evict("b");
          String[] tags = {"cache", "books", "name", "books", "cache.manager", "cacheManager"};
          assertThat(
                  List.of(
                      registry.get("cache.gets").tag("result", "miss"),
                      registry.get("cache.puts"),
                      registry.get("cache.gets").tag("result", "hit"),
                      registry.get("cache.removals")))
              .extracting(search -> search.tags(tags).functionCounter().count())
              .containsExactly(1.0, 2.0, 3.0, 1.0);
        });
  }

  /** Runs Spring's transaction logic, with savepoints but without a resource, on one thread. */
  private static final class Transactions extends AbstractPlatformTransactionManager
      implements SavepointManager {
    private static final long serialVersionUID = 1L;
    private boolean isActive;

    Transactions() {
      setNestedTransactionAllowed(true);
    }

    @Override
    protected Object doGetTransaction() {
      return this;
    }

    @Override
    protected boolean isExistingTransaction(Object transaction) {
      return isActive;
    }

    @Override
    protected void doBegin(Object transaction, TransactionDefinition definition) {
      isActive = true;
    }

    @Override
    protected void doCleanupAfterCompletion(Object transaction) {
      isActive = false;
    }

    @Override
    public Object createSavepoint() {
      return new Object();
    }

    @Override
    public void rollbackToSavepoint(Object savepoint) {}

    @Override
    public void releaseSavepoint(Object savepoint) {}

    @Override
    protected void doCommit(DefaultTransactionStatus status) {}

    @Override
    protected void doRollback(DefaultTransactionStatus status) {}
  }

  @Test
  void aTransactionAwareCacheChangesOnlyAfterACommit() {
    TransactionTemplate transactions = new TransactionTemplate(new Transactions());
    with("quoin.cache.transaction-aware=true")
        .run(context -> {
          Cache books = books(context);
          List<String> keys = List.of("put", "loaded", "evicted", "evicted later");
          books.put("evicted", "old");
          books.put("evicted later", "old");
          for (boolean commits : List.of(false, true)) {
            transactions.executeWithoutResult(status -> {
              books.put("put", "new");
              books.get("loaded", () -> "new");
              books.evict("evicted");
              TransactionSynchronizationManager.registerSynchronization(
                  new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                      books.evict("evicted later");
                    }
                  });
              if (!commits) {
                books.clear();
                status.setRollbackOnly();
              }
            });
            assertThat(keys.stream().filter(key -> books.get(key) != null))
                .isEqualTo(commits ? keys.subList(0, 2) : keys.subList(2, 4));
          }
        });
  }

  @Test
  void aCommitDoesNotUndoAnEvictionOrAClearThatAnotherThreadMadeBeforeIt() {
    TransactionTemplate transactions = new TransactionTemplate(new Transactions());
    with("quoin.cache.transaction-aware=true")
        .run(context -> {
          Cache books = books(context);
          for (Runnable other :
              List.<Runnable>of(
                  () -> List.of("loaded", "put", "put again").forEach(books::evict),
                  books::clear)) {
            transactions.executeWithoutResult(status -> {
              books.get("loaded", () -> "stale");
              books.put("put", "stale");
              books.put("put again", "stale");
              CompletableFuture.runAsync(other).join();
              books.put("put again", "new");
              books.evict("replaced");
              books.put("replaced", "new");
            });
            assertThat(List.of("loaded", "put", "put again", "replaced"))
                .extracting(key -> books.get(key, String.class))
                .containsExactly(null, null, "new", "new");
          }
        });
  }

  @Test
  void theChangesOfANestedTransactionThatRollsBackAreDropped() {
    Transactions manager = new Transactions();
    TransactionTemplate nested = new TransactionTemplate(manager);
    nested.setPropagationBehavior(TransactionDefinition.PROPAGATION_NESTED);
    with("quoin.cache.transaction-aware=true")
        .run(context -> {
          Cache books = books(context);
          Consumer<String> rolledBack =
              key ->
                  nested.executeWithoutResult(status -> {
                    nested.executeWithoutResult(inner -> books.put(key, "rolled back"));
                    status.setRollbackOnly();
                  });
          new TransactionTemplate(manager)
              .executeWithoutResult(status -> {
                rolledBack.accept("first");
                books.put("outer", "kept");
                rolledBack.accept("outer");
                nested.executeWithoutResult(inner -> books.put("inner", "kept"));
              });
          assertThat(List.of("first", "outer", "inner"))
              .extracting(key -> books.get(key, String.class))
              .containsExactly(null, "kept", "kept");
        });
  }

  @Test
  void contextsWithTheSameDirectoryShareAStoreUntilTheLastOneCloses() {
    with()
        .run(first -> {
          with().run(second -> books(second).put("a", "shared"));
          assertThat(books(first).get("a", String.class)).isEqualTo("shared");
        });
    StoreOpener opener = new StoreOpener(name -> null);
    try (Kv kv = opener.embed(directory, Map.of(), null).kv()) {
      assertThat(kv.keyspaces()).contains("cache");
    }
  }

  @Test
  void defaultCapacityIsNotSetIfItWouldEvictTheEntriesThatItFinds() {
    with("quoin.cache.max-entries=none", "quoin.cache.max-bytes=none", "quoin.durability=buffered")
        .run(context -> IntStream.range(0, 100_001).forEach(i -> books(context).put(i, "")));
    assertThat(warnings(CacheCapacity.class, () -> assertCapacity("cache", Capacity.UNLIMITED)))
        .singleElement()
        .asString()
        .contains("quoin.cache.max-entries");
  }

  @Test
  @Tag("integration")
  void capacityReturnsAfterTheKeyspaceIsDropped() {
    with()
        .run(context -> {
          EmbeddedKv kv = (EmbeddedKv) context.getBean(Kv.class);
          kv.dropKeyspace("cache");
          books(context).put("a", "Emma");
          Awaits.until(() -> kv.capacity("cache").equals(CacheCapacity.DEFAULT));
        });
  }

  @Test
  void keyThatCannotBeStoredIsAMissAndFailsNoCall() {
    with()
        .run(context -> {
          Cache books = books(context);
          Object key = List.of(new Object());
          books.put(key, "Emma");
          assertThat(books.get(key)).isNull();
          assertThat(books.get(key, () -> "loaded")).isEqualTo("loaded");
          assertThat(books.retrieve(key).join()).isNull();
          assertThat(books.retrieve(key, () -> CompletableFuture.completedFuture("loaded")))
              .isCompletedWithValue("loaded");
          books.evict(key);
          assertThat(books.evictIfPresent(key)).isFalse();
        });
  }

  @Test
  void commitStoresAResultAsItWasWhenTheMethodReturned() {
    with("quoin.cache.transaction-aware=true")
        .run(context -> {
          Cache books = books(context);
          new TransactionTemplate(new Transactions())
              .executeWithoutResult(status -> {
                List<String> result = new ArrayList<>(List.of("Emma"));
                books.put("put", result);
                books.get("loaded", () -> result);
                result.clear();
              });
          assertThat(books.get("put").get()).isEqualTo(List.of("Emma"));
          assertThat(books.get("loaded").get()).isEqualTo(List.of("Emma"));
        });
  }

  @Test
  void evictionInAScopeWithoutATransactionSurvivesAnException() {
    TransactionTemplate supports = new TransactionTemplate(new Transactions());
    supports.setPropagationBehavior(TransactionDefinition.PROPAGATION_SUPPORTS);
    with("quoin.cache.transaction-aware=true")
        .run(context -> {
          books(context).put("a", "Emma");
          assertThatThrownBy(() ->
                  supports.executeWithoutResult(status -> {
                    books(context).evict("a");
                    throw new IllegalStateException("after the update");
                  }))
              .hasMessage("after the update");
          assertThat(books(context).get("a")).isNull();
        });
  }

  @ParameterizedTest
  @CsvSource({
    "quoin.cache.ttl=0, false",
    "quoin.cache.ttls.books=0, false",
    "quoin.cache.ttls.other=0, true"
  })
  void aTimeToLiveOfZeroMeansNoExpiry(String property, boolean expires) {
    with(property)
        .run(context -> {
          books(context).put("a", "Emma");
          Keyspace keyspace = context.getBean(Kv.class).keyspace("cache");
          assertThat(keyspace.scan(Scan.all()).entries())
              .singleElement()
              .matches(entry -> keyspace.expiry(entry.key()).isPresent() == expires);
        });
  }

  private static List<String> unused(ApplicationContextRunner runner) {
    return warnings(
        UnusedProperties.class, () -> runner.run(context -> assertThat(context).hasNotFailed()));
  }

  @ParameterizedTest
  @CsvSource({
    "quoin.password, ''",
    "quoin.ssl.bundle, ''",
    "quoin.cache.near-max-entries, ''",
    "quoin.session.keyspace, ''",
    "quoin.lock.lease, ''",
    "quoin.cache.ttls.books, spring.cache.type=jcache",
    "quoin.cache.ttl, quoin.cache.enabled=false",
    "quoin.max-entries, spring.cache.type=simple"
  })
  void anUnusedPropertyIsNamedWithoutItsValue(String name, String mode) {
    assertThat(
            unused(
                with(name + "=77", mode)
                    .withConfiguration(AutoConfigurations.of(CacheAutoConfiguration.class))))
        .singleElement()
        .asString()
        .contains("ignores " + name + ", because")
        .doesNotContain("77");
  }

  @Test
  void propertiesOfTheStoreAreReportedIfTheApplicationHasItsOwn() {
    assertThat(
            unused(
                with("quoin.durability=sync", "quoin.endpoints[0]=a:1")
                    .withBean(Kv.class, () -> EmbeddedKv.open(directory))))
        .singleElement()
        .asString()
        .contains("quoin.data, quoin.durability, quoin.endpoints", "own Kv");
  }

  @Test
  void propertiesThatAreUsedOrEmptyAreNotReported() {
    assertThat(
            unused(
                with(
                        "quoin.cache.ttl=5",
                        "quoin.password=",
                        "quoin.lock.lease=5",
                        "quoin.lock.shedlock-keyspace=s")
                    .withConfiguration(AutoConfigurations.of(QuoinLockAutoConfiguration.class))))
        .isEmpty();
    assertThat(unused(withJCache("quoin.keyspace=shop"))).isEmpty();
  }
}
