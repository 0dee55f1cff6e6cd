package dev.quoin.kv.boot.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.opener.serialization.SerializationCodec;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.FreePorts;
import dev.quoin.kv.transport.netty.NettyTransport;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.cache.Cache;

@Tag("integration")
final class CacheOutageTest {
  private static final CacheOptions PATIENT = CacheOptions.defaults();
  private static final CacheOptions BRIEF = PATIENT.timeout(Duration.ofMillis(500));

  @TempDir Path directory;
  private final String endpoint = "127.0.0.1:" + FreePorts.next(1);
  private Node node;
  private KvClient client;

  /** The same cache as another process sees it. */
  private Cache elsewhere;

  @BeforeEach
  void open() {
    startNode();
    client =
        KvClient.builder()
            .transport(NettyTransport.client())
            .endpoints(endpoint)
            .timeout(Duration.ofMinutes(1))
            .build();
    elsewhere = manager(PATIENT).getCache("c");
    List.of("put", "evicted", "kept").forEach(key -> elsewhere.put(key, "old"));
  }

  @AfterEach
  void close() {
    client.close();
    node.close();
  }

  private void startNode() {
    String settings =
        "quoin { store.data = \"%s\", listeners.main.endpoint = \"%s\" }"
            .formatted(directory, endpoint);
    node = Node.start(NodeConfig.parse(settings, "test", Map.of()));
  }

  private QuoinCacheManager manager(CacheOptions options) {
    return new QuoinCacheManager(
        client.keyspace("cache"),
        SerializationCodec.of(getClass().getClassLoader(), List.of(), "setting"),
        any -> Duration.ofHours(1),
        true,
        created -> {},
        options);
  }

  private static void onEventLoop(Runnable task) {
    CompletableFuture.runAsync(task, run -> new FastThreadLocalThread(run).start()).join();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void afterOneTimeoutAllCachesFailAtOnceUntilTheStoreIsBack(boolean isNear) throws Exception {
    // An outage needs half a timeout of silence, and the client gives up as much as one retry pause
    // (500 ms) before the deadline.
    CacheOptions options = PATIENT.timeout(Duration.ofSeconds(2));
    QuoinCacheManager manager =
        manager(isNear ? options.near(100, Duration.ofMinutes(10)) : options);
    assertThat(manager.getCache("c").get("put")).isNotNull();
    node.close();
    assertThatThrownBy(() -> manager.getCache("other").get("a")).isInstanceOf(KvException.class);
    Cache cache = manager.getCache("c");
    // With a timeout each, these would take 100 minutes.
    for (int i = 0; i < 3_000; i++) {
      assertThatThrownBy(() -> cache.get("kept"))
          .hasMessageContaining("fail at once")
          .isInstanceOfSatisfying(
              KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAVAILABLE));
    }
    assertThat(cache.retrieve("kept").handle((value, failure) -> failure).join())
        .isInstanceOf(KvException.class);
    startNode();
    Awaits.until(() -> cache.retrieve("kept").handle((value, failure) -> value != null).join());
  }

  @Test
  void withTheFallbackMethodsRunOnceAndMissedChangesAreEvictedAfterTheOutage() throws Exception {
    QuoinCache cache = (QuoinCache) manager(BRIEF.fallback(true)).getCache("c");
    node.close();
    AtomicInteger loads = new AtomicInteger();
    assertThat(cache.get("kept")).isNull();
    assertThat(cache.get("kept", loads::incrementAndGet)).isOne();
    assertThat(
            cache
                .retrieve("kept", () -> CompletableFuture.completedFuture(loads.incrementAndGet()))
                .join())
        .isEqualTo(2);
    cache.put("put", "new");
    cache.evict("evicted");
    assertThatThrownBy(() -> cache.putIfAbsent("lock", 1)).isInstanceOf(KvException.class);
    assertThat(cache.failures()).isPositive();
    startNode();
    Awaits.until(() -> cache.get("kept") != null);
    assertThat(cache.get("put")).isNull();
    assertThat(cache.get("evicted")).isNull();
    Awaits.until(() -> elsewhere.get("put") == null && elsewhere.get("evicted") == null);
    assertThat(elsewhere.get("kept", String.class)).isEqualTo("old");
  }

  @Test
  void tooManyMissedChangesClearTheCache() throws Exception {
    Cache cache = manager(BRIEF.fallback(true)).getCache("c");
    node.close();
    for (int i = 0; i <= Backlog.MAX_KEYS; i++) {
      cache.evict(i);
    }
    startNode();
    Awaits.until(() -> elsewhere.get("kept") == null);
  }

  @Test
  void changesOnAnEventLoopDoNotWaitForTheStoreAndReachItInOrder() {
    QuoinCacheManager manager = manager(PATIENT);
    QuoinCache cache = (QuoinCache) manager.getCache("c");
    node.close();
    onEventLoop(() -> {
      cache.put("cleared", "new");
      cache.clear();
      cache.put("put", "first");
      cache.put("put", "second");
      cache.put("evicted", "new");
      cache.evict("evicted");
      cache.put("large", new byte[2 << 20]);
    });
    assertThat(cache.retrieve("put").join().get()).isEqualTo("second");
    assertThat(cache.retrieve("kept").join()).isNull();
    startNode();
    manager.destroy();
    assertThat(elsewhere.get("put", String.class)).isEqualTo("second");
    assertThat(List.of("cleared", "evicted", "kept", "large"))
        .allMatch(key -> elsewhere.get(key) == null);
  }

  @Test
  void aBlockingEvictionIsNotUndoneByAnEarlierPutFromAnEventLoop() {
    QuoinCacheManager manager = manager(PATIENT);
    Cache cache = manager.getCache("c");
    for (int i = 0; i < 100; i++) {
      onEventLoop(() -> {
        cache.clear();
        cache.put("k", "v");
      });
      cache.evict("k");
      manager.destroy();
      assertThat(elsewhere.get("k")).isNull();
    }
  }

  @Test
  void continuationsOfMissesRunOffTheClientsCallbackThread() {
    Cache cache = manager(PATIENT).getCache("c");
    node.close();
    CompletableFuture<Boolean> isHandedOff =
        cache
            .retrieve("absent")
            .thenApply(miss ->
                StackWalker.getInstance()
                    .walk(frames ->
                        frames.noneMatch(
                            frame -> frame.getClassName().startsWith("dev.quoin.kv.client"))));
    startNode();
    assertThat(isHandedOff.join()).isTrue();
  }
}
