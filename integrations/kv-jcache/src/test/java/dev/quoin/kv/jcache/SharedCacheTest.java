package dev.quoin.kv.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Version;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.EmbeddedOptions;
import dev.quoin.kv.opener.serialization.ObjectKeys;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.FreePorts;
import dev.quoin.kv.tck.internal.FakeClock;
import dev.quoin.kv.testkit.TestKv;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.Serializable;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.logging.Logger;
import java.util.stream.Stream;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.CacheManager;
import javax.cache.configuration.MutableCacheEntryListenerConfiguration;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.event.CacheEntryCreatedListener;
import javax.cache.event.CacheEntryEvent;
import javax.cache.event.CacheEntryExpiredListener;
import javax.cache.event.CacheEntryRemovedListener;
import javax.cache.event.CacheEntryUpdatedListener;
import javax.cache.expiry.AccessedExpiryPolicy;
import javax.cache.expiry.CreatedExpiryPolicy;
import javax.cache.integration.CacheWriter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the TCK does not cover: several processes, the choice of a store, and untrusted classes. */
final class SharedCacheTest {
  record Price(long cents) implements Serializable {}

  private final List<QuoinCachingProvider> providers = new ArrayList<>();

  @AfterEach
  void close() {
    providers.forEach(QuoinCachingProvider::close);
  }

  /** Returns a manager that shares nothing but the store with the others, like another process. */
  private CacheManager newManager(URI uri, Map<String, Object> settings) {
    QuoinCachingProvider provider = new QuoinCachingProvider();
    providers.add(provider);
    Properties properties = new Properties();
    // The TCK may run with endpoints in the system properties.
    properties.put("quoin.endpoints", "");
    properties.putAll(settings);
    return provider.getCacheManager(uri, null, properties);
  }

  private CacheManager newManager(Kv kv) {
    return newManager(null, Map.of(QuoinCachingProvider.KV, kv));
  }

  private static MutableConfiguration<String, Long> counters() {
    return new MutableConfiguration<String, Long>().setTypes(String.class, Long.class);
  }

  @Test
  void onlyListedCachesAreEvictedAndNeverHibernatesTimestamps() {
    CacheManager manager =
        newManager(null, Map.of("quoin.bounded-caches", "v1.*, prices", "quoin.max-entries", "10"));
    List<Cache<String, Long>> kept =
        Stream.of("v1.default-update-timestamps-region", "buckets", "v1-other")
            .map(name -> manager.createCache(name, counters()))
            .toList();
    List<Cache<String, Long>> evicted =
        Stream.of("v1.Book", "prices").map(name -> manager.createCache(name, counters())).toList();
    for (long i = 0; i < 100; i++) {
      for (Cache<String, Long> cache : Stream.concat(kept.stream(), evicted.stream()).toList()) {
        cache.put("key" + i, i);
      }
    }
    kept.forEach(cache -> assertThat(cache.iterator()).toIterable().hasSize(100));
    for (Cache<String, Long> cache : evicted) {
      assertThat(cache.get("key0")).isNull();
      assertThat(cache.get("key99")).isEqualTo(99);
    }
  }

  @Test
  void capacityWithoutAListOfCachesOrWithAMalformedLimitIsRejected() {
    assertThatThrownBy(() -> newManager(null, Map.of("quoin.max-entries", "10")))
        .isInstanceOf(CacheException.class)
        .hasMessageContaining("quoin.bounded-caches");
    assertThatThrownBy(
            () -> newManager(null, Map.of("quoin.bounded-caches", "*", "quoin.max-bytes", "-1")))
        .isInstanceOf(CacheException.class)
        .hasMessageContaining("quoin.max-bytes: -1");
  }

  private static void incrementEverywhere(List<Cache<String, Long>> caches, int times) {
    caches.stream()
        .map(cache ->
            CompletableFuture.runAsync(
                () -> {
                  for (int i = 0; i < times; i++) {
                    cache.invoke(
                        "n",
                        (entry, arguments) -> {
                          entry.setValue(entry.exists() ? entry.getValue() + 1 : 1);
                          return null;
                        });
                  }
                },
                task -> new Thread(task).start()))
        .toList()
        .forEach(CompletableFuture::join);
  }

