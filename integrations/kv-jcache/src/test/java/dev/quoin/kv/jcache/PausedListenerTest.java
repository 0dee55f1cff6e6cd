package dev.quoin.kv.jcache;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Kv;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.EmbeddedOptions;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import dev.quoin.kv.tck.internal.FakeClock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Properties;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import javax.cache.Cache;
import javax.cache.configuration.MutableCacheEntryListenerConfiguration;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.event.CacheEntryCreatedListener;
import javax.cache.event.CacheEntryEvent;
import javax.cache.event.CacheEntryUpdatedListener;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A listener whose watch does not poll for minutes still gets updates as updates. */
@Timeout(60)
final class PausedListenerTest {
  private record Listener(BlockingQueue<String> events)
      implements CacheEntryCreatedListener<String, Integer>,
          CacheEntryUpdatedListener<String, Integer> {
    @Override
    public void onCreated(Iterable<CacheEntryEvent<? extends String, ? extends Integer>> all) {
      all.forEach(it -> events.add("created " + it.getValue()));
    }

    @Override
    public void onUpdated(Iterable<CacheEntryEvent<? extends String, ? extends Integer>> all) {
      all.forEach(it -> events.add(it.getOldValue() + " to " + it.getValue()));
    }
  }

  /** Holds back the store's background tasks, which include those of its watches. */
  private static final class PausableScheduler implements Scheduler {
    private final Scheduler real = Platform.system().scheduler();
    volatile CompletableFuture<Boolean> resumed = CompletableFuture.completedFuture(true);

    @Override
    public void execute(Runnable task) {
      var _ = resumed.thenRun(() -> real.execute(task));
    }

    @Override
    public void executeBlocking(Runnable task) {
      var _ = resumed.thenRun(() -> real.executeBlocking(task));
    }

    @Override
    public Cancellable schedule(Runnable task, Duration delay) {
      return real.schedule(() -> execute(task), delay);
    }
  }

  private static Cache<String, Integer> open(QuoinCachingProvider provider, Kv kv) {
    Properties properties = new Properties();
    properties.put("quoin.endpoints", "");
    properties.put(QuoinCachingProvider.KV, kv);
    return provider
        .getCacheManager(null, null, properties)
        .createCache("c", new MutableConfiguration<>());
  }

  @Test
  void listenerThatPausesForFiveMinutesGetsEveryUpdateWithItsOldValue(@TempDir Path directory)
      throws InterruptedException {
    FakeClock clock = new FakeClock();
    PausableScheduler scheduler = new PausableScheduler();
    Platform platform = Platform.system().withClock(clock).withScheduler(scheduler);
    BlockingQueue<String> events = new LinkedBlockingQueue<>();
    try (Kv kv = EmbeddedKv.open(directory, EmbeddedOptions.defaults().platform(platform));
        QuoinCachingProvider listening = new QuoinCachingProvider();
        QuoinCachingProvider writing = new QuoinCachingProvider()) {
      Cache<String, Integer> writer = open(writing, kv);
      writer.put("other", 0);
      open(listening, kv)
          .registerCacheEntryListener(
              new MutableCacheEntryListenerConfiguration<>(
                  () -> new Listener(events), null, true, false));
      writer.put("price", 0);
      assertThat(events.take()).isEqualTo("created 0");

      scheduler.resumed = new CompletableFuture<>();
      for (int price = 1; price <= 30; price++) {
        clock.advance(Duration.ofSeconds(10));
        writer.put("price", price);
      }
      scheduler.resumed.complete(true);

      for (int price = 1; price <= 30; price++) {
        assertThat(events.take()).isEqualTo((price - 1) + " to " + price);
      }
    }
  }
}
