package dev.quoin.kv.redis;

import static java.util.concurrent.TimeUnit.HOURS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.provider.redis.spring.RedisLockProvider;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.cache.Cache;
import org.springframework.data.redis.cache.RedisCacheConfiguration;
import org.springframework.data.redis.cache.RedisCacheManager;
import org.springframework.data.redis.cache.RedisCacheWriter;
import org.springframework.data.redis.connection.BitFieldSubCommands;
import org.springframework.data.redis.connection.BitFieldSubCommands.BitFieldType;
import org.springframework.data.redis.connection.DataType;
import org.springframework.data.redis.connection.ExpirationOptions;
import org.springframework.data.redis.connection.RedisHashCommands.HashFieldSetOption;
import org.springframework.data.redis.core.HashOperations;
import org.springframework.data.redis.core.RedisOperations;
import org.springframework.data.redis.core.RedisTemplate;
import org.springframework.data.redis.core.ScanOptions;
import org.springframework.data.redis.core.SessionCallback;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.data.redis.core.ValueOperations;
import org.springframework.data.redis.core.types.Expiration;
import org.springframework.data.redis.serializer.RedisSerializer;
import org.springframework.session.Session;
import org.springframework.session.SessionRepository;
import org.springframework.session.data.redis.RedisSessionRepository;

/**
 * What the table in {@code docs/guides/redis.md} calls supported. Spring Data Redis must get the
 * answers of Redis 7.0. With {@code -Dquoin.test.redis=PATH}, the tests run on that {@code
 * redis-server} instead.
 */
@Tag("integration")
@ParameterizedClass
@CsvSource({
  "LETTUCE, STANDALONE",
  "LETTUCE, THREE_NODES",
  "LETTUCE, CLUSTER_MODE",
  "JEDIS, STANDALONE",
  "JEDIS, THREE_NODES",
  "JEDIS, CLUSTER_MODE"
})
final class SpringDataRedisTest {
  enum Mode {
    STANDALONE,
    THREE_NODES,
    CLUSTER_MODE
  }

  private static final Duration HOUR = Duration.ofHours(1);

  private static Servers servers;
  private static Driver.Connections connections;

  @Parameter(0)
  Driver driver;

  @Parameter(1)
  Mode mode;

  private final StringRedisTemplate redis = new StringRedisTemplate(connections.factory());
  private final Set<Method> called = new HashSet<>();

  @BeforeParameterizedClassInvocation
  static void start(Driver driver, Mode mode, @TempDir Path directory) throws Exception {
    servers =
        switch (mode) {
          case STANDALONE -> Servers.standalone(directory);
          case THREE_NODES -> Servers.clusterAsOneServer(directory);
          case CLUSTER_MODE -> Servers.cluster(directory);
        };
    connections = driver.connect(servers, mode == Mode.CLUSTER_MODE);
  }

  @AfterParameterizedClassInvocation
  static void stop() {
    connections.close();
    servers.close();
  }

  @BeforeEach
  void clear() {
    redis.delete(redis.keys("*"));
  }

