package dev.quoin.kv.boot.cache;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Scan;
import dev.quoin.kv.opener.serialization.SerializationCodec;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.testkit.TestKv;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.SimpleKey;

final class QuoinCacheTest {
  @TestKv Kv kv;

  private Cache cache(String name, boolean cacheNulls) {
    return new QuoinCacheManager(
            kv.keyspace("cache"),
            SerializationCodec.of(getClass().getClassLoader(), List.of(), "setting"),
            any -> Duration.ofHours(1),
            cacheNulls,
            created -> {})
        .getCache(name);
  }

  @Test
  void cachesAreSeparateEvenIfOneNameIsAPrefixOfTheOther() {
    Cache a = cache("a", true);
    Cache ab = cache("ab", true);
    a.put(new SimpleKey("x", 1), "1");
    a.put("bsk", null);
    assertThat(ab.putIfAbsent("k", "2")).isNull();
    assertThat(ab.putIfAbsent("k", "3").get()).isEqualTo("2");
    assertThat(a.get(new SimpleKey("x", 1), String.class)).isEqualTo("1");
    assertThat(a.get(new SimpleKey("x", 1L))).isNull();
    assertThat(a.get("bsk").get()).isNull();
    a.clear();
    assertThat(a.get("bsk")).isNull();
    assertThat(ab.evictIfPresent("k")).isTrue();
    assertThat(ab.invalidate()).isFalse();
    assertThatThrownBy(() -> cache("a", false).put("k", null))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void springCacheTreatsAValueThatCannotBeDeserializedAsAMiss() {
    Cache cache = cache("a", true);
    cache.put("k", "1");
    Keyspace keyspace = kv.keyspace("cache");
    keyspace.put(keyspace.scan(Scan.all()).entries().get(0).key(), utf8("?garbage"));
    assertThat(cache.get("k")).isNull();
    assertThat(cache.putIfAbsent("k", "2")).isNull();
    assertThat(cache.get("k", () -> "3")).isEqualTo("2");
  }

  @Test
  void concurrentCacheMissesOnTheSameKeyCallTheValueLoaderOnce() throws Exception {
    QuoinCache cache = (QuoinCache) cache("a", true);
    AtomicInteger loads = new AtomicInteger();
    CompletableFuture<String> slow = new CompletableFuture<>();
    List<CompletableFuture<String>> calls = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      calls.add(
          CompletableFuture.supplyAsync(
              () ->
                  cache.get(
                      "k",
                      () -> {
                        loads.incrementAndGet();
                        return slow.get();
                      }),
              task -> new Thread(task).start()));
      calls.add(
          cache.retrieve(
              "other",
              () -> {
                loads.incrementAndGet();
                return slow;
              }));
    }
    Awaits.until(() -> cache.misses() == 8);
    slow.complete("v");
    assertThat(calls).extracting(CompletableFuture::join).containsOnly("v");
    assertThat(loads).hasValue(2);
    assertThat(cache.retrieve("other").join().get()).isEqualTo("v");
    assertThat(cache.retrieve("none").join()).isNull();
  }

  @Test
  void springCachePropagatesAValueLoaderExceptionAndCachesNothing() {
    Cache cache = cache("a", true);
    assertThatThrownBy(() ->
            cache.get(
                "k",
                () -> {
                  throw new IOException();
                }))
        .isInstanceOf(Cache.ValueRetrievalException.class)
        .hasCauseInstanceOf(IOException.class);
    assertThatThrownBy(
            cache.retrieve("k", () -> CompletableFuture.failedFuture(new IOException()))::join)
        .hasCauseInstanceOf(IOException.class);
    assertThat(cache.get("k", () -> 2)).isEqualTo(2);
  }

  @Test
  void loaderThatLoadsItsOwnKeyRunsTheInnerLoader() throws Exception {
    Cache cache = cache("a", true);
    Cache other = cache("b", true);
    Supplier<CompletableFuture<String>> inner = () -> CompletableFuture.completedFuture("v");
    List<CompletableFuture<String>> calls =
        List.of(
            cache.retrieve(1, () -> cache.retrieve(1, inner)),
            cache.retrieve(2, () -> other.retrieve(2, () -> cache.retrieve(2, inner))),
            cache.retrieve(3, () -> CompletableFuture.completedFuture(cache.get(3, () -> "v"))),
            CompletableFuture.supplyAsync(
                () -> cache.get(4, () -> cache.retrieve(4, inner).join())),
            CompletableFuture.supplyAsync(() -> cache.get(5, () -> cache.get(5, () -> "v"))));
    Awaits.until(() -> calls.stream().allMatch(CompletableFuture::isDone));
    assertThat(calls).extracting(CompletableFuture::join).containsOnly("v");
    for (int key = 1; key <= calls.size(); key++) {
      assertThat(cache.get(key, String.class)).isEqualTo("v");
    }
  }

  @Test
  void loaderThatLoadsAnotherKeySharesThatKeysLoad() throws Exception {
    QuoinCache cache = (QuoinCache) cache("a", true);
    CompletableFuture<String> slow = new CompletableFuture<>();
    CompletableFuture<Boolean> started = new CompletableFuture<>();
    CompletableFuture<String> first =
        cache.retrieve(
            "shared",
            () -> {
              started.complete(true);
              return slow;
            });
    Awaits.until(started::isDone);
    CompletableFuture<String> second =
        cache.retrieve(
            "k", () -> cache.retrieve("shared", () -> CompletableFuture.completedFuture("again")));
    Awaits.until(() -> cache.misses() == 3);
    slow.complete("once");
    assertThat(List.of(first.join(), second.join())).containsOnly("once");
  }

  @Test
  void failureOfALoaderEscapesControlCharactersInTheKey() {
    assertThatThrownBy(() ->
            cache("a", true)
                .get(
                    "a\nb",
                    () -> {
                      throw new IOException();
                    }))
        .message()
        .contains("x0ab")
        .doesNotContain("\n");
  }

  @Test
  void cacheLoaderResultDoesNotUndoAConcurrentPutOrEviction() {
    Cache cache = cache("a", true);
    Cache elsewhere = cache("a", true);
    assertThat(
            cache.get(
                "put",
                () -> {
                  elsewhere.put("put", "new");
                  return "old";
                }))
        .isEqualTo("old");
    assertThat(cache.get("put", String.class)).isEqualTo("new");
    assertThat(
            cache
                .retrieve(
                    "evicted",
                    () -> {
                      cache.evict("evicted");
                      return CompletableFuture.completedFuture("old");
                    })
                .join())
        .isEqualTo("old");
    assertThat(cache.get("evicted")).isNull();
  }

  @Test
  void aValueThatCannotBeStoredIsReturnedAndEvictsTheOldOne() {
    QuoinCache cache = (QuoinCache) cache("a", true);
    for (Object value : List.of(new byte[2 << 20], List.of(new Object()), new SimpleKey())) {
      cache.put("k", "old");
      cache.put("k", value);
      assertThat(cache.get("k")).isNull();
      assertThat(cache.get("k", () -> value)).isSameAs(value);
      assertThat(cache.retrieve("k", () -> CompletableFuture.completedFuture(value)).join())
          .isSameAs(value);
    }
    assertThat(cache.failures()).isEqualTo(9);
  }
}
