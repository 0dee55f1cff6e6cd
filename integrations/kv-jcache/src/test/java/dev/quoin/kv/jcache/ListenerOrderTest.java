package dev.quoin.kv.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.testkit.TestKv;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import javax.cache.Cache;
import javax.cache.configuration.MutableCacheEntryListenerConfiguration;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.event.CacheEntryCreatedListener;
import javax.cache.event.CacheEntryEvent;
import javax.cache.event.CacheEntryListenerException;
import javax.cache.event.CacheEntryRemovedListener;
import javax.cache.event.CacheEntryUpdatedListener;
import javax.cache.event.EventType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The events of this process and of others reach a listener in the order of each key. */
@Tag("extended")
final class ListenerOrderTest {
  /** Passes the key and the new value to an action, or -1 for a removal. */
  private record Listener(BiConsumer<String, Integer> action)
      implements CacheEntryCreatedListener<String, Integer>,
          CacheEntryUpdatedListener<String, Integer>,
          CacheEntryRemovedListener<String, Integer> {
    @Override
    public void onCreated(Iterable<CacheEntryEvent<? extends String, ? extends Integer>> all) {
      all.forEach(it ->
          action.accept(it.getKey(), it.getEventType() == EventType.REMOVED ? -1 : it.getValue()));
    }

    @Override
    public void onUpdated(Iterable<CacheEntryEvent<? extends String, ? extends Integer>> all) {
      onCreated(all);
    }

    @Override
    public void onRemoved(Iterable<CacheEntryEvent<? extends String, ? extends Integer>> all) {
      onCreated(all);
    }
  }

  private final List<QuoinCachingProvider> providers = new ArrayList<>();

  @AfterEach
  void close() {
    providers.forEach(QuoinCachingProvider::close);
  }

  /** Returns a cache that shares nothing but the store with the others, like another process. */
  private Cache<String, Integer> open(Kv kv) {
    QuoinCachingProvider provider = new QuoinCachingProvider();
    providers.add(provider);
    Properties properties = new Properties();
    properties.putAll(Map.of("quoin.endpoints", "", QuoinCachingProvider.KV, kv));
    return provider
        .getCacheManager(null, null, properties)
        .createCache("c", new MutableConfiguration<>());
  }

  private static void listen(
      Cache<String, Integer> cache, boolean isSynchronous, BiConsumer<String, Integer> action) {
    cache.registerCacheEntryListener(
        new MutableCacheEntryListenerConfiguration<>(
            () -> new Listener(action), null, true, isSynchronous));
  }

  private static List<Integer> values(Cache<String, Integer> cache, boolean isSynchronous) {
    List<Integer> values = new CopyOnWriteArrayList<>();
    listen(cache, isSynchronous, (key, value) -> values.add(value));
    return values;
  }

  @Test
  void ownRemovalFollowsTheCreationByAnotherProcess(@TestKv Kv kv) throws Exception {
    Cache<String, Integer> mine = open(kv);
    Cache<String, Integer> theirs = open(kv);
    List<Integer> synchronous = values(mine, true);
    List<Integer> asynchronous = values(mine, false);
    List<Integer> expected = new ArrayList<>();

    for (int i = 0; i < 50; i++) {
      theirs.put("job", i);
      mine.remove("job");
      expected.addAll(List.of(i, -1));
      assertThat(synchronous).isEqualTo(expected);
    }

    Awaits.until(() -> asynchronous.size() >= expected.size());
    assertThat(asynchronous).isEqualTo(expected);
  }

  @Test
  void listenerMayWriteTheKeyOfItsEventAndLaterListenersKeepTheOrder(@TestKv Kv kv)
      throws Exception {
    Cache<String, Integer> mine = open(kv);
    listen(
        mine,
        true,
        (key, value) -> {
          if (value % 2 == 0) {
            mine.put(key, value + 1);
          }
        });
    List<Integer> later = values(mine, true);

    mine.put("k", 0);
    assertThat(later).containsExactly(0, 1);

    open(kv).put("k", 2);
    Awaits.until(() -> later.size() >= 4);
    assertThat(later).containsExactly(0, 1, 2, 3);
  }

