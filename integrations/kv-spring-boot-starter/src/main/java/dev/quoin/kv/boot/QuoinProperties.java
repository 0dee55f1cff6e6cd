package dev.quoin.kv.boot;

import dev.quoin.kv.internal.lease.Leases;
import dev.quoin.kv.spi.internal.Units;
import dev.quoin.kv.spi.storage.Durability;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.boot.convert.DurationUnit;

/**
 * The {@code quoin.*} properties. An unknown one is an error, so that a typo fails at startup.
 *
 * <p>A duration may be in Spring Boot's format or in Quoin's, such as {@code 1.5h}. The engine and
 * the durability have no effect with {@code quoin.endpoints}, and a value other than the default
 * then causes a warning.
 *
 * <p>A profile can unset a property with an empty value. A warning names the properties that have
 * no effect, such as a password for an embedded store.
 *
 * @param endpoints Addresses of one or more nodes, as host:port. Set either this or quoin.data.
 * @param data Directory of an embedded store. Set either this or quoin.endpoints.
 * @param timeout Time limit of each call, including its retries.
 * @param engine Storage engine of an embedded store: mmap, or another one on the class path.
 * @param engineSettings Settings of that engine, by name.
 * @param durability What a write to an embedded store survives.
 * @param username User name for nodes that require authentication.
 * @param password Password of that user.
 * @param token JSON Web Token to authenticate with, instead of a user name and password.
 * @param connectAtStartup Whether the application fails to start if it cannot reach the nodes.
 */
@ConfigurationProperties(prefix = "quoin", ignoreUnknownFields = false)
public record QuoinProperties(
    @DefaultValue List<String> endpoints,
    @Nullable String data,
    @DefaultValue("10s") @DurationUnit(ChronoUnit.SECONDS) Duration timeout,
    @DefaultValue("mmap") String engine,
    @DefaultValue Map<String, String> engineSettings,
    @DefaultValue("sync") Durability durability,
    @Nullable String username,
    @Nullable String password,
    @Nullable String token,
    @DefaultValue("true") boolean connectAtStartup,
    @DefaultValue Ssl ssl,
    @DefaultValue Caches cache,
    @DefaultValue Sessions session,
    @DefaultValue Locks lock,
    @DefaultValue Serialization serialization) {
  /** Rejects a timeout that is not positive. */
  public QuoinProperties {
    checkPositive("quoin.timeout", timeout);
  }

  static void checkPositive(String name, Duration value) {
    if (value.isNegative() || value.isZero()) {
      throw new IllegalArgumentException(name + ": " + value + " (expected: > 0)");
    }
  }

  /** Omits the credentials. */
  @Override
  public String toString() {
    return "QuoinProperties[endpoints=" + endpoints + ", data=" + data + "]";
  }

  /**
   * The TLS settings of the client.
   *
   * @param bundle Name of the SSL bundle with which to connect to the nodes.
   */
  public record Ssl(@Nullable String bundle) {}

  /**
   * The settings of the cache manager.
   *
   * @param enabled Whether to provide a CacheManager if caching is enabled.
   * @param keyspace Keyspace of all caches.
   * @param ttl Time to live of cache entries. With 0, they do not expire.
   * @param ttls Time to live by cache name, for the caches that differ.
   * @param cacheNulls Whether to cache null results.
   */
  public record Caches(
      @DefaultValue("true") boolean enabled,
      @DefaultValue("cache") String keyspace,
      @DefaultValue("1h") @DurationUnit(ChronoUnit.SECONDS) Duration ttl,
      @DefaultValue Map<String, String> ttls,
      @DefaultValue("true") boolean cacheNulls) {
    /** Rejects a negative time to live. */
    public Caches {
      checkTtl("quoin.cache.ttl", ttl);
      ttls.forEach((name, time) -> parse(name, time));
    }

    /** Spring Boot would read a plain number in a map as milliseconds. */
    private static Duration parse(String cache, String text) {
      Duration time = Units.duration(text, ChronoUnit.SECONDS);
      if (time == null) {
        time = DurationStyle.detectAndParse(text.strip(), ChronoUnit.SECONDS);
      }
      checkTtl("quoin.cache.ttls." + cache, time);
      return time;
    }

    private static void checkTtl(String name, Duration time) {
      if (time.isNegative()) {
        throw new IllegalArgumentException(
            name + ": " + time + " (expected: > 0, or 0 for no expiry)");
      }
    }

    Duration ttlOf(String cache) {
      // Spring Boot drops other characters from a name that is not in brackets.
      String text = ttls.getOrDefault(cache, ttls.get(cache.replaceAll("[^\\w.-]", "")));
      return text == null ? ttl : parse(cache, text);
    }
  }

  /**
   * The settings of the session repository.
   *
   * @param enabled Whether to store sessions in Quoin if Spring Session is present.
   * @param keyspace Keyspace of the sessions.
   */
  public record Sessions(
      @DefaultValue("true") boolean enabled, @DefaultValue("sessions") String keyspace) {}

  /**
   * The settings of the lock registry and of ShedLock.
   *
   * @param lease Time for which the LockRegistry locks of a crashed process stay locked.
   * @param shedlockKeyspace Keyspace of ShedLock's locks.
   */
  public record Locks(
      @DefaultValue("10s") @DurationUnit(ChronoUnit.SECONDS) Duration lease,
      @DefaultValue("shedlock") String shedlockKeyspace) {
    /** Rejects a lease time out of range. */
    public Locks {
      if (lease.compareTo(Leases.MIN_TIME) < 0 || lease.compareTo(Leases.MAX_TIME) > 0) {
        throw new IllegalArgumentException(
            "quoin.lock.lease: " + lease + " (expected: 100ms to 30d)");
      }
    }
  }

  /**
   * The settings of Java serialization, for cached values and session attributes.
   *
   * @param trustedClasses Classes to trust besides those of the JDK and the application's packages,
   *     as patterns such as com.example.**.
   */
  public record Serialization(@DefaultValue List<String> trustedClasses) {}
}