  @Test
  void cacheManagerAcceptsAndValidatesTheSpringStarterSettings() {
    Map<String, Object> valid =
        Map.of(
            "quoin.engine",
            "mmap",
            "quoin.engine-settings.segment-bytes",
            "16 MiB",
            "quoin.durability",
            "sync",
            "quoin.timeout",
            "1m",
            "quoin.default-ttl-seconds",
            "1h");
    assertThat(newManager(null, valid).createCache("c", counters()).putIfAbsent("a", 1L)).isTrue();
    for (String name : valid.keySet()) {
      assertThatThrownBy(() -> newManager(null, Map.of(name, "wrong")).createCache("c", counters()))
          .hasMessageContaining("wrong");
    }
    assertThatThrownBy(() ->
            newManager(
                null, Map.of("quoin.endpoints", "localhost:1", "quoin.token-file", "missing.jwt")))
        .hasMessageContaining("missing.jwt");
  }

  @Test
  @Tag("integration")
  void entryProcessorsAreAtomicAndWriteThroughOnceAndInOrder(@TestKv(cluster = true) Kv kv) {
    List<Long> written = new CopyOnWriteArrayList<>();
    CacheWriter<String, Long> writer =
        new CacheWriter<>() {
          @Override
          public void write(Cache.Entry<? extends String, ? extends Long> entry) {
            written.add(entry.getValue());
          }

          @Override
          public void writeAll(Collection<Cache.Entry<? extends String, ? extends Long>> entries) {
            throw new AssertionError();
          }

          @Override
          public void delete(Object key) {
            throw new AssertionError();
          }

          @Override
          public void deleteAll(Collection<?> keys) {
            throw new AssertionError();
          }
        };
    for (boolean writesThrough : List.of(false, true)) {
      List<Cache<String, Long>> caches =
          Stream.generate(() ->
                  newManager(kv)
                      .createCache(
                          "c" + writesThrough,
                          counters()
                              .setWriteThrough(writesThrough)
                              .setCacheWriterFactory(() -> writer)))
              .limit(3)
              .toList();
      incrementEverywhere(caches, 20);
      assertThat(caches.get(0).get("n")).isEqualTo(60);
    }
    assertThat(written)
        .containsExactlyElementsOf(Stream.iterate(1L, n -> n + 1).limit(60).toList());
    assertThat(((KvClient) kv).admin().map().keyspace("jcache").rule())
        .isEqualTo(RouteRule.whole());
  }

  private static final class Recorder
      implements CacheEntryCreatedListener<String, Long>,
          CacheEntryUpdatedListener<String, Long>,
          CacheEntryRemovedListener<String, Long>,
          CacheEntryExpiredListener<String, Long> {
    final List<String> events = new CopyOnWriteArrayList<>();

    @Override
    public void onCreated(Iterable<CacheEntryEvent<? extends String, ? extends Long>> all) {
      all.forEach(event ->
          events.add(
              event.getEventType()
                  + " "
                  + event.getKey()
                  + " "
                  + event.getOldValue()
                  + " "
                  + event.getValue()));
    }

    @Override
    public void onUpdated(Iterable<CacheEntryEvent<? extends String, ? extends Long>> all) {
      onCreated(all);
    }

    @Override
    public void onRemoved(Iterable<CacheEntryEvent<? extends String, ? extends Long>> all) {
      onCreated(all);
    }

    @Override
    public void onExpired(Iterable<CacheEntryEvent<? extends String, ? extends Long>> all) {
      onCreated(all);
    }
  }

  private static List<String> listen(Cache<String, Long> cache, boolean isSynchronous) {
    Recorder recorder = new Recorder();
    cache.registerCacheEntryListener(
        new MutableCacheEntryListenerConfiguration<>(() -> recorder, null, true, isSynchronous));
    return recorder.events;
  }

