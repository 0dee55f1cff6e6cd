package dev.quoin.kv.boot;

import dev.quoin.kv.Capacity;
import dev.quoin.kv.boot.cache.CacheOptions;
import dev.quoin.kv.opener.Capacities;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.convert.DurationUnit;
import org.springframework.core.env.Environment;

/**
 * The {@code quoin.cache.*} properties that {@link QuoinProperties.Caches} lacks. Each is also
 * listed in {@link ExtraProperties} and in the configuration metadata.
 */
record CacheProperties(
    @DurationUnit(ChronoUnit.SECONDS) @Nullable Duration timeout,
    boolean fallback,
    boolean transactionAware,
    @DefaultValue("java") Format format,
    @Nullable String maxEntries,
    @Nullable String maxBytes,
    @DurationUnit(ChronoUnit.SECONDS) @Nullable Duration nearMaxStaleness,
    @DefaultValue("10000") long nearMaxEntries) {
  enum Format {
    JAVA,
    JSON
  }

  CacheProperties {
    if (timeout != null) {
      QuoinProperties.checkPositive("quoin.cache.timeout", timeout);
    }
    if (nearMaxStaleness != null && (nearMaxStaleness.toMillis() < 100 || nearMaxEntries < 1)) {
      throw new IllegalArgumentException(
          "quoin.cache.near-max-staleness must be at least 100ms, and quoin.cache.near-max-entries positive");
    }
  }

  static CacheProperties of(Environment environment) {
    return Binder.get(environment)
        .bindOrCreate(
            "quoin.cache",
            Bindable.of(CacheProperties.class),
            new DurationProperties(BindHandler.DEFAULT));
  }

  /** Returns the configured capacity, or null if neither limit is set. */
  @Nullable Capacity capacity() {
    try {
      return Capacities.parse("quoin.cache.", maxEntries, maxBytes, CacheCapacity.DEFAULT);
    } catch (IllegalArgumentException e) {
      throw new StartupException(String.valueOf(e.getMessage()), "Correct the property.", e);
    }
  }

  CacheOptions options(Duration storeTimeout, boolean isMember) {
    // Without the fallback a timeout fails the request, so it is worth waiting out an election,
    // which takes longer among members.
    Duration usual = Duration.ofSeconds(fallback ? 1 : isMember ? 5 : 2);
    return (nearMaxStaleness == null
            ? CacheOptions.defaults()
            : CacheOptions.defaults().near(nearMaxEntries, nearMaxStaleness))
        .timeout(timeout != null ? timeout : Collections.min(List.of(usual, storeTimeout)))
        .fallback(fallback)
        .transactionAware(transactionAware);
  }
}
