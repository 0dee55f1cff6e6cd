package dev.quoin.kv.boot;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Capacity;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Scan;
import dev.quoin.kv.ScanIterator;
import dev.quoin.kv.internal.lease.Leases;
import dev.quoin.kv.opener.Capacities;
import dev.quoin.kv.opener.CapacityRestorer;
import dev.quoin.kv.spi.runtime.BackgroundTask;
import dev.quoin.kv.spi.runtime.Platform;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Gives the keyspace of the caches its capacity. If that fails, the caches work without one, and
 * one warning says why. Thread-safe.
 *
 * <p>The keyspaces {@code default}, {@code jcache} and {@code locks}, and those of the sessions and
 * of ShedLock, never get a capacity. The store refuses one in an eventual pool, and to a user
 * without the admin permission on the keyspace.
 */
final class CacheCapacity implements AutoCloseable {
  static final Capacity DEFAULT = new Capacity(100_000, 256L << 20);

  private static final System.Logger LOG = System.getLogger(CacheCapacity.class.getName());

  /** The start of a key that {@code QuoinCache} writes. The group is the prefix of its cache. */
  private static final Pattern CACHE_KEY = Pattern.compile("([s#][^\\x00]*\\x00)[s#il]");

  private final Kv kv;
  private final QuoinProperties properties;
  private final String keyspace;
  private final @Nullable Capacity configured;
  private final AtomicBoolean isRequested = new AtomicBoolean();
  private final AtomicBoolean hasWarned = new AtomicBoolean();

  /** Repeats itself until it succeeds, is refused, or finds the store closed. */
  private final BackgroundTask attempts;

  private final CapacityRestorer restorer;

  /** {@code configured} is null if the application sets no limit itself. */
  CacheCapacity(Kv kv, QuoinProperties properties, @Nullable Capacity configured) {
    this.kv = kv;
    this.properties = properties;
    this.keyspace = properties.cache().keyspace();
    this.configured = configured;
    this.restorer = new CapacityRestorer(kv, keyspace);
    this.attempts =
        new BackgroundTask(
            Platform.system().scheduler(), Duration.ZERO, this::attempt, failure -> {});
  }

  /** Sets the capacity now, unless the application must start without its nodes. */
  void start(boolean isUsableAtStartup) {
    if (configured != null && !configured.isUnlimited() && isShared()) {
      throw new StartupException(
          "The caches have a capacity, but their keyspace %s also holds data that must not be evicted."
              .formatted(keyspace),
          "Give the caches a keyspace of their own with quoin.cache.keyspace.",
          null);
    }
    if (isUsableAtStartup) {
      try {
        attempt();
        isRequested.set(true);
      } catch (KvException e) {
        warn(e.getMessage() + ". Retrying in the background.");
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
      restorer.start(kv.capacity(keyspace));
    } catch (KvException e) {
      // A store that has no capacities needs none removed.
      boolean isHarmless =
          e.code() == ErrorCode.CLOSED
              || (e.isUnsupportedOperation() && Capacity.UNLIMITED.equals(configured));
      if (Capacities.isTransient(e)) {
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
    } else if (!holdsOnlyCaches()) {
      warn(
          "it has entries that no cache wrote. Change quoin.cache.keyspace, or set quoin.cache.max-entries if they may be evicted.");
    } else if (!fitsDefault()) {
      warn(
          "the default of %s entries or %s MiB would evict some of its entries. Set quoin.cache.max-entries and quoin.cache.max-bytes to the limits that you want, or to none."
              .formatted(DEFAULT.entries(), DEFAULT.bytes() >> 20));
    } else {
      kv.setCapacity(keyspace, DEFAULT);
      LOG.log(
          System.Logger.Level.INFO,
          "The keyspace %s now evicts its oldest entries above %s entries or %s MiB, so keep no other data in it."
              .formatted(keyspace, DEFAULT.entries(), DEFAULT.bytes() >> 20));
    }
  }

  /** Leaves a tenth free, because each shard gets an equal share of the capacity. */
  private boolean fitsDefault() {
    long entries = 0;
    long bytes = 0;
    for (ScanIterator all = new ScanIterator(kv.keyspace(keyspace), Scan.all()); all.hasNext(); ) {
      Entry entry = all.next();
      bytes += entry.key().length() + entry.value().length();
      if (++entries > DEFAULT.entries() / 10 * 9 || bytes > DEFAULT.bytes() / 10 * 9) {
        return false;
      }
    }
    return true;
  }

  /** Reads the first entry of each cache, and skips the others. */
  private boolean holdsOnlyCaches() {
    Keyspace entries = kv.keyspace(keyspace);
    KeyRange rest = KeyRange.all();
    while (true) {
      List<Entry> next = entries.scan(Scan.range(rest).limit(1)).entries();
      if (next.isEmpty()) {
        return true;
      }
      Bytes key = next.get(0).key();
      Bytes value = next.get(0).value();
      Matcher cache = CACHE_KEY.matcher(new String(key.toByteArray(), StandardCharsets.ISO_8859_1));
      if (!cache.lookingAt() || !(value.isEmpty() || value.byteAt(0) == 1)) {
        return false;
      }
      rest = new KeyRange(key.slice(0, cache.end(1)).afterPrefix(), null);
    }
  }

  private void warn(String reason) {
    if (hasWarned.compareAndSet(false, true)) {
      LOG.log(
          System.Logger.Level.WARNING,
          "Cannot set the capacity of the keyspace %s, so the caches may grow until their entries expire: %s"
              .formatted(keyspace, reason));
    }
  }

  @Override
  public void close() {
    attempts.close();
    restorer.close();
  }
}