  @Test
  @Tag("integration")
  void cacheListenersOfEveryManagerAreNotifiedOfChangesButNotOfGetOrClear(
      @TestKv Kv embedded, @TestKv(cluster = true) Kv cluster) throws Exception {
    for (Kv kv : List.of(embedded, cluster)) {
      Cache<String, Long> here =
          newManager(kv)
              .createCache(
                  "c",
                  counters()
                      .setExpiryPolicyFactory(
                          AccessedExpiryPolicy.factoryOf(javax.cache.expiry.Duration.ONE_HOUR)));
      Cache<String, Long> brief =
          newManager(kv)
              .createCache(
                  "c",
                  counters()
                      .setExpiryPolicyFactory(
                          CreatedExpiryPolicy.factoryOf(
                              new javax.cache.expiry.Duration(TimeUnit.MILLISECONDS, 1))));
      List<List<String>> all =
          List.of(listen(here, true), listen(here, false), listen(brief, true));
      here.put("a", 1L);
      here.get("a");
      here.put("a", 1L);
      here.remove("a");
      here.put("a", 2L);
      here.clear();
      List<String> expected =
          new ArrayList<>(
              List.of("CREATED a null 1", "UPDATED a 1 1", "REMOVED a 1 1", "CREATED a null 2"));
      assertThat(all.get(0)).isEqualTo(expected);
      Awaits.until(() -> all.get(2).size() >= 4);
      brief.put("a", 3L);
      expected.addAll(List.of("CREATED a null 3", "EXPIRED a 3 3"));
      for (List<String> events : all) {
        Awaits.until(() -> events.size() >= expected.size());
        assertThat(events).isEqualTo(expected);
      }
    }
  }

  @Test
  void onlyTheConfiguredTypesAreDeserialized(@TestKv Kv kv) {
    newManager(kv)
        .createCache(
            "c", new MutableConfiguration<String, Price>().setTypes(String.class, Price.class))
        .put("a", new Price(1));
    Cache<Object, Object> untyped = newManager(kv).createCache("c", new MutableConfiguration<>());
    assertThatThrownBy(() -> untyped.get("a"))
        .isInstanceOf(CacheException.class)
        .hasMessageContainingAll("Price", "quoin.trusted-classes");
    assertThatThrownBy(() -> untyped.put("b", new Price(2))).isInstanceOf(CacheException.class);
    assertThat(
            newManager(
                    null,
                    Map.of(
                        QuoinCachingProvider.KV,
                        kv,
                        "quoin.trusted-classes",
                        "a.B, dev.quoin.kv.jcache.*"))
                .createCache("c", new MutableConfiguration<>())
                .get("a"))
        .isEqualTo(new Price(1));
    assertThat(untyped.remove("a")).isTrue();
  }

  @Test
  void propertiesFileSelectsADataDirectoryThatOutlivesTheCacheManager(@TempDir Path directory)
      throws IOException {
    Path file = directory.resolve("cache.properties");
    String key = "k".repeat(5_000);
    long count = 0;
    for (Charset charset :
        List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
      Files.writeString(file, "\uFEFFquoin.data = " + directory.resolve("data") + " \r\n", charset);
      try (CacheManager manager = newManager(file.toUri(), Map.of())) {
        assertThat(manager.createCache("c", counters()).getAndPut(key, count + 1))
            .isEqualTo(count == 0 ? null : count);
        assertThat(manager.unwrap(Kv.class)).isInstanceOf(EmbeddedKv.class);
      }
      count++;
    }
  }

  @Test
  void aMisspelledSettingCausesAWarning() {
    List<String> warnings = new CopyOnWriteArrayList<>();
    Logger log = Logger.getLogger(QuoinCache.class.getName());
    log.setFilter(entry -> !warnings.add(entry.getMessage()));
    try {
      assertThat(
              newManager(null, Map.of("quoin.timout", "1s", "quoin.timeout", "9s", "other", "x"))
                  .getCacheNames())
          .isEmpty();
    } finally {
      log.setFilter(null);
    }
    assertThat(warnings).singleElement().asString().contains("unknown setting quoin.timout");
  }

