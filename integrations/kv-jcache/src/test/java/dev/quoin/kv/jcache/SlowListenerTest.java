package dev.quoin.kv.jcache;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Kv;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.ProcessMemory;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.testkit.TestKv;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.configuration.MutableCacheEntryListenerConfiguration;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.event.CacheEntryCreatedListener;
import javax.cache.integration.CacheLoader;
import javax.cache.integration.CompletionListenerFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
final class SlowListenerTest {
  private static final long BUDGET_BYTES = 16 << 20;
  private static final int EVENT_BYTES = 100_000;

  /** An eighth of the budget, rounded up. */
  private static final int FITTING = 21;

  private final long budgetBytes = ProcessMemory.limitBytes();
  private final QuoinCachingProvider provider = new QuoinCachingProvider();
  private final CompletableFuture<Boolean> release = new CompletableFuture<>();

  @BeforeEach
  void shrinkBudget() {
    ProcessMemory.setLimitBytes(BUDGET_BYTES);
  }

  @AfterEach
  void close() {
    release.complete(true);
    provider.close();
    ProcessMemory.setLimitBytes(budgetBytes);
  }

  private Cache<Integer, byte[]> cache(MutableConfiguration<Integer, byte[]> configuration) {
    Properties properties = new Properties();
    properties.put("quoin.endpoints", "");
    return provider.getCacheManager(null, null, properties).createCache("slow", configuration);
  }

  @Test
  void writerWaitsForASlowListenerAndNoEventIsLost() throws Exception {
    List<Integer> seen = new CopyOnWriteArrayList<>();
    CompletableFuture<Boolean> all = new CompletableFuture<>();
    CacheEntryCreatedListener<Integer, byte[]> listener =
        events -> {
          release.join();
          events.forEach(event -> seen.add(event.getKey()));
          if (seen.size() == 100) {
            all.complete(true);
          }
        };
    Cache<Integer, byte[]> cache =
        cache(
            new MutableConfiguration<Integer, byte[]>()
                .addCacheEntryListenerConfiguration(
                    new MutableCacheEntryListenerConfiguration<>(
                        () -> listener, null, false, false)));
    AtomicInteger written = new AtomicInteger();
    Thread writer =
        new Thread(() -> {
          while (written.get() < 100) {
            cache.put(written.get(), new byte[EVENT_BYTES]);
            written.incrementAndGet();
          }
        });

    writer.start();
    while (writer.isAlive()
        && (written.get() < FITTING || writer.getState() != Thread.State.TIMED_WAITING)) {
      writer.join(1);
    }

    assertThat(written).hasValue(FITTING);
    release.complete(true);
    all.join();
    assertThat(seen).isEqualTo(IntStream.range(0, 100).boxed().toList());
  }

  @Test
  void bulkCallWhoseEventsExceedTheQueueLosesNone() throws Exception {
    List<Integer> seen = new CopyOnWriteArrayList<>();
    CacheEntryCreatedListener<Integer, byte[]> listener =
        events -> events.forEach(event -> seen.add(event.getKey()));
    Cache<Integer, byte[]> cache = cache(new MutableConfiguration<>());
    cache.registerCacheEntryListener(
        new MutableCacheEntryListenerConfiguration<>(() -> listener, null, false, false));
    Map<Integer, byte[]> entries = new TreeMap<>();
    IntStream.range(0, 100).forEach(key -> entries.put(key, new byte[EVENT_BYTES]));

    cache.putAll(entries);

    Awaits.until(() -> seen.size() >= 100);
    assertThat(seen).containsExactlyElementsOf(entries.keySet());
  }

  @Test
  void synchronousListenerThatIsFarBehindMayStillWrite(@TestKv Kv kv) throws Exception {
    Properties properties = new Properties();
    properties.putAll(
        Map.of(
            "quoin.endpoints", "", "quoin.private-manager", "true", QuoinCachingProvider.KV, kv));
    try (CacheManager one = provider.getCacheManager(null, null, properties);
        CacheManager other = provider.getCacheManager(null, null, properties)) {
      Cache<Integer, byte[]> mine = one.createCache("c", new MutableConfiguration<>());
      Cache<Integer, byte[]> theirs = other.createCache("c", new MutableConfiguration<>());
      List<Integer> finished = new CopyOnWriteArrayList<>();
      CacheEntryCreatedListener<Integer, byte[]> listener =
          events -> {
            int key = events.iterator().next().getKey();
            if (key > 0 && release.join()) {
              mine.put(-key, new byte[0]);
            }
            finished.add(key);
          };
      mine.registerCacheEntryListener(
          new MutableCacheEntryListenerConfiguration<>(() -> listener, null, false, true));

      IntStream.rangeClosed(1, FITTING + 5).forEach(key -> theirs.put(key, new byte[EVENT_BYTES]));
      release.complete(true);

      Awaits.until(() -> finished.size() >= 2 * (FITTING + 5));
      assertThat(finished).hasSize(2 * (FITTING + 5)).doesNotHaveDuplicates();
    }
  }

  private static void add(Deliveries deliveries, Runnable task, long bytes) {
    assertThat(deliveries.reserve(bytes, Duration.ZERO)).isTrue();
    deliveries.add(List.of(task), bytes);
  }

  @Test
  void stuckListenerFailsOnlyTheWritersOfItsCache() {
    Deliveries stuck = new Deliveries(Platform.system(), failure -> {});
    CompletableFuture<Boolean> drained = new CompletableFuture<>();
    for (int i = 1; i < FITTING; i++) {
      add(stuck, release::join, EVENT_BYTES);
    }
    add(stuck, () -> drained.complete(true), EVENT_BYTES);

    assertThat(stuck.reserve(1, Duration.ofMillis(1))).isFalse();
    CompletableFuture<Boolean> delivered = new CompletableFuture<>();
    add(new Deliveries(Platform.system(), failure -> {}), () -> delivered.complete(true), 1);
    assertThat(delivered.join()).isTrue();
    release.complete(true);
    assertThat(drained.join()).isTrue();
  }

  @Test
  void callerLoadsItselfWhileManyLoadsAreInProgress() throws Exception {
    Thread caller = Thread.currentThread();
    AtomicBoolean hasCallerLoaded = new AtomicBoolean();
    CacheLoader<Integer, byte[]> loader =
        new CacheLoader<>() {
          @Override
          public byte[] load(Integer key) {
            throw new UnsupportedOperationException();
          }

          @Override
          public Map<Integer, byte[]> loadAll(Iterable<? extends Integer> keys) {
            if (caller.equals(Thread.currentThread())) {
              hasCallerLoaded.set(true);
            } else {
              release.join();
            }
            return Map.of();
          }
        };
    Cache<Integer, byte[]> cache =
        cache(new MutableConfiguration<Integer, byte[]>().setCacheLoaderFactory(() -> loader));
    List<CompletionListenerFuture> loads =
        IntStream.range(0, 257).mapToObj(key -> new CompletionListenerFuture()).toList();

    for (int key = 0; key < loads.size(); key++) {
      cache.loadAll(Set.of(key), true, loads.get(key));
    }

    assertThat(hasCallerLoaded).isTrue();
    release.complete(true);
    for (CompletionListenerFuture load : loads) {
      load.get();
    }
  }
}
