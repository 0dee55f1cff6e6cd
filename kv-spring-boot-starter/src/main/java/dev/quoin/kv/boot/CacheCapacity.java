package dev.quoin.kv.boot;

import dev.quoin.kv.Capacity;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Scan;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.spi.lease.Leases;
import dev.quoin.kv.spi.runtime.BackgroundTask;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Gives the keyspace of the caches its capacity. If that fails, the caches work without one, and
 * one warning says why. Thread-safe.
 */
final class CacheCapacity {
  static final Capacity DEFAULT = new Capacity(100_000, 256L << 20);

  private static final String DEFAULT_KEYSPACE = "cache";

  /** The failures after which a later attempt may succeed. */
  private static final Set<ErrorCode> TRANSIENT =
      Set.of(ErrorCode.UNAVAILABLE, ErrorCode.DEADLINE_EXCEEDED, ErrorCode.OVERLOADED);

  private final Kv kv;
  private final QuoinProperties properties;
  private final String keyspace;
  private final @Nullable Capacity configured;
  private final AtomicBoolean isRequested = new AtomicBoolean();
  private final AtomicBoolean hasWarned = new AtomicBoolean();

  /** Repeats itself until it succeeds, is refused, or finds the store closed. */
  private final BackgroundTask attempts;

  /** {@code configured} is null if the application sets no limit itself. */
  CacheCapacity(Kv kv, QuoinProperties properties, @Nullable Capacity configured) {
    this.kv = kv;
    this.properties = properties;
    this.keyspace = properties.cache().keyspace();
    this.configured = configured;
    this.attempts =
        new BackgroundTask(
            Platform.system().scheduler(), Duration.ZERO, this::attempt, failure -> {});
  }

  /** Sets the capacity now, unless the application must start without its nodes. */
  void start() {
    if (configured != null && !configured.isUnlimited() && isShared()) {
      throw new StartupException(
          "The caches have a capacity, but their keyspace %s also holds data that must not be evicted."
              .formatted(keyspace),
          "Give the caches a keyspace of their own with quoin.cache.keyspace.",
          null);
    }
    if (properties.connectAtStartup() || !(kv instanceof KvClient)) {
      try {
        attempt();
        isRequested.set(true);
      } catch (KvException e) {
        request();
      }
    }
  }

  /** Sets the capacity in the background, unless that has been done or begun. */
  void request() {
    if (isRequested.compareAndSet(false, true)) {
      attempts.request();
    }
  }

  private boolean isShared() {
    return List.of(
            properties.session().keyspace(),
            properties.lock().shedlockKeyspace(),
            Leases.KEYSPACE,
            Kv.DEFAULT_KEYSPACE,
            "jcache")
        .contains(keyspace);
  }

  /** Throws only if a later attempt may succeed. */
  private void attempt() {
    try {
      Capacity current = kv.capacity(keyspace);
      if (configured != null) {
        if (!configured.equals(current)) {
          kv.setCapacity(keyspace, configured);
        }
      } else if (current.isUnlimited()) {
        setDefault();
      }
    } catch (KvException e) {
      // A store that has no capacities needs none removed.
      boolean isHarmless =
          e.code() == ErrorCode.CLOSED
              || (e.code() == ErrorCode.UNSUPPORTED && Capacity.UNLIMITED.equals(configured));
      if (TRANSIENT.contains(e.code())) {
        warn(e.getMessage() + ". Retrying in the background.");
        throw e;
      } else if (!isHarmless) {
        warn(e.getMessage() + ". See 'kv help keyspace capacity'.");
      }
    }
  }

  /** The default must not cost an application the data that it keeps beside its caches. */
  private void setDefault() {
    if (isShared()) {
      warn("it also holds data that must not be evicted. Change quoin.cache.keyspace.");
    } else if (keyspace.equals(DEFAULT_KEYSPACE)
        || kv.keyspace(keyspace).scan(Scan.all().limit(1).keysOnly()).entries().isEmpty()) {
      kv.setCapacity(keyspace, DEFAULT);
    } else {
      warn("it already has entries. If they all belong to caches, set quoin.cache.max-entries.");
    }
  }

  private void warn(String reason) {
    if (hasWarned.compareAndSet(false, true)) {
      System.getLogger(CacheCapacity.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "Cannot set the capacity of the keyspace %s, so the caches may grow until their entries expire: %s"
                  .formatted(keyspace, reason));
    }
  }
}