  @Test
  void invalidCacheManagerSettingsFailWithAnExplanation() {
    Map.of(
            Map.<String, Object>of("quoin.data", "a", "quoin.endpoints", "b:1"),
            "remove one",
            Map.<String, Object>of("quoin.endpoints", "localhost"),
            "host:port",
            Map.<String, Object>of("quoin.endpoints", "localhost:1", "quoin.tls.ca", "missing.pem"),
            "missing.pem",
            Map.<String, Object>of("quoin.kv", "text"),
            "must be a Kv")
        .forEach((settings, message) ->
            assertThatThrownBy(() -> newManager(null, settings))
                .isInstanceOf(CacheException.class)
                .hasMessageContaining(message));
    assertThatThrownBy(() -> newManager(URI.create("classpath:missing.properties"), Map.of()))
        .hasMessageContaining("Cannot find");
  }

  @Test
  void failedPutAfterWriteThroughLeavesNoStaleCacheEntry(@TestKv Kv kv) {
    Map<Object, Object> database = new HashMap<>();
    CacheWriter<Object, Object> writer =
        new CacheWriter<>() {
          @Override
          public void write(Cache.Entry<?, ?> entry) {
            database.put(entry.getKey(), entry.getValue());
          }

          @Override
          public void writeAll(Collection<Cache.Entry<?, ?>> entries) {
            entries.forEach(this::write);
          }

          @Override
          public void delete(Object key) {
            database.remove(key);
          }

          @Override
          public void deleteAll(Collection<?> keys) {
            keys.forEach(this::delete);
          }
        };
    Cache<Object, Object> cache =
        newManager(kv)
            .createCache(
                "c",
                new MutableConfiguration<>()
                    .setWriteThrough(true)
                    .setCacheWriterFactory(() -> writer));
    cache.putAll(Map.of("a", "old", "b", "old"));
    assertThatThrownBy(() -> cache.putAll(new TreeMap<>(Map.of("a", new Price(1), "b", "new"))))
        .isInstanceOf(CacheException.class);
    assertThat(database.values()).containsOnly("old");
    assertThatThrownBy(
            () -> cache.putAll(new TreeMap<>(Map.of("a", new byte[2 << 20], "b", "new"))))
        .isInstanceOf(CacheException.class);
    assertThat(cache.getAll(Set.of("a", "b"))).isEqualTo(Map.of("b", "new"));
  }

  @Test
  void readThatRefreshesTheExpiryDoesNotRerunAnEntryProcessor(@TestKv Kv kv) {
    Cache<String, Long> cache =
        newManager(kv)
            .createCache(
                "c",
                counters()
                    .setExpiryPolicyFactory(
                        AccessedExpiryPolicy.factoryOf(javax.cache.expiry.Duration.ONE_HOUR)));
    cache.put("n", 1L);
    AtomicInteger runs = new AtomicInteger();
    cache.invoke(
        "n",
        (entry, arguments) -> {
          assertThat(runs.incrementAndGet()).isOne();
          entry.setValue(cache.get("n") + 1);
          return null;
        });
    assertThat(cache.get("n")).isEqualTo(2);
  }

  @Test
  void cacheWithoutAnExpiryPolicyUsesTheConfiguredDefaultTtl(@TestKv Kv kv) {
    newManager(null, Map.of(QuoinCachingProvider.KV, kv, "quoin.default-ttl-seconds", "3600"))
        .createCache("c", counters())
        .put("a", 1L);
    Keyspace stored = kv.keyspace("jcache");
    assertThat(stored.expiry(stored.scan(Scan.all()).entries().get(0).key())).isPresent();
  }

  record Costs(long euros) implements Serializable {}

  @Test
  void boundedCacheTreatsAChangedRecordAsAbsentButCanReplaceAndRemoveIt(@TestKv Kv kv) {
    Cache<String, Object> cache =
        newManager(
                null,
                Map.of(
                    QuoinCachingProvider.KV,
                    kv,
                    "quoin.trusted-classes",
                    "dev.**",
                    "quoin.bounded-caches",
                    "c",
                    "quoin.max-entries",
                    "100"))
            .createCache("c", new MutableConfiguration<>());
    Set<String> keys = Set.of("replaced", "removed", "left");
    keys.forEach(key -> cache.put(key, new Costs(1)));
    Keyspace stored = kv.keyspace("jcache-bounded");
    renameClass(stored, "Costs", "Price");
    assertThat(cache.get("left")).isNull();
    assertThat(cache.containsKey("left")).isFalse();
    assertThat(cache.getAll(keys)).isEmpty();
    assertThat(cache.putIfAbsent("replaced", new Price(2))).isTrue();
    assertThat(cache.iterator())
        .toIterable()
        .extracting(Cache.Entry::getKey)
        .containsExactly("replaced");
    assertThat(cache.remove("removed")).isFalse();
    assertThat(holdingOldValues(stored)).isOne();
    cache.removeAll();
    assertThat(holdingOldValues(stored)).isZero();
  }