  @Test
  void listenerThatIsStuckOnOneKeyDoesNotDelayTheWriterOfAnother(@TestKv Kv kv) {
    Cache<String, Integer> mine = open(kv);
    CompletableFuture<Boolean> entered = new CompletableFuture<>();
    CompletableFuture<Boolean> release = new CompletableFuture<>();
    listen(
        mine,
        true,
        (key, value) -> {
          if (key.equals("stuck") && entered.complete(true)) {
            release.join();
          }
        });
    List<Integer> later = values(mine, true);
    open(kv).put("stuck", 1);
    entered.join();

    mine.put("free", 2);

    assertThat(later).containsExactly(2);
    release.complete(true);
  }

  @Test
  void listenerThatWritesItsKeyFinishesEachEventBeforeTheNext(@TestKv Kv kv) throws Exception {
    Cache<String, Integer> mine = open(kv);
    Cache<String, Integer> theirs = open(kv);
    CompletableFuture<Boolean> release = new CompletableFuture<>();
    List<Integer> finished = new CopyOnWriteArrayList<>();
    listen(
        mine,
        true,
        (key, value) -> {
          if (value < 1_000 && release.join()) {
            mine.put(key, value + 1_000);
            finished.add(value);
          }
        });

    IntStream.range(0, 100).forEach(i -> theirs.put("k", i));
    release.complete(true);

    Awaits.until(() -> finished.size() >= 100);
    assertThat(finished).isEqualTo(IntStream.range(0, 100).boxed().toList());
  }

  @Test
  void listenersMayWriteEachOthersKeys(@TestKv Kv kv) throws Exception {
    Cache<String, Integer> mine = open(kv);
    CountDownLatch both = new CountDownLatch(2);
    CompletableFuture<Boolean> met = new CompletableFuture<>();
    List<String> mirrored = new CopyOnWriteArrayList<>();
    listen(
        mine,
        true,
        (key, value) -> {
          if (value == 0) {
            both.countDown();
            if (both.getCount() == 0) {
              met.complete(true);
            }
            met.join();
            mine.put(key.equals("a") ? "b" : "a", 1);
            mirrored.add(key);
          }
        });

    open(kv).put("a", 0);
    mine.put("b", 0);

    Awaits.until(() -> mirrored.size() == 2);
    assertThat(mirrored).containsExactlyInAnyOrder("a", "b");
  }

  /** Each runs a task while it holds one kind of lock. */
  private static List<Consumer<Runnable>> locks() {
    Object monitor = new Object();
    return List.of(
        task -> {
          synchronized (monitor) {
            task.run();
          }
        },
        holding(new ReentrantLock()),
        holding(new ReentrantReadWriteLock().writeLock()));
  }

  private static Consumer<Runnable> holding(Lock lock) {
    return task -> {
      lock.lock();
      try {
        task.run();
      } finally {
        lock.unlock();
      }
    };
  }

  private static CompletableFuture<Void> start(boolean isVirtual, Runnable task) {
    return CompletableFuture.runAsync(
        task, (isVirtual ? Thread.ofVirtual() : Thread.ofPlatform())::start);
  }

  @ParameterizedTest
  @CsvSource({"false,false", "false,true", "true,false", "true,true"})
  void writerMayHoldALockThatTheListenerOfAnEarlierEventWaitsFor(
      boolean isWriterVirtual, boolean isListenerVirtual, @TestKv Kv kv) throws Exception {
    Cache<String, Integer> mine = open(kv);
    List<Consumer<Runnable>> locks = locks();
    Semaphore entered = new Semaphore(0);
    List<Integer> values = new CopyOnWriteArrayList<>();
    listen(
        mine,
        true,
        (key, value) -> {
          entered.release();
          locks.get(Integer.parseInt(key)).accept(() -> values.add(value));
        });
    // The event of another process is delivered on a platform thread.
    Cache<String, Integer> earlier = isListenerVirtual ? mine : open(kv);

    for (int i = 0; i < locks.size(); i++) {
      String key = Integer.toString(i);
      Consumer<Runnable> lock = locks.get(i);
      Runnable writes =
          () -> {
            var _ = start(true, () -> earlier.put(key, 1));
            entered.acquireUninterruptibly();
            mine.put(key, 2);
          };
      start(isWriterVirtual, () -> lock.accept(writes)).join();

      Awaits.until(() -> values.size() == 2);
      assertThat(values).containsExactly(1, 2);
      values.clear();
      entered.drainPermits();
    }
  }