  /** Records the calls, so that a method that Spring adds fails the test until it is covered. */
  @SuppressWarnings("unchecked") // The proxy implements the interface.
  private <T> T recording(Class<? super T> type, T target) {
    return (T)
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              called.add(method);
              try {
                return method.invoke(target, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  private void assertAllCalled(Class<?> type) {
    assertThat(type.getMethods())
        .filteredOn(method -> !method.isAnnotationPresent(Deprecated.class))
        .isSubsetOf(called);
  }

  private void assertExpiresInAnHour(String... keys) {
    for (String key : keys) {
      assertThat(redis.getExpire(key)).as(key).isBetween(3_000L, 3_601L);
    }
  }

  @Test
  void everyValueOperation() {
    ValueOperations<String, String> values = recording(ValueOperations.class, redis.opsForValue());
    setAndGet(values);
    setWithExpiry(values);
    setWithOptions(values);
    changeInPlace(values);
    assertThat(values.getOperations()).isSameAs(redis);
    assertAllCalled(ValueOperations.class);
  }

  private static void setAndGet(ValueOperations<String, String> values) {
    assertThat(values.setIfPresent("a", "0")).isFalse();
    assertThat(values.setIfAbsent("a", "1")).isTrue();
    assertThat(values.setIfAbsent("a", "2")).isFalse();
    assertThat(values.getAndSet("a", "3")).isEqualTo("1");
    assertThat(values.getAndDelete("a")).isEqualTo("3");
    assertThat(values.get("a")).isNull();
    values.multiSet(Map.of("a", "1", "b", "2", "c", "3", "d", "4"));
    assertThat(values.multiSetIfAbsent(Map.of("e", "5", "f", "6"))).isTrue();
    assertThat(values.multiSetIfAbsent(Map.of("a", "7", "f", "8"))).isFalse();
    assertThat(values.multiGet(List.of("a", "b", "none", "f")))
        .containsExactly("1", "2", null, "6");
  }

  private void setWithExpiry(ValueOperations<String, String> values) {
    assertThat(values.setGet("a", "x", HOUR)).isEqualTo("1");
    assertThat(values.setGet("b", "x", Expiration.from(1, HOURS))).isEqualTo("2");
    assertThat(values.getAndExpire("c", HOUR)).isEqualTo("3");
    assertThat(values.getAndExpire("d", Expiration.from(1, HOURS))).isEqualTo("4");
    assertThat(values.setIfPresent("e", "x", HOUR)).isTrue();
    assertThat(values.setIfPresent("f", "x", Expiration.from(1, HOURS))).isTrue();
    assertThat(values.setIfAbsent("g", "x", HOUR)).isTrue();
    assertThat(values.setIfAbsent("h", "x", Expiration.from(1, HOURS))).isTrue();
    values.set("i", "x", HOUR);
    values.set("j", "x", Expiration.from(1, HOURS));
    assertExpiresInAnHour("a", "b", "c", "d", "e", "f", "g", "h", "i", "j");
    assertThat(values.getAndPersist("a")).isEqualTo("x");
    assertThat(redis.getExpire("a")).isEqualTo(-1);
  }

  private void setWithOptions(ValueOperations<String, String> values) {
    assertThat(values.set("k", "1", spec -> spec.ifPresent())).isFalse();
    assertThat(values.set("k", "2", spec -> spec.ifAbsent().expire(HOUR))).isTrue();
    assertThat(values.setGet("k", "3", spec -> spec.ifPresent().keepTtl())).isEqualTo("2");
    assertExpiresInAnHour("k");

    // The option IFEQ came with Redis 8.4.
    assertThatThrownBy(() -> values.compareAndSet("k", "3", "4"))
        .hasStackTraceContaining("syntax error");
    assertThat(values.get("k")).isEqualTo("3");
  }

  private static void changeInPlace(ValueOperations<String, String> values) {
    assertThat(values.increment("n")).isEqualTo(1);
    assertThat(values.increment("n", 9)).isEqualTo(10);
    assertThat(values.decrement("n")).isEqualTo(9);
    assertThat(values.decrement("n", 2)).isEqualTo(7);
    assertThat(values.increment("n", 0.5)).isEqualTo(7.5);
    values.set("s", "ab");
    assertThat(values.append("s", "cd")).isEqualTo(4);
    values.set("s", "X", 1);
    assertThat(values.get("s", 1, -2)).isEqualTo("Xc");
    assertThat(values.size("s")).isEqualTo(4);
    assertThat(values.setBit("bits", 7, true)).isFalse();
    assertThat(values.getBit("bits", 7)).isTrue();
    BitFieldType type = BitFieldType.UINT_8;
    var fields =
        BitFieldSubCommands.create().set(type).valueAt(0).to(250).incr(type).valueAt(0).by(9);
    assertThat(values.bitField("bits", fields)).containsExactly(1L, 3L);
  }

  @Test
  void everyHashOperation() {
    HashOperations<String, String, String> hashes =
        recording(HashOperations.class, redis.<String, String>opsForHash());
    Map<String, String> all = Map.of("a", "3", "b", "2.5");
    hashes.putAll("h", Map.of("a", "1", "b", "2"));
    hashes.put("h", "c", "x");
    assertThat(hashes.putIfAbsent("h", "c", "y")).isFalse();
    assertThat(hashes.get("h", "c")).isEqualTo("x");
    assertThat(hashes.delete("h", "c", "none")).isEqualTo(1);
    assertThat(hashes.hasKey("h", "c")).isFalse();
    assertThat(hashes.increment("h", "a", 2)).isEqualTo(3);
    assertThat(hashes.increment("h", "b", 0.5)).isEqualTo(2.5);
    assertThat(hashes.multiGet("h", List.of("a", "c"))).containsExactly("3", null);
    assertThat(hashes.lengthOfValue("h", "b")).isEqualTo(3);
    assertThat(hashes.size("h")).isEqualTo(2);
    assertThat(hashes.keys("h")).isEqualTo(all.keySet());
    assertThat(hashes.values("h")).containsExactlyInAnyOrder("3", "2.5");
    assertThat(hashes.entries("h")).isEqualTo(all);
    assertThat(hashes.randomKey("h")).isIn(all.keySet());
    assertThat(hashes.randomKeys("h", 5)).containsExactlyInAnyOrder("a", "b");
    assertThat(all).contains(hashes.randomEntry("h"));
    assertThat(hashes.randomEntries("h", 5)).isEqualTo(all);
    try (var cursor = hashes.scan("h", ScanOptions.scanOptions().match("a*").build())) {
      assertThat(cursor.stream().map(Map.Entry::getValue)).containsExactly("3");
    }
    assertFieldsCannotExpire(hashes);
    assertThat(hashes.getOperations()).isSameAs(redis);
    assertAllCalled(HashOperations.class);
  }

  /** These commands came with Redis 7.4 and 8.0. */
  private static void assertFieldsCannotExpire(HashOperations<String, String, String> hashes) {
    List<String> fields = List.of("a");
    List<ThrowingCallable> calls =
        List.of(
            () -> hashes.expire("h", HOUR, fields),
            () -> hashes.expireAt("h", Instant.now().plus(HOUR), fields),
            () -> hashes.expire("h", Expiration.from(HOUR), ExpirationOptions.none(), fields),
            () -> hashes.persist("h", fields),
            () -> hashes.getAndDelete("h", fields),
            () -> hashes.getAndExpire("h", Expiration.from(HOUR), fields),
            () ->
                hashes.putAndExpire(
                    "h", Map.of("a", "4"), HashFieldSetOption.upsert(), Expiration.from(HOUR)),
            () -> hashes.getTimeToLive("h", fields),
            () -> hashes.getTimeToLive("h", HOURS, fields),
            () -> hashes.expiration("h").persist(),
            () -> hashes.expiration("h", "a").persist(),
            () -> hashes.expiration("h", fields).persist());
    calls.forEach(call -> assertThatThrownBy(call).hasStackTraceContaining("unknown command"));
  }

  @Test
  void keyOperations() {
    redis.opsForValue().set("a", "1");
    redis.rename("a", "b");
    assertThat(redis.renameIfAbsent("b", "c")).isTrue();
    assertThat(redis.copy("c", "{c}2", false)).isTrue();
    redis.restore("d", redis.dump("c"), Expiration.from(1, HOURS));
    assertThatThrownBy(() -> redis.restore("d", redis.dump("c"), Expiration.from(1, HOURS)))
        .hasStackTraceContaining("BUSYKEY");
    assertThatThrownBy(() -> redis.restore("e", new byte[3], Expiration.from(1, HOURS)))
        .hasStackTraceContaining("DUMP payload version or checksum are wrong");
    assertThat(redis.renameIfAbsent("c", "d")).isFalse();
    assertThat(redis.opsForValue().get("d")).isEqualTo("1");
    assertThat(redis.expire("c", HOUR)).isTrue();
    assertThat(redis.expireAt("{c}2", Instant.now().plus(HOUR))).isTrue();
    assertExpiresInAnHour("c", "{c}2", "d");
    assertThat(redis.persist("c")).isTrue();
    assertThat(redis.type("c")).isEqualTo(DataType.STRING);
    assertThat(redis.keys("*")).containsExactlyInAnyOrder("c", "{c}2", "d");
    assertThat(redis.countExistingKeys(List.of("a", "c", "d"))).isEqualTo(2);
    assertThat(redis.unlink(List.of("a", "c", "d"))).isEqualTo(2);
    assertThat(redis.hasKey("c")).isFalse();
  }

  @Test
  void rateLimiterInATransactionExceptInClusterMode() {
    SessionCallback<List<Object>> hit =
        new SessionCallback<>() {
          @Override
          public <K, V> List<Object> execute(RedisOperations<K, V> same) {
            redis.multi();
            redis.opsForValue().setIfAbsent("hits", "0", HOUR);
            redis.opsForValue().increment("hits");
            redis.getExpire("hits");
            return redis.exec();
          }
        };
    if (mode == Mode.CLUSTER_MODE) {
      assertThatThrownBy(() -> redis.execute(hit))
          .hasMessageContaining("not supported in cluster mode");
      return;
    }
    assertThat(redis.execute(hit)).startsWith(true, 1L);
    List<Object> second = redis.execute(hit);
    assertThat(second).startsWith(false, 2L);
    assertThat((Long) second.get(2)).isBetween(3_000L, 3_601L);
  }

  @Test
  void cacheManager() {
    // By default, Spring does not wait for its writes over Lettuce, so a read could overtake them.
    RedisCacheWriter writer =
        RedisCacheWriter.create(connections.factory(), options -> options.immediateWrites());
    Cache cache =
        RedisCacheManager.builder(writer)
            .cacheDefaults(RedisCacheConfiguration.defaultCacheConfig().entryTtl(HOUR))
            .build()
            .getCache("books");
    cache.put("a", "1");
    assertThat(cache.putIfAbsent("a", "2").get()).isEqualTo("1");
    assertThat(cache.get("b", () -> "loaded")).isEqualTo("loaded");
    cache.put("c", null);
    assertExpiresInAnHour("books::a", "books::b", "books::c");
    cache.evict("a");
    assertThat(cache.get("a")).isNull();
    cache.clear();
    assertThat(redis.keys("*")).isEmpty();
  }

  @Test
  void sessionSurvivesLoginAndEndsWithLogout() {
    RedisTemplate<String, Object> template = new RedisTemplate<>();
    template.setConnectionFactory(connections.factory());
    template.setKeySerializer(RedisSerializer.string());
    template.setHashKeySerializer(RedisSerializer.string());
    template.afterPropertiesSet();
    SessionRepository<? extends Session> repository = new RedisSessionRepository(template);
    logInAndOut(repository);
  }

  private <S extends Session> void logInAndOut(SessionRepository<S> repository) {
    S anonymous = repository.createSession();
    anonymous.setMaxInactiveInterval(HOUR);
    anonymous.setAttribute("language", "fi");
    repository.save(anonymous);

    S user = repository.findById(anonymous.getId());
    user.changeSessionId();
    user.setAttribute("user", "alice");
    repository.save(user);
    assertThat(repository.findById(anonymous.getId())).isNull();
    assertThat(repository.findById(user.getId()).getAttributeNames())
        .containsOnly("language", "user");
    assertExpiresInAnHour("spring:session:sessions:" + user.getId());

    repository.deleteById(user.getId());
    assertThat(redis.keys("*")).isEmpty();
  }

  @Test
  void shedLock() {
    RedisLockProvider locks = new RedisLockProvider(connections.factory());
    var job = new LockConfiguration(Instant.now(), "job", HOUR, Duration.ZERO);
    SimpleLock held = locks.lock(job).orElseThrow();
    assertThat(locks.lock(job)).isEmpty();
    held.extend(HOUR, Duration.ZERO).orElseThrow().unlock();

    locks.lock(new LockConfiguration(Instant.now(), "job", HOUR, HOUR)).orElseThrow().unlock();
    assertThat(locks.lock(job)).as("held for at least an hour").isEmpty();
  }
}
