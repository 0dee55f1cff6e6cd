package dev.quoin.kv.jcache;

import dev.quoin.kv.Capacity;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.opener.Capacities;
import dev.quoin.kv.opener.CapacityRestorer;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.cache.CacheException;
import org.jspecify.annotations.Nullable;

/**
 * The caches of a manager whose entries may be evicted. They share a keyspace of their own, because
 * JCache users also keep state that must not be lost.
 *
 * @param names matches the names of those caches; null if there are none
 * @param capacity null to keep the one that the keyspace has
 */
record BoundedCaches(@Nullable Pattern names, String keyspace, @Nullable Capacity capacity) {
  static final String NAMES = "quoin.bounded-caches";
  static final String MAX_ENTRIES = "quoin.max-entries";
  static final String MAX_BYTES = "quoin.max-bytes";

  /** Hibernate would return stale query results if it lost the update time of a table. */
  private static final List<String> TIMESTAMP_REGIONS =
      List.of("default-update-timestamps-region", "UpdateTimestampsCache", "TimestampsRegion");

  static BoundedCaches of(Settings settings) {
    Capacity capacity;
    try {
      capacity =
          Capacities.parse(
              "quoin.", settings.get(MAX_ENTRIES), settings.get(MAX_BYTES), Capacity.UNLIMITED);
    } catch (IllegalArgumentException e) {
      throw new CacheException(e.getMessage(), e);
    }
    String names = settings.get(NAMES);
    if (names == null && capacity != null) {
      throw new CacheException(
          "%s and %s apply only to the caches that %s lists; set it, for example to *"
              .formatted(MAX_ENTRIES, MAX_BYTES, NAMES));
    }
    return new BoundedCaches(
        names == null ? null : pattern(names), settings.keyspace() + "-bounded", capacity);
  }

  private static Pattern pattern(String names) {
    return Pattern.compile(
        Stream.of(names.split(",", -1))
            .map(name -> Pattern.quote(name.strip()).replace("*", "\\E.*\\Q"))
            .collect(Collectors.joining("|")));
  }

  boolean contains(String cache) {
    return names != null && names.matcher(cache).matches() && !isTimestamps(cache);
  }

  static boolean isTimestamps(String cache) {
    return TIMESTAMP_REGIONS.stream().anyMatch(cache::endsWith);
  }

  /** Creates the keyspace and sets its capacity. If the store refuses that, logs a warning. */
  void prepare(Kv kv, CapacityRestorer restorer) {
    if (names == null) {
      return;
    }
    String problem = null;
    try {
      if (kv instanceof KvClient client) {
        client.admin().trySpreadKeyspace(keyspace);
      }
      Capacity current = kv.capacity(keyspace);
      if (capacity == null) {
        problem = current.isUnlimited() ? "set " + MAX_ENTRIES + " or " + MAX_BYTES : null;
      } else if (!capacity.equals(current)) {
        kv.setCapacity(keyspace, capacity);
      }
      restorer.start(capacity == null ? current : capacity);
    } catch (KvException e) {
      problem = e.getMessage();
    }
    if (problem != null) {
      Resources.LOG.log(
          System.Logger.Level.WARNING,
          "Cannot set the capacity of the keyspace %s, so its caches may grow without limit: %s"
              .formatted(keyspace, problem));
    }
  }
}