  @Test
  void eventBehindAVirtualListenerArrivesHoweverLongThatWaitsForAMonitor(@TestKv Kv kv)
      throws Exception {
    Cache<String, Integer> mine = open(kv);
    Object monitor = new Object();
    Semaphore entered = new Semaphore(0);
    List<String> events = new CopyOnWriteArrayList<>();
    listen(
        mine,
        true,
        (key, value) -> {
          entered.release();
          synchronized (monitor) {
            events.add(key + value);
          }
        });

    synchronized (monitor) {
      // The put of the second key outlasts the wait for a deadlock behind the first key.
      for (String key : List.of("a", "b")) {
        var _ = start(true, () -> mine.put(key, 1));
        entered.acquire();
        mine.put(key, 2);
      }
    }

    Awaits.until(() -> events.size() == 4);
    assertThat(events).containsSubsequence("a1", "a2").containsSubsequence("b1", "b2");
  }

  @Test
  void virtualWriterWaitsForAListenerThatWaitsForTheLockOfAnother(@TestKv Kv kv) throws Exception {
    Cache<String, Integer> mine = open(kv);
    List<Consumer<Runnable>> locks = locks();
    Semaphore entered = new Semaphore(0);
    List<Integer> values = new CopyOnWriteArrayList<>();
    listen(
        mine,
        true,
        (key, value) -> {
          entered.release();
          locks.get(Integer.parseInt(key)).accept(() -> values.add(value));
        });

    for (int i = 0; i < locks.size(); i++) {
      String key = Integer.toString(i);
      CompletableFuture<List<Integer>> seenOnReturn = new CompletableFuture<>();
      Runnable write =
          () -> {
            mine.put(key, 2);
            seenOnReturn.complete(List.copyOf(values));
          };
      locks
          .get(i)
          .accept(() -> {
            var _ = start(true, () -> mine.put(key, 1));
            entered.acquireUninterruptibly();
            var _ = start(true, write);
            assertThatThrownBy(() -> seenOnReturn.get(100, TimeUnit.MILLISECONDS))
                .isInstanceOf(TimeoutException.class);
          });

      assertThat(seenOnReturn.join()).containsExactly(1, 2);
      values.clear();
      entered.drainPermits();
    }
  }

  @Test
  void eachWriterCallsTheListenerOfItsOwnEvent(@TestKv Kv kv) {
    Cache<String, Integer> mine = open(kv);
    List<Boolean> onWriter = new CopyOnWriteArrayList<>();
    listen(
        mine,
        true,
        (key, value) -> onWriter.add(Thread.currentThread().getName().equals("w" + value)));

    IntStream.range(0, 3)
        .mapToObj(writer ->
            CompletableFuture.runAsync(
                () -> IntStream.range(0, 50).forEach(i -> mine.put("k", writer)),
                task -> new Thread(task, "w" + writer).start()))
        .toList()
        .forEach(CompletableFuture::join);

    assertThat(onWriter).hasSize(150).containsOnly(true);
  }