  static final class QuotaA implements Serializable {
    private static final long serialVersionUID = 1;
    int used = 99;
  }

  static final class QuotaB implements Serializable {
    private static final long serialVersionUID = 1;
    int used;
    int added;
  }

  record UsageA(int used) implements Serializable {}

  record UsageB(int used, int added) implements Serializable {}

  @Test
  void typedStateSurvivesANewFieldInARecordOrInAClassThatDeclaresItsVersion(@TestKv Kv kv) {
    Cache<String, Object> cache = trusting(kv).createCache("c", typed());
    cache.put("class", new QuotaA());
    cache.put("record", new UsageA(99));
    renameClass(kv.keyspace("jcache"), "QuotaA", "QuotaB");
    renameClass(kv.keyspace("jcache"), "UsageA", "UsageB");
    assertThat(cache.putIfAbsent("class", new QuotaB())).isFalse();
    assertThat(((QuotaB) cache.get("class")).used).isEqualTo(99);
    assertThat(cache.get("record")).isEqualTo(new UsageB(99, 0));
  }

  private CacheManager trusting(Kv kv) {
    return newManager(
        null,
        Map.of(
            QuoinCachingProvider.KV,
            kv,
            "quoin.trusted-classes",
            "dev.**",
            "quoin.bounded-caches",
            "bounded",
            "quoin.max-entries",
            "100"));
  }

  private static MutableConfiguration<String, Object> typed() {
    return new MutableConfiguration<String, Object>().setTypes(String.class, Object.class);
  }

  @Test
  void changedClassIsAMissInACacheWithoutTypesOrWithACapacity(@TestKv Kv kv) {
    CacheManager manager = trusting(kv);
    List<Cache<String, Object>> caches =
        List.of(
            manager.createCache("untyped", new MutableConfiguration<String, Object>()),
            manager.createCache("bounded", typed()));
    Map<String, Object> values = Map.of("class", new QuotaA(), "record", new UsageA(99));
    caches.forEach(cache -> cache.putAll(values));
    caches.forEach(cache -> assertThat(cache.getAll(values.keySet())).hasSize(2));
    for (String keyspace : List.of("jcache", "jcache-bounded")) {
      renameClass(kv.keyspace(keyspace), "QuotaA", "QuotaB");
      renameClass(kv.keyspace(keyspace), "UsageA", "UsageB");
    }
    caches.forEach(cache -> assertThat(cache.getAll(values.keySet())).isEmpty());
  }

  static class Owned {
    Object owner;
  }

  static final class Ticket extends Owned implements Serializable {
    private static final long serialVersionUID = 1;

    Ticket(Object owner) {
      this.owner = owner;
    }
  }

  @Test
  void valueThatWouldLoseAnInheritedFieldIsRefusedAsStateAndEvictsInACache(@TestKv Kv kv) {
    CacheManager manager = trusting(kv);
    Cache<String, Object> state = manager.createCache("state", typed());
    state.put("k", new Ticket("ann"));
    assertThat(((Ticket) state.get("k")).owner).isEqualTo("ann");
    state.put("k", "old");
    assertThatThrownBy(() -> state.put("k", new Ticket(Optional.of("ann"))))
        .isInstanceOf(CacheException.class)
        .hasMessageContainingAll("Ticket", "Owned");
    assertThat(state.get("k")).isEqualTo("old");

    Cache<String, Object> cache = manager.createCache("a\nb", new MutableConfiguration<>());
    cache.put("k", "old");
    List<String> warnings = new CopyOnWriteArrayList<>();
    Logger log = Logger.getLogger(QuoinCache.class.getName());
    log.setFilter(entry -> !warnings.add(entry.getMessage()));
    try {
      cache.put("k", new Ticket(Optional.of("ann")));
      cache.putAll(Map.of("other", new Ticket(Optional.of("bob"))));
      assertThat(cache.get("k")).isNull();
      assertThat(cache.iterator()).isExhausted();
    } finally {
      log.setFilter(null);
    }
    assertThat(warnings).singleElement().asString().contains("Ticket").doesNotContain("\n");
    assertThatThrownBy(() -> cache.putIfAbsent("k", new Ticket(Optional.of("ann"))))
        .hasMessageContaining("Ticket");
    assertThat(cache.putIfAbsent("k", "new")).isTrue();
  }

  @Test
  void messagesEscapeControlCharactersInACachesName(@TestKv Kv kv) {
    CacheManager manager = newManager(kv);
    String name = "a\r\n\033b";
    Cache<String, Long> cache = manager.createCache(name, counters());
    for (Runnable call :
        List.<Runnable>of(
            () -> manager.createCache(name, counters()),
            () -> manager.getCache(name, Long.class, Long.class),
            () -> {
              cache.close();
              cache.clear();
            })) {
      assertThatThrownBy(call::run).message().contains("x1bb").doesNotContainPattern("\\p{Cc}");
    }
  }

  /** Preview 4 includes the hash code in the key that it stores, and later releases do not. */
  static final class HashedKey implements Serializable {
    private static final long serialVersionUID = 1;
    final TimeUnit unit = TimeUnit.DAYS;
    final int hash = 7;

    @Override
    public int hashCode() {
      return hash;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof HashedKey;
    }
  }

  @Test
  void entryUnderAnEarlierKeyStaysThereAndNeverReappearsAfterARemoval(@TestKv Kv kv) {
    Cache<Object, Object> cache =
        newManager(null, Map.of(QuoinCachingProvider.KV, kv, "quoin.trusted-classes", "dev.**"))
            .createCache("c", new MutableConfiguration<>());
    HashedKey key = new HashedKey();
    cache.put(key, "first");
    Keyspace stored = kv.keyspace("jcache");
    Entry current = stored.scan(Scan.all()).entries().get(0);
    List<Bytes> forms = ObjectKeys.all(key);
    Bytes earlier =
        current.key().slice(0, current.key().length() - forms.get(0).length()).concat(forms.get(1));
    stored.put(earlier, current.value());
    stored.delete(current.key());

    assertThat(cache.putIfAbsent(key, "second")).isFalse();
    cache.put(key, "third");
    assertThat(cache.getAll(Set.of(key))).containsValue("third");
    assertThat(stored.scan(Scan.all()).entries()).extracting(Entry::key).containsExactly(earlier);

    stored.put(current.key(), current.value());
    assertThat(cache.iterator())
        .toIterable()
        .extracting(Cache.Entry::getValue)
        .containsExactly("first");
    assertThat(cache.remove(key)).isTrue();
    assertThat(cache.get(key)).isNull();
  }

  @Test
  @Tag("integration")
  void boundedCachesGetTheirCapacityBackAfterTheirKeyspaceIsDropped(@TempDir Path directory)
      throws Exception {
    String settings =
        """
        quoin { node.name = n1, store.data = "%s", listeners.main.endpoint = "127.0.0.1:0" }
        quoin.cluster.founders.n1 = "127.0.0.1:%s"
        """
            .formatted(directory, FreePorts.next(1));
    try (Node node = Node.start(NodeConfig.parse(settings, "test", Map.of()));
        KvClient client =
            KvClient.builder()
                .transport(NettyTransport.client())
                .endpoints(node.endpoints().get("main").toString())
                .build()) {
      Cache<String, Long> cache =
          newManager(
                  null,
                  Map.of(
                      QuoinCachingProvider.KV,
                      client,
                      "quoin.bounded-caches",
                      "c",
                      "quoin.max-entries",
                      "100"))
              .createCache("c", counters());
      Awaits.until(() -> !client.capacity("jcache-bounded").isUnlimited());
      client.admin().dropKeyspace("jcache-bounded");
      cache.put("a", 1L);
      Awaits.until(() -> client.capacity("jcache-bounded").entries() == 100);
    }
  }