  @Test
  void synchronousListenerIsNotCalledAfterItsRemoval(@TestKv Kv kv) {
    Cache<String, Integer> mine = open(kv);
    Cache<String, Integer> theirs = open(kv);
    CompletableFuture<Boolean> entered = new CompletableFuture<>();
    CompletableFuture<Boolean> release = new CompletableFuture<>();
    List<Integer> values = new CopyOnWriteArrayList<>();
    Listener slow =
        new Listener((key, value) -> {
          if (key.equals("k")) {
            values.add(value);
            entered.complete(true);
            release.join();
          }
        });
    var registration =
        new MutableCacheEntryListenerConfiguration<String, Integer>(() -> slow, null, true, true);
    mine.registerCacheEntryListener(registration);
    List<Integer> kept = values(mine, true);
    IntStream.range(0, 10).forEach(i -> theirs.put("k", i));
    entered.join();
    // Returns once the watch has queued the events before it.
    mine.put("other", -2);

    mine.deregisterCacheEntryListener(registration);
    release.complete(true);
    mine.put("k", 10);

    assertThat(kept).hasSize(12);
    assertThat(values).containsExactly(0);
  }

  @Test
  void writerGetsOnlyTheFailureOfItsOwnEvent(@TestKv Kv kv) {
    Cache<String, Integer> mine = open(kv);
    listen(
        mine,
        true,
        (key, value) -> {
          if (value == 1) {
            throw new IllegalStateException("broken");
          }
        });

    open(kv).put("k", 1);
    mine.put("k", 2);

    assertThatThrownBy(() -> mine.put("k", 1))
        .isInstanceOf(CacheEntryListenerException.class)
        .hasRootCauseMessage("broken");
  }

  @Test
  void writeThatIsInDoubtHasAnEventIfItTookEffect(@TestKv Kv kv) {
    Cache<String, Integer> mine = open(losingResponses(kv));
    List<Integer> values = values(mine, true);

    assertThatThrownBy(() -> mine.put("k", 1)).hasRootCauseMessage("the response was lost");
    mine.put("k", 2);

    assertThat(values).containsExactly(1, 2);
  }

  /** Returns a store that creates an entry, but then reports a failure. */
  private static Kv losingResponses(Kv kv) {
    UnaryOperator<Keyspace> losing =
        keyspace ->
            proxy(
                Keyspace.class,
                keyspace,
                (method, result) -> {
                  if (method.equals("putIfAbsent")) {
                    throw new KvException(
                        ErrorCode.UNAVAILABLE, Outcome.IN_DOUBT, "the response was lost");
                  }
                  return result;
                });
    return proxy(
        Kv.class,
        kv,
        (method, result) -> result instanceof Keyspace it ? losing.apply(it) : result);
  }

  private static <T> T proxy(Class<T> type, T real, BiFunction<String, Object, Object> results) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (self, method, arguments) ->
                results.apply(method.getName(), method.invoke(real, arguments))));
  }

  @Test
  void ownEventsAreNotLostWhenTheWatchEnds(@TestKv Kv kv) throws Exception {
    Cache<String, Integer> mine = open(kv);
    List<Integer> values = values(mine, false);

    IntStream.range(0, 20).forEach(i -> mine.put("k", i));
    mine.close();

    Awaits.until(() -> values.size() >= 20);
    assertThat(values).isEqualTo(IntStream.range(0, 20).boxed().toList());
  }

  @Test
  @Tag("integration")
  void racingWritersOfAClusterSeeEveryIncrementInOrder(@TestKv(cluster = true) Kv kv)
      throws Exception {
    List<Cache<String, Integer>> caches = List.of(open(kv), open(kv));
    List<List<Integer>> seen = caches.stream().map(cache -> values(cache, true)).toList();

    IntStream.range(0, 4)
        .mapToObj(thread ->
            CompletableFuture.runAsync(
                () -> {
                  for (int i = 0; i < 50; i++) {
                    int value = increment(caches.get(thread % 2));
                    assertThat(seen.get(thread % 2)).contains(value);
                  }
                },
                task -> new Thread(task).start()))
        .toList()
        .forEach(CompletableFuture::join);

    for (List<Integer> values : seen) {
      Awaits.until(() -> values.size() >= 200);
      assertThat(values).isEqualTo(IntStream.range(0, 200).boxed().toList());
    }
  }

  private static int increment(Cache<String, Integer> cache) {
    return cache.invoke(
        "k",
        (entry, arguments) -> {
          entry.setValue(entry.exists() ? entry.getValue() + 1 : 0);
          return entry.getValue();
        });
  }
}