  /** Makes the entries look as if an earlier form of class {@code now} had written them. */
  private static void renameClass(Keyspace stored, String before, String now) {
    for (Entry entry : stored.scan(Scan.all()).entries()) {
      String text = new String(entry.value().toByteArray(), StandardCharsets.ISO_8859_1);
      stored.put(
          entry.key(),
          Bytes.copyOf(text.replace(before, now).getBytes(StandardCharsets.ISO_8859_1)));
    }
  }

  private static long holdingOldValues(Keyspace stored) {
    return stored.scan(Scan.all()).entries().stream()
        .filter(entry ->
            new String(entry.value().toByteArray(), StandardCharsets.ISO_8859_1).contains("euros"))
        .count();
  }

  @Test
  @Tag("integration")
  void afterOneTimeoutTheCachesOfAManagerFailAtOnce(@TempDir Path directory) {
    String settings =
        "quoin { store.data = \"%s\", listeners.main.endpoint = \"127.0.0.1:0\" }"
            .formatted(directory);
    try (Node node = Node.start(NodeConfig.parse(settings, "test", Map.of()));
        KvClient client =
            KvClient.builder()
                .transport(NettyTransport.client())
                .endpoints(node.endpoints().get("main").toString())
                .timeout(Duration.ofSeconds(1))
                .build()) {
      CacheManager manager = newManager(client);
      node.close();
      assertThatThrownBy(() -> manager.createCache("a", counters()).get("k"))
          .isInstanceOf(CacheException.class);
      assertThatThrownBy(() -> manager.createCache("b", counters()).put("k", 1L))
          .isInstanceOf(CacheException.class)
          .hasMessageContaining("fail at once");
    }
  }

  @Test
  @Tag("integration")
  void processorThatConflictsForLongerThanTheTimeoutSucceeds(@TempDir Path directory) {
    EmbeddedOptions hurried = EmbeddedOptions.defaults().timeout(Duration.ofSeconds(1));
    try (Kv kv = EmbeddedKv.open(MmapEngine.open(MmapOptions.at(directory)), hurried)) {
      Cache<String, Long> own = newManager(kv).createCache("counts", counters());
      Cache<String, Long> rival = newManager(kv).createCache("counts", counters());
      own.put("n", 0L);
      long endNanos = System.nanoTime() + Duration.ofMillis(1_500).toNanos();

      own.invoke(
          "n",
          (entry, arguments) -> {
            if (System.nanoTime() - endNanos < 0) {
              rival.put("n", entry.getValue() + 1);
            }
            entry.setValue(-1L);
            return true;
          });

      assertThat(rival.get("n")).isEqualTo(-1);
    }
  }

  @Test
  void readersOfAPopularEntryRefreshItOnlyAfterOnePercentOfItsLifetime(@TempDir Path directory) {
    FakeClock clock = new FakeClock();
    EmbeddedOptions options =
        EmbeddedOptions.defaults().platform(Platform.system().withClock(clock));
    try (Kv kv = EmbeddedKv.open(MmapEngine.open(MmapOptions.at(directory)), options)) {
      var policy = AccessedExpiryPolicy.factoryOf(javax.cache.expiry.Duration.TEN_MINUTES);
      Cache<String, Long> cache =
          newManager(kv).createCache("prices", counters().setExpiryPolicyFactory(policy));
      cache.put("lamp", 1L);
      cache.get("lamp");
      Supplier<List<Version>> versions =
          () ->
              kv.keyspaces().stream()
                  .flatMap(name -> kv.keyspace(name).scan(Scan.all()).entries().stream())
                  .map(entry -> entry.version())
                  .toList();
      List<Version> refreshed = versions.get();

      clock.advance(Duration.ofSeconds(5));
      assertThat(cache.get("lamp")).isEqualTo(1);
      assertThat(versions.get()).isNotEmpty().isEqualTo(refreshed);

      for (int i = 0; i < 3; i++) {
        clock.advance(Duration.ofMinutes(9));
        assertThat(cache.get("lamp")).isEqualTo(1);
      }
      cache.put("lamp", 2L);
      assertThat(cache.get("lamp")).isEqualTo(2);
      clock.advance(Duration.ofMinutes(11));
      assertThat(cache.get("lamp")).isNull();
    }
  }
}
